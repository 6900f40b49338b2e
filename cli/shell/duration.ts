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
