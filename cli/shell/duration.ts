import { parseDuration } from "../../host/parse-duration.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

/**
 * Parses an option's value as a limit in real time, such as "90s" or "1.5h".
 *
 * @throws UsageError
 */
export function parseSeconds(option: string, given: string): number {
  const duration = parseDuration(given) ?? 0;
  if (duration === 0) throw new UsageError(text("error-time", { option, text: given }), text("error-time-example"));
  return duration / SECOND;
}

/** Formats a limit that a user has given, without rounding it: "100 s", "2 min" or "1 h". */
export function formatLimit(seconds: number): string {
  if (seconds < 120 || seconds % 60 !== 0) return `${seconds} s`;
  return seconds % 3600 === 0 ? `${seconds / 3600} h` : `${seconds / 60} min`;
}

/**
 * Parses an option's value as a moment of a run, such as "1.5ms".
 *
 * @throws UsageError
 */
export function parseMoment(option: string, given: string): Duration {
  const moment = parseDuration(given);
  if (moment !== undefined) return moment;
  throw new UsageError(text("error-moment", { option, text: given }), text("error-moment-example"));
}
