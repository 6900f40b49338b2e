/** The short form in which users write a workload. */
import type { CheckOptions } from "../../checkers/catalogue.ts";
import type { Message } from "../../host/text/message.ts";
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import type {
  ArgumentSources,
  KeyHistory,
  WorkloadCall,
  WorkloadClient,
} from "../../topologies/definition/workload.ts";

/** What a handler, an adapter's method or a model gets: the name of an operation, its key, and its arguments. */
export interface WorkloadRequest {
  readonly op: string;
  readonly key: string;
  readonly [argument: string]: unknown;
}

/** One operation of a workload. */
export interface OperationDefinition {
  /**
   * Its arguments, as JSON data: a function that draws them, an object with an arbitrary of fast-check or a constant for
   * each, or one arbitrary of such objects. Only arbitraries are shrunk. Default: none.
   */
  readonly arguments?:
    | ((sources: ArgumentSources) => Arguments)
    | Readonly<Record<string, unknown>>
    | { generate: unknown };
  /** Whether it changes nothing, so that scenarios may ask a replica. Default false. */
  readonly readOnly?: boolean;
  /** How often plans have it, compared with the others. With 0, only `run` and `finish` call it. Default 1. */
  readonly weight?: number;
  /** What its result must be. Another result ends the run without a verdict. Default: any JSON data. */
  readonly answer?: { readonly expected: string; readonly fits: (value: unknown) => boolean };
  /** Carries out a planned step, whose calls may depend on earlier answers. Default: one call with these arguments. */
  readonly run?: (client: WorkloadClient, drawn: Arguments) => Promise<unknown>;
}

/** What one object does if it gets its operations one at a time. The history of each key must be linearizable. */
export interface SequentialModel<State, Operation = WorkloadRequest> {
  /** The state of a new key, as JSON data. */
  readonly initial: State;
  /**
   * Returns the next state and what the operation returns. Without `state`, the next state is the given one, which is a
   * copy that the step may change. Without `value`, the result is not compared. A read needs a `value`,
   * unless its weight is 0, as for one with which `finish` waits for a job.
   */
  step(state: State, operation: Operation): { readonly state?: State; readonly value?: unknown };
}

/** What a `check` has found. */
export interface WorkloadProblem {
  /** One sentence, which becomes the title of the finding, or the message of a checker from "faultline/checkers". */
  readonly message: string | Message;
  /** The calls that contradict each other, beginning with the one in which that shows. */
  readonly calls?: readonly WorkloadCall[];
  /** Names the rule that is broken. Problems of different kinds are different findings. Default "problem". */
  readonly kind?: string;
  /** Whether the final reads lack something. That counts only if `finish` came to its end. Default false. */
  readonly lost?: boolean;
  /** Whether the check could not decide. It then needs no `calls`. Default false. */
  readonly undecided?: boolean;
}

/** The options of {@link defineWorkload}. It needs one of `model`, `checker` and `check`. */
export interface WorkloadDefinition<State, Operation = WorkloadRequest> {
  /** The operations by their names. The first change also shows whether a cluster works, so it must succeed on a new key. */
  readonly operations: Readonly<Record<string, OperationDefinition>>;
  readonly model?: SequentialModel<State, Operation>;
  /** A model of `faultline check`, such as "set". The operations have the names of its functions. */
  readonly checker?: string | (CheckOptions & { readonly name: string });
  /** Judges the history of one key. */
  readonly check?: (history: KeyHistory) => readonly WorkloadProblem[];
  /**
   * Makes the final reads of a key. It runs for one key after another, so it should wait only while its key has work left.
   * If its calls keep failing, it is stopped, and the cluster has made no progress. By
   * default, it calls each read-only operation until that succeeds, or the first change once if there is none. On a few
   * keys, it then makes each change, and reads again.
   *
   * @returns false if it could not see everything; the run then does not pass
   */
  readonly finish?: (client: WorkloadClient) => Promise<boolean | void>;
  /** The number of changes after which plans go on with a new key. Default: 6 or 12, and far more with `check`. */
  readonly changesPerKey?: number;
  /** Whether the judge is known to be right, so that a fault-free client which contradicts it shows a bug. Default false. */
  readonly trusted?: boolean;
}
