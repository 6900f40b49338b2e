import { answersOther, isStep } from "./answered-question.ts";
import { explainHuge } from "./support/huge-integers.ts";
import { identityOf, isList } from "./support/identity.ts";
import { inEnglish, msg, type Translatable } from "../host/text/translatable.ts";
import type { ListPrefix } from "./support/shared-prefixes.ts";

/** The inputs and results of operations, as plain JSON data. */
export type HistoryValue =
  | null
  | boolean
  | number
  | string
  | readonly HistoryValue[]
  | { readonly [name: string]: HistoryValue };

/**
 * An event of a history, in Jepsen's terms. Each operation is invoked and then completes as ok (it happened), fail (it
 * did not happen) or info (the outcome is unknown: it may take effect at any later time, or never).
 */
export interface HistoryEntry {
  /** The process that invoked the operation. A process runs one operation at a time. */
  readonly process: number;
  readonly type: "invoke" | "ok" | "fail" | "info";
  /** The function, named as in Jepsen: "read", "write", "cas", "append", "txn" and so on. */
  readonly f: string;
  /**
   * The key, in a history over several keys; undefined if there is only one object, or if the value contains the keys.
   */
  readonly key: string | undefined;
  /**
   * For an invocation, the arguments. For an ok completion, the arguments with the results filled in, such as the value
   * read. A read that found no value has null. undefined means that there is no value.
   */
  readonly value: HistoryValue | undefined;
  /** True time in nanoseconds, or the position of the entry if the history has no times. */
  readonly time: number;
  /** A short code for the reason of a fail or info completion, such as "table-missing". */
  readonly error?: string | undefined;
  /** The node that answered. */
  readonly node?: string | undefined;
  /**
   * The position in the order of writes, if the system reports one: for a write its own position, for a read that of
   * its snapshot.
   */
  readonly position?: number | undefined;
  /**
   * What a completion returned besides its value, such as the value that a put replaced; null if that was empty. False
   * for a compare-and-set that failed because the register held another value.
   */
  readonly result?: HistoryValue | undefined;
  /** Whether a read was made after the system had time to converge, as Maelstrom marks it. */
  readonly final?: boolean | undefined;
}

/** An invocation joined with its completion. */
export interface Operation {
  /** The position of the invocation among the operations of the history, counted from 0. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key: string | undefined;
  /** The value of the invocation. */
  readonly input: HistoryValue | undefined;
  /**
   * The value of the completion if the operation completed as ok, otherwise that of the invocation. Null for a read
   * that found no value.
   */
  readonly value: HistoryValue | undefined;
  /** For a transaction: the value without the results of its reads, if it takes less time to get. */
  readonly valueWithoutReads?: HistoryValue | undefined;
  /** For a transaction with `valueWithoutReads`: what each step read, if all reads returned lists or null. */
  readonly listsRead?: readonly (ListPrefix<HistoryValue> | undefined)[] | undefined;
  readonly outcome: "ok" | "fail" | "info";
  /** True time of the invocation. */
  readonly invoked: number;
  /** True time of the completion. Infinity if the outcome is info, because the operation may still take effect. */
  readonly completed: number;
  /**
   * The position of the invocation among the entries of the history. Positions give the order of events, even if their
   * times are equal.
   */
  readonly start: number;
  /** The position of the completion; Infinity if the outcome is info. */
  readonly end: number;
  readonly error: string | undefined;
  readonly node: string | undefined;
  readonly position: number | undefined;
  /** As in {@link HistoryEntry}. */
  readonly result?: HistoryValue | undefined;
  readonly final?: boolean | undefined;
}

/** Thrown if a history cannot have been produced by clients. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  /** The position of the invalid entry in the history. */
  readonly entry: number;
  /** What is wrong with the entry, without its position. */
  readonly reason: string;
  /** `reason` as a sentence that can be translated. */
  readonly said: string | Translatable;

  constructor(entry: number, reason: string | Translatable) {
    super(`entry ${entry}: ${inEnglish(reason)}`);
    this.entry = entry;
    this.reason = inEnglish(reason);
    this.said = reason;
  }
}

