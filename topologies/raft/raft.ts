/**
 * The Raft design: one group whose members agree on a log of commands, and apply it to an engine each. The modes differ
 * mainly in how they answer reads (`group/settings.ts`).
 *
 * This file defines the modes with their promises and invariants. `core/` decides, `group/` does the input and output,
 * and `node.ts` serves clients. README.md is a guide to the folder.
 */
import type { Host } from "../../host/host.ts";
import { SECOND } from "../../host/time.ts";
import { isIdempotentInRaft } from "../serving/idempotent-requests.ts";
import { contentsAgree } from "../checks/contents-agree.ts";
import { withLeases } from "../definition/fault-model.ts";
import { toleratesLostDisks, nodeNames, onLocalDisks, surveyed } from "../replication/local-disks.ts";
import { CLUSTER_SETTINGS } from "../definition/cluster-settings.ts";
import { withDefaults } from "../definition/settings.ts";
import { DATA_MEMBER_SETTINGS } from "../definition/members.ts";
import { holding } from "../definition/roles.ts";
import { SERVICE, type ModePromise } from "../definition/promises.ts";
import { UNREPLICATED, type Protocol } from "../definition/protocol.ts";
import type { ClusterConfig, ReplicaReport, Topology } from "../definition/topology.ts";
import { complexityOf } from "./checks/complexity.ts";
import { RaftCaller } from "./group/control-protocol.ts";
import { raftInvariants } from "./checks/invariants.ts";
import { raftLeftovers } from "./checks/leftovers.ts";
import { electorates, majorities } from "./checks/majorities.ts";
import { nameRaftMessage } from "./message-names.ts";
import { RaftNode } from "./node.ts";
import { raftActions } from "./operator.ts";
import { defaultRaftParts, type RaftParts } from "./group/parts.ts";
import { RaftClient } from "./raft-client.ts";
import { idleRate, RAFT_SETTINGS, raftSettingsOf, type ModeSettings, type RaftSettings } from "./group/settings.ts";

/** Long enough to read all data of a node. */
const SURVEY_TIMEOUT = 5 * SECOND;
/** 50 election timeouts: long enough for a connected majority to elect a leader after the faults have ended. */
const PROGRESS = 20 * SECOND;
const CONVERGENCE = 30 * SECOND;
/** Long enough for new members to get their votes, and for removed ones to notice it. */
const CLEANUP = 30 * SECOND;

/**
 * Fewer than half of the voters may lose their disks or suffer bit rot. A node that detects this rejoins as a new
 * member in place of the old one.
 *
 * Clocks may drift by 10 % in either direction; leases allow for that.
 */
const FAULT_MODEL = toleratesLostDisks("minority", "bit-rot");

/** The definition of a mode. */
interface Mode {
  readonly id: string;
  readonly summary: string;
  readonly settings: ModeSettings;
  readonly promises: readonly ModePromise[];
  readonly parts?: RaftParts;
}

const LIVENESS: readonly ModePromise[] = [
  { property: "sound-data-kept" },
  { property: "messages-understood" },
  { property: "cleans-up", within: CLEANUP },
  { property: "converges", within: CONVERGENCE },
  { property: "progress", within: PROGRESS },
  ...SERVICE,
];

const CAREFUL: readonly ModePromise[] = [
  { property: "values-written" },
  { property: "linearizable" },
  { property: "durable" },
  { property: "session-reads", positions: "exact" },
  { property: "fresh-as-asked" },
  ...LIVENESS,
];

const READS: Readonly<Record<RaftSettings["reads"], Pick<Protocol, "reads" | "replicaReads">>> = {
  "read-index": { reads: "majority", replicaReads: "leader" },
  stale: { reads: "majority", replicaReads: "local" },
  lease: { reads: "lease", replicaReads: "leader" },
  leader: { reads: "leader", replicaReads: "leader" },
  local: { reads: "any", replicaReads: "local" },
};

export function raftProtocolOf({ reads, answerAfterPropose }: RaftSettings): Protocol {
  return {
    ...UNREPLICATED,
    ...READS[reads],
    writeQuorum: answerAfterPropose ? "one" : "majority",
    failover: "majority",
    detector: "election",
    memberSettings: true,
  };
}

