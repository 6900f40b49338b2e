import { toHalfWidth } from "./text/full-width.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND, type Duration } from "./time.ts";

/** The units in which people write durations. Keyboards give the micro sign or the Greek letter, which look alike. */
const UNITS: ReadonlyMap<string, Duration> = new Map([
  ["ns", 1],
  ["us", MICROSECOND],
  ["\u00b5s", MICROSECOND],
  ["\u03bcs", MICROSECOND],
  ["ms", MILLISECOND],
  ["s", SECOND],
  ["m", MINUTE],
  ["min", MINUTE],
  ["h", 60 * MINUTE],
  ["d", 24 * 60 * MINUTE],
]);

/** The same units in words, in the singular. */
const WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ns: ["nanosecond", "nsec", "纳秒"],
    us: ["microsecond", "usec", "微秒"],
    ms: ["millisecond", "msec", "毫秒"],
    s: ["second", "sec", "秒"],
    min: ["minute", "min", "分钟"],
    h: ["hour", "hr", "小时"],
    d: ["day", "天"],
  }).flatMap(([unit, words]) => words.map((word) => [word, unit] as const)),
);

/**
 * Reads a duration as people write it: "250us", "1.5ms", "90 s", "10m", "2 hours". Returns undefined for any other
 * text.
 *
 * @param defaultUnit the unit of a bare number; without it, a bare number is not a duration
 */
export function parseDuration(text: string, defaultUnit?: Duration): Duration | undefined {
  const [, amount, name] = /^(\d{1,16}(?:\.\d+)?)\s*(\p{L}+)?$/u.exec(toHalfWidth(text).trim()) ?? [];
  const unit = name === undefined ? defaultUnit : UNITS.get(WORDS.get(name.toLowerCase().replace(/s$/, "")) ?? name);
  return amount === undefined || unit === undefined ? undefined : Math.round(Number(amount) * unit);
}
