/** What a variant can change in a built-in design, beyond the settings that the design declares. */

import { familyOf } from "../../topologies/families.ts";
import { leadersOf } from "../../topologies/definition/members.ts";
import { SettingError, type DeclaredSettings } from "../../topologies/definition/settings.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import { objectStoreSettingsOf } from "../../topologies/object-store/settings.ts";
import { raftSettingsOf } from "../../topologies/raft/group/settings.ts";
import { SHARDED_SETTINGS, shardedSettingsOf } from "../../topologies/sharded/settings.ts";
import { shardedWith } from "../../topologies/sharded/sharded.ts";
import { SHARD_BASES } from "../../topologies/sharded/switches.ts";
import { sharedDisk } from "../../topologies/shared-disk/shared-disk.ts";
import { BASES } from "../../topologies/shared-disk/switches.ts";
import { walStreamSettingsOf } from "../../topologies/wal-stream/settings.ts";
import { supervisorSettingsOf } from "../../topologies/wal-stream/supervised/settings.ts";
import { SECOND } from "../../host/time.ts";

interface BuiltInParts {
  /** The switches that change how the mode is built, with their usual positions. */
  readonly switches?: Readonly<Record<string, boolean>>;
  /** Builds the mode with other positions. */
  build?(switches: Readonly<Record<string, boolean>>, id: string): Topology;
  /** Settings that the mode reads without declaring them. */
  readonly settings?: DeclaredSettings;
  readonly choices?: Readonly<Record<string, readonly string[]>>;
  /** @throws SettingError for a value that the mode does not accept */
  check?(config: ClusterConfig): unknown;
}

const OF_RAFT = { reads: ["read-index", "lease", "leader", "local", "stale"] };
const OF_STREAM = { sync: ["async", "semi", "full"], acknowledge: ["received", "flushed", "applied"] };
const OF_SHARDS = { placement: ["slots", "ranges", "ring", "modulo"] };

/** Returns nothing for a user's design. */
export function builtInParts(id: string): BuiltInParts {
  const mode = id.slice(id.indexOf(":") + 1);
  const supervisor = supervisorSettingsOf({ replicas: 0, engine: {} });
  const checkStream = (config: ClusterConfig): unknown => [walStreamSettingsOf(config, {}), leadersOf(config)];
  const checkShards = (config: ClusterConfig): unknown => [
    shardedSettingsOf(config, { reads: "read-index" }),
    leadersOf(config),
  ];
  // A test may give its own design the name of a family, but not that of a mode.
  switch (id.includes(":") ? familyOf(id) : "other") {
    case "shared-disk": {
      const switches = BASES.get(mode);
      return switches === undefined ? {} : { switches, build: sharedDisk };
    }
    case "wal-stream":
      return mode.includes("supervised")
        ? { choices: OF_STREAM, settings: supervisor, check: (config) => [checkStream(config), checkLease(config)] }
        : { choices: OF_STREAM, check: checkStream };
    case "raft":
      return { choices: OF_RAFT, check: (config) => [raftSettingsOf(config, {}), leadersOf(config)] };
    case "sharded": {
      const { shards, copies, placement } = SHARDED_SETTINGS;
      const settings = { ...supervisor, shards, copies, placement };
      if (mode === "wal-stream")
        return {
          settings,
          choices: { ...OF_STREAM, ...OF_SHARDS },
          check: (config) => [checkShards(config), checkLease(config)],
        };
      const base = SHARD_BASES.get(mode);
      return {
        ...(base && { switches: base.switches, build: (each, name) => shardedWith(base.settings, each, name) }),
        choices: { ...OF_RAFT, ...OF_SHARDS },
        check: checkShards,
      };
    }
    case "object-store":
      return { check: objectStoreSettingsOf };
    default:
      return id.startsWith("upgrade:") ? { choices: { ...OF_RAFT, ...OF_STREAM, ...OF_SHARDS } } : {};
  }
}

/** A primary that renews its lease less often than the lease ends would never serve. */
function checkLease(config: ClusterConfig): void {
  const { leaseTerm, leaseInterval } = supervisorSettingsOf(config);
  if (leaseInterval >= leaseTerm)
    throw new SettingError(
      "leaseTerm",
      `${leaseTerm / SECOND}s`,
      `longer than leaseInterval=${leaseInterval / SECOND}s, so change both`,
    );
}