/** Creates a Raft topology: nodes with local disks agree on a log, and each applies it. */
export function raft({ id, summary, settings, promises, parts = defaultRaftParts }: Mode): Topology {
  return {
    id,
    summary,
    promises,
    faultModel: withLeases(FAULT_MODEL, settings.reads === "lease"),
    settings: { ...withDefaults(RAFT_SETTINGS, settings), ...DATA_MEMBER_SETTINGS, ...CLUSTER_SETTINGS },
    protocol: (config) => raftProtocolOf(raftSettingsOf(config, settings)),
    opensEngine: true,
    roles: [
      // Plans written for any topology call the node that accepts writes the primary.
      { role: "primary", holders: (nodes) => holding(nodes, "leader"), whenVacant: "nobody" },
      { role: "leader", holders: (nodes) => holding(nodes, "leader"), whenVacant: "nobody" },
      { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "nobody" },
      { role: "disk", holders: () => [], whenVacant: "leader" },
    ],
    ordersAllWrites: true,
    tracesChanges: true,
    nameMessage: nameRaftMessage,
    isIdempotent: isIdempotentInRaft,
    invariants: [...raftInvariants, contentsAgree],
    actions: raftActions,
    place: (config) => onLocalDisks(nodeNames(config)),
    cores: majorities,
    electorates,
    startNode: (host, config) => new RaftNode(host, config, settings, parts),
    connect: (host, config, timeout) => new RaftClient(host, config, settings, timeout),
    survey,
    idlePackets: (config) => idleRate(raftSettingsOf(config, settings)),
    leftovers: (_config, nodes, namesIn) => raftLeftovers(nodes, namesIn),
    complexity: complexityOf(settings.reads === "local"),
  };
}

/** Reports the content of every node. */
function survey(host: Host, config: ClusterConfig): Promise<readonly ReplicaReport[]> {
  const caller = new RaftCaller(host, config);
  return surveyed(nodeNames(config), (node) => caller.survey(node, SURVEY_TIMEOUT));
}

export const raftReadIndex = raft({
  id: "raft:read-index",
  summary: "Raft; any node reads once a majority confirms the leader (read index)",
  settings: { reads: "read-index" },
  promises: CAREFUL,
});

export const raftLease = raft({
  id: "raft:lease",
  summary: "Raft; the leader reads its own data during its lease (lease read)",
  settings: { reads: "lease" },
  promises: CAREFUL,
});

/**
 * Clients choose for each read whether it may be stale, as in etcd. The mode also turns on `batchAppends`, which
 * measurements of performance use, so that runs with faults cover that setting too.
 */
export const raftStaleReads = raft({
  id: "raft:stale-reads",
  summary: "like raft:read-index, but followers also serve possibly stale reads",
  settings: { reads: "stale", batchAppends: true },
  promises: CAREFUL.map((promise) => (promise.property === "linearizable" ? { ...promise, of: "primary" } : promise)),
});

/**
 * A deposed leader that does not know it yet answers from old data, so reads are only linearizable between failovers.
 */
export const raftLeader = raft({
  id: "raft:leader",
  summary: "Raft; the leader reads its own data without checking that it leads",
  settings: { reads: "leader" },
  promises: [
    { property: "values-written" },
    { property: "linearizable", between: "failovers" },
    { property: "durable" },
    ...LIVENESS,
  ],
});

/**
 * Raft as the evaluated document (docs/designs.md) proposes it: `put` waits for the commit, and `get` reads locally. It
 * promises strong consistency.
 */
export const raftLocalReads = raft({
  id: "raft:local-reads",
  summary: "Raft; a write waits for its commit, and any node reads its local data (reads as written)",
  settings: { reads: "local" },
  promises: [{ property: "values-written" }, { property: "linearizable" }, { property: "durable" }, ...LIVENESS],
});

/** The document's sample code without the wait for the commit, which it asks for in a comment. */
export const raftAsWritten = raft({
  id: "raft:as-written",
  summary: "Raft; any node reads its local data, and a write returns once proposed, before it commits",
  settings: { reads: "local", answerAfterPropose: true },
  promises: raftLocalReads.promises,
});
