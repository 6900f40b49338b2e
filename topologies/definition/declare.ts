/** Short forms with which the built-in designs declare their settings. Each gives a unit its widest sensible range. */

import { MILLISECOND, MINUTE, type Duration } from "../../host/time.ts";
import { expandSetting, type DeclaredSettings, type Setting, type SettingValue } from "./settings.ts";

type Details = Omit<Setting, "usual" | "meaning">;
type SettingOf<Value extends SettingValue> = Setting & { readonly usual: Value };

/** A shorter timer would keep a run busy without end, so only a setting that may be 0 lowers `min`. */
export function duration(usual: Duration, meaning: string, details?: Details): SettingOf<Duration> {
  return { usual, unit: "duration", min: MILLISECOND, max: 24 * 60 * MINUTE, meaning, ...details };
}

export function bytes(usual: number, meaning: string, details?: Details): SettingOf<number> {
  return { usual, unit: "bytes", min: 1, meaning, ...details };
}

export function count(usual: number, meaning: string, details?: Details): SettingOf<number> {
  return { usual, unit: "count", min: 1, meaning, ...details };
}

export function flag(usual: boolean, meaning: string, details?: Details): SettingOf<boolean> {
  return { usual, meaning, ...details };
}

export function choice<Choice extends string>(
  usual: NoInfer<Choice>,
  choices: readonly Choice[],
  meaning: string,
  details?: Details,
): SettingOf<Choice> {
  return { usual, choices, meaning, ...details };
}

/** A string that is empty by default. */
export function words(meaning: string, details: Details): SettingOf<string> {
  return { usual: "", meaning, ...details };
}

/** A setting that only modes, scenarios and measurements set. */
export function internal(usual: number): SettingOf<number>;
export function internal(usual: boolean): SettingOf<boolean>;
export function internal(usual: SettingValue): Setting {
  return { usual, level: "internal" };
}

/** Gives some settings another level, because they matter more or less in one mode than in the others. */
export function withLevel<Declared extends DeclaredSettings>(
  declared: Declared,
  level: NonNullable<Setting["level"]>,
  names: readonly (keyof Declared & string)[],
): DeclaredSettings {
  const changed = Object.entries(declared).filter(([name]) => names.includes(name));
  return {
    ...declared,
    ...Object.fromEntries(changed.map(([name, each]) => [name, { ...expandSetting(each), level }])),
  };
}
