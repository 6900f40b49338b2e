import type { StoredKind } from "../../operations/stored-values.ts";
import type { ChangeId } from "../command.ts";

/** A lock as stored and sent. */
export type EncodedLock = readonly [
  kind: StoredKind,
  key: string,
  session: number,
  sequence: number,
  home: string,
  writes: boolean,
];

/**
 * The keys of a group that are locked for changes involving other groups. Any number of changes may lock a key for
 * reading, but only one for writing. Immutable.
 */
export class LockTable {
  readonly locks: readonly EncodedLock[];

  constructor(locks: readonly EncodedLock[]) {
    this.locks = locks;
  }

  /**
   * Finds the change whose lock prevents a key from being used.
   *
   * @param writes whether the key is to be written: read locks only prevent writes
   * @param by the change that asks; its own locks do not count
   */
  holder(
    kind: StoredKind,
    key: string,
    writes: boolean,
    by?: Pick<ChangeId, "session" | "sequence">,
  ): ChangeId | undefined {
    const lock = this.locks.find((each) => isOn(each, kind, key) && (writes || mayWrite(each)) && !isOf(each, by));
    if (lock === undefined) return undefined;
    const [, , session, sequence, home] = lock;
    return { session, sequence, home };
  }

  isHeld(kind: StoredKind, key: string, change: ChangeId): boolean {
    return this.locks.some((lock) => isOn(lock, kind, key) && isOf(lock, change));
  }

  /** Returns a key that two changes have locked, at least one of them for writing. There must never be such a key. */
  conflict(): string | undefined {
    return this.locks.find((lock) => {
      const [kind, key, session, sequence] = lock;
      return mayWrite(lock) && this.locks.some((each) => isOn(each, kind, key) && !isOf(each, { session, sequence }));
    })?.[1];
  }

  with(kind: StoredKind, keys: readonly string[], { session, sequence, home }: ChangeId, writes: boolean): LockTable {
    const added = keys.map((key): EncodedLock => [kind, key, session, sequence, home, writes]);
    return new LockTable([...this.locks, ...added]);
  }

  without(kind: StoredKind, keys: readonly string[], change: ChangeId): LockTable {
    const released = new Set(keys);
    return new LockTable(
      this.locks.filter((lock) => lock[0] !== kind || !released.has(lock[1]) || !isOf(lock, change)),
    );
  }

  /** The locked keys of each change, kind by kind. */
  byChange(): { readonly change: ChangeId; readonly kind: StoredKind; readonly keys: string[] }[] {
    const found = new Map<string, { readonly change: ChangeId; readonly kind: StoredKind; readonly keys: string[] }>();
    for (const [kind, key, session, sequence, home] of this.locks) {
      const name = `${session}.${sequence} ${kind}`;
      const known = found.get(name);
      if (known === undefined) found.set(name, { change: { session, sequence, home }, kind, keys: [key] });
      else known.keys.push(key);
    }
    return [...found.values()];
  }
}

// The functions below run for each lock of a change with many keys, so they avoid allocating objects.

function isOn(lock: EncodedLock, kind: StoredKind, key: string): boolean {
  return lock[1] === key && lock[0] === kind;
}

function isOf(lock: EncodedLock, change: Pick<ChangeId, "session" | "sequence"> | undefined): boolean {
  return lock[2] === change?.session && lock[3] === change.sequence;
}

function mayWrite(lock: EncodedLock): boolean {
  return lock[5];
}
