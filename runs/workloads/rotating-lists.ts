import type { TransactionStep } from "../../topologies/operations/operation.ts";

/** A few lists that transactions share. A new list replaces one that is full, so that none grows forever. */
export class RotatingLists {
  private readonly prefix: string;
  private readonly appendsPerKey: number;
  private readonly inUse: { readonly name: string; appends: number }[];
  private created = 0;

  constructor(prefix: string, keys: number, appendsPerKey: number) {
    this.prefix = prefix;
    this.appendsPerKey = appendsPerKey;
    this.inUse = Array.from({ length: keys }, () => this.createList());
  }

  /** @param slot chooses one of the lists in use */
  read(slot: number): TransactionStep {
    return ["r", this.inUse[slot]?.name ?? ""];
  }

  append(slot: number): TransactionStep {
    const list = this.inUse[slot] as { name: string; appends: number };
    const step = ["append", list.name, ++list.appends] as const;
    if (list.appends >= this.appendsPerKey) this.inUse[slot] = this.createList();
    return step;
  }

  private createList(): { name: string; appends: number } {
    return { name: `${this.prefix}${this.created++}`, appends: 0 };
  }
}
