// @module-tag slow
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { languages, render } from "../../../messages/render.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { planted as plantedInRaft } from "../../../scenarios/bugs/raft-plant.ts";
import { planted as plantedInShards } from "../../../scenarios/bugs/shard-plant.ts";
import type { SyncMode } from "../../../topologies/clients/client-interface.ts";
import type { Progress } from "../../../topologies/raft/core/progress.ts";
import { defaultRaftParts } from "../../../topologies/raft/group/parts.ts";
import { defaultShardedParts } from "../../../topologies/sharded/parts.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { NodeStatus } from "../../../topologies/wal-stream/control-protocol.ts";
import { WalStreamNode } from "../../../topologies/wal-stream/node.ts";
import { defaultWalStreamParts, type WalStreamParts } from "../../../topologies/wal-stream/parts.ts";
import { walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { planOf } from "../../explain/story/told.ts";
import { readSavedPlan } from "../../support/saved-plan.ts";

const { Quorum, Replicator } = defaultRaftParts.core;
const { Acknowledgements, LogAppender } = defaultWalStreamParts;

/** After hashicorp/raft#308. Commits are still counted correctly. */
class LearnersConfirm extends Replicator {
  override reachedByMajority(own: number, valueOf: (progress: Progress) => number): number {
    const values = [...(this.votes ? [own] : []), ...this.peers.map(valueOf)].sort((a, b) => b - a);
    return values[this.core.log.configuration.configuration.voters.length >> 1] ?? 0;
  }

  override replicated(): number {
    return super.reachedByMajority(this.ownMatch(), ({ match }) => match);
  }
}

class ConfirmsItself extends LearnersConfirm {
  override reachedByMajority(own: number): number {
    return own;
  }
}

class CommitsAlone extends Replicator {
  override replicated(): number {
    return this.ownMatch();
  }
}

class OneVoteWins extends Quorum {
  override size(): number {
    return 1;
  }
}

/** After openark/orchestrator#1312. */
class ReportsApplied extends WalStreamNode {
  override status(): NodeStatus {
    return { ...super.status(), lastLsn: this.copy?.store.applied.lsn ?? 0 };
  }
}

class ReportsPromise extends WalStreamNode {
  override status(): NodeStatus {
    return { ...super.status(), lastEpoch: super.status().promised };
  }
}

class OneAhead extends Acknowledgements {
  override reached(level: SyncMode): number {
    return super.reached(level) + 1;
  }
}

/** All counters of the node say that the entries are durable. */
class NeverSyncs extends LogAppender {
  protected override async syncWriter(): Promise<void> {}
}

class ReadsAnyKey extends defaultShardedParts.ShardReads {
  protected override elsewhere(): undefined {}
}

const unsynced = { LogAppender: NeverSyncs };

function streaming(parts: Partial<WalStreamParts>, Node = WalStreamNode): Topology {
  return {
    ...walStreamSemi,
    startNode: (host, config) => new Node(host, config, { sync: "semi" }, { ...defaultWalStreamParts, ...parts }),
  };
}

const RULES = ["quorums-are-real", "positions-are-stored", "answers-come-from-owners"];

test.each<[string, Topology, string, string]>([
  [
    "learners confirm a leader",
    plantedInRaft("wrong", { core: { Replicator: LearnersConfirm } }),
    "membership",
    "read-unconfirmed",
  ],
  [
    "a leader commits alone",
    plantedInRaft("wrong", { core: { Replicator: CommitsAlone } }),
    "failover",
    "commit-unconfirmed",
  ],
  ["a candidate elects itself", plantedInRaft("wrong", { core: { Quorum: OneVoteWins } }), "failover", "too-few-votes"],
  ["a follower's log does not sync", plantedInRaft("wrong", { parts: unsynced }), "failover", "position-overstated"],
  ["a replica's log does not sync", streaming(unsynced), "failover", "position-overstated"],
  ["a node reports what it has applied", streaming({}, ReportsApplied), "failover", "position-understated"],
  ["a node reports the epoch that it has promised", streaming({}, ReportsPromise), "failover", "epoch-misreported"],
  ["a primary counts one entry too many", streaming({ Acknowledgements: OneAhead }), "failover", "not-replicated"],
  [
    "a group reads keys of another one",
    plantedInShards("wrong", { parts: { ShardReads: ReadsAnyKey } }),
    "moving-accounts",
    "answer-unowned",
  ],
])("the rules notice that %s", async (_, wrong, scenario, id) => {
  const topology = { ...wrong, invariants: wrong.invariants.filter(({ name }) => RULES.includes(name)) };
  const options = { drain: new NodeDrain(), unmeasured: true, untilBroken: true };
  for (let seed = 1; seed <= 30; seed++) {
    const { findings } = await runPlanOn(topology, planOf(scenario, wrong.id.replace("+wrong", ""), seed), options);
    const found = findings.find(({ message }) => message.id === `invariant-${id}`);
    if (found === undefined) continue;
    for (const language of languages) expect(render(found.message, language)).not.toMatch(/[{=]|undefined/);
    return;
  }
  expect.fail("no run showed it");
});

test("a leader that renews its lease alone is noticed although nobody reads", async () => {
  const wrong = plantedInRaft("wrong", { mode: "lease", core: { Replicator: ConfirmsItself } });
  const plan = readSavedPlan("lease-without-reads");
  const { findings } = await runPlanOn(wrong, plan, { drain: new NodeDrain(), untilBroken: true });
  expect(findings.map(({ message }) => message.id)).toContain("invariant-round-unanswered");
});
