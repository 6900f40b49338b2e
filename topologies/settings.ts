import type { Duration } from "../host/time.ts";
import type { ClusterConfig } from "./topology.ts";

/** A setting has an invalid value. */
export class SettingError extends Error {
  override readonly name = "SettingError";

  constructor(name: string, value: unknown, wanted: string) {
    super(`setting '${name}' is ${JSON.stringify(value)}; it must be ${wanted}`);
  }
}

/**
 * Returns a mode's settings: the value from the configuration, or the default, which also determines the type.
 *
 * @throws SettingError for a value of another type, and for a negative or fractional number
 */
export function resolveSettings<Settings extends Readonly<Record<string, boolean | number | string>>>(
  { settings = {} }: ClusterConfig,
  defaults: Settings,
): Settings {
  const resolved: Record<string, boolean | number | string> = { ...defaults };
  for (const [name, standard] of Object.entries(defaults)) {
    const value = settings[name];
    if (value === undefined) continue;
    const wanted = typeof standard === "number" ? "a whole number, not negative" : `a ${typeof standard}`;
    const healthy =
      typeof value === typeof standard && (typeof value !== "number" || (Number.isSafeInteger(value) && value >= 0));
    if (!healthy) throw new SettingError(name, value, wanted);
    resolved[name] = value;
  }
  return resolved as Settings;
}

/**
 * Returns a timeout that is long enough for the cluster's network. Setting `roundTrip` is the longest usual round trip
 * between two machines, clients included. It is 0 by default, because the usual timeouts suffice up to about 75 ms.
 *
 * @param roundTrips how many round trips must fit into the timeout
 * @throws SettingError
 */
export function timeoutFor(config: ClusterConfig, usual: Duration, roundTrips: number): Duration {
  return Math.max(usual, roundTrips * resolveSettings(config, { roundTrip: 0 }).roundTrip);
}
