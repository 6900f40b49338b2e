import { MOMENT_UNITS } from "../../report/timeline/moment-units.ts";
import { text, UsageError } from "./usage-error.ts";

/** Parses an option's value as a moment of a run, such as "1.5ms" or "2s". @returns nanoseconds @throws UsageError */
export function parseMoment(option: string, given: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)\s*([a-zµ]+)$/.exec(given) ?? [];
  const scale = MOMENT_UNITS.get(unit ?? "");
  if (amount === undefined || scale === undefined) {
    throw new UsageError(text("error-moment", { option, text: given }), text("error-moment-example"));
  }
  return Math.round(Number(amount) * scale);
}
