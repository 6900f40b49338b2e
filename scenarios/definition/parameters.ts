/** The switches and settings of a design, and how the name of a variant writes their values. */

import { parseDuration } from "../../host/parse-duration.ts";
import { toHalfWidth } from "../../host/text/full-width.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import {
  expandSetting,
  isInRange,
  type Setting,
  type SettingProblem,
  type SettingValue,
} from "../../topologies/definition/settings.ts";
import { MODE_SWITCHES, type SwitchedTopology } from "../../topologies/definition/switches.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** Something that a variant can change. A setting that is true or false counts as a switch. */
export interface Parameter extends Setting {
  readonly name: string;
  /** A duration is in nanoseconds, and is written with a unit. */
  readonly type: "switch" | "duration" | "number" | "text";
}

/** A change in the name of a variant cannot be made. */
export class VariantError extends Error {
  override readonly name = "VariantError";
  /** As it was written. */
  readonly change: string;
  readonly problem: VariantProblem;

  constructor(change: string, problem: VariantProblem) {
    super(`the change '+${change}' is invalid: ${JSON.stringify(problem)}`);
    this.change = change;
    this.problem = problem;
  }
}

type VariantProblem =
  | { readonly kind: "unknown"; readonly name: string; readonly known: readonly Parameter[] }
  /** The value is not written as one of the parameter's type and unit. */
  | { readonly kind: "value"; readonly parameter: Parameter }
  | ({ readonly kind: "refused"; readonly written?: string } & SettingProblem);

/** Returns the switches of a design, and then its settings. The internal ones are included, because old names have them. */
export function parametersOf(design: SwitchedTopology): Parameter[] {
  const declared = Object.entries({ ...design[MODE_SWITCHES]?.declared, ...design.settings });
  const all = declared.map(([name, each]) => ({ name, type: typeOf(expandSetting(each)), ...expandSetting(each) }));
  return [...all.filter(({ type }) => type === "switch"), ...all.filter(({ type }) => type !== "switch")];
}

function typeOf({ usual, unit }: Setting): Parameter["type"] {
  if (typeof usual !== "number") return typeof usual === "boolean" ? "switch" : "text";
  return unit === "duration" ? unit : "number";
}

/** The parameters that people are shown. */
export interface OfferedParameters {
  /** The operator's, or all if the design names none. */
  readonly main: readonly Parameter[];
  readonly advanced: readonly Parameter[];
}

export function offerParameters(design: Topology): OfferedParameters {
  const offered = parametersOf(design).filter(({ level }) => level !== "internal");
  const main = offered.filter(({ level }) => level === "operator");
  if (main.length === 0) return { main: offered, advanced: [] };
  return { main, advanced: offered.filter((each) => !main.includes(each)) };
}

/** Returns the values that the changes of a variant give, by name. The last change wins. @throws VariantError */
export function readChanges(design: Topology, changes: readonly string[]): Record<string, SettingValue> {
  const all = parametersOf(design);
  const named = (name: string): Parameter | undefined => all.find((each) => each.name === name);
  return Object.fromEntries(
    changes.map((change) => {
      const [, word = "", written] = /^([^=]*)(?:=(.*))?$/s.exec(change) ?? [];
      const name = written === undefined && named(word) === undefined ? word.replace(/^no-/, "") : word;
      const parameter = named(name);
      if (parameter === undefined)
        throw new VariantError(change, {
          kind: "unknown",
          name,
          known: all.filter(({ level }) => level !== "internal"),
        });
      if (written === undefined && parameter.type === "switch") return [name, name === word];
      const value = written === undefined ? undefined : readValue(parameter, written);
      if (written === undefined || value === undefined) throw new VariantError(change, { kind: "value", parameter });
      if (isInRange(parameter, value)) return [name, value];
      throw new VariantError(change, { kind: "refused", name, setting: parameter, value, written });
    }),
  );
}

type Units = readonly (readonly [name: string, size: number])[];

const TIME_UNITS: Units = Object.entries({ h: 60 * MINUTE, s: SECOND, ms: MILLISECOND, us: MICROSECOND, ns: 1 });
const SIZE_UNITS: Units = Object.entries({ GiB: 1 << 30, MiB: 1 << 20, KiB: 1 << 10, B: 1 });

function readValue({ type, unit }: Parameter, typed: string): SettingValue | undefined {
  if (type === "text") return typed;
  const written = toHalfWidth(typed).replaceAll(" ", "");
  if (type === "switch") return ["true", "false"].includes(written) ? written === "true" : undefined;
  // A negative value is read too, so that it is refused for its range and not for its form.
  const amount = readAmount(unit, written.replace(/^-/, ""));
  return amount !== undefined && amount > 0 && written.startsWith("-") ? -amount : amount;
}

function readAmount(unit: Setting["unit"], written: string): number | undefined {
  if (/^\d+$/.test(written)) return unit === "duration" && written !== "0" ? undefined : Number(written);
  if (unit === "duration" || unit === undefined) return parseDuration(written);
  const [, digits, name] = /^(\d+)(\w+)$/.exec(written) ?? [];
  const size = unit === "bytes" ? SIZE_UNITS.find(([each]) => each === name)?.[1] : undefined;
  return size === undefined ? undefined : Number(digits) * size;
}

/** Writes a value in the largest unit that divides it: "5s", "256KiB" or "20". */
export function writeValue({ unit }: Setting, value: SettingValue): string {
  if (typeof value !== "number" || value === 0) return String(value);
  const units = unit === "duration" ? TIME_UNITS : unit === "bytes" ? SIZE_UNITS : [];
  const [name, size] = units.find(([, each]) => value % each === 0) ?? ["", 1];
  return `${value / size}${name}`;
}

/** Returns the change that gives a parameter a value: "leases", "no-leases" or "lease=5s". */
export function writeChange(parameter: Parameter, value: SettingValue): string {
  const { name, type } = parameter;
  if (type === "switch") return value === true ? name : `no-${name}`;
  return `${name}=${writeValue(parameter, value)}`;
}
