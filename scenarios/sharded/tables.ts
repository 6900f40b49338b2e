import { metricColumns, type TableDefinition } from "../../runs/results/comparison-table.ts";
import { upgradeMeasures } from "../wal-stream/tables.ts";
import { FAULT_FREE_CHANGES, faultFreeChangeOf } from "./fault-free-moves.ts";
import { upgradeToShards } from "./upgrade-to-shards.ts";

const READ_INDEX = ["sharded:read-index"] as const;

/** Tables that show how long clients wait while shards change, and while a Raft group becomes a sharded cluster. */
export const shardedTables: readonly TableDefinition[] = [
  ...FAULT_FREE_CHANGES.map((action): TableDefinition => ({
    title: { id: "table-shard-changes", params: { action } },
    scenario: faultFreeChangeOf(action),
    topologies: READ_INDEX,
    measures: metricColumns("write-latency", "p50", "p99", "greatest"),
  })),
  ...upgradeToShards.map(({ name, expectations }): TableDefinition => ({
    title: { id: "table-upgrade", params: {} },
    scenario: name,
    topologies: [...expectations.keys()],
    measures: upgradeMeasures,
  })),
];
