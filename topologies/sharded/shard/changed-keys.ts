import type { StoredChange } from "../../replication/stored-changes.ts";
import { nameOfStored, storedKey, type StoredKind } from "../../operations/stored-values.ts";
import { rowKey } from "./stored-rows.ts";

/** The letter under which changed keys are stored. */
export const CHANGED_LETTER = "w";

interface ChangedKey {
  readonly kind: StoredKind;
  readonly key: string;
}

/**
 * The keys that were changed or deleted since a range began to be copied. Stored with the data, so that the next leader
 * knows them too.
 */
export class ChangedKeys {
  /** By name, which determines the order in which they are copied. */
  private readonly keys = new Map<string, ChangedKey>();

  /** Loads the stored keys. */
  load(rows: Iterable<readonly [Uint8Array, Uint8Array]>): void {
    this.keys.clear();
    for (const [, value] of rows) {
      const named = nameOfStored(value);
      if (named !== undefined) this.keys.set(nameOf(named), named);
    }
  }

  add(kind: StoredKind, key: string, changes: StoredChange[]): void {
    const name = nameOf({ kind, key });
    if (this.keys.has(name)) return;
    this.keys.set(name, { kind, key });
    changes.push({ key: rowKey(CHANGED_LETTER, name), value: storedKey(kind, key) });
  }

  /** Returns the next keys after a name, in order, with the name of each. */
  after(name: string, max: number): (readonly [name: string, key: ChangedKey])[] {
    const names = [...this.keys.keys()].filter((each) => each > name).sort();
    return names.slice(0, max).map((each) => [each, this.keys.get(each) as ChangedKey]);
  }

  get size(): number {
    return this.keys.size;
  }

  /** The names of all keys in order. */
  names(): string[] {
    return [...this.keys.keys()].sort();
  }

  clear(changes: StoredChange[]): void {
    for (const name of this.keys.keys()) changes.push({ key: rowKey(CHANGED_LETTER, name), value: undefined });
    this.keys.clear();
  }
}

function nameOf({ kind, key }: ChangedKey): string {
  return `${kind} ${key}`;
}
