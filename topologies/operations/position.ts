import type { MonotonicTime } from "../../host/time.ts";
/**
 * The position of a write in the order of all writes, as a single number that clients and checkers can compare. It
 * combines an epoch (one per primary; Raft's term) with a place within that epoch (an LSN, index or sequence number).
 */

/** The number of places per epoch. It exceeds any run, and positions in up to 2^13 epochs are still exact numbers. */
const PLACES = 2 ** 40;
/** The highest possible epoch. */
export const LAST_EPOCH = 2 ** 13 - 1;

/** @param place at least 0 and below 2^40 */
export function positionOf(epoch: number, place: number): number {
  return epoch * PLACES + place;
}

export function epochOf(position: number): number {
  return Math.floor(position / PLACES);
}

export function placeOf(position: number): number {
  return position % PLACES;
}

/** The part of a replica that knows how recent its data is. */
export interface FreshReader {
  /**
   * The data includes everything that the primary showed before this time, on the replica's clock. Undefined if nothing
   * is known.
   */
  readonly asOf: MonotonicTime | undefined;
  /** The time now, on the same clock. */
  readonly now: MonotonicTime;
}
