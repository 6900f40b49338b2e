/**
 * The sharded cluster: keys map to tokens, ranges of tokens belong to Raft groups, and all groups share the same nodes.
 * One more group, the coordinator, stores the shard map and changes it. Reads and writes do not need the coordinator,
 * because each group knows what it owns and refuses the rest.
 *
 * This file defines the modes with their promises and invariants. README.md is a guide to the folder.
 */
import { SECOND } from "../../host/time.ts";
import { isIdempotentInShards } from "../serving/idempotent-requests.ts";
import { contentsAgree } from "../checks/contents-agree.ts";
import { withLeases } from "../definition/fault-model.ts";
import { toleratesLostDisks, nodeNames, onLocalDisks } from "../replication/local-disks.ts";
import { CLUSTER_SETTINGS } from "../definition/cluster-settings.ts";
import { internal } from "../definition/declare.ts";
import { withDefaults } from "../definition/settings.ts";
import { MODE_SWITCHES, type Positions, type SwitchedTopology } from "../definition/switches.ts";
import { MEMBER_SETTINGS } from "../definition/members.ts";
import { holding } from "../definition/roles.ts";
import { raftInvariants } from "../raft/checks/invariants.ts";
import { idleRate, RAFT_SETTINGS } from "../raft/group/settings.ts";
import { SERVICE, type ModePromise } from "../definition/promises.ts";
import type { NodeState } from "../definition/topology.ts";
import { raftProtocolOf } from "../raft/raft.ts";
import { balancerHelps } from "./checks/balance-invariant.ts";
import { shardedComplexity } from "./checks/complexity.ts";
import { inEachGroup } from "./checks/group-views.ts";
import { mapInvariants } from "./checks/map-invariants.ts";
import { moveInvariants } from "./checks/move-invariants.ts";
import { shardedLeftovers } from "./checks/leftovers.ts";
import { cores, electorates } from "./checks/majorities.ts";
import { COORDINATOR, copiesOf } from "./layout.ts";
import type { ShardedNodeState } from "./inspection.ts";
import { nameShardedMessage } from "./message-names.ts";
import { ShardedNode } from "./node.ts";
import { shardedActions } from "./operator.ts";
import { defaultShardedParts, type ShardedParts } from "./parts.ts";
import { SHARDED_SETTINGS, shardedSettingsOf, type ModeSettings } from "./settings.ts";
import { ShardedClient } from "./client/sharded-client.ts";
import { survey } from "./survey.ts";
import { AS_WRITTEN, declareSwitches, withShardSwitches } from "./switches.ts";

/**
 * A sharded cluster: the data is divided among many Raft groups that run on the same nodes.
 *
 * - Keys map to tokens ({@link placementOf}), and one group owns each part of the token space at an epoch
 *   ({@link RouteTable}). Every group knows its own ranges, and the owners of the others as of the last news. Any group
 *   can therefore redirect a client, and none has to ask another before it answers.
 * - Each group is a Raft group from `topologies/raft`. {@link ShardCommand} describes its log entries, and
 *   {@link ShardMachine} applies them.
 * - A change that involves several groups is decided by one of them, by two-phase commit with locks. The client drives
 *   it, and any other client can finish it.
 */

/** 50 election timeouts, as for a single Raft group. */
const PROGRESS = 20 * SECOND;
const CONVERGENCE = 30 * SECOND;
/**
 * Long enough for the coordinator to abandon the move of a replica (10 s), and for the unused new replica to time out
 * (another 20 s). The locks of vanished clients are released after 10 s.
 */
const CLEANUP = 60 * SECOND;

const CAREFUL: readonly ModePromise[] = [
  { property: "values-written" },
  { property: "linearizable" },
  { property: "durable" },
  { property: "session-reads", positions: "exact" },
  { property: "fresh-as-asked" },
  { property: "sound-data-kept" },
  { property: "messages-understood" },
  { property: "cleans-up", within: CLEANUP },
  { property: "converges", within: CONVERGENCE },
  { property: "progress", within: PROGRESS },
  ...SERVICE,
];

/** The node that leads the group of the shard map. */
function coordinatorsIn(nodes: ReadonlyMap<string, NodeState>): string[] {
  return [...nodes].flatMap(([name, state]) =>
    (state as ShardedNodeState).groups.get(COORDINATOR)?.role === "leader" ? [name] : [],
  );
}

const SETTINGS = {
  ...RAFT_SETTINGS,
  ...SHARDED_SETTINGS,
  leaders: MEMBER_SETTINGS.leaders,
  ...CLUSTER_SETTINGS,
  /** Whether clients read only from the nodes on which a group began. No replica moves during a measurement. */
  readFromFounders: internal(false),
};

