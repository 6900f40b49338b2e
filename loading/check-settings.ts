/** Names the mistakes in the `settings` of a user's design. */

import { text, type Sentence } from "../terminal/usage-error.ts";
import { previewValue } from "../topologies/operations/preview-value.ts";
import { hasExtremes, isSettingValue, type DeclaredSettings } from "../topologies/definition/settings.ts";

const FIELDS = ["usual", "extremes", "group"];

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
  return problemOfGroups(settings as DeclaredSettings);
}

function problemOfSetting(place: string, setting: unknown): Sentence | undefined {
  if (["boolean", "number", "string"].includes(typeof setting)) return undefined;
  if (!isRecord(setting)) return text("topology-setting", { place });
  const field = Object.keys(setting).find((each) => !FIELDS.includes(each));
  if (field !== undefined) return text("topology-setting-field", { place, field });
  const { usual, extremes, group } = setting;
  if (usual === undefined || !Array.isArray(extremes) || extremes.length === 0)
    return text("topology-setting", { place });
  if (group !== undefined && typeof group !== "string") return text("topology-text", { place: `${place}.group` });
  for (const value of [usual, ...(extremes as unknown[])]) {
    const input = previewValue(value);
    if (!isSettingValue(value)) return text("topology-setting-value", { place, input });
    if (typeof value !== typeof usual) return text("topology-setting-type", { place, input });
  }
  return undefined;
}

function problemOfGroups(settings: DeclaredSettings): Sentence | undefined {
  const firstOf = new Map<string, { readonly name: string; readonly count: number }>();
  for (const [name, setting] of Object.entries(settings)) {
    if (!hasExtremes(setting) || setting.group === undefined) continue;
    const { group, extremes } = setting;
    const first = firstOf.get(group) ?? { name, count: extremes.length };
    if (first.count !== extremes.length)
      return text("topology-setting-group", { place: `settings.${name}`, other: first.name, group });
    firstOf.set(group, first);
  }
  return undefined;
}
