// @module-tag slow
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { languages, render } from "../../../messages/render.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { ClientPlan, Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { planted as plantedInRaft } from "../../../scenarios/bugs/raft-plant.ts";
import { planted as plantedInShards } from "../../../scenarios/bugs/shard-plant.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { PRIMARY, inject } from "../../../scenarios/schedules/schedule.ts";
import { defaultRaftParts } from "../../../topologies/raft/group/parts.ts";
import { defaultShardedParts } from "../../../topologies/sharded/parts.ts";
import type { ShardMachine } from "../../../topologies/sharded/shard/shard-machine.ts";
import { defaultSharedDiskParts, type SharedDiskParts } from "../../../topologies/shared-disk/parts.ts";
import { sharedDisk } from "../../../topologies/shared-disk/shared-disk.ts";
import { CAREFUL } from "../../../topologies/shared-disk/switches.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { defaultSupervisorParts, type SupervisorParts } from "../../../topologies/wal-stream/supervised/parts.ts";
import { supervised } from "../../../topologies/wal-stream/supervised/supervised.ts";
import { planOf } from "../../explain/story/told.ts";

const { Quorum, ReadRounds, Voter } = defaultRaftParts.core;
const { DeletionPolicy, EpochClaims, EpochFence } = defaultSharedDiskParts;
const { Lease, Supervisor } = defaultSupervisorParts;

/** A single client that does one thing after the other can see no anomaly, so only the rule can find anything. */
const CLIENT: ClientPlan = {
  name: "client",
  workload: "register",
  steps: Array.from({ length: 8 }, (_, step) => ({
    wait: 300 * MILLISECOND,
    ...(step % 2 === 0
      ? { operation: { op: "write", key: "k", value: `v${step}`, bytes: 300 } }
      : { operation: { op: "read", key: "k" }, target: { role: "primary", choice: 0 } }),
  })),
};

const REPLICA = { role: "replica", choice: 0 } as const;
const step = (action: string): PlannedFault => inject(500 * MILLISECOND, 0, REPLICA, { kind: "operator", action });

const onDisk = (parts: Partial<SharedDiskParts>) =>
  sharedDisk(CAREFUL, "wrong", { ...defaultSharedDiskParts, ...parts });
const supervisedBy = (parts: Partial<SupervisorParts>) => supervised("wrong", { ...defaultSupervisorParts, ...parts });

/** It still ends before the voters' promise, as long as all clocks are right. */
class WithoutMargin extends ReadRounds {
  override leaseEnd(): number | undefined {
    const end = super.leaseEnd();
    return end === undefined ? undefined : end + 4;
  }
}

/** Returns as soon as the check before this one has succeeded. */
class CheckedBefore extends EpochFence {
  private last: Promise<void> | undefined;

  override confirm(): Promise<void> {
    const before = this.last;
    this.last = super.confirm();
    this.last.catch(() => undefined);
    return before ?? this.last;
  }
}

interface Wrong {
  /** The mode without the mistake. */
  readonly of: string;
  readonly wrong: Topology;
  readonly faults?: readonly PlannedFault[];
  readonly invariant: string;
  readonly message: string;
}

