import { NamedStream } from "../../sim/random.ts";
import type { CrashPoint, RecordedCall } from "./recording.ts";

/** The most bytes that a program writes without another call in between: about the size of its largest file. */
export function longestWrite(calls: readonly RecordedCall[]): number {
  let [longest, bytes] = [0, 0];
  for (const { call } of calls) {
    if (call.kind !== "read") bytes = call.kind === "write" ? bytes + call.bytes : 0;
    longest = Math.max(longest, bytes);
  }
  return longest;
}

/**
 * Keeps a sample of the crash points within each long series of writes. Each point costs time in proportion to the
 * file's size, so trying all points would take quadratic time.
 *
 * @param budget the limit on the number of points times the bytes of a series
 * @param min the number of points that a series keeps in any case, besides its first and last points
 */
export function thinned(
  points: readonly CrashPoint[],
  calls: readonly RecordedCall[],
  budget: number,
  min: number,
): CrashPoint[] {
  const random = new NamedStream("crash-test/points");
  const dropped = new Set<CrashPoint>();
  let series: CrashPoint[] = [];
  const endSeries = (): void => {
    const bytes = longestWrite(calls.slice((series[0]?.begun ?? 1) - 1, series.at(-1)?.begun ?? 0));
    const inner = series.slice(1, -2);
    while (inner.length > Math.max(min, budget / bytes)) {
      for (const point of inner.splice(random.below(inner.length), 1)) dropped.add(point);
    }
    series = [];
  };
  for (const point of points) {
    const last = calls[point.begun - 1];
    const isWrite = last?.call.kind === "write";
    if (isWrite) series.push(point);
    // A point at which a save ends must stay.
    if (!isWrite || point.acknowledged > last.saved) endSeries();
  }
  endSeries();
  return points.filter((point) => !dropped.has(point));
}
