import { isMap, plainName } from "./common-fields.ts";

/** Matches a duration as Go and Rust print it, such as 1m2.5s. */
const DURATION = /^(?:\d+(?:\.\d+)?(?:h|ms|m|s|us|µs|μs|ns))+$/;

/** Matches the placeholders that recorders write as the end time of an operation that never completed. */
const NEVER = /^(?:-+|n\/a|never|inf(?:inity)?|time[ _-]?(?:d[ _-]?)?out)$/i;

const PART = /(\d+(?:\.\d+)?)([a-zµμ]+)/g;

const NANOSECONDS: ReadonlyMap<string, number> = new Map([
  ["h", 3_600e9],
  ["m", 60e9],
  ["s", 1e9],
  ["ms", 1e6],
  ["us", 1e3],
  ["µs", 1e3],
  ["μs", 1e3],
  ["ns", 1],
]);

const SECONDS = /^(?:tv)?sec(?:ond)?s?(?:sinceepoch)?$/;
const REST = /^(?:tv)?n(?:ano)?s(?:ec(?:ond)?s?)?(?:sinceepoch)?$/;

/**
 * Returns a time as a number, or as the text of a number or a date. Recorders also write durations since their start,
 * seconds and nanoseconds apart as in Rust, and the parts of a date as in Java. A word such as "never" becomes null,
 * and any other value stays as it is.
 */
export function plainTime(time: unknown): unknown {
  if (typeof time === "string" && NEVER.test(time)) return null;
  if (typeof time === "string" && DURATION.test(time)) {
    const parts = [...time.matchAll(PART)].map(([, count, unit = ""]) => Number(count) * (NANOSECONDS.get(unit) ?? 0));
    return Math.round(parts.reduce((sum, part) => sum + part));
  }
  if (Array.isArray(time)) return dateOf(time as readonly unknown[]) ?? time;
  if (!isMap(time)) return time;
  const partOf = (name: RegExp): unknown => Object.entries(time).find(([each]) => name.test(plainName(each)))?.[1];
  const [seconds, rest] = [partOf(SECONDS), partOf(REST)];
  const isWhole = [seconds, rest].every((part) => /^\d+$/.test(String(part)));
  return isWhole ? `${String(seconds)}${String(rest).padStart(9, "0")}` : time;
}

/** Returns the date of [year, month, day, hour, minute, second, nanoseconds]. Java leaves out zeros at the end. */
function dateOf(parts: readonly unknown[]): string | undefined {
  if (parts.length < 5 || parts.length > 7 || !parts.every((part) => Number.isSafeInteger(part))) return undefined;
  const [year, month, day, hour, minute, second = "0", nanoseconds = "0"] = parts.map(String);
  const two = (part = ""): string => part.padStart(2, "0");
  const clock = `${two(hour)}:${two(minute)}:${two(second)}.${nanoseconds.padStart(9, "0")}`;
  return `${year ?? ""}-${two(month)}-${two(day)}T${clock}Z`;
}