/** The definition of a mode. */
interface Mode {
  readonly id: string;
  readonly summary: string;
  /** The settings with every switch off. */
  readonly settings: ModeSettings;
  /** Default: all are off. */
  readonly switches?: Positions;
  readonly promises: readonly ModePromise[];
  readonly parts?: ShardedParts;
}

/** Creates a mode of the sharded cluster. */
export function sharded(definition: Mode): SwitchedTopology {
  const { id, summary, switches = {}, promises, parts = defaultShardedParts } = definition;
  const mode = withShardSwitches(definition.settings, switches);
  return {
    id,
    summary,
    promises,
    // In each group, fewer than half of the voters may lose their disks. If all groups have the same hosts, this limits
    // the hosts as well.
    faultModel: withLeases(toleratesLostDisks("minority", "bit-rot"), mode.reads === "lease"),
    settings: withDefaults(SETTINGS, { ...mode }),
    [MODE_SWITCHES]: {
      declared: declareSwitches(switches),
      sketch: AS_WRITTEN,
      build: (changed, name) =>
        sharded({
          ...definition,
          id: name,
          summary: `many Raft groups share the data out: ${name}`,
          switches: { ...switches, ...changed },
        }),
    },
    protocol: (config) => {
      const { raft, placement, fixedPrimary } = shardedSettingsOf(config, mode);
      // The groups still elect new leaders, but clients with a fixed primary never ask them.
      const failover = fixedPrimary ? "none" : "majority";
      return { ...raftProtocolOf(raft), failover, sharding: placement === "ranges" ? "ranges" : "hash" };
    },
    opensEngine: true,
    roles: [
      // In plans made for other designs, "primary" means the node that accepts changes.
      { role: "primary", holders: (nodes) => holding(nodes, "leader"), whenVacant: "nobody" },
      { role: "leader", holders: (nodes) => holding(nodes, "leader"), whenVacant: "nobody" },
      { role: "coordinator", holders: coordinatorsIn, whenVacant: "nobody" },
      { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "leader" },
      { role: "disk", holders: () => [], whenVacant: "leader" },
    ],
    tracesChanges: true,
    nameMessage: nameShardedMessage,
    isIdempotent: isIdempotentInShards,
    invariants: [
      ...[...raftInvariants, contentsAgree].map(inEachGroup),
      ...mapInvariants,
      balancerHelps,
      ...(mode.hashOverRanges === true ? [] : moveInvariants),
    ],
    actions: shardedActions(mode),
    place: (config) => onLocalDisks(nodeNames(config)),
    copies: (config) => copiesOf(config, shardedSettingsOf(config, mode)),
    cores,
    electorates,
    startNode: (host, config) => new ShardedNode(host, config, shardedSettingsOf(config, mode), parts),
    connect: (host, config, timeout) => new ShardedClient(host, config, shardedSettingsOf(config, mode), timeout),
    complexity: shardedComplexity(),
    survey: (host, config) => survey(host, config, shardedSettingsOf(config, mode)),
    idlePackets: (config) => {
      const { balanceEvery, raft } = shardedSettingsOf(config, mode);
      const rate = idleRate(raft);
      // Per heartbeat, a node sends one frame with the heartbeats of the groups that it leads, and one frame with its
      // answers for the other groups. The few polls for leaders fit into the margin of the check, but the balancer of
      // ranges may poll at any rate.
      return balanceEvery === 0 && rate !== undefined ? 2 * rate : undefined;
    },
    leftovers: (config, nodes, namesIn) => shardedLeftovers(config, shardedSettingsOf(config, mode), nodes, namesIn),
  };
}

export const shardedReadIndex = sharded({
  id: "sharded:read-index",
  summary: "many Raft groups share the data out; any of a group's nodes reads once its leader is confirmed",
  settings: { reads: "read-index" },
  promises: CAREFUL,
});

export const shardedLease = sharded({
  id: "sharded:lease",
  summary: "many Raft groups share the data out; each leader reads by its clock",
  settings: { reads: "lease" },
  promises: CAREFUL,
});

/** The proposal's code: see switches.ts. */
export const shardedAsWritten = sharded({
  id: "sharded:as-written",
  summary:
    "shards own ranges but are found by hash, any replica answers reads, and primary and coordinator are fixed (as written)",
  settings: { reads: "read-index", boundaries: "h p" },
  switches: AS_WRITTEN,
  promises: CAREFUL,
});
