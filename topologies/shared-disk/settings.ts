import { MILLISECOND, SECOND } from "../../host/time.ts";
import { CLUSTER_SETTINGS } from "../definition/cluster-settings.ts";
import { count, duration, withLevel } from "../definition/declare.ts";
import type { DeclaredSettings, SettingValues } from "../definition/settings.ts";
import type { Switches } from "./switches.ts";

/** Each host measures leases and staleness on its own clock: see {@link DRIFT_MARGIN}. */
export const DISK_SETTINGS = {
  deletionDelay: duration(5 * SECOND, "with deferred-deletion: how long an obsolete file is kept", { min: 0 }),
  lease: duration(3 * SECOND, "with leases: how long tables are kept after a replica's last request"),
  pullPeriod: duration(100 * MILLISECOND, "with periodic-pull: the time between two loads of the manifest"),
  noticeGap: duration(5 * MILLISECOND, "with notices: the least time between two notices", { min: 0, extremes: [0] }),
  // The modes' promise applies to the default.
  stalenessBound: duration(SECOND, "with bounded-staleness: the oldest data that a replica serves"),
  // A client's request opens the database earlier.
  openDelay: duration(0, "with exclusive-open: how long a replica waits to open the database", { min: 0 }),
  readAttempts: count(6, "with retry: the most attempts for one read", { max: 1_000 }),
  fencePeriod: duration(500 * MILLISECOND, "with epochs or reservation: how often an idle primary checks its role"),
};

export type SharedDiskSettings = Readonly<SettingValues<typeof DISK_SETTINGS>>;

/** The switches whose timers an operator would choose. */
const TIMERS = [
  ["deferred-deletion", "deletionDelay"],
  ["leases", "lease"],
  ["periodic-pull", "pullPeriod"],
  ["bounded-staleness", "stalenessBound"],
] as const;

/** Declares all settings in every mode, because a variant may turn on the switch that one of them needs. */
export function declareDiskSettings(switches: Switches): DeclaredSettings {
  const used = TIMERS.flatMap(([name, timer]) => (switches[name] ? timer : []));
  return { ...withLevel(DISK_SETTINGS, "operator", used), ...CLUSTER_SETTINGS };
}

/**
 * The fraction of a duration that one host can rely on if another host measures the duration. Clocks are assumed to be
 * at most 10 % fast or slow, so two clocks can differ by a factor of 1.1 / 0.9.
 */
export const DRIFT_MARGIN = 3 / 4;

/** Returns the part of a duration that is safe despite clock drift. */
export function withMargin(duration: number): number {
  return Math.floor(duration * DRIFT_MARGIN);
}
