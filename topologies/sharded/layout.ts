import { nodeNames } from "../replication/local-disks.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { ShardSeat } from "./shard/group-state.ts";
import { initialRoutes, placementOf } from "./placement.ts";
import { FIRST_TOKEN, RouteTable } from "./route-table.ts";
import type { ShardedSettings } from "./settings.ts";

/** The group that stores the shard map. Groups that store data are numbered from 1. */
export const COORDINATOR = 0;

/** The register in the coordinator's group that stores the shard map. */
export const MAP_KEY = "map";

/** All groups of a cluster. */
export function groupsOf({ shards }: Pick<ShardedSettings, "shards">): number[] {
  return Array.from({ length: shards + 1 }, (_, group) => group);
}

/** What a group knows about itself. The coordinator's group has a token space of its own, which is never divided. */
export function seatOf(settings: ShardedSettings, group: number): ShardSeat {
  const { placement, shards, hashOverRanges, partBytes, raft } = settings;
  const { sessions } = raft;
  if (group === COORDINATOR) {
    const routes = new RouteTable([{ from: FIRST_TOKEN, to: undefined, epoch: 1, group }]);
    return { group, servesAll: false, placement: placementOf("ranges", 1), routes, sessions, partBytes };
  }
  return {
    group,
    servesAll: hashOverRanges,
    placement: placementOf(placement, shards),
    routes: initialRoutes(settings),
    sessions,
    partBytes,
  };
}

/**
 * The hosts on which a group begins. Each group starts one node later than the one before, so that all nodes have about
 * as many replicas.
 */
export function foundersOf(
  config: ClusterConfig,
  { copies, coordinators, raft }: Pick<ShardedSettings, "copies" | "coordinators"> & { raft: { founders: number } },
  group: number,
): string[] {
  const all = nodeNames(config);
  const nodes = raft.founders === 0 ? all : all.slice(0, raft.founders);
  const wanted = group === COORDINATOR && coordinators > 0 ? coordinators : copies;
  const count = Math.min(wanted, nodes.length);
  return Array.from({ length: count }, (_, index) => nodes[(group + index) % nodes.length] as string);
}

/** The number of nodes that store the data of each group. */
export function copiesOf(config: ClusterConfig, settings: ShardedSettings): number {
  return foundersOf(config, settings, COORDINATOR + 1).length;
}

/**
 * Every host that may have a replica of a group, likeliest first. Replicas move, and a host without one refuses the
 * request.
 */
export function likelyHosts(config: ClusterConfig, settings: ShardedSettings, group: number): string[] {
  return [...new Set([...foundersOf(config, settings, group), ...nodeNames(config)])];
}
