/** Names the mistakes in the `settings` of a user's design. */

import * as v from "valibot";
import { describeSettingProblem } from "../explain/describe-setting.ts";
import { text, type Sentence } from "../terminal/usage-error.ts";
import { previewValue } from "../topologies/operations/preview-value.ts";
import {
  expandSetting,
  findSettingProblem,
  isSettingValue,
  type DeclaredSettings,
  type Setting,
  type SettingValue,
} from "../topologies/definition/settings.ts";

const natural = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const oneOf = (...names: string[]): FieldRule => ({ schema: v.picklist(names), example: `"${names.join('" | "')}"` });

interface FieldRule {
  readonly schema: v.GenericSchema;
  readonly example: string;
  /** The type that the default must have. */
  readonly needs?: "number" | "string";
}

const FIELDS: Readonly<Record<Exclude<keyof Setting, "usual">, FieldRule>> = {
  extremes: { schema: v.pipe(v.array(v.unknown()), v.nonEmpty()), example: "[1, 2]" },
  group: { schema: v.string(), example: '"log"' },
  unit: { ...oneOf("duration", "bytes", "count", "ticks", "ppm"), needs: "number" },
  min: { schema: natural, example: "1", needs: "number" },
  max: { schema: natural, example: "100", needs: "number" },
  above: {
    schema: v.strictObject({ setting: v.string(), factor: v.optional(v.pipe(v.number(), v.gtValue(1))) }),
    example: '{ setting: "heartbeat", factor: 3 }',
    needs: "number",
  },
  follows: { schema: v.string(), example: '"lease"', needs: "number" },
  choices: { schema: v.pipe(v.array(v.string()), v.nonEmpty()), example: '["eager", "lazy"]', needs: "string" },
  format: {
    schema: v.strictObject({ example: v.string(), accepts: v.function() }),
    example: '{ example: "a b", accepts: (value) => true }',
    needs: "string",
  },
  meaning: { schema: v.string(), example: '"the time between two heartbeats"' },
  level: oneOf("operator", "advanced", "internal"),
};

function isRecord(given: unknown): given is Readonly<Record<string, unknown>> {
  return typeof given === "object" && given !== null && !Array.isArray(given);
}

/** Returns the first mistake; undefined if the settings are valid, or if there are none. */
export function problemOfSettings(settings: unknown): Sentence | undefined {
  if (settings === undefined) return undefined;
  if (!isRecord(settings)) return text("topology-settings");
  for (const [name, setting] of Object.entries(settings)) {
    const problem = problemOfSetting(`settings.${name}`, setting);
    if (problem !== undefined) return problem;
  }
  const declared = settings as DeclaredSettings;
  return problemOfGroups(declared) ?? problemOfDependences(declared) ?? problemOfValues(declared);
}

function problemOfSetting(place: string, setting: unknown): Sentence | undefined {
  if (["boolean", "number", "string"].includes(typeof setting)) return undefined;
  if (!isRecord(setting)) return text("topology-setting", { place });
  const { usual, ...fields } = setting;
  const field = Object.keys(fields).find((each) => !Object.hasOwn(FIELDS, each));
  if (field !== undefined)
    return text("topology-setting-field", { place, field, fields: ["usual", ...Object.keys(FIELDS)].join(", ") });
  if (usual === undefined) return text("topology-setting", { place });
  for (const [name, { schema, example, needs = typeof usual }] of Object.entries(FIELDS)) {
    if (fields[name] === undefined) continue;
    if (!v.is(schema, fields[name])) return text("topology-setting-form", { place: `${place}.${name}`, example });
    if (needs !== typeof usual)
      return text("topology-setting-unfit", { place, field: name, input: previewValue(usual) });
  }
  for (const value of [usual, ...((fields["extremes"] ?? []) as unknown[])]) {
    const input = previewValue(value);
    if (!isSettingValue(value)) return text("topology-setting-value", { place, input });
    if (typeof value !== typeof usual) return text("topology-setting-type", { place, input });
  }
  return undefined;
}

function problemOfGroups(settings: DeclaredSettings): Sentence | undefined {
  const firstOf = new Map<string, { readonly name: string; readonly count: number }>();
  for (const [name, setting] of Object.entries(settings)) {
    const { group, extremes = [] } = expandSetting(setting);
    if (group === undefined) continue;
    const first = firstOf.get(group) ?? { name, count: extremes.length };
    if (first.count !== extremes.length)
      return text("topology-setting-group", { place: `settings.${name}`, other: first.name, group });
    firstOf.set(group, first);
  }
  return undefined;
}

function problemOfDependences(settings: DeclaredSettings): Sentence | undefined {
  for (const [name, setting] of Object.entries(settings)) {
    const { above, follows, unit } = expandSetting(setting);
    for (const [field, named] of Object.entries({ above: above?.setting, follows })) {
      if (named === undefined) continue;
      const other = expandSetting(settings[named] ?? false);
      if (named === name || typeof other.usual !== "number" || other.unit !== unit)
        return text("topology-setting-above", { place: `settings.${name}.${field}`, other: named });
    }
  }
  return undefined;
}

/** Finds a default or an extreme that the declarations themselves forbid, alone or drawn together with another one. */
function problemOfValues(settings: DeclaredSettings): Sentence | undefined {
  for (const [name, setting] of Object.entries(settings)) {
    if (typeof setting !== "object") continue;
    const own = listDraws(settings, name);
    const below = setting.above === undefined ? [{}] : listDraws(settings, setting.above.setting);
    for (const values of own.flatMap((first) => below.map((second) => ({ ...second, ...first })))) {
      const problem = findSettingProblem(settings, values);
      if (problem !== undefined) return describeSettingProblem("settings", problem);
    }
  }
  return undefined;
}

/** Returns the values that a setting and the others of its group can have together. */
function listDraws(settings: DeclaredSettings, name: string): Record<string, SettingValue>[] {
  const { group, extremes = [] } = expandSetting(settings[name] ?? false);
  const members = Object.entries(settings).flatMap(([each, setting]) =>
    typeof setting === "object" && (each === name || (group !== undefined && setting.group === group))
      ? { name: each, values: [setting.usual, ...(setting.extremes ?? [])] }
      : [],
  );
  return Array.from({ length: extremes.length + 1 }, (_, at) =>
    Object.fromEntries(members.map((member) => [member.name, member.values[at] as SettingValue])),
  );
}
