import type { HistoryEntry, HistoryValue, Operation, OperationStore } from "../history.ts";
import { isList } from "../support/identity.ts";
import { NumberColumn } from "../support/number-column.ts";
import { TransactionPool, type MicroOperationTuple } from "./transaction-pool.ts";

/** The values of the column `pooled`: the transaction pool holds the result of an operation, or its input as well. */
const RESULT = 1;
const INPUT_TOO = 2;

const OUTCOMES = ["info", "ok", "fail"] as const;

/** The fields that few completions have, and that are therefore stored in a map instead of columns. */
type Details = Pick<Operation, "error" | "node" | "position" | "final">;

/**
 * Stores operations in columns. A million operations of a long history take a fraction of the memory that objects would
 * take. Each operation is an object that reads the columns, so it must not be copied with a spread.
 */
export class OperationTable implements OperationStore {
  readonly operations: Operation[] = [];
  readonly processes = new NumberColumn("any");
  readonly functions = new NumberColumn("integer");
  /** The number of the key, or -1. */
  readonly keys = new NumberColumn("integer");
  readonly outcomes = new NumberColumn("byte");
  readonly starts = new NumberColumn("integer");
  /** The position of the completion, or -1. */
  readonly ends = new NumberColumn("integer");
  readonly invoked = new NumberColumn("any");
  readonly completed = new NumberColumn("any");
  readonly details = new Map<number, Details>();
  /** Empty for most histories. */
  readonly results: (HistoryValue | undefined)[] = [];
  readonly transactions = new TransactionPool();
  private readonly inputs: (HistoryValue | undefined)[] = [];
  /** The results, or their number in the pool of transactions. */
  private readonly values: (HistoryValue | undefined)[] = [];
  /** For each operation: whether its result is in the pool, and whether its input follows from that. */
  private readonly pooled = new NumberColumn("byte");
  private readonly texts = new Texts();

  invoke({ process, f, key, value, time, final }: HistoryEntry, at: number): void {
    const index = this.operations.length;
    this.processes.push(process);
    this.functions.push(this.texts.numberOf(f));
    this.keys.push(key === undefined ? -1 : this.texts.numberOf(key));
    this.outcomes.push(0);
    this.starts.push(at);
    this.ends.push(-1);
    this.invoked.push(time);
    this.completed.push(Infinity);
    this.inputs.push(value);
    this.values.push(undefined);
    this.pooled.push(0);
    // The operation may never complete.
    if (final !== undefined) this.details.set(index, { error: undefined, node: undefined, position: undefined, final });
    this.operations.push(new StoredOperation(this, index));
  }

  complete(index: number, entry: HistoryEntry, value: HistoryValue, at: number): void {
    const { type, time, error, node, position, result, final } = entry;
    this.outcomes.set(index, type === "ok" ? 1 : type === "fail" ? 2 : 0);
    if (type === "ok") {
      const pooled = this.transactions.add(value);
      this.values[index] = pooled ?? value;
      if (pooled !== undefined) {
        const follows = asksFor(this.inputs[index], this.transactions.get(pooled, false));
        if (follows) this.inputs[index] = undefined;
        this.pooled.set(index, follows ? INPUT_TOO : RESULT);
      }
    }
    if (type !== "info") {
      this.ends.set(index, at);
      this.completed.set(index, time);
    }
    if (error !== undefined || node !== undefined || position !== undefined || final !== undefined) {
      this.details.set(index, { error, node, position, final });
    }
    if (result !== undefined) this.results[index] = result;
  }

  textOf(number: number): string {
    return this.texts.of(number);
  }

  inputOf(index: number): HistoryValue | undefined {
    if (this.pooled.at(index) !== INPUT_TOO) return this.inputs[index];
    return this.transactions.get(this.values[index] as number, false);
  }

  valueOf(index: number): HistoryValue | undefined {
    if (this.outcomes.at(index) !== 1) return this.inputOf(index);
    const value = this.values[index];
    return this.pooled.at(index) === 0 ? value : this.transactions.get(value as number);
  }

  /** Returns undefined if the value has no transaction that is stored in the pool. */
  valueWithoutReadsOf(index: number): HistoryValue | undefined {
    return this.hasPooled(index) ? this.transactions.get(this.values[index] as number, false) : undefined;
  }

  listsReadOf(index: number): Operation["listsRead"] {
    return this.hasPooled(index) ? this.transactions.listsRead(this.values[index] as number) : undefined;
  }

  private hasPooled(index: number): boolean {
    return this.outcomes.at(index) === 1 && this.pooled.at(index) !== 0;
  }
}

/** Returns whether an input is a transaction with these steps. */
function asksFor(input: HistoryValue | undefined, steps: readonly MicroOperationTuple[]): boolean {
  if (!isList(input) || input.length !== steps.length) return false;
  return steps.every((step, at) => {
    const asked = input[at];
    return isList(asked) && asked.length === 3 && step.every((part, place) => part === asked[place]);
  });
}

class StoredOperation implements Operation {
  private readonly table: OperationTable;
  readonly index: number;

  constructor(table: OperationTable, index: number) {
    this.table = table;
    this.index = index;
  }

  get process(): number {
    return this.table.processes.at(this.index);
  }

  get f(): string {
    return this.table.textOf(this.table.functions.at(this.index));
  }

  get key(): string | undefined {
    const key = this.table.keys.at(this.index);
    return key === -1 ? undefined : this.table.textOf(key);
  }

  get input(): HistoryValue | undefined {
    return this.table.inputOf(this.index);
  }

  get value(): HistoryValue | undefined {
    return this.table.valueOf(this.index);
  }

  get valueWithoutReads(): HistoryValue | undefined {
    return this.table.valueWithoutReadsOf(this.index);
  }

  get listsRead(): Operation["listsRead"] {
    return this.table.listsReadOf(this.index);
  }

  get outcome(): Operation["outcome"] {
    return OUTCOMES[this.table.outcomes.at(this.index)] ?? "info";
  }

  get invoked(): number {
    return this.table.invoked.at(this.index);
  }

  get completed(): number {
    return this.table.completed.at(this.index);
  }

  get start(): number {
    return this.table.starts.at(this.index);
  }

  get end(): number {
    const end = this.table.ends.at(this.index);
    return end === -1 ? Infinity : end;
  }

  get error(): string | undefined {
    return this.table.details.get(this.index)?.error;
  }

  get node(): string | undefined {
    return this.table.details.get(this.index)?.node;
  }

  get position(): number | undefined {
    return this.table.details.get(this.index)?.position;
  }

  get result(): HistoryValue | undefined {
    return this.table.results[this.index];
  }

  get final(): boolean | undefined {
    return this.table.details.get(this.index)?.final;
  }
}

/** Numbers texts, so that each is stored once. */
class Texts {
  private readonly texts: string[] = [];
  private readonly numbers = new Map<string, number>();

  numberOf(text: string): number {
    const known = this.numbers.get(text);
    if (known !== undefined) return known;
    this.numbers.set(text, this.texts.length);
    return this.texts.push(text) - 1;
  }

  of(number: number): string {
    return this.texts[number] ?? "";
  }
}