/** Where operations are kept while their entries are joined. */
export interface OperationStore {
  /** The operations invoked so far. Those still running have no completion yet. */
  readonly operations: Operation[];
  /** Adds an operation. @param at the position of the entry */
  invoke(entry: HistoryEntry, at: number): void;
  /** Completes an operation. @param value its value if it completed as ok */
  complete(index: number, entry: HistoryEntry, value: HistoryValue | undefined, at: number): void;
}

/** Keeps operations as plain objects. */
class PlainOperations implements OperationStore {
  readonly operations: Operation[] = [];

  invoke({ process, f, key, value, time, final }: HistoryEntry, at: number): void {
    this.operations.push({
      index: this.operations.length,
      process,
      f,
      key,
      input: value,
      value,
      outcome: "info",
      invoked: time,
      completed: Infinity,
      start: at,
      end: Infinity,
      error: undefined,
      node: undefined,
      position: undefined,
      ...resultFields({ final }),
    });
  }

  complete(index: number, entry: HistoryEntry, value: HistoryValue | undefined, at: number): void {
    const { type, time, error, node, position } = entry;
    const invocation = this.operations[index];
    if (invocation === undefined || type === "invoke") return;
    this.operations[index] = {
      ...invocation,
      value: type === "ok" ? value : invocation.input,
      outcome: type,
      completed: type === "info" ? Infinity : time,
      end: type === "info" ? Infinity : at,
      error,
      node,
      position,
      ...resultFields({ result: entry.result, final: entry.final ?? invocation.final }),
    };
  }
}

/** Returns `result` and `final` if either is set. Few operations have these fields, so omitting them saves memory. */
function resultFields({ result, final }: Pick<Operation, "result" | "final">): object | undefined {
  return result === undefined && final === undefined ? undefined : { result, final };
}

/** Returns the position of the entry that the value of an operation comes from. */
export function entryOfValue({ outcome, start, end }: Operation): number {
  return outcome === "ok" ? end : start;
}

/** Copies an operation to a plain object. A spread would miss the getters of an operation that is stored in columns. */
export function plainOperation(operation: Operation): Operation {
  const { index, process, f, key, input, value, outcome, invoked, completed, start, end } = operation;
  const { error, node, position } = operation;
  const plain = {
    index,
    process,
    f,
    key,
    input,
    value,
    outcome,
    invoked,
    completed,
    start,
    end,
    error,
    node,
    position,
  };
  return Object.assign(plain, resultFields(operation));
}

/** Joins invocations with completions, one entry at a time, so that a long history is not stored twice. */
export class OperationJoiner {
  private readonly store: OperationStore;
  /** The index of the running operation of each process. */
  private readonly open = new Map<number, number>();
  private entries = 0;
  private readonly refuseReplies: boolean;

  /** @param refuseReplies whether the completion of a write must not have another value than its invocation */
  constructor(refuseReplies = false, store: OperationStore = new PlainOperations()) {
    this.refuseReplies = refuseReplies;
    this.store = store;
  }

  /** The operations invoked so far. Those still running have no completion yet. */
  get operations(): Operation[] {
    return this.store.operations;
  }

  /**
   * @throws HistoryError if a process completes an operation it did not invoke, or invokes one while another is running
   */
  add(entry: HistoryEntry): void {
    const at = this.entries++;
    if (entry.type === "invoke") this.invoke(entry, at);
    else this.complete(entry, at);
  }

  private invoke(entry: HistoryEntry, at: number): void {
    const { process } = entry;
    if (this.open.has(process)) {
      throw new HistoryError(
        at,
        msg`process ${process} invokes an operation before its previous one has completed; an operation without an answer must complete as info, and those that a client runs at once need a process each, such as their id with --columns process=id`,
      );
    }
    this.open.set(process, this.operations.length);
    this.store.invoke(entry, at);
  }

