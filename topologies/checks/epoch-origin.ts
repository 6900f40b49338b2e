/** Where an epoch begins. */
export interface EpochOrigin {
  /** The last entry before the epoch. */
  readonly start: number;
  /** The epoch that it continues; undefined in a design in which each epoch continues the one before. */
  readonly follows: number | undefined;
}

/** Returns the last entry that a later epoch has in common with an earlier one. */
export function lastKept(epochs: ReadonlyMap<number, EpochOrigin>, earlier: number, later: number): number {
  let kept = Infinity;
  // Walk back to the common ancestor. Always step from the higher epoch, which cannot be the other's ancestor.
  for (let [one, other] = [earlier, later]; one !== other;) {
    const origin = epochs.get(Math.max(one, other));
    if (origin === undefined) return one === earlier && one > other ? 0 : kept;
    kept = Math.min(kept, origin.start);
    if (origin.follows === undefined) break;
    if (one > other) one = origin.follows;
    else other = origin.follows;
  }
  return kept;
}
