/** Calculates what the loss of sites or machines does to a design. */

import type { Topology } from "../../../topologies/definition/topology.ts";
import { protocolOn, storageOf } from "../../deployment.ts";
import { estimateSites, type Arrangement, type Estimate } from "../../sites/formula.ts";
import { isBarred, isVoter, lossesOf, type Member } from "../../sites/sites.ts";
import type { System } from "../../system.ts";
import { durabilityOf } from "../guarantees.ts";
import { arrangementOf, spreadsLeaders } from "./arrangement.ts";

/** How writes come back: they never stop, the design recovers by itself, an operator acts, or only the repair helps. */
export type Recovery = "unaffected" | "automatic" | "person" | "repair";

/**
 * Why a loss is worse than an ordinary failover.
 *
 * - `no-copy`: no machine with the data remains.
 * - `standby`: only standbys have the data.
 * - `no-majority`: the copies that remain cannot choose a leader.
 * - `barred`: only sites that must not lead remain.
 * - `one-copy`: writes go on, but on a single disk.
 * - `waits`: writes wait for a second copy.
 * - `unknown-newest`: so many copies are missing that none is sure to have the last writes.
 */
export type Blocker = "no-copy" | "standby" | "no-majority" | "barred" | "one-copy" | "waits" | "unknown-newest";

export interface Impact extends Pick<Estimate, "service" | "losesLeader" | "remaining"> {
  readonly recovery: Recovery;
  readonly blocker: Blocker | undefined;
  /** What is gone at worst, if the disks are destroyed too. */
  readonly loses: "nothing" | "last-writes" | "everything";
}

/** @param lost the names of whole sites, or members of the arrangement */
export function impactOf(
  topology: Topology,
  system: System,
  arrangement: Arrangement,
  lost: readonly (string | Member)[],
): Impact {
  // If the leaders are spread, the shards that suffer most are those whose leader is at a lost site.
  const sites = lost.filter((each) => typeof each === "string");
  const led = spreadsLeaders(topology, system) ? { ...system, leader: sites } : system;
  const estimate = estimateSites(led, arrangement, lost);
  const { losesLeader, keepsWrites, remaining, service } = estimate;
  const [{ keeper, isAwaited }, { failover }] = [storageOf(topology, system), protocolOn(topology, system)];
  // The server of a shared disk stands at the leader's site.
  const losesDisk = keeper === "leader-site" && lost.includes(arrangement.members[0]?.site ?? "");
  const blocker = losesDisk ? "no-copy" : findBlocker(topology, system, arrangement, estimate);
  const isOutside = keeper !== "nodes" && !losesDisk;
  const isKept = keepsWrites || (isAwaited && !losesDisk && durabilityOf(topology, []) === "keeps-writes");
  const loses = blocker === "no-copy" && !isOutside ? "everything" : isKept ? "nothing" : "last-writes";
  const isStuck = blocker !== undefined && blocker !== "standby" && blocker !== "one-copy";
  const common = { blocker, loses, losesLeader, remaining, service } as const;
  if (isStuck || (losesLeader && failover === "none")) return { ...common, recovery: "repair", service: undefined };
  if (!losesLeader && blocker === undefined) return { ...common, recovery: "unaffected" };
  return { ...common, recovery: blocker === "standby" || failover === "operator" ? "person" : "automatic" };
}

function findBlocker(
  topology: Topology,
  system: System,
  { members, writeQuorum, spansSites }: Arrangement,
  { hasQuorum, canAcknowledge, keepsWrites, losesLeader, remaining, service }: Estimate,
): Blocker | undefined {
  if (service === undefined) return "no-copy";
  const [voters, left] = [members.filter(isVoter).length, remaining.filter(isVoter).length];
  if (left === 0) return "standby";
  const { failover, runsAlone } = protocolOn(topology, system);
  if (failover === "majority" && !hasQuorum) return "no-majority";
  if (isBarred(system, service.leader)) return "barred";
  if (!canAcknowledge) return runsAlone ? "one-copy" : "waits";
  const isUnsure = spansSites === true ? !keepsWrites : losesLeader && left < voters - 1;
  return writeQuorum === "two" && isUnsure ? "unknown-newest" : undefined;
}

/** Returns what each loss of sites or zones that the system must survive does to a design. */
export function listImpacts(topology: Topology, system: System): Impact[] {
  const arrangement = arrangementOf(topology, system);
  return lossesOf(system).map((sites) => impactOf(topology, system, arrangement, sites));
}

/** Returns what the failure of the leader's machine does to a design. */
export function impactOfLeader(topology: Topology, system: System): Impact {
  const arrangement = arrangementOf(topology, system);
  return impactOf(topology, system, arrangement, arrangement.members.slice(0, 1));
}

/** Whether all copies that acknowledge a write may be at a site or in a zone whose loss the system must survive. */
export function acknowledgesInOneZone(topology: Topology, system: System): boolean {
  if (storageOf(topology, system).keeper === "service") return false;
  return listImpacts(topology, system).some(({ loses }) => loses !== "nothing");
}
