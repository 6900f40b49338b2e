import { MILLISECOND, SECOND } from "../../host/time.ts";
import { raftSettingsOf, type RaftSettings } from "../raft/group/settings.ts";
import { bytes, choice, count, duration, flag, internal, words } from "../definition/declare.ts";
import { resolveSettings, withDefaults, type SettingValues } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { isAscending, PLACEMENT_KINDS, type PlacementKind } from "./placement.ts";

/** The settings that say where keys are stored, whatever protocol the groups use. */
export const LAYOUT_SETTINGS = {
  shards: count(3, "how many groups share the data", { max: 1_024, level: "operator" }),
  copies: count(3, "how many nodes store each group's data", { level: "operator" }),
  placement: choice("slots", PLACEMENT_KINDS, "how keys are assigned to groups", { level: "operator" }),
  boundaries: words("with ranges: the keys at which they end at first, in ascending order", {
    format: { example: "h p", accepts: isAscending },
  }),
  // More points make the shares more equal, and the shard map larger.
  virtualNodes: count(16, "with a ring: how many points each group has on it", { max: 1_024 }),
};

/** Settings of the sharded cluster, in addition to those of its Raft groups. switches.ts explains the internal ones. */
export const SHARDED_SETTINGS = {
  ...LAYOUT_SETTINGS,
  coordinators: count(0, "how many nodes store the shard map; 0 for as many as copies", { min: 0 }),
  hashOverRanges: internal(false),
  naiveReads: internal(false),
  fixedPrimary: internal(false),
  balanceLeaders: flag(true, "all nodes lead about as many groups"),
  balanceEvery: duration(0, "how often hot ranges are split and moved; 0 for never", { min: 0 }),
  hotAbove: count(200, "a range with more requests between two samples is hot", { min: 0 }),
  partBytes: bytes(1 << 16, "the size of the parts in which a range moves", { extremes: [1, 256] }),
  lockPatience: duration(700 * MILLISECOND, "how long a client waits for a lock before it settles the transaction", {
    min: 0,
    max: 60 * SECOND,
    extremes: [0],
  }),
};

export type ShardedSettings = Readonly<SettingValues<typeof SHARDED_SETTINGS>> & { readonly raft: RaftSettings };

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
  return { ...resolveSettings(config, withDefaults(SHARDED_SETTINGS, own)), raft: raftSettingsOf(config, { reads }) };
}
