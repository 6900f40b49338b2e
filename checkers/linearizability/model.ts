import type { HistoryValue, Operation } from "../history.ts";
import { msg, formatMessage, type Translatable } from "../../host/text/translatable.ts";
import type { Machine } from "./machine.ts";

/** The sequential objects to check a history against, named as in Jepsen, Knossos and Porcupine. */
export const LINEARIZABILITY_MODELS = [
  "register",
  "cas-register",
  "multi-register",
  "kv",
  "set",
  "counter",
  "queue",
  "unordered-queue",
  "stack",
  "mutex",
] as const;

/** The name of a sequential object against which a history can be checked for linearizability. */
export type LinearizabilityModel = (typeof LINEARIZABILITY_MODELS)[number];

/** Thrown if a model does not support an operation or its value. */
export class ModelError extends Error {
  override readonly name = "ModelError";
  readonly model: LinearizabilityModel;
  /** The index of the operation in the history; undefined if the initial value is invalid. */
  readonly operation: number | undefined;

  /** The message as a sentence that can be translated. */
  readonly said: Translatable;

  constructor(model: LinearizabilityModel, operation: Operation | undefined, problem: Translatable) {
    const reason =
      operation === undefined
        ? msg`${model}: ${problem}`
        : msg`${model}: operation ${operation.index} (${operation.f}): ${problem}`;
    super(formatMessage(reason));
    this.said = reason;
    this.model = model;
    this.operation = operation?.index;
  }
}

/** The operations of one partition that the search has to linearize. */
export interface Subject {
  /**
   * First the operations that must have happened, then those that may have happened, each group in order of invocation.
   * Failed operations are left out.
   */
  readonly operations: readonly Operation[];
  /** The number of operations that must have happened. */
  readonly required: number;
}

/** Describes which values operations write and require, to explain why an operation cannot be linearized. */
export interface ValueFlow {
  /** The values present before the first operation. */
  readonly initial: readonly HistoryValue[];
  /** The values that an operation adds. */
  adds(operation: Operation): readonly HistoryValue[];
  /** The values that must be present for an operation to return its result. */
  needs(operation: Operation): readonly HistoryValue[];
  /** For an object with a single value: the value that is certainly present after the operation. */
  leaves?(operation: Operation): HistoryValue;
  /** For an object that never loses values: whether the operation returns all of them. */
  returnsAll?(operation: Operation): boolean;
  /** For an object that returns each value once: whether the operation removes the values it requires. */
  removes?(operation: Operation): boolean;
}

/** A sequential object, with functions that select the relevant operations. */
export interface Model {
  /** Undefined for the model of a user's workload. */
  readonly name?: LinearizabilityModel;
  /**
   * Returns the parts of the data that an operation touches, for models in which an operation can touch several.
   * Operations that share no part, directly or through other operations, are checked separately.
   */
  readonly partsOf?: (operation: Operation) => readonly string[];
  /**
   * Validates an operation. Called for each operation of the history before anything else.
   *
   * @throws ModelError if the model does not support the operation or the format of its value
   */
  check(operation: Operation): void;
  /**
   * Returns whether an operation only reads. With outcome info, such an operation gives no information and is left out.
   */
  observes(operation: Operation): boolean;
  /**
   * Removes operations with outcome info that no linearization needs, and marks those that every linearization needs as
   * required. Without this function, all of them are kept as optional.
   */
  select?(required: readonly Operation[], optional: readonly Operation[]): Subject;
  /**
   * Fast path: returns true if the operations never overlapped and are legal in their order, as for most keys of a long
   * history. If the method is missing or returns false, the search decides.
   */
  fitsInTurn?(operations: readonly Operation[]): boolean;
  /** Returns the flow of values through these operations, or undefined if it would explain nothing. */
  valuesOf?(operations: readonly Operation[]): ValueFlow | undefined;
  /** Returns the machine for a subject. This invalidates the machine of the previous subject. */
  machineOf(subject: Subject): Machine;
}

/** Creates a model with the given initial value, or with the model's default if it is undefined. */
export type ModelFactory = (init: HistoryValue | undefined) => Model;