const WRONG: Record<string, Wrong> = {
  "a leader's lease has no margin for drift": {
    of: "raft:lease",
    wrong: plantedInRaft("wrong", { mode: "lease", core: { ReadRounds: WithoutMargin } }),
    invariant: "leases-end-in-time",
    message: "invariant-right-outlasts-promise",
  },
  "the lease of a shard's leader has none": {
    of: "sharded:lease",
    wrong: plantedInShards("wrong", {
      settings: { reads: "lease" },
      parts: { raft: { ...defaultRaftParts, core: { ...defaultRaftParts.core, ReadRounds: WithoutMargin } } },
    }),
    invariant: "leases-end-in-time",
    message: "invariant-right-outlasts-promise",
  },
  "a voter forgets the leader's lease when it restarts": {
    of: "raft:lease",
    wrong: plantedInRaft("wrong", {
      mode: "lease",
      core: {
        Voter: class extends Voter {
          protected override heardBeforeStart(): number {
            return -Infinity;
          }
        },
      },
    }),
    faults: [inject(500 * MILLISECOND, MILLISECOND, REPLICA, { kind: "kill" })],
    invariant: "leases-end-in-time",
    message: "invariant-right-unguarded",
  },
  "a leader keeps its lease after it has asked for a successor": {
    of: "raft:lease",
    wrong: topologyNamed("raft:lease+RF-15"),
    faults: [step("transfer-leader")],
    invariant: "leases-end-in-time",
    message: "invariant-right-unguarded",
  },
  "a read is confirmed by a heartbeat from before it": {
    of: "raft:read-index",
    wrong: plantedInRaft("wrong", {
      core: {
        ReadRounds: class extends ReadRounds {
          protected override isConfirmed(): boolean {
            return true;
          }
        },
      },
    }),
    invariant: "quorums-are-real",
    message: "invariant-read-unconfirmed",
  },
  "a candidate leads without votes": {
    of: "raft:read-index",
    wrong: plantedInRaft("wrong", {
      core: {
        Quorum: class extends Quorum {
          override size(): number {
            return 1;
          }
        },
      },
    }),
    faults: [inject(500 * MILLISECOND, SECOND, PRIMARY, { kind: "partition", shape: "ring" })],
    invariant: "one-leader-per-term",
    message: "invariant-two-leaders",
  },
  "a supervised primary relies on nearly its whole lease": {
    of: "wal-stream:semi:supervised",
    wrong: supervisedBy({
      Supervisor: class extends Supervisor {
        protected override get usable(): number {
          return 1.45 * super.usable;
        }
      },
    }),
    invariant: "lease-excludes-others",
    message: "invariant-right-outlasts-promise",
  },
  "a promoted replica serves before it has the lease": {
    of: "wal-stream:semi:supervised",
    wrong: supervisedBy({
      Supervisor: class extends Supervisor {
        override holdsLease(): boolean {
          return true;
        }
      },
    }),
    faults: [inject(400 * MILLISECOND, 5 * SECOND, PRIMARY, { kind: "kill" }), step("promote")],
    invariant: "lease-ends-primary",
    message: "invariant-served-without-lease",
  },
  "supervisors wait only for half of a lease": {
    of: "wal-stream:semi:supervised",
    wrong: supervisedBy({
      Lease: class extends Lease {
        override get wait(): number {
          return super.wait / 2;
        }
      },
    }),
    invariant: "lease-excludes-others",
    message: "invariant-right-outlasts-promise",
  },
  "a primary pins tables just as long as its replicas rely on them": {
    of: "shared-disk:careful",
    wrong: onDisk({
      DeletionPolicy: class extends DeletionPolicy {
        constructor(...[host, switches, settings]: ConstructorParameters<typeof DeletionPolicy>) {
          super(host, switches, { ...settings, lease: 0.76 * settings.lease });
        }
      },
    }),
    invariant: "leased-tables-stay",
    message: "invariant-right-outlasts-promise",
  },
  "a primary checks its fence before a write is durable": {
    of: "shared-disk:careful",
    wrong: onDisk({ EpochFence: CheckedBefore }),
    invariant: "fence-follows-writes",
    message: "invariant-write-unfenced",
  },
  "a primary checks its fence before a read arrives": {
    of: "shared-disk:careful",
    wrong: onDisk({ EpochFence: CheckedBefore }),
    invariant: "fence-follows-requests",
    message: "invariant-answer-unfenced",
  },
  "a promoted replica goes on in the epoch of its predecessor": {
    of: "shared-disk:careful",
    wrong: onDisk({
      EpochClaims: class extends EpochClaims {
        override async claim(after?: number): ReturnType<InstanceType<typeof EpochClaims>["claim"]> {
          return (await this.newest()) ?? super.claim(after);
        }
      },
    }),
    faults: [step("promote")],
    invariant: "one-primary-an-epoch",
    message: "invariant-two-primaries",
  },
  "a group keeps a range that it has handed over": {
    of: "sharded:read-index",
    wrong: plantedInShards("wrong", {
      parts: {
        ShardMachine: class extends defaultShardedParts.ShardMachine {
          protected override proceed(...[command, changes, overlay]: Parameters<ShardMachine["proceed"]>) {
            const keeps = command.do === "hand-over" && this.ownership.leaving !== undefined;
            return super.proceed(keeps ? { do: "call-off", procedure: command.procedure } : command, changes, overlay);
          }
        },
      },
    }),
    faults: [{ ...step("move-shard"), on: PRIMARY }],
    invariant: "one-owner",
    message: "invariant-two-owners",
  },
  "a frozen primary goes on accepting changes, and is cut off during the upgrade": {
    of: "upgrade:semi",
    wrong: {
      ...topologyNamed("upgrade:semi"),
      startNode(host, config) {
        const node = topologyNamed("upgrade:semi").startNode(host, config);
        Object.defineProperty(node["fence"], "frozen", { get: () => false, set: () => undefined });
        return node;
      },
    },
    faults: [
      // The last node is sealed last.
      inject(100 * MILLISECOND, 0, { role: "node", choice: 2 }, { kind: "operator", action: "promote" }),
      step("upgrade-to-raft"),
      {
        ...inject(0, 20 * SECOND, PRIMARY, { kind: "partition", shape: "isolate" }),
        trigger: { step: { event: "node-sealed" }, nth: 1, by: { ...REPLICA, count: 2 } },
      },
    ],
    invariant: "one-protocol-takes-changes",
    message: "invariant-two-protocols",
  },
};

test.each(Object.entries(WRONG))("the rule notices that %s", async (_, mistake) => {
  const { of, wrong, faults = [], invariant, message } = mistake;
  const { onCall: _onCall, ...drawn } = planOf("stopped-clock", of, 1);
  const cluster = { ...drawn.cluster, engine: { writeBufferBytes: 256 } };
  const plan: Plan = { ...drawn, cluster, clients: [CLIENT], faults, unbounded: false };
  const findingsOf = async (topology: Topology) => {
    const invariants = topology.invariants.filter(({ name }) => name === invariant);
    expect(invariants).toHaveLength(1);
    const options = { drain: new NodeDrain(), unmeasured: true, untilBroken: true };
    return (await runPlanOn({ ...topology, invariants }, plan, options)).findings.map((each) => each.message);
  };
  const found = await findingsOf(wrong);
  expect(found).toMatchObject([{ id: message, params: { invariant } }]);
  for (const language of languages) expect(render(found[0], language)).not.toMatch(/[{=]|Infinity|NaN/);
  expect(await findingsOf(topologyNamed(of))).toEqual([]);
});
