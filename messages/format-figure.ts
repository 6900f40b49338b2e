/** Formats figures. Results of runs keep all meaningful digits, and estimates are rounded to two significant digits. */
import type { Unit } from "../evaluation/figures/definitions.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../host/time.ts";
import type { FigureUnit } from "../runs/metrics/measure.ts";
import { formatCount, formatDuration } from "./format.ts";
import type { Language } from "./render.ts";

const HOUR = 60 * MINUTE;
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a figure of runs: "31.7 %", "0.608 ms", "1.5 KiB", "134.4 /s", "1,200". */
export function formatFigure(value: number, unit: FigureUnit): string {
  return unit === "ns" ? formatDuration(Math.round(value)) : withUnit(value, unit, meaningfulDigits);
}

/** Formats an estimate: "32 %", "0.61 ms", "41,000 /s". What was counted stays exact. */
export function roundFigure(value: number, unit: FigureUnit): string {
  if (unit === "ns") return roundDuration(value, "en");
  if (unit === "count" && Number.isInteger(value)) return formatCount(value);
  // Do not round up to "100 %", which would mean "always".
  if (unit === "share" && value < 1 && value >= 0.995) return "> 99 %";
  return withUnit(value, unit, twoDigits);
}

/** Formats an estimate without its unit, which the heading or sentence names. Only durations include a unit. */
export function roundValue(value: number, unit: Unit, language: Language = "en"): string {
  return unit === "ns" ? roundDuration(value, language) : twoDigits(value);
}

/** Formats a size in decimal units (kB, MB), in which vendors specify disks and links. */
export function formatDecimalBytes(bytes: number, digits = twoDigits): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = units.findLastIndex((_, each) => each === 0 || bytes >= 1_000 ** each);
  return `${digits(bytes / 1_000 ** power)} ${units[power]}`;
}

function withUnit(value: number, unit: Exclude<FigureUnit, "ns">, digits: (value: number) => string): string {
  switch (unit) {
    case "count":
      return digits(value);
    case "share":
      return `${digits(value * 100)} %`;
    case "per-second":
      return `${digits(value)} /s`;
    case "minutes":
      return `${digits(value)} min`;
    case "bytes": {
      const power = BYTE_UNITS.findLastIndex((_, each) => each === 0 || value >= 1024 ** each);
      return `${digits(value / 1024 ** power)} ${BYTE_UNITS[power] ?? ""}`;
    }
  }
}

/** Chinese keeps "ms", but has words for seconds, minutes and hours. */
function roundDuration(exact: number, language: Language): string {
  if (exact === 0) return "0";
  // Round first, or 999.7 ms would become "1,000 ms".
  const value = Number(exact.toPrecision(2));
  if (value < 10 * MICROSECOND) return `${twoDigits(exact / MICROSECOND)} µs`;
  if (value < SECOND) return `${twoDigits(exact / MILLISECOND)} ms`;
  const [seconds, minutes, hours] = language === "zh-CN" ? ["秒", "分钟", "小时"] : ["s", "min", "h"];
  if (exact < MINUTE) return `${twoDigits(exact / SECOND)} ${seconds}`;
  return exact < 2 * HOUR ? `${twoDigits(exact / MINUTE)} ${minutes}` : `${twoDigits(exact / HOUR)} ${hours}`;
}

function meaningfulDigits(value: number): string {
  if (Number.isInteger(value) || value >= 1000) return formatCount(Math.round(value));
  return value.toFixed(value >= 1 ? 1 : 3);
}

function twoDigits(value: number): string {
  const rounded = Number(value.toPrecision(2));
  if (rounded >= 10 || Number.isInteger(value)) return formatCount(rounded);
  return rounded < 0.001 ? rounded.toFixed(4) : value.toPrecision(2);
}
