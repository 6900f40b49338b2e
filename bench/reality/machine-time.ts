import { SECOND, type Duration } from "../../host/time.ts";
import { cpuSeconds } from "../measure.ts";

/** From when to when something lasted. */
export type Span = readonly [begin: number, end: number];

/** Returns the time of the clock that all processes of this machine share, in nanoseconds. */
export function machineTime(): number {
  return Number(process.hrtime.bigint());
}

/** Returns the CPU time that this process has used so far. */
export function cpuTime(): Duration {
  return Math.round(cpuSeconds() * SECOND);
}

/** Returns how much of a span lies within others, which do not overlap. */
export function overlap([begin, end]: Span, others: readonly Span[]): Duration {
  return others.reduce((sum, [from, to]) => sum + Math.max(0, Math.min(end, to) - Math.max(begin, from)), 0);
}
