import type { HistoryValue, Operation } from "./history.ts";
import { Origins } from "./origins.ts";
import { isAnswer, isChange, registersOf } from "./registers.ts";

/** Selects the reads that count as final. */
export interface FinalOptions {
  /**
   * Ignore reads invoked before this time, in nanoseconds. Default: every read that began after the last change ended
   * is final.
   */
  readonly since?: number | undefined;
  /** Ignore reads that are not marked as final. Default: false. */
  readonly marked?: boolean | undefined;
}

/**
 * Returns the final reads of one register, in order of invocation: the reads that began after every change had
 * completed. Changes with outcome info never complete and are ignored.
 */
export function finalReads(register: readonly Operation[], options: FinalOptions): Operation[] {
  const { since = -Infinity, marked = false } = options;
  let ended = -Infinity;
  for (const change of register) if (isChange(change) && change.outcome === "ok") ended = Math.max(ended, change.end);
  return register.filter(
    (read) => isAnswer(read) && read.start > ended && read.invoked >= since && (!marked || read.final === true),
  );
}

export interface FinalStateOptions extends FinalOptions {
  /** The value of every register before its first write. Default: null. */
  readonly initial?: HistoryValue | undefined;
}

/**
 * Returns the acknowledged changes that are certainly newer than every value a final read returned. While
 * checkDurability() only asks whether the newest change survived, this function counts all lost changes. Changes
 * concurrent with a surviving one are not counted, and neither are changes to registers without a final read.
 *
 * @returns the changes in order of invocation
 */
export function lostWrites(operations: readonly Operation[], options: FinalStateOptions = {}): Operation[] {
  const lost: Operation[] = [];
  for (const register of registersOf(operations).values()) {
    const reads = finalReads(register, options);
    if (reads.length === 0) continue;
    const origins = new Origins(register, options.initial ?? null);
    // A final read that returned a value nobody wrote does not show that any acknowledged change survived.
    const found = reads.reduce((latest, read) => Math.max(latest, origins.of(read)?.end ?? -Infinity), -Infinity);
    for (const change of register) {
      if (isChange(change) && change.outcome === "ok" && change.start > found) lost.push(change);
    }
  }
  return lost.sort((a, b) => a.index - b.index);
}

/** A read of a value that was never committed. */
export interface DirtyRead {
  readonly read: Operation;
  /** The change that left the value. */
  readonly change: Operation;
}

/**
 * Finds reads of values that were never committed: the read completed before the change was acknowledged, and no final
 * read shows that change or a newer one. Changes concurrent with a surviving one are not counted, and neither are reads
 * of registers without a final read.
 *
 * @returns the reads in order of invocation
 */
export function dirtyReads(operations: readonly Operation[], options: FinalStateOptions = {}): DirtyRead[] {
  const dirty: DirtyRead[] = [];
  for (const register of registersOf(operations).values()) {
    const last = new Set(finalReads(register, options));
    if (last.size === 0) continue;
    const origins = new Origins(register, options.initial ?? null);
    const found = [...last].reduce((latest, read) => Math.max(latest, origins.of(read)?.end ?? -Infinity), -Infinity);
    for (const read of register) {
      if (!isAnswer(read) || last.has(read)) continue;
      const { change } = origins.of(read) ?? {};
      if (change === undefined || change.start <= found) continue;
      if (change.outcome !== "ok" || change.end > read.end) dirty.push({ read, change });
    }
  }
  return dirty.sort((a, b) => a.read.index - b.read.index);
}
