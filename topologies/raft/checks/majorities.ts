import { nodeNames } from "../../replication/local-disks.ts";
import { membersOf } from "../../definition/members.ts";
import type { ClusterConfig, NodeState } from "../../definition/topology.ts";
import type { Configuration } from "../core/configuration.ts";
import type { CoreInspection } from "../core/inspection.ts";
import { hostOf } from "../group/members.ts";
import type { RaftNodeState } from "../node.ts";
import { majorityOf } from "./core-invariant.ts";

/**
 * Determines which hosts a cluster depends on. Nodes may know different configurations while the membership changes.
 * Any configuration in a log may take effect, so these functions consider all of them.
 */

/** Returns the hosts of the voters for each configuration that a node knows. */
export function electorates(nodes: ReadonlyMap<string, NodeState>): string[][] {
  return votersOf(nodes).map((voters) => voters.map(hostOf));
}

/**
 * Returns the minimal sets of hosts that have a majority in each configuration. A host counts only if it still runs the
 * member that the configuration names: after losing its disk it is a different member. Hosts with damaged disks do not
 * count, since the damage may be found at any time.
 */
export function majorities(
  config: ClusterConfig,
  nodes: ReadonlyMap<string, NodeState>,
  damaged: ReadonlySet<string>,
): string[][] {
  return commonMajorities(config, [nodes], damaged);
}

/** Returns the minimal sets of hosts that have a majority in each of several groups that share the hosts. */
export function commonMajorities(
  config: ClusterConfig,
  groups: readonly ReadonlyMap<string, NodeState>[],
  damaged: ReadonlySet<string>,
): string[][] {
  const known = groups.flatMap((nodes) => votersOf(nodes).map((voters) => ({ nodes, voters })));
  const all = nodeNames(config);
  const { full } = membersOf(config);
  if (known.length === 0) return findMinimalSets(full, [majorityAmong(full)]);
  const hosts = all.filter((host) => known.some(({ voters }) => voters.some((voter) => hostOf(voter) === host)));
  const quorums = known.map(({ nodes, voters }) => ({
    hosts: voters
      .filter((voter) => coreOf(nodes.get(hostOf(voter)))?.id === voter)
      .map(hostOf)
      .filter((host) => hosts.includes(host) && !damaged.has(host)),
    needed: majorityOf(voters),
  }));
  // If more disks are lost than the cluster tolerates, no set is sufficient: fall back to a majority of all hosts.
  const isPossible = quorums.every((quorum) => quorum.hosts.length >= quorum.needed);
  return findMinimalSets(hosts, isPossible ? quorums : [majorityAmong(hosts)]);
}

/** Returns the voters of every configuration that is or may still come into effect, without duplicates. */
function votersOf(nodes: ReadonlyMap<string, NodeState>): (readonly string[])[] {
  const cores = [...nodes.values()].flatMap((state) => coreOf(state) ?? []);
  const committed = cores.map(({ committedConfiguration }) => committedConfiguration);
  // A configuration older than a committed one can never take effect again, even if some nodes do not know that yet.
  const newest = committed.reduce((index, placed) => Math.max(index, placed.index), 0);
  const found = new Map<string, readonly string[]>();
  const add = ({ voters }: Configuration): void => {
    if (voters.length > 0) found.set(voters.join(" "), voters);
  };
  for (const { configuration, committedConfiguration, comingConfiguration } of cores) {
    if (committedConfiguration.index >= newest) add(committedConfiguration.configuration);
    if (configuration.index < newest) continue;
    add(configuration.configuration);
    if (comingConfiguration !== undefined) add(comingConfiguration);
  }
  return [...found.values()];
}

function coreOf(state: NodeState | undefined): CoreInspection | undefined {
  return (state as RaftNodeState | undefined)?.core;
}

/** A sufficient set has at least `needed` of these hosts. */
interface Quorum {
  readonly hosts: readonly string[];
  readonly needed: number;
}

function majorityAmong(hosts: readonly string[]): Quorum {
  return { hosts, needed: majorityOf(hosts) };
}

/**
 * The number of sufficient sets that are examined. That is all of them for up to 13 hosts. Their number doubles with each
 * further host, and a run needs only one.
 */
const MAX_EXAMINED = 4_096;

/** Returns sufficient sets from which no host can be left out: the smaller ones first, then in the order of the hosts. */
function findMinimalSets(hosts: readonly string[], quorums: readonly Quorum[]): string[][] {
  /** How many more hosts each quorum can do without. */
  const margins = quorums.map((quorum) => ({ hosts: quorum.hosts, spare: quorum.hosts.length - quorum.needed }));
  const marginsOf = hosts.map((host) => margins.filter((margin) => margin.hosts.includes(host)));
  const isNeeded = (place: number): boolean => marginsOf[place]?.some(({ spare }) => spare === 0) === true;
  const found: (readonly number[])[] = [];
  let examined = 0;
  // Each host is first left out if possible, so the very first set is a minimal one.
  const decide = (place: number, kept: readonly number[]): void => {
    const own = marginsOf[place];
    if (own === undefined) {
      examined++;
      if (kept.every(isNeeded)) found.push(kept);
      return;
    }
    if (!isNeeded(place)) {
      for (const margin of own) margin.spare--;
      decide(place + 1, kept);
      for (const margin of own) margin.spare++;
    }
    if (own.length > 0 && examined < MAX_EXAMINED) decide(place + 1, [...kept, place]);
  };
  decide(0, []);
  // The search finds sets of the same size in the opposite of the hosts' order.
  found.reverse().sort((one, other) => one.length - other.length);
  return found.map((places) => places.map((place) => hosts[place] as string));
}