  private complete(entry: HistoryEntry, at: number): void {
    const { type, process, f, value } = entry;
    const index = this.open.get(process);
    const invocation = index === undefined ? undefined : this.operations[index];
    if (type === "invoke" || invocation === undefined || index === undefined) {
      throw new HistoryError(at, msg`process ${process} completes an operation that it has not invoked`);
    }
    if (invocation.f !== f) {
      throw new HistoryError(at, msg`process ${process} completes ${f}, but invoked ${invocation.f}`);
    }
    if (type === "ok" && entry.key !== undefined && entry.key !== invocation.key) {
      throw new HistoryError(
        at,
        msg`process ${process} completes ${f} of key ${entry.key}, but invoked it for ${invocation.key === undefined ? msg`no key` : msg`key ${invocation.key}`}`,
      );
    }
    const { input } = invocation;
    if (type === "ok" && value !== undefined && value !== null && answersOther(f, input, value)) {
      throw new HistoryError(
        at,
        msg`the ok of ${f} has the value ${JSON.stringify(value)}, which does not answer its invocation ${JSON.stringify(input)}: repeat each step and key, with the results filled in`,
      );
    }
    if (this.refuseReplies && type === "ok" && repliesInstead(invocation, value)) {
      throw new HistoryError(
        at,
        (COUNTING.has(f) ? explainHuge(value) : undefined) ??
          msg`the ok of ${f} has the value ${JSON.stringify(value)}, but its invocation has ${JSON.stringify(invocation.input ?? null)}: repeat the value or leave it out`,
      );
    }
    if (this.refuseReplies && type === "ok" && entry.key === undefined && asksForKey(invocation, value)) {
      throw new HistoryError(
        at,
        msg`${f} was invoked with ${JSON.stringify(invocation.input)} and returned ${JSON.stringify(value ?? null)}: write a key in the field key`,
      );
    }
    this.open.delete(process);
    this.store.complete(index, entry, value ?? (f === "read" ? null : invocation.input), at);
  }
}

/** Functions whose invocation says what they write. Their completion adds nothing to that. */
const WRITING: ReadonlySet<string> = new Set(["write", "put", "append", "add", "enqueue", "push", "cas", "transfer"]);

/** Functions that change a counter. Their completion may have the number that the store returned. */
export const COUNTING: ReadonlySet<string> = new Set(["increment", "decrement"]);

/**
 * Returns whether a read was invoked with its key in the place of the value. Otherwise, the operations on all keys
 * would be checked as one object. Zero and empty text can be what a recorder writes for no value.
 */
function asksForKey({ f, key, input }: Operation, value: HistoryValue | undefined): boolean {
  if (key !== undefined || (f !== "get" && f !== "read")) return false;
  const names = typeof input === "string" ? input !== "" : f === "get" && typeof input === "number" && input > 0;
  return names && input !== value && !isList(value);
}

/**
 * Returns whether a completion has the store's reply, such as "OK", in place of the value written. If the reply were
 * taken for the value, later reads of the value would seem wrong.
 */
function repliesInstead(invocation: Operation, value: HistoryValue | undefined): boolean {
  if ((value ?? null) === null) return false;
  const { f } = invocation;
  if (COUNTING.has(f)) return typeof value !== "number";
  if (!WRITING.has(f)) return false;
  const { input = null } = invocation;
  // Some recorders name a transaction by its writes, and its completion fills in what it read.
  if (isList(input) && input.some(isStep)) return answersOther("txn", input, value ?? null);
  return input !== null && identityOf(value) !== identityOf(input);
}

/**
 * Joins invocations with completions. An invocation without a completion has the outcome info.
 *
 * @throws HistoryError if a process completes an operation it did not invoke, or invokes one while another is running
 */
export function operationsOf(history: readonly HistoryEntry[]): Operation[] {
  const joiner = new OperationJoiner();
  for (const entry of history) joiner.add(entry);
  return joiner.operations;
}

/** Groups operations by key, each group in order of invocation. Operations without a key are grouped under "". */
export function byKey(operations: readonly Operation[]): Map<string, Operation[]> {
  const keys = new Map<string, Operation[]>();
  for (const operation of operations) {
    const { key = "" } = operation;
    const same = keys.get(key);
    if (same === undefined) keys.set(key, [operation]);
    else same.push(operation);
  }
  return keys;
}
