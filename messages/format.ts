import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../host/time.ts";

/** Formats a duration for readers: "640 ns", "12.5 µs", "0.608 ms", "1.204 s". */
export function formatDuration(duration: Duration): string {
  if (duration < MICROSECOND) return `${duration} ns`;
  if (duration < 100 * MICROSECOND) return `${(duration / MICROSECOND).toFixed(1)} µs`;
  if (duration < SECOND) return `${(duration / MILLISECOND).toFixed(3)} ms`;
  return `${(duration / SECOND).toFixed(3)} s`;
}

/**
 * Formats a duration with two or three digits, for readers to whom more would only be a distraction: "3.6 ms", "1.2 s".
 */
export function formatRoughly(duration: Duration): string {
  const [value, unit] = duration < SECOND ? [duration / MILLISECOND, "ms"] : [duration / SECOND, "s"];
  return `${value.toFixed(value < 10 ? 1 : 0)} ${unit}`;
}

/**
 * Formats a time with three digits, as a sentence states it: "0.857 ms", "27.4 s". Two moments of a run may then look
 * equal.
 */
export function formatTime(time: Duration): string {
  const milliseconds = Number((time / MILLISECOND).toPrecision(3));
  return milliseconds < 1000 ? `${milliseconds} ms` : `${Number((milliseconds / 1000).toPrecision(3))} s`;
}

/** Formats a moment of a run, always in milliseconds, so that a column of them lines up: "1204.388 ms". */
export function formatMoment(time: Duration): string {
  return `${(time / MILLISECOND).toFixed(3)} ms`;
}

/** The maximum length of a shortened text. */
const LONGEST = 60;

/** Cuts off the end of a long text. */
export function shortened(text: string): string {
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST - 1)}…`;
}

/** Formats a whole number with commas between thousands: "12,345". */
export function formatCount(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ",");
}
