/**
 * A sharded cluster whose groups use WAL streaming instead of Raft. Each group is a supervised primary with replicas,
 * and one Raft group stores the leases of all primaries (`node.ts`). Keys never move between groups (`shards.ts`), and
 * no operation may change keys of several groups.
 */
import type { Host } from "../../../host/host.ts";
import { SECOND } from "../../../host/time.ts";
import { isIdempotentInRaft, isIdempotentInStreaming } from "../../serving/idempotent-requests.ts";
import { withLevel } from "../../definition/declare.ts";
import { MEMBER_SETTINGS, withoutMemberSettings } from "../../definition/members.ts";
import { LAYOUT_SETTINGS } from "../settings.ts";
import { protocolOf } from "../../definition/protocol.ts";
import { holding } from "../../definition/roles.ts";
import { ScopedHost } from "../../serving/scoped-host.ts";
import { nameStreamMessage } from "../../wal-stream/message-names.ts";
import { groupsIn, inEachGroup } from "../checks/group-views.ts";
import { reportsOf, type ReplicaSurvey } from "../survey.ts";
import { supervisedComplexity, walStreamSupervised } from "../../wal-stream/supervised/supervised.ts";
import type { ClusterConfig, Complexity, ReplicaReport, Topology } from "../../definition/topology.ts";
import { StreamCaller } from "../../wal-stream/control-protocol.ts";
import { streamLeftovers } from "../../wal-stream/checks/leftovers.ts";
import { resolveSettings } from "../../definition/settings.ts";
import { ShardedStreamClient } from "./client.ts";
import { ShardedStreamNode } from "./node.ts";
import { STREAM_STEPS, streamActions } from "./operator.ts";
import { SHARD_SETTINGS, Shards, type StreamGroup } from "./shards.ts";

/**
 * A sharded cluster whose groups use WAL streaming: the document's shards with a primary and replicas each.
 *
 * Every group is a cluster of `wal-stream:semi:supervised` with a part of the keys, and keeps its promises. The
 * coordinator is the Raft group that stores the leases of all primaries. The shards are those with which the cluster
 * began: unlike a Raft group, a group with WAL streaming cannot make sure that its former primary no longer serves keys
 * that have moved away.
 */

/** Long enough to read all data of a node. */
const SURVEY_TIMEOUT = 5 * SECOND;

/** Longer than for a single group: while one group makes progress, another may still wait for a lease to expire. */
const CONVERGENCE = 90 * SECOND;

function complexity(): Complexity {
  const group = supervisedComplexity();
  return { ...group, settings: group.settings + Object.keys(LAYOUT_SETTINGS).length, steps: STREAM_STEPS.length };
}

async function survey(host: Host, config: ClusterConfig): Promise<readonly ReplicaReport[]> {
  const surveys = await Promise.all(new Shards(config).groups.map((group) => surveyOf(host, config, group)));
  return surveys.includes(undefined)
    ? []
    : reportsOf(
        config,
        surveys.flatMap((each) => each ?? []),
      );
}

/** Returns nothing while the group has no primary: its replicas may hold the same data, but nobody serves it. */
async function surveyOf(
  host: Host,
  config: ClusterConfig,
  { number, hosts, scope }: StreamGroup,
): Promise<ReplicaSurvey[] | undefined> {
  const caller = new StreamCaller(new ScopedHost(host, scope), config);
  const statuses = await caller.statuses(hosts);
  if (!statuses.some(({ role, serving }) => role === "primary" && serving)) return undefined;
  return Promise.all(
    hosts.map(async (node) => ({ group: number, node, answer: await caller.survey(node, SURVEY_TIMEOUT) })),
  );
}

export const shardedWalStream: Topology = {
  ...walStreamSupervised,
  id: "sharded:wal-stream",
  summary: "groups of a primary and its replicas share the data out; no transactions across shards",
  promises: walStreamSupervised.promises.map((promise) =>
    promise.property === "converges" ? { ...promise, within: CONVERGENCE } : promise,
  ),
  settings: {
    // The failover of a group assumes that writes wait for one replica.
    ...withLevel(withoutMemberSettings(walStreamSupervised.settings), "internal", ["sync"]),
    ...SHARD_SETTINGS,
    leaders: MEMBER_SETTINGS.leaders,
  },
  protocol: (config) => ({
    ...protocolOf(walStreamSupervised, config),
    sharding: resolveSettings(config, LAYOUT_SETTINGS).placement === "ranges" ? "ranges" : "hash",
  }),
  roles: [
    { role: "primary", holders: (nodes) => holding(nodes, "primary"), whenVacant: "nobody" },
    { role: "leader", holders: (nodes) => holding(nodes, "primary"), whenVacant: "nobody" },
    { role: "replica", holders: (nodes) => holding(nodes, "replica"), whenVacant: "primary" },
    { role: "disk", holders: () => [], whenVacant: "primary" },
  ],
  ordersAllWrites: false,
  tracesChanges: true,
  nameMessage: nameStreamMessage,
  isIdempotent: (request, reply) => isIdempotentInStreaming(request) || isIdempotentInRaft(request, reply),
  invariants: walStreamSupervised.invariants.map(inEachGroup),
  actions: streamActions,
  complexity: complexity(),
  copies: (config) => new Shards(config).groups[0]?.hosts.length ?? 0,
  startNode: (host, config) => new ShardedStreamNode(host, config),
  connect: (host, config, timeout) => new ShardedStreamClient(host, config, timeout),
  survey,
  leftovers: (config, nodes, namesIn) => {
    const groups = groupsIn(nodes);
    return new Shards(config).groups.flatMap(({ number, scope }) =>
      streamLeftovers(groups.get(number)?.states ?? new Map(), namesIn, `/${scope.directory}`),
    );
  },
};
