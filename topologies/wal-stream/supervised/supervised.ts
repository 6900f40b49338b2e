import { SECOND, type Duration } from "../../../host/time.ts";
import { isIdempotentInRaft, isIdempotentInStreaming } from "../../idempotent-requests.ts";
import { withLeases } from "../../fault-model.ts";
import { complexityOf as complexityOfRaft } from "../../raft/checks/complexity.ts";
import type { ModePromise } from "../../promises.ts";
import { nameRaftMessage } from "../../raft/message-names.ts";
import type { ClusterConfig, Complexity, Topology } from "../../topology.ts";
import { complexityOf } from "../checks/complexity.ts";
import { walStreamSettingsOf } from "../settings.ts";
import { walStream, walStreamSemi } from "../wal-stream.ts";
import { AutomaticFailover } from "./automatic-failover.ts";
import { failoversHaveLease, leaseEndsPrimary, leaseIsRenewed, primaryLease } from "../checks/supervisor-invariants.ts";
import { SupervisedNode } from "./node.ts";
import type { SupervisorParts } from "./parts.ts";
import { supervisorSettingsOf } from "./settings.ts";

/**
 * How long it may take until a change succeeds after a core is healed: the lease has to expire, a replica has to notice
 * that, and the failover takes a moment.
 */
const PROGRESS = 60 * SECOND;

/** The lease keeps a replaced primary from answering. */
const ACROSS_FAILOVERS: ModePromise = { property: "linearizable", of: "primary", unless: "async" };

function withinReach(promise: ModePromise): ModePromise {
  return promise.property === "progress" ? { property: "progress", within: PROGRESS } : promise;
}

/** Counts the supervisor's three settings and everything in its Raft group. */
export function supervisedComplexity(): Complexity {
  const [own, store] = [complexityOf(false), complexityOfRaft(false)];
  return {
    messages: own.messages + store.messages,
    states: own.states + store.states,
    settings: own.settings + store.settings + 3,
    steps: own.steps,
  };
}

const SETTINGS = { sync: "semi" } as const;

/** Long enough for the lease store to elect a leader, and for a failover that waits in vain for one node. */
const FAILOVER = 6 * SECOND;

function takeover(config: ClusterConfig): Duration | undefined {
  // A change that waits for all replicas cannot do without any node.
  if (walStreamSettingsOf(config, SETTINGS).sync === "full") return undefined;
  const { leaseTerm, leaseInterval } = supervisorSettingsOf(config);
  return leaseTerm + leaseInterval + FAILOVER;
}

/** Creates semi-synchronous WAL streaming in which the nodes replace a lost primary by themselves. */
export function supervised(id: string, parts?: SupervisorParts): Topology {
  const design = walStream({
    id,
    summary: "like wal-stream:semi, but the nodes replace a lost primary by themselves, with a lease in a Raft group",
    settings: SETTINGS,
    promises: [ACROSS_FAILOVERS, ...walStreamSemi.promises.map(withinReach)],
    faultModel: withLeases(walStreamSemi.faultModel, true),
    attended: false,
  });
  return {
    ...design,
    invariants: [...design.invariants, primaryLease, failoversHaveLease, leaseEndsPrimary, leaseIsRenewed],
    takeover,
    complexity: supervisedComplexity(),
    // The lease is read and renewed all the time.
    idlePackets: () => undefined,
    nameMessage: (message) => design.nameMessage?.(message) ?? nameRaftMessage(message),
    isIdempotent: (request, reply) => isIdempotentInStreaming(request) || isIdempotentInRaft(request, reply),
    startNode: (host, config) =>
      new SupervisedNode(host, config, SETTINGS, new AutomaticFailover(host, config, SETTINGS.sync), parts),
  };
}

export const walStreamSupervised = supervised("wal-stream:semi:supervised");
