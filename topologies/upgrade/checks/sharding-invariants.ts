import { differingRow, GroupData } from "../../sharded/checks/group-data.ts";
import { groupsIn } from "../../sharded/checks/group-views.ts";
import type { ShardedNodeState } from "../../sharded/inspection.ts";
import { COORDINATOR } from "../../sharded/layout.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { UpgradeFields } from "../events.ts";
import { GROUP_NUMBER } from "../sharding-node.ts";

/** By the time the original Raft group redirects its clients to the shards, every shard has received its data. */
const shardsHaveData: StepInvariant = {
  name: "shards-have-the-data",
  watch() {
    const filled = new Set<number>();
    return {
      check(nodes) {
        const states = [...nodes.values()] as ShardedNodeState[];
        for (const { ownerships } of states) {
          for (const [group, { over, table }] of ownerships) {
            if (over > 0 || table.of(group).length === 0) filled.add(group);
          }
        }
        if (!states.some(({ fields }) => (fields as UpgradeFields).stage === "moved")) return undefined;
        const group = states.flatMap(({ ownerships }) => [...ownerships.keys()]).find((each) => !filled.has(each));
        return group === undefined ? undefined : { kind: "invariant-shard-without-data", group };
      },
    };
  },
};

/** When the original Raft group redirects its clients to the shards, the shards together store exactly its data. */
const shardingKeepsData: StepInvariant = {
  name: "sharding-keeps-data",
  watch() {
    const data = new GroupData();
    let isOver = false;
    return {
      check(nodes, before) {
        if (isOver) return undefined;
        data.follow(nodes, before);
        for (const { fields } of nodes.values()) isOver ||= (fields as UpgradeFields).stage === "moved";
        if (!isOver) return undefined;
        const groups = groupsIn(nodes);
        for (const [group, { states }] of groups) {
          const applied = [...states.values()].map(({ fields }) => Number((fields as UpgradeFields).applied));
          if (!data.hasReached(group, Math.max(...applied))) return undefined;
        }
        const shards = data.groups.filter((group) => group !== GROUP_NUMBER && group !== COORDINATOR);
        const key = differingRow(data.rowsOf([GROUP_NUMBER]), data.rowsOf(shards));
        return key === undefined ? undefined : { kind: "invariant-sharding-changed-data", key };
      },
    };
  },
};

export const shardingInvariants: readonly StepInvariant[] = [shardsHaveData, shardingKeepsData];
