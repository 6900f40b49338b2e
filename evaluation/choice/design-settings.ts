import { objectStoreSettingsOf } from "../../topologies/object-store/settings.ts";
import { raftSettingsOf } from "../../topologies/raft/group/settings.ts";
import { MEMBER_SETTINGS } from "../../topologies/definition/members.ts";
import { resolveSettings } from "../../topologies/definition/settings.ts";
import { shardedSettingsOf } from "../../topologies/sharded/settings.ts";
import { DEFAULT_SETTINGS } from "../../topologies/shared-disk/settings.ts";
import { supervisorSettingsOf } from "../../topologies/wal-stream/supervised/settings.ts";
import { walStreamSettingsOf } from "../../topologies/wal-stream/settings.ts";

const CONFIG = { replicas: 2, engine: {} };

/** The settings of each design with their defaults. */
const SETTINGS: ReadonlyMap<string, () => object> = new Map<string, () => object>([
  ["object-store", () => objectStoreSettingsOf(CONFIG)],
  ["raft", () => raftSettingsOf(CONFIG, {})],
  [
    "sharded",
    () => ({
      ...walStreamSettingsOf(CONFIG, {}),
      ...supervisorSettingsOf(CONFIG),
      ...raftSettingsOf(CONFIG, {}),
      ...shardedSettingsOf(CONFIG, { reads: "read-index" }),
    }),
  ],
  ["shared-disk", () => resolveSettings(CONFIG, DEFAULT_SETTINGS)],
  ["wal-stream", () => ({ ...walStreamSettingsOf(CONFIG, {}), ...supervisorSettingsOf(CONFIG) })],
]);

/** Returns the names of a design's numeric settings; none if there is no such design. */
export function knownSettings(design: string): string[] {
  const settings = SETTINGS.get(design)?.() ?? {};
  return Object.entries(settings).flatMap(([name, value]) => (typeof value === "number" ? [name] : []));
}

/** Returns the names of the settings of all designs, of any type. */
export function allSettings(): string[] {
  // Every design's timeouts follow the round trip; see timeoutFor. The other two serve measurements.
  const common = ["roundTrip", "digest", "readFromFounders", ...Object.keys(MEMBER_SETTINGS)];
  return [...new Set([...common, ...[...SETTINGS.values()].flatMap((settings) => Object.keys(settings()))])];
}
