import { SECOND, type Duration } from "../../../host/time.ts";
import { isIdempotentInRaft, isIdempotentInStreaming } from "../../serving/idempotent-requests.ts";
import { withLeases } from "../../definition/fault-model.ts";
import { complexityOf as complexityOfRaft } from "../../raft/checks/complexity.ts";
import { MEMBER_SETTINGS, membersOf } from "../../definition/members.ts";
import type { ModePromise } from "../../definition/promises.ts";
import { protocolOf } from "../../definition/protocol.ts";
import { nameRaftMessage } from "../../raft/message-names.ts";
import type { ClusterConfig, Complexity, Topology } from "../../definition/topology.ts";
import { complexityOf } from "../checks/complexity.ts";
import { walStreamSettingsOf, type ModeSettings } from "../settings.ts";
import { walStream, walStreamAsync, walStreamSemi } from "../wal-stream.ts";
import { failoversHaveLease, leaseEndsPrimary, leaseIsRenewed, primaryLease } from "../checks/supervisor-invariants.ts";
import { isWitnessedPair, listSite } from "../members.ts";
import { SupervisedNode } from "./node.ts";
import type { SupervisorParts } from "./parts.ts";
import { SUPERVISOR_SETTINGS, supervisorSettingsOf } from "./settings.ts";
import { WitnessNode } from "./witness.ts";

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

/** Counts the supervisor's settings and everything in its Raft group. */
export function supervisedComplexity(): Complexity {
  const [own, store] = [complexityOf(false), complexityOfRaft(false)];
  return {
    messages: own.messages + store.messages,
    states: own.states + store.states,
    settings: own.settings + store.settings + Object.keys(SUPERVISOR_SETTINGS).length,
    steps: own.steps,
  };
}

/** Long enough for the lease store to elect a leader, and for a failover that waits in vain for one node. */
const FAILOVER = 6 * SECOND;

function takeoverOf(config: ClusterConfig, settings: ModeSettings): Duration | undefined {
  // A change that waits for all replicas cannot do without any node.
  if (walStreamSettingsOf(config, settings).sync === "full") return undefined;
  const { full, witnesses } = membersOf(config);
  if (full.length < 2 || full.length + witnesses.length < 3) return undefined;
  // Nor can a change do without the only node at another site.
  const waitsForOne = (site: readonly string[]): boolean =>
    site.length > 1 && full.filter((node) => !site.includes(node)).length < 2;
  if (full.some((node) => waitsForOne(listSite(config, node)))) return undefined;
  const { leaseTerm, leaseInterval } = supervisorSettingsOf(config);
  return leaseTerm + leaseInterval + FAILOVER;
}

interface SupervisedMode extends Pick<Topology, "id" | "summary" | "promises"> {
  readonly sync: "async" | "semi";
}

/** Creates WAL streaming in which the nodes replace a lost primary by themselves. */
function withSupervisor({ id, summary, sync, promises }: SupervisedMode, parts?: SupervisorParts): Topology {
  const settings = { sync };
  const design = walStream({
    id,
    summary,
    settings,
    promises: promises.map(withinReach),
    faultModel: withLeases(walStreamSemi.faultModel, true),
    attended: false,
  });
  return {
    ...design,
    settings: { ...SUPERVISOR_SETTINGS, ...design.settings, ...MEMBER_SETTINGS },
    protocol: (config) => {
      const manual = protocolOf(design, config);
      const runsAlone = manual.runsAlone || isWitnessedPair(config, walStreamSettingsOf(config, settings).sync);
      return { ...manual, runsAlone, reads: "lease", failover: "majority", detector: "lease" };
    },
    invariants: [...design.invariants, primaryLease, failoversHaveLease, leaseEndsPrimary, leaseIsRenewed],
    takeover: (config) => takeoverOf(config, settings),
    complexity: supervisedComplexity(),
    // The lease is read and renewed all the time.
    idlePackets: () => undefined,
    nameMessage: (message) => design.nameMessage?.(message) ?? nameRaftMessage(message),
    isIdempotent: (request, reply) => isIdempotentInStreaming(request) || isIdempotentInRaft(request, reply),
    startNode: (host, config) =>
      membersOf(config).witnesses.includes(host.name)
        ? new WitnessNode(host, config)
        : new SupervisedNode(host, config, sync, parts),
  };
}

/** Creates semi-synchronous WAL streaming with a supervisor. */
export function supervised(id: string, parts?: SupervisorParts): Topology {
  const summary = "like wal-stream:semi, but fails over with a lease in a Raft group";
  return withSupervisor({ id, summary, sync: "semi", promises: [ACROSS_FAILOVERS, ...walStreamSemi.promises] }, parts);
}

export const walStreamSupervised = supervised("wal-stream:semi:supervised");

/**
 * The lease adds no promise about the data here. A failover may undo writes that clients have read, so reads are not
 * linearizable across it. The lease ends the writes of a primary that is cut off, but that is no bound on the loss: a
 * primary can renew its lease for any time while its replicas fall behind.
 */
export const walStreamAsyncSupervised = withSupervisor({
  id: "wal-stream:async:supervised",
  summary: "like wal-stream:async, but fails over with a lease in a Raft group",
  sync: "async",
  promises: walStreamAsync.promises,
});
