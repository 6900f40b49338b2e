import { MILLISECOND } from "../../host/time.ts";
import { formatCount, formatRoughly } from "../../messages/format.ts";
import { KIBIBYTE, type ColumnId } from "./columns.ts";

/** Columns that always use milliseconds, so that their values are easy to compare. */
const IN_MILLISECONDS: ReadonlySet<ColumnId> = new Set(["write-p50", "write-p99", "read-p50", "read-p99"]);

/** Formats a value with two or three digits: "3.5 ms", "97 %", "0.21 s", "1.5 K". */
export function formatCell(value: number, column: ColumnId): string {
  if (IN_MILLISECONDS.has(column)) return `${digits(value / MILLISECOND)} ms`;
  switch (column) {
    case "recovery":
      return formatRoughly(value);
    case "answered-in-faults":
      return `${share(value * 100)} %`;
    case "bytes-per-operation":
      return value < 1000 ? String(Math.round(value)) : `${digits(value / KIBIBYTE)} K`;
    default:
      return Number.isInteger(value) ? formatCount(value) : digits(value);
  }
}

/** Formats a percentage with at least two digits. Values below 100 % are never rounded up to it. */
function share(percent: number): string {
  if (percent >= 100 || percent <= 99) return String(Math.round(percent));
  return Math.min(percent, 99.99).toFixed(percent > 99.9 ? 2 : 1);
}

/** Formats a number with at most two decimals: "0.21", "3.5", "1,032". */
function digits(value: number): string {
  if (value === 0) return "0";
  if (value < 1) return value.toFixed(2);
  if (value < 10) return value.toFixed(1);
  return formatCount(Math.round(value));
}
