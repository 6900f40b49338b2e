import { DEFAULT_OPTIONS } from "../../engine/index.ts";
import { SECOND } from "../../host/time.ts";
import { timeoutFor } from "../definition/cluster-settings.ts";
import { bytes, count, duration } from "../definition/declare.ts";
import { resolveSettings, withDefaults, type SettingValues } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";

/** The settings of both modes. */
export const COMMON_SETTINGS = {
  storeTimeout: duration(SECOND, "how long a request to the store may take before it is repeated", {
    level: "operator",
  }),
  checkpointBytes: bytes(DEFAULT_OPTIONS.writeBufferBytes, "how much log is uploaded between two checkpoints", {
    extremes: [1, 128, 512],
    level: "operator",
  }),
  // A restore reads the objects of the log one after another.
  checkpointObjects: count(256, "the most objects of the log between two checkpoints", { extremes: [1, 3] }),
  // Uploads go one after another, so a download gains on a busy primary.
  filesAtOnce: count(8, "how many files are downloaded at once", { max: 1_024, extremes: [1, 2] }),
};

export const WRITER_SETTINGS = {
  ...COMMON_SETTINGS,
  leaseTerm: duration(SECOND, "how long the primary may be silent before another node takes over", {
    level: "operator",
  }),
};

export const BACKUP_SETTINGS = {
  ...COMMON_SETTINGS,
  segmentBytes: bytes(DEFAULT_OPTIONS.writeBufferBytes, "the size of a file of the log", { extremes: [128, 256] }),
  // Each object must be put within the timeout.
  objectBytes: bytes(4 << 20, "the most log in one object", { extremes: [1_024] }),
};

const ALL_SETTINGS = { ...WRITER_SETTINGS, ...BACKUP_SETTINGS };

export type ObjectStoreSettings = Readonly<SettingValues<typeof ALL_SETTINGS>>;

/** Unless they are set, the timeouts grow with `roundTrip`, and two sizes follow the write buffer. @throws SettingError */
export function objectStoreSettingsOf(config: ClusterConfig): ObjectStoreSettings {
  const { writeBufferBytes = DEFAULT_OPTIONS.writeBufferBytes } = config.engine;
  const fitted = withDefaults(ALL_SETTINGS, {
    storeTimeout: timeoutFor(config, ALL_SETTINGS.storeTimeout.usual, 10),
    leaseTerm: timeoutFor(config, ALL_SETTINGS.leaseTerm.usual, 10),
    checkpointBytes: writeBufferBytes,
    segmentBytes: writeBufferBytes,
  });
  return resolveSettings(config, fitted);
}
