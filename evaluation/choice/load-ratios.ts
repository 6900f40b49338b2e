/** Compares the load that a user asks about with the load that was measured. */

import type { System } from "../system.ts";

export type Load = System["load"];

export function isSameLoad(one: Load, other: Load): boolean {
  return one.rate === other.rate && one.reads === other.reads;
}

/** Returns the reads and the writes per second. */
export function ratesOf({ rate, reads }: Load): { readonly reads: number; readonly writes: number } {
  return { reads: rate * reads, writes: rate - rate * reads };
}

/** Whether a load has more reads per second than the measured one, or more writes. */
export function isHeavier(load: Load, measured: Load): boolean {
  const [own, other] = [ratesOf(load), ratesOf(measured)];
  return own.reads > other.reads || own.writes > other.writes;
}

/**
 * Returns the factors between which a throughput changes with another share of reads. A design carries a load that has
 * no more reads and no more writes than its saturated run. It cannot carry a load that has more of both.
 */
export function throughputFactors(load: Load, measured: Load): { readonly low: number; readonly high: number } {
  const ratios = [measured.reads / load.reads, (1 - measured.reads) / (1 - load.reads)];
  // A kind of operation that neither load has sets no bound.
  const bounds = ratios.filter((ratio) => !Number.isNaN(ratio));
  return { low: Math.min(...bounds), high: Math.max(...bounds) };
}
