/** "shared": other holders may have the key in shared mode too. "exclusive": there is only one holder. */
export type LockMode = "shared" | "exclusive";

interface Waiter {
  readonly mode: LockMode;
  readonly grant: () => void;
}

interface LockedKey {
  mode: LockMode;
  holders: number;
  readonly waiting: Waiter[];
}

/**
 * Locks on keys within one process. A caller locks several keys in ascending order, which prevents deadlocks. Each key
 * is granted in the order of the requests, which prevents starvation.
 */
export class KeyLocks {
  private readonly locked = new Map<string, LockedKey>();

  /** The number of locked keys. */
  get size(): number {
    return this.locked.size;
  }

  /**
   * Locks all keys if that is possible without waiting; otherwise locks none.
   *
   * @param keys in ascending order, without duplicates
   * @returns whether the keys were locked
   */
  tryAcquire(keys: readonly string[], mode: LockMode): boolean {
    for (const key of keys) {
      const lock = this.locked.get(key);
      if (lock !== undefined && !admits(lock, mode)) return false;
    }
    for (const key of keys) this.take(key, mode);
    return true;
  }

  /**
   * Locks all keys, one after the other, and waits for each as long as necessary.
   *
   * @param keys in ascending order, without duplicates
   */
  async acquire(keys: readonly string[], mode: LockMode): Promise<void> {
    for (const key of keys) {
      const lock = this.locked.get(key);
      if (lock === undefined || admits(lock, mode)) this.take(key, mode);
      else await new Promise<void>((grant) => lock.waiting.push({ mode, grant }));
    }
  }

  /** Unlocks keys that were locked together. */
  release(keys: readonly string[]): void {
    for (const key of keys) {
      const lock = this.locked.get(key);
      if (lock === undefined) throw new RangeError(`key '${key}' is not locked, so it cannot be released`);
      lock.holders--;
      if (lock.holders === 0) this.handOn(key, lock);
    }
  }

  private take(key: string, mode: LockMode): void {
    const lock = this.locked.get(key);
    if (lock === undefined) this.locked.set(key, { mode, holders: 1, waiting: [] });
    else lock.holders++;
  }

  /**
   * Grants a free key to the next waiter. If that waiter wants the key in shared mode, it shares the key with all
   * following waiters up to the first exclusive one.
   */
  private handOn(key: string, lock: LockedKey): void {
    const [next] = lock.waiting;
    if (next === undefined) {
      this.locked.delete(key);
      return;
    }
    lock.mode = next.mode;
    const end = next.mode === "exclusive" ? 1 : lock.waiting.findIndex(({ mode }) => mode === "exclusive");
    for (const { grant } of lock.waiting.splice(0, end < 0 ? lock.waiting.length : end)) {
      lock.holders++;
      grant();
    }
  }
}

/** Reports whether another holder can have the key at once. New requests queue behind waiting ones. */
function admits(lock: LockedKey, mode: LockMode): boolean {
  return mode === "shared" && lock.mode === "shared" && lock.waiting.length === 0;
}
