import { MILLISECOND, SECOND } from "../../host/time.ts";
import { bytes, choice, count, duration, internal, withLevel } from "../definition/declare.ts";
import { resolveSettings, withDefaults, type DeclaredSettings, type SettingValues } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";

/**
 * When a replica acknowledges an entry. "received": on arrival, so a crash may lose it. "flushed": once it is durable.
 * "applied": once the replica's reads show it, which is before the primary's do, like PostgreSQL's `remote_apply`.
 */
const ACKNOWLEDGEMENT_POINTS = ["received", "flushed", "applied"] as const;
export type AcknowledgementPoint = (typeof ACKNOWLEDGEMENT_POINTS)[number];

/** The default limits on changes that wait for acknowledgements. Further changes are refused. They suit one rack. */
export const STREAM_WINDOWS = { unpublishedEntries: 1_024, unpublishedBytes: 4 << 20 };

/** Limits at which a node refuses a request have no extremes, because a fault-free cluster promises to serve. */
const STREAM_SETTINGS = {
  sync: choice("async", ["async", "semi", "full"], "whether a write waits for no replica, for one, or for all"),
  acknowledge: choice("flushed", ACKNOWLEDGEMENT_POINTS, "when a replica acknowledges a write", { level: "operator" }),
  /** Whether changes become visible on the primary before they wait for replicas, which is the document's order. */
  asWritten: internal(false),
  waitTimeout: duration(2 * SECOND, "how long a write waits for replicas before its result is unknown", {
    level: "operator",
  }),
  // MySQL calls this `rpl_semi_sync_source_timeout`.
  fallbackAfter: duration(0, "the wait after which the primary goes on alone, and may lose writes; 0 for never", {
    min: 0,
    level: "operator",
  }),
  unpublishedEntries: count(STREAM_WINDOWS.unpublishedEntries, "waiting writes at which the primary refuses more"),
  unpublishedBytes: bytes(STREAM_WINDOWS.unpublishedBytes, "waiting data at which the primary refuses writes"),
  mostLag: count(0, "writes are refused while every replica lags by more entries; 0 for no limit", {
    min: 0,
    level: "operator",
  }),
  heartbeat: duration(200 * MILLISECOND, "the time between two heartbeats"),
  silence: duration(SECOND, "how long a connection may be silent before it is replaced", {
    above: { setting: "heartbeat" },
  }),
  copySilence: duration(10 * SECOND, "how long a connection may be silent while all data is copied"),
  noticeDelay: duration(10 * MILLISECOND, "how late idle replicas may learn that a write is visible", {
    min: 0,
    extremes: [0],
  }),
  keptBytes: bytes(256 << 10, "how much log is kept for replicas that lag", {
    min: 0,
    extremes: [1, 256, 1],
    group: "log",
  }),
  mostKeptBytes: bytes(4 << 20, "the largest log; a replica that lags further must copy all data", {
    min: 0,
    extremes: [2_048, 2_048, 65_536],
    group: "log",
  }),
  // The log is dropped in whole segments, so a short log needs small ones.
  segmentBytes: bytes(64 << 10, "the size of a file of the log", { extremes: [128, 256, 256], group: "log" }),
  frameBytes: bytes(64 << 10, "the most data in one message, unless one entry is larger", { extremes: [1] }),
  chunkBytes: bytes(32 << 10, "the size of the pieces in which all data is copied", { max: 64 << 20, extremes: [256] }),
  rewoundKeys: count(10_000, "the most diverged keys that are restored without a full copy", { min: 0, extremes: [1] }),
  readPatience: duration(500 * MILLISECOND, "how long a read waits for its node to catch up", { min: 0 }),
  clockError: count(125_000, "how slow a replica's clock may be when it measures the age of its data", {
    unit: "ppm",
    min: 0,
    max: 999_999,
  }),
};

export type WalStreamSettings = Readonly<SettingValues<typeof STREAM_SETTINGS>>;

/** The settings that a mode overrides. */
export type ModeSettings = Partial<WalStreamSettings>;

/** Declares the settings of a mode. If its writes wait for no replica, an operator need not choose how they wait. */
export function declareStreamSettings(mode: ModeSettings): DeclaredSettings {
  const unused = mode.sync === "async" ? (["acknowledge", "waitTimeout", "fallbackAfter"] as const) : [];
  return withLevel(withDefaults(STREAM_SETTINGS, mode), "advanced", unused);
}

/**
 * Returns a mode's settings with the overrides of the configuration.
 *
 * @throws SettingError
 */
export function walStreamSettingsOf(config: ClusterConfig, mode: ModeSettings): WalStreamSettings {
  return resolveSettings(config, withDefaults(STREAM_SETTINGS, mode));
}
