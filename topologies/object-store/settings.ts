import { DEFAULT_OPTIONS } from "../../engine/index.ts";
import { SECOND } from "../../host/time.ts";
import { resolveSettings, SettingError, timeoutFor, type SettingValues } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";

/** The settings of both modes with their usual values. Durations are in nanoseconds. */
export const COMMON_SETTINGS = {
  /** How long a request to the object store may take before it is sent again. It grows with `roundTrip`. */
  storeTimeout: SECOND,
  /** How much log is uploaded between two checkpoints. Unless it is set, it follows the engine's write buffer. */
  checkpointBytes: { usual: DEFAULT_OPTIONS.writeBufferBytes, extremes: [1, 128, 512] },
  /** A restore reads the objects of the log one after another, so a checkpoint is due after this many at the latest. */
  checkpointObjects: { usual: 256, extremes: [1, 3] },
  /** How many files are downloaded at once. Uploads go one after another, so a download gains on a busy primary. */
  filesAtOnce: { usual: 8, extremes: [1, 2] },
};

export const WRITER_SETTINGS = {
  ...COMMON_SETTINGS,
  /** How long the log must have stood still before the standby takes over. It grows with `roundTrip`. */
  leaseTerm: SECOND,
};

export const BACKUP_SETTINGS = {
  ...COMMON_SETTINGS,
  /** The size of a file of the local log. Unless it is set, it follows the engine's write buffer. */
  segmentBytes: { usual: DEFAULT_OPTIONS.writeBufferBytes, extremes: [128, 256] },
  /** More log than this is split into several objects, so that each can be put within the timeout. */
  objectBytes: { usual: 4 << 20, extremes: [1_024] },
};

export type ObjectStoreSettings = Readonly<SettingValues<typeof WRITER_SETTINGS & typeof BACKUP_SETTINGS>>;

/** @throws SettingError */
export function objectStoreSettingsOf(config: ClusterConfig): ObjectStoreSettings {
  const { writeBufferBytes = DEFAULT_OPTIONS.writeBufferBytes } = config.engine;
  const settings = resolveSettings(config, {
    ...WRITER_SETTINGS,
    ...BACKUP_SETTINGS,
    storeTimeout: timeoutFor(config, COMMON_SETTINGS.storeTimeout, 10),
    leaseTerm: timeoutFor(config, WRITER_SETTINGS.leaseTerm, 10),
    checkpointBytes: writeBufferBytes,
    segmentBytes: writeBufferBytes,
  });
  for (const name of ["checkpointObjects", "filesAtOnce"] as const) {
    if (settings[name] === 0) throw new SettingError(name, 0, "at least 1");
  }
  return settings;
}
