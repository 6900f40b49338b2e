import { COUNTING, type HistoryValue, type Operation } from "../../history.ts";
import { InternedMachine } from "../interned-machine.ts";
import { ILLEGAL } from "../machine.ts";
import { ModelError, type ModelFactory, type Subject } from "../model.ts";
import { numberOf, unknownFunction } from "./operations.ts";
import { msg } from "../../../host/text/translatable.ts";
import { required } from "../../support/lookup.ts";

const FUNCTIONS = ["add", "increment", "decrement", "read"];

/** A change of a counter whose client recorded the counter's value after it. */
export interface CounterChange extends Operation {
  readonly countAfter?: number;
}

/**
 * A counter with `add` (with a number), `increment` and `decrement` (with a number, default 1) and `read`. It starts at
 * 0.
 */
export const counterModel: ModelFactory = (init = 0) => {
  if (!Number.isSafeInteger(init))
    throw new ModelError("counter", undefined, msg`the initial value must be a whole number`);
  const machine = new CounterMachine();
  return {
    name: "counter",
    check(operation) {
      if (!FUNCTIONS.includes(operation.f)) throw unknownFunction("counter", operation, FUNCTIONS);
      // The value of a read does not matter unless the read completed as ok.
      if (operation.f === "read" && operation.outcome !== "ok") return;
      if (!Number.isSafeInteger(amountOf(operation)))
        throw new ModelError("counter", operation, msg`needs a whole number`);
    },
    observes: ({ f }) => f === "read",
    machineOf(subject) {
      machine.load(subject, init as number);
      return machine;
    },
  };
};

/** Returns the amount added, or the value read. */
export function amountOf(operation: Operation): number {
  const { f, value } = operation;
  if (COUNTING.has(f)) {
    const amount = value === undefined || value === null ? 1 : numberOf("counter", operation);
    return f === "increment" ? amount : -amount;
  }
  return numberOf("counter", operation);
}

interface CounterKind {
  /** The amount added; 0 for a read. */
  readonly amount: number;
  /** What the counter holds afterwards, if the operation returned it. */
  readonly count: number | undefined;
}

function kindOf(operation: CounterChange): CounterKind {
  return operation.f === "read"
    ? { amount: 0, count: amountOf(operation) }
    : { amount: amountOf(operation), count: operation.countAfter };
}

class CounterMachine extends InternedMachine<CounterKind> {
  private readonly sums: number[] = [];
  private readonly states = new Map<number, number>();
  private operations: readonly Operation[] = [];
  private first = 0;
  /** Whether the counter never decreases. Only then are the fields below used. */
  private grows = false;
  /**
   * `readSums` holds the distinct sums that were returned, in ascending order. `remaining` counts, for each sum, the
   * operations that are not linearized yet. `lowest` is the index of the smallest sum with such an operation.
   */
  private readSums: number[] = [];
  private remaining: number[] = [];
  private lowest = 0;
  /** For each operation: the index of the sum it returned, or -1 if it returned none. */
  private readonly rankOf: number[] = [];

  load({ operations }: Subject, init: number): void {
    this.reset(operations.length);
    this.operations = operations;
    this.sums.length = 0;
    this.states.clear();
    this.first = init;
    this.grows = true;
    for (const [at, operation] of operations.entries()) {
      const kind = kindOf(operation);
      const { amount, count } = kind;
      if (amount < 0) this.grows = false;
      // Adding 0 does not change the state, so such an operation is as harmless as a read.
      this.assign(at, `${amount}=${count ?? ""}`, amount === 0, () => kind);
    }
    if (this.grows) this.rankReads();
    this.initial = this.stateOf(init);
  }

  override isDeadEnd(_state: number, next: number): boolean {
    return this.grows && (this.sums[next] as number) > (this.readSums[this.lowest] ?? Infinity);
  }

  override taken(operation: number): void {
    if (!this.grows) return;
    const rank = this.rankOf[operation] as number;
    if (rank < 0) return;
    this.remaining[rank] = (this.remaining[rank] as number) - 1;
    while (this.remaining[this.lowest] === 0) this.lowest++;
  }

  override returned(operation: number): void {
    if (!this.grows) return;
    const rank = this.rankOf[operation] as number;
    if (rank < 0) return;
    this.remaining[rank] = (this.remaining[rank] as number) + 1;
    if (rank < this.lowest) this.lowest = rank;
  }

  describe(order: readonly number[]): HistoryValue {
    return order.reduce((sum, at) => {
      const operation = this.operations[at];
      return operation === undefined ? sum : sum + kindOf(operation).amount;
    }, this.first);
  }

  protected override work(state: number, { amount, count }: CounterKind): number {
    const sum = (this.sums[state] as number) + amount;
    return count === undefined || count === sum ? this.stateOf(sum) : ILLEGAL;
  }

  protected override stateBytes(): number {
    return 48 * this.sums.length;
  }

  private rankReads(): void {
    const returned = this.operations.map((operation) => kindOf(operation).count);
    this.readSums = [...new Set(returned.filter((count) => count !== undefined))].sort((a, b) => a - b);
    const ranks = new Map(this.readSums.map((sum, rank) => [sum, rank]));
    this.remaining = this.readSums.map(() => 0);
    this.rankOf.length = 0;
    this.lowest = 0;
    for (const count of returned) {
      const rank = count === undefined ? -1 : required(ranks.get(count), "the rank of a sum that was read");
      this.rankOf.push(rank);
      if (rank >= 0) this.remaining[rank] = (this.remaining[rank] as number) + 1;
    }
  }

  private stateOf(sum: number): number {
    const known = this.states.get(sum);
    if (known !== undefined) return known;
    this.states.set(sum, this.sums.length);
    return this.sums.push(sum) - 1;
  }
}
