import type { Host } from "../../host/host.ts";
import { SECOND } from "../../host/time.ts";
import { RaftCaller } from "../raft/group/control-protocol.ts";
import { nodeNames, type SurveyAnswer } from "../replication/local-disks.ts";
import type { ClusterConfig, ReplicaReport } from "../definition/topology.ts";
import { GroupMembers } from "./group-members.ts";
import { groupsOf } from "./layout.ts";
import { ScopedHost } from "../serving/scoped-host.ts";
import { groupScope } from "./group-scope.ts";
import type { ShardedSettings } from "./settings.ts";

/** Long, because a node reads all of its data to answer. */
const SURVEY_TIMEOUT = 5 * SECOND;

/** A node's answer for one of its replicas. */
export interface ReplicaSurvey {
  readonly group: number;
  readonly node: string;
  readonly answer: SurveyAnswer | undefined;
}

/**
 * Compares the data of all nodes that answer. Returns nothing while a group has no leader: its members are then
 * unknown.
 */
export async function survey(
  host: Host,
  config: ClusterConfig,
  settings: ShardedSettings,
): Promise<readonly ReplicaReport[]> {
  const groups = await Promise.all(groupsOf(settings).map((group) => partsOf(host, config, group)));
  if (groups.includes(undefined)) return [];
  return reportsOf(
    config,
    groups.flatMap((each) => each ?? []),
  );
}

/**
 * Returns a report for each node. Nodes store different groups, so each replica is compared with the most advanced one
 * of its group; nodes whose replicas all match get equal reports.
 */
export function reportsOf(config: ClusterConfig, parts: readonly ReplicaSurvey[]): ReplicaReport[] {
  const furthest = new Map<number, SurveyAnswer>();
  for (const { group, answer } of parts) {
    if (answer !== undefined && !answer.busy && answer.position > (furthest.get(group)?.position ?? -1)) {
      furthest.set(group, answer);
    }
  }
  const total = [...furthest.values()].reduce((sum, { position }) => sum + position, 0);
  return nodeNames(config).flatMap((node) => {
    const own = parts.filter((part) => part.node === node);
    if (own.length === 0) return [{ node, position: 0, digest: "", outside: true }];
    if (own.some(({ answer }) => answer === undefined || answer.busy)) return [];
    let behind = 0;
    const others: string[] = [];
    for (const { group, answer } of own) {
      const { position, digest } = answer as SurveyAnswer;
      const best = furthest.get(group) as SurveyAnswer;
      behind += best.position - position;
      if (digest !== best.digest) others.push(`${group}:${digest}`);
    }
    return [{ node, position: total - behind, digest: others.join(" ") }];
  });
}

async function partsOf(host: Host, config: ClusterConfig, group: number): Promise<ReplicaSurvey[] | undefined> {
  const hosts = await new GroupMembers(host, config, group).hosts();
  if (hosts === undefined) return undefined;
  const caller = new RaftCaller(new ScopedHost(host, groupScope(group)), config);
  return Promise.all(hosts.map(async (node) => ({ group, node, answer: await caller.survey(node, SURVEY_TIMEOUT) })));
}
