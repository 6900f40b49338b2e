import type { ClusterConfig, ClusterSettings, Topology } from "./topology.ts";

/** The value of a setting. A number is whole and not negative, and a duration is in nanoseconds. */
export type SettingValue = boolean | number | string;

/** The declaration of a setting. Variants, plans and `resolveSettings` refuse a value that it does not allow. */
export interface Setting {
  /** The default value. */
  readonly usual: SettingValue;
  /**
   * Values that runs draw to make rare states common, such as a limit of one entry. Every promise of the design must hold
   * with each of them. Default: the setting is never drawn.
   */
  readonly extremes?: readonly SettingValue[] | undefined;
  /**
   * Settings that must be drawn together name the same group, and have equally many extremes. A run gives all of them
   * their first extreme, or all their second, and so on. Default: the setting is drawn by itself.
   */
  readonly group?: string | undefined;
  /** What a number measures. Without a unit, a variant may give a number or a duration. */
  readonly unit?: "duration" | "bytes" | "count" | "ticks" | "ppm";
  /** The smallest number. Default 0. */
  readonly min?: number;
  /** The largest number. Default: no limit. */
  readonly max?: number;
  /** Another number that this one must exceed. With a `factor`, this one must be at least so many times as large. */
  readonly above?: { readonly setting: string; readonly factor?: number };
  /** Another timer, to which `tune` and `--sweep` keep this one in proportion. `above` implies that for the shorter timer. */
  readonly follows?: string;
  /** The valid values of a string. */
  readonly choices?: readonly string[];
  /** The valid strings, if they are too many to list. */
  readonly format?: { readonly example: string; accepts(value: string): boolean };
  /** One short sentence for `faultline list`. */
  readonly meaning?: string;
  /**
   * "operator": somebody who deploys the design would choose the value, so it is listed first. "internal": only modes
   * and scenarios set it, so it is never listed. Default "advanced".
   */
  readonly level?: "operator" | "advanced" | "internal";
}

/** Settings by name. A plain value is short for `{ usual: value }`. */
export type DeclaredSettings = Readonly<Record<string, Setting | SettingValue>>;

type ValueOf<Declared> = Declared extends Setting
  ? Declared["usual"] | (Declared extends { readonly extremes: readonly (infer Extreme)[] } ? Extreme : never)
  : Declared;

/** The values that declared settings have in a run. */
export type SettingValues<Declared extends DeclaredSettings> = { [Name in keyof Declared]: ValueOf<Declared[Name]> };

/** A setting that runs draw. */
export type DrawnSetting = Setting & { readonly extremes: readonly SettingValue[] };

export function expandSetting(setting: Setting | SettingValue): Setting {
  return typeof setting === "object" ? setting : { usual: setting };
}

export function hasExtremes(setting: Setting | SettingValue | undefined): setting is DrawnSetting {
  return typeof setting === "object" && setting.extremes !== undefined;
}

export function isSettingValue(value: unknown): value is SettingValue {
  if (typeof value === "number") return Number.isSafeInteger(value) && value >= 0;
  return typeof value === "boolean" || typeof value === "string";
}

/** Whether a value has the type of a setting, and lies in its range. */
export function isInRange({ usual, min = 0, max = Infinity, choices, format }: Setting, value: unknown): boolean {
  if (typeof value !== typeof usual || !isSettingValue(value)) return false;
  if (typeof value === "string") return choices?.includes(value) !== false && format?.accepts(value) !== false;
  return typeof value === "boolean" || (value >= min && value <= max);
}

/** Returns the settings of a mode or variant that has chosen some values. They become defaults, and are never drawn. */
export function withDefaults<Declared extends DeclaredSettings>(
  declared: Declared,
  chosen: Partial<ClusterSettings>,
): Declared {
  const changed: Record<string, Setting | SettingValue> = { ...declared };
  for (const [name, usual] of Object.entries(chosen)) {
    const setting = declared[name];
    if (usual !== undefined)
      changed[name] =
        typeof setting === "object" ? { ...setting, usual, extremes: undefined, group: undefined } : usual;
  }
  return changed as Declared;
}

/** A value that a declaration does not allow. */
export interface SettingProblem {
  readonly name: string;
  readonly setting: Setting;
  readonly value: SettingValue;
  /** The value of the setting that this one must exceed, if only that is the problem. */
  readonly other?: number;
}

/** Checks values against their declarations. A missing value is the default, and one without a declaration is ignored. */
export function findSettingProblem(declared: DeclaredSettings, given: ClusterSettings): SettingProblem | undefined {
  for (const [name, each] of Object.entries(declared)) {
    const setting = expandSetting(each);
    const value = given[name];
    if (value !== undefined && !isInRange(setting, value)) return { name, setting, value };
    if (setting.above === undefined) continue;
    const { setting: below, factor = 1 } = setting.above;
    const own = Number(value ?? setting.usual);
    const other = Number(given[below] ?? expandSetting(declared[below] ?? 0).usual);
    if (own <= other || own < factor * other) return { name, setting, value: own, other };
  }
  return undefined;
}

/** The key of the settings that the name of a variant gives. A symbol cannot collide with a field of the user. */
export const PINNED = Symbol("pinned settings");

/**
 * Returns the configuration with which a design runs: the settings of a variant override all others. A value that
 * contradicts one of them returns to its default, with which the variant was checked.
 */
export function withPinned(
  config: ClusterConfig,
  design: Topology & { readonly [PINNED]?: ClusterSettings },
): ClusterConfig {
  const { [PINNED]: pinned, settings: declared = {} } = design;
  if (pinned === undefined) return config;
  const settings = { ...config.settings, ...pinned };
  const problem = findSettingProblem(declared, settings);
  const pair = problem?.other === undefined ? [] : [problem.name, problem.setting.above?.setting ?? ""];
  const unpinned = pair.filter((name) => !Object.hasOwn(pinned, name));
  if (unpinned.length !== 1) return { ...config, settings };
  const others = Object.entries(settings).filter(([name]) => !unpinned.includes(name));
  return withPinned({ ...config, settings: Object.fromEntries(others) }, design);
}

/** A setting has an invalid value. */
export class SettingError extends Error {
  override readonly name = "SettingError";

  constructor(name: string, value: unknown, wanted: string) {
    super(`setting '${name}' is ${JSON.stringify(value)}; it must be ${wanted}`);
  }
}

function describeWanted({ setting, other }: SettingProblem): string {
  const { usual, min = 0, max, above, choices, format } = setting;
  if (above !== undefined && other !== undefined)
    return `${above.factor === undefined ? "more than" : `at least ${above.factor} times`} ${above.setting} (${other})`;
  if (typeof usual === "number")
    return `${max === undefined ? `at least ${min}` : `from ${min} to ${max}`}, and a whole number`;
  return choices?.join(" or ") ?? `a ${typeof usual}${format === undefined ? "" : ` like "${format.example}"`}`;
}

/**
 * Returns a design's settings in a run: the value from the configuration, or the default, which determines the type.
 *
 * @throws SettingError for a value that its declaration does not allow, and for a negative or fractional number
 */
export function resolveSettings<Declared extends DeclaredSettings>(
  { settings = {} }: ClusterConfig,
  declared: Declared,
): SettingValues<Declared> {
  const problem = findSettingProblem(declared, settings);
  if (problem !== undefined) throw new SettingError(problem.name, problem.value, describeWanted(problem));
  const resolved: Record<string, SettingValue> = {};
  for (const [name, setting] of Object.entries(declared))
    resolved[name] = settings[name] ?? expandSetting(setting).usual;
  return resolved as SettingValues<Declared>;
}
