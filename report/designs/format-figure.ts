import type { Figure } from "../../evaluation/figures/figures.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import { formatCount } from "../format.ts";
import { render, type Language } from "../messages/render.ts";

const HOUR = 60 * MINUTE;

/** A figure as readers see it: its value, and below it how sure that is. */
export interface FigureText {
  readonly value: string;
  /** Empty if the interval is as narrow as the digits shown. */
  readonly below: string;
}

/** Formats a figure with its interval. Rare events show in how many runs they occurred: "0 of 12", "up to 22 %". */
export function figureText(figure: Figure, language: Language): FigureText {
  const { unit, value, most: max, interval, runs, seeds } = figure;
  const say = (id: string, params: Record<string, string | number>): string => render({ id, params }, language);
  // The column of lost writes already says in how many runs something was lost.
  if (runs !== undefined && unit !== "count") {
    return { value: max === Infinity ? say("measured-everything", {}) : format(max, unit), below: "" };
  }
  if (runs !== undefined) {
    const { showing, of } = runs;
    const share = interval ?? { low: 0, high: 1 };
    const [low, high] = [percent(share.low), percent(share.high)];
    const below =
      showing === 0 ? say("measured-none-of", { of, high }) : say("measured-some-of", { showing, of, low, high });
    if (max === Infinity) return { value: say("measured-everything", {}), below: say("measured-lost-disk", {}) };
    return { value: format(max, unit), below };
  }
  if (value === Infinity) return { value: say("measured-everything", {}), below: "" };
  if (interval === undefined) {
    const values = seeds.map((seed) => seed.value);
    const [min, greatest] = [Math.min(...values), Math.max(...values)].map((each) => format(each, unit));
    return { value: format(value, unit), below: min === greatest ? "" : `(${min}–${greatest})` };
  }
  const [low, high] = [format(interval.low, unit), format(interval.high, unit)];
  return { value: format(value, unit), below: low === high ? "" : `${shared(low, high)}–${high}` };
}

/** Leaves out the unit of the lower limit if the upper one has the same. */
function shared(low: string, high: string): string {
  const [, unit = ""] = /( \D+)$/.exec(high) ?? [];
  return unit !== "" && low.endsWith(unit) ? low.slice(0, -unit.length) : low;
}

function percent(share: number): string {
  return `${share > 0 && share < 0.01 ? (share * 100).toFixed(1) : Math.round(share * 100)} %`;
}

/** Formats a value of a figure. */
export function format(value: number, unit: Figure["unit"]): string {
  switch (unit) {
    case "ns":
      return duration(value);
    case "minutes":
      return digits(value);
    default:
      return formatCount(Math.round(value));
  }
}

function duration(value: number): string {
  if (value === 0) return "0";
  if (value < 10 * MICROSECOND) return `${digits(value / MICROSECOND)} µs`;
  if (value < SECOND) return `${digits(value / MILLISECOND)} ms`;
  if (value < 2 * MINUTE) return `${digits(value / SECOND)} s`;
  return value < 2 * HOUR ? `${digits(value / MINUTE)} min` : `${digits(value / HOUR)} h`;
}

/** Formats a number with two or three digits. */
function digits(value: number): string {
  if (value === 0 || Number.isInteger(value)) return formatCount(value);
  if (value < 1) return value.toFixed(2);
  return value < 10 ? value.toFixed(1) : formatCount(Math.round(value));
}
