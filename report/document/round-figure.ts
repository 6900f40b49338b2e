import type { FigureUnit } from "../../runs/metrics/measure.ts";
import { format } from "../designs/format-figure.ts";
import { formatCount } from "../format.ts";

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB"] as const;

/**
 * Formats an estimate with the two digits that its runs support, as `faultline compare` does: "32 %", "0.61 ms", "41,000 /s".
 * What was counted stays exact.
 */
export function roundFigure(value: number, unit: FigureUnit): string {
  switch (unit) {
    case "ns":
      return format(value, unit);
    case "count":
      return Number.isInteger(value) ? formatCount(value) : format(value, unit);
    case "share":
      // "100 %" would say "always".
      return value < 1 && value >= 0.995 ? "> 99 %" : `${format(value * 100, "count")} %`;
    case "per-second":
      return `${format(value, unit)} /s`;
    case "minutes":
      return `${format(value, unit)} min`;
    case "bytes": {
      const power = Math.max(
        0,
        BYTE_UNITS.findLastIndex((_, each) => value >= 1024 ** each),
      );
      return `${format(value / 1024 ** power, "count")} ${BYTE_UNITS[power] ?? ""}`;
    }
  }
}
