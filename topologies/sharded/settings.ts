import { MILLISECOND, SECOND } from "../../host/time.ts";
import { raftSettingsOf, type RaftSettings } from "../raft/group/settings.ts";
import { resolveSettings, SettingError, type SettingValues } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { placementOf, type PlacementKind } from "./placement.ts";

/** Settings of the sharded cluster, in addition to those of its Raft groups. Durations are in nanoseconds. */
export const SHARDED_SETTINGS = {
  /** Number of groups that store data. */
  shards: 3,
  /** Number of nodes that store a copy of each group's data. */
  copies: 3,
  placement: "slots",
  /** Number of nodes that store the shard map. 0: the same as `copies`. */
  coordinators: 0,
  /**
   * Whether clients find a key's group by `hash(key) % shards`, although groups own ranges of tokens. Groups then serve
   * every key that they are asked for, like the proposal's code, which never looks at a shard's `key_range`.
   */
  hashOverRanges: false,
  /** Whether a client reads keys of several groups one group after the other, so that changes may happen in between. */
  naiveReads: false,
  /** Whether a client always sends changes to the first leader it found, like the proposal's `shard.primary.put`. */
  fixedPrimary: false,
  /** Keys at which ranges end when the cluster begins, in order and separated by spaces. */
  boundaries: "",
  /**
   * Number of points that each group has on a hash ring. More points make the shares more equal, and the shard map
   * larger.
   */
  virtualNodes: 16,
  /** Whether all nodes are made to lead about as many groups. */
  balanceLeaders: true,
  /** How often the coordinator balances the load of the groups, by splitting and moving ranges. 0: never. */
  balanceEvery: 0,
  /** A range with more requests than this between two samples is hot. */
  hotAbove: 200,
  /** The size in bytes of the parts in which a range moves to another group. */
  partBytes: { usual: 1 << 16, extremes: [1, 256] },
  /** How long a client waits for a transaction's lock before it settles that transaction itself. */
  lockPatience: { usual: 700 * MILLISECOND, extremes: [0] },
};

export type ShardedSettings = Readonly<
  Omit<SettingValues<typeof SHARDED_SETTINGS>, "placement"> & { placement: PlacementKind }
> & {
  readonly raft: RaftSettings;
};

/** The settings that define a mode. */
export interface ModeSettings {
  /** "local": any replica answers from its own data, like the proposal's `read_from_any`. */
  readonly reads: "read-index" | "lease" | "local";
  readonly coordinators?: number;
  readonly fixedPrimary?: boolean;
  readonly balanceLeaders?: boolean;
  readonly placement?: PlacementKind;
  readonly boundaries?: string;
  readonly hashOverRanges?: boolean;
  readonly naiveReads?: boolean;
}

/**
 * Combines a mode's settings with the cluster's configuration.
 *
 * @throws SettingError
 */
export function shardedSettingsOf(config: ClusterConfig, mode: ModeSettings): ShardedSettings {
  const { reads, ...own } = mode;
  const { placement, ...rest } = resolveSettings(config, { ...SHARDED_SETTINGS, ...own });
  placementOf(placement, 1);
  if (rest.shards === 0) throw new SettingError("shards", 0, "at least 1");
  if (rest.virtualNodes === 0) throw new SettingError("virtualNodes", 0, "at least 1");
  if (rest.copies === 0) throw new SettingError("copies", 0, "at least 1");
  if (rest.lockPatience > 60 * SECOND) throw new SettingError("lockPatience", rest.lockPatience, "a minute at most");
  return { ...rest, placement: placement as PlacementKind, raft: raftSettingsOf(config, { reads }) };
}
