import type { Scenario } from "../../runs/scenario.ts";
import { faultFreeChanges } from "./fault-free-moves.ts";
import { cutTransfers } from "./cut-transfers.ts";
import { dividedMembers } from "./divided-members.ts";
import { failingCoordinator } from "./failing-coordinator.ts";
import { longFork } from "./long-fork.ts";
import { lostAnswers } from "./lost-answers.ts";
import { lostShards } from "./lost-shard.ts";
import { movingAccounts } from "./moving-accounts.ts";
import { nineNodes } from "./nine-nodes.ts";
import { skewedLoad } from "./skewed-load.ts";
import { slowReplicas } from "./slow-replicas.ts";
import { shardBalance } from "./shard-balance.ts";
import { shardChaos } from "./shard-chaos.ts";
import { shardLoads } from "./shard-load.ts";
import { upgradeToShards } from "./upgrade-to-shards.ts";
import { wideReads } from "./wide-reads.ts";

/** Random faults for the sharded cluster, and the scenarios that test the evaluated document's claims about it. */
export const shardedScenarios: readonly Scenario[] = [
  shardChaos,
  lostAnswers,
  cutTransfers,
  wideReads,
  longFork,
  slowReplicas,
  failingCoordinator,
  dividedMembers,
  movingAccounts,
  skewedLoad,
  ...faultFreeChanges,
  ...lostShards,
  nineNodes,
  ...shardLoads,
  ...shardBalance,
  ...upgradeToShards,
];
