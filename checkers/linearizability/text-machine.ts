import { partitionPoint } from "../../host/partition-point.ts";
import type { HistoryValue } from "../history.ts";
import { InternedMachine } from "./interned-machine.ts";
import { ILLEGAL } from "./machine.ts";

/**
 * An operation on a string that supports append. Null stands for a missing value; appending to it starts a new string.
 */
export interface TextOperation {
  readonly does: "read" | "write" | "append";
  /** The string that was read, written or appended. Appending null changes nothing. */
  readonly text: string | null;
  /** The position of the invocation. */
  readonly start: number;
}

/** Returns the value after these operations. */
export function textAfter(
  operations: readonly TextOperation[],
  order: readonly number[],
  init: string | null,
): string | null {
  let text = init;
  for (const at of order) {
    const operation = operations[at];
    if (operation?.does === "write") text = operation.text;
    if (operation?.does === "append" && operation.text !== null) text = (text ?? "") + operation.text;
  }
  return text;
}

/**
 * The state for every string that is not a prefix of a string that was read. No read can succeed until the next write.
 */
const UNREAD = 0;
/** The state without a value. */
const NOTHING = 1;

/**
 * A string with reads, writes and appends. Its states are the prefixes of strings that were read, since no other
 * content can be observed. The strings are sorted, so a state is stored as the range of strings that share the prefix,
 * and the length of the prefix. All other content is represented by one state.
 */
export class TextMachine extends InternedMachine<TextOperation> {
  private operations: readonly TextOperation[] = [];
  private required = 0;
  private first: string | null = null;
  /** The distinct strings that were read, sorted by code units. */
  private texts: string[] = [];
  private readonly states = new Map<number, number>();
  private readonly from: number[] = [];
  private readonly to: number[] = [];
  private readonly lengths: number[] = [];
  private writes = 0;
  private reads = 0;

  load(operations: readonly TextOperation[], required: number, init: string | null): void {
    this.reset(operations.length);
    this.operations = operations;
    this.required = required;
    this.first = init;
    const read = new Set<string>();
    this.writes = 0;
    this.reads = 0;
    for (const { does, text } of operations) {
      if (does === "write") this.writes++;
      if (does !== "read") continue;
      this.reads++;
      if (text !== null) read.add(text);
    }
    this.texts = [...read].sort((a, b) => (a < b ? -1 : 1));
    this.states.clear();
    this.from.length = this.to.length = this.lengths.length = 2;
    this.from.fill(0);
    this.to.fill(0);
    this.lengths.fill(0);
    for (const [at, operation] of operations.entries()) this.assignKind(at, operation);
    this.initial = this.written(init);
  }

  /** Without another write, a string that does not match any read can never match one. */
  override isDeadEnd(_state: number, next: number, operation: number): boolean {
    if (next !== UNREAD || this.reads === 0) return false;
    return this.writes - (this.operations[operation]?.does === "write" ? 1 : 0) === 0;
  }

  override taken(operation: number): void {
    this.count(operation, -1);
  }

  override returned(operation: number): void {
    this.count(operation, 1);
  }

  describe(order: readonly number[]): HistoryValue {
    return textAfter(this.operations, order, this.first);
  }

  protected override work(state: number, { does, text }: TextOperation): number {
    if (does === "write") return this.written(text);
    if (does === "append") return state === UNREAD || text === null ? state : this.appended(state, text);
    if (text === null) return state === NOTHING ? state : ILLEGAL;
    const there =
      state > NOTHING && this.lengths[state] === text.length && this.texts[this.from[state] as number] === text;
    return there ? state : ILLEGAL;
  }

  protected override stateBytes(): number {
    return 96 * this.lengths.length;
  }

  private assignKind(at: number, operation: TextOperation): void {
    const { does, text } = operation;
    if (does === "read") {
      this.assign(at, text === null ? "nothing" : `= ${text}`, true, () => operation);
    } else if (does === "write") {
      // All writes of values that nobody read have the same effect.
      const unread = text === null ? false : this.written(text) === UNREAD;
      this.assign(at, unread ? "unread" : text === null ? "delete" : `w ${text}`, false, () => operation);
    } else {
      this.assign(at, text === null ? "nothing more" : `+ ${text}`, text === null, () => operation);
    }
  }

  private count(operation: number, change: number): void {
    const does = this.operations[operation]?.does;
    if (does === "write") this.writes += change;
    if (does === "read" && operation < this.required) this.reads += change;
  }

  private written(text: string | null): number {
    return text === null ? NOTHING : this.narrowed(0, this.texts.length, 0, text);
  }

  private appended(state: number, text: string): number {
    return state === NOTHING
      ? this.written(text)
      : this.narrowed(this.from[state] as number, this.to[state] as number, this.lengths[state] as number, text);
  }

  /**
   * Narrows a range of strings with a common prefix to those that continue with `more`, and returns the state for them.
   */
  private narrowed(from: number, to: number, length: number, more: string): number {
    const whole = length + more.length;
    const begin = partitionPoint(this.texts, (text) => text.slice(length, whole) < more, from, to);
    const end = partitionPoint(this.texts, (text) => text.slice(length, whole) === more, begin, to);
    if (begin === end) return UNREAD;
    const place = begin * 2 ** 32 + whole;
    const known = this.states.get(place);
    if (known !== undefined) return known;
    const state = this.lengths.push(whole) - 1;
    this.from.push(begin);
    this.to.push(end);
    this.states.set(place, state);
    return state;
  }
}
