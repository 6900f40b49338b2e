/** The values through which a search or a curve takes a setting. */

import { SECOND } from "../../host/time.ts";
import type { SettingValue } from "../../topologies/definition/settings.ts";
import type { DeployedSetting } from "./deployed.ts";

/** The numbers from and to which a setting may vary. */
export interface ValueRange {
  readonly from: number;
  readonly to: number;
}

const ROUND_NUMBERS = Array.from({ length: 15 }, (_, power) =>
  [1, 2, 3, 5].map((digit) => Number(`${digit}e${power}`)),
);
const ROUND_SIZES = Array.from({ length: 20 }, (_, power) => Number(1n << BigInt(2 * power)));

/** The first value to try for a setting that 0 switches off. */
const SWITCHED_ON = { duration: SECOND, other: 100 };

/** Whether a step only makes a design more or less patient. Any other step changes what it does. */
export function isTimerStep({ unit, value }: DeployedSetting, next: SettingValue): boolean {
  const isTimer = unit === "duration" || unit === "ticks" || unit === undefined;
  return isTimer && typeof value === "number" && value !== 0 && next !== 0;
}

/** Lists the ways that lead away from the value of a setting, each with the nearest value first. Larger values come first. */
export function listSteps(setting: DeployedSetting, range?: ValueRange): SettingValue[][] {
  const { value, unit, choices = [], min = 0, max = Infinity } = setting;
  if (typeof value === "boolean") return [[!value]];
  if (typeof value === "string") return choices.filter((each) => each !== value).map((each) => [each]);
  const { from, to } = range ?? { from: min, to: max };
  const ends = range === undefined ? [] : [from, to];
  const numbers = [...new Set([...(unit === "bytes" ? ROUND_SIZES : ROUND_NUMBERS.flat()), ...ends])]
    .filter((each) => each > 0 && each >= from && each <= to)
    .sort((a, b) => a - b);
  if (value === 0) {
    const first = Math.min(to, Math.max(from, SWITCHED_ON[unit === "duration" ? unit : "other"]));
    return [numbers.filter((each) => each >= first)];
  }
  const mayBeOff = from === 0 && (setting.usual === 0 || range !== undefined);
  return [
    numbers.filter((each) => each > value),
    numbers.filter((each) => each < value).reverse(),
    mayBeOff ? [0] : [],
  ];
}

/** Returns five values: evenly spaced, or geometrically if the range spans a factor of 5 or more. */
export function spreadValues(range: ValueRange, isWhole = true): number[] {
  const { from, to } = range;
  const half = (low: number, high: number): number => findBetween(range, low, high, isWhole);
  const middle = half(from, to);
  return [...new Set([from, half(from, middle), middle, half(middle, to), to])];
}

/** Returns a value in the middle between two values of a range. */
export function findBetween({ from, to }: ValueRange, low: number, high: number, isWhole = true): number {
  const middle = from > 0 && to / from >= 5 ? Math.sqrt(low * high) : (low + high) / 2;
  if (!isWhole) return Number(middle.toPrecision(3));
  // Two digits are easier to read, and precise enough.
  const rounded = Number(middle.toPrecision(2));
  return Math.round(rounded > low && rounded < high ? rounded : middle);
}
