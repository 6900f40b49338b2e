import { text, UsageError } from "./usage-error.ts";

const UNITS: ReadonlyMap<string, number> = new Map([
  ["s", 1],
  ["m", 60],
  ["h", 3600],
]);

/** Parses an option's value as a duration in real time, such as "90s", "10m" or "1.5h". @returns seconds @throws UsageError */
export function parseDuration(option: string, given: string): number {
  const [, amount, unit] = /^(\d{1,9}(?:\.\d{1,9})?)\s*([smh])$/.exec(given) ?? [];
  const seconds = Number(amount) * (UNITS.get(unit ?? "") ?? NaN);
  if (!(seconds > 0)) throw new UsageError(text("error-time", { option, text: given }), text("error-time-example"));
  return seconds;
}
