import type { Topology } from "../../topologies/definition/topology.ts";
import { logBugs } from "./log-bugs.ts";
import { manifestBugs } from "./manifest-bugs.ts";
import { objectStoreBugs } from "./object-store-bugs.ts";
import type { ExcludedBug, PlantedBug, PlantedDesignBug } from "./planted-bug.ts";
import { raftBugs } from "./raft-bugs.ts";
import { raftCoreBugs } from "./raft-core-bugs.ts";
import { excludedShardBugs, shardBugs } from "./shard-bugs.ts";
import { shardCoordinatorBugs } from "./shard-coordinator-bugs.ts";
import { shardMoveBugs } from "./shard-move-bugs.ts";
import { shardTransactionBugs } from "./shard-transaction-bugs.ts";
import { excludedSharedDiskBugs, sharedDiskBugs } from "./shared-disk-bugs.ts";
import { tableBugs } from "./table-bugs.ts";
import { walStreamBugs } from "./wal-stream-bugs.ts";

const number = (id: string): number => Number(id.slice(id.indexOf("-") + 1));
const byNumber = (a: { readonly id: string }, b: { readonly id: string }): number => number(a.id) - number(b.id);

/** The published bugs planted in the engine, by id. */
export const plantedBugs: ReadonlyMap<string, PlantedBug> = new Map(
  [...manifestBugs, ...logBugs, ...tableBugs].sort(byNumber).map((bug) => [bug.id, bug]),
);

/** The published bugs planted in designs, by id. */
export const plantedDesignBugs: ReadonlyMap<string, PlantedDesignBug> = new Map(
  [
    ...sharedDiskBugs,
    ...walStreamBugs,
    ...[...raftCoreBugs, ...raftBugs].sort(byNumber),
    ...[...shardBugs, ...shardCoordinatorBugs, ...shardMoveBugs, ...shardTransactionBugs].sort(byNumber),
    ...objectStoreBugs,
  ].map((bug) => [bug.id, bug]),
);

/** The designs with a planted bug, by id, such as "wal-stream:semi+PB-3". */
export const buggyTopologies: ReadonlyMap<string, Topology> = new Map(
  [...plantedDesignBugs.values()].map(({ topology }) => [topology.id, topology]),
);

/** Published bugs that cannot occur in these designs. */
export const excludedDesignBugs: readonly ExcludedBug[] = [...excludedSharedDiskBugs, ...excludedShardBugs];

/** Published bugs that cannot occur in this engine. */
export const excludedBugs: readonly ExcludedBug[] = [
  {
    id: "ST-14",
    title: "a sync of a closed directory handle does nothing and reports no error",
    source: "rocksdb#10460",
    reason: "directories are synced by path, so there is no handle that could be closed",
  },
  {
    id: "ST-15",
    title: "a recovery that keeps the old manifest does not sync the directory entries of its tables",
    source: "rocksdb#14780",
    reason: "each recovery creates a manifest, and the directory sync before CURRENT is renamed covers all names",
  },
  {
    id: "ST-17",
    title: "a recycled log replays records from its previous use",
    source: "pebble#567",
    reason: "logs are not recycled: each is a new file, created with O_EXCL and a new number",
  },
];
