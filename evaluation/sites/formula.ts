/** Calculates, without a run, the latency at each site and what remains after the loss of sites. */

import { SECOND, type Duration } from "../../host/time.ts";
import { countQuorum, type Protocol } from "../../topologies/definition/protocol.ts";
import type { System } from "../system.ts";
import { isVoter, leaderSitesOf, roundTripBetween, sitesOf, tripsFromLeader, type Member } from "./sites.ts";

/** How a design uses the machines of a system. */
export interface Arrangement {
  /** The members, in the roles that the design gives them. A design without witnesses may use one as a voter. */
  readonly members: readonly Member[];
  /** Witnesses count only towards a majority, and standbys never count. */
  readonly writeQuorum: Protocol["writeQuorum"];
  /** Whether only members at another site than the leader's count towards a quorum of two. Default false. */
  readonly spansSites?: boolean;
  /** Who answers a read: the leader alone, the leader after it has heard from a majority, or the nearest copy. */
  readonly reads: "leader" | "majority" | "nearest";
  /** The time to store a write durably, if it is not the median sync of the machines' own disks. */
  readonly sync?: Duration;
}

/** The median latencies of the clients at a site. */
export interface SiteLatency {
  readonly site: string;
  /** Its share of the clients, which may be 0. */
  readonly share: number;
  readonly write: Duration;
  readonly read: Duration;
}

/** How a group serves its clients. */
export interface Service {
  readonly leader: string;
  /** All sites in their order. Lost ones are included, because their clients may outlive their machines. */
  readonly sites: readonly SiteLatency[];
}

export interface Estimate {
  /** Whether the members that remain are a majority of those that vote, so that they can choose a leader. */
  readonly hasQuorum: boolean;
  /** Whether all those remain that a write waits for. Otherwise, writes must stop or go on with fewer copies. */
  readonly canAcknowledge: boolean;
  /** Whether a copy is certain to remain that has every acknowledged write. */
  readonly keepsWrites: boolean;
  /** Whether the leader is among the lost members. */
  readonly losesLeader: boolean;
  readonly remaining: readonly Member[];
  /** Undefined if no copy remains. Without a quorum, this is the service after an operator has regrouped the rest. */
  readonly service: Service | undefined;
}

/** Under load, a read also waits for a part of the round of heartbeats that is already on its way. */
const ROUND_IN_PROGRESS = 0.4;

const votes = ({ role }: Member): boolean => role !== "standby";
const holdsData = ({ role }: Member): boolean => role !== "witness";

/**
 * Estimates how an arrangement works after a loss.
 *
 * @param lost the names of whole sites, or single members of the arrangement
 */
export function estimateSites(
  system: System,
  arrangement: Arrangement,
  lost: readonly (string | Member)[] = [],
): Estimate {
  const { members, writeQuorum } = arrangement;
  const isLost = (member: Member): boolean => lost.includes(member) || lost.includes(member.site);
  const remaining = members.filter((member) => !isLost(member));
  const [first, leader] = [findLeader(system, members), findLeader(system, remaining)?.site];
  const losesLeader = first !== undefined && isLost(first);
  const acknowledging = countAcknowledging(writeQuorum, members);
  // At worst, the witnesses and the members at the lost sites were the first to acknowledge a write.
  const withoutCopy = listAsked(writeQuorum, members).filter((each) => !isVoter(each) || isLost(each));
  const countSites = (some: readonly Member[]): number => new Set(some.filter(isVoter).map(({ site }) => site)).size;
  const spansSites = arrangement.spansSites === true;
  const canAcknowledge = spansSites
    ? countSites(remaining) > 1
    : listAsked(writeQuorum, remaining).length >= acknowledging;
  const needed = canAcknowledge ? acknowledging : countAcknowledging(writeQuorum, remaining);
  return {
    hasQuorum: 2 * remaining.filter(votes).length > members.filter(votes).length,
    canAcknowledge,
    keepsWrites: !losesLeader || (spansSites ? countSites(withoutCopy) < 2 : acknowledging > withoutCopy.length),
    losesLeader,
    remaining,
    service:
      leader === undefined
        ? undefined
        : estimateService(system, { ...arrangement, members: remaining }, leader, needed),
  };
}

/** A standby leads only if no voter remains. */
function findLeader(system: System, members: readonly Member[]): Member | undefined {
  const voters = members.filter(isVoter);
  const preferred = leaderSitesOf(system).flatMap((name) => voters.filter(({ site }) => site === name));
  return preferred[0] ?? voters[0] ?? members.find(holdsData);
}

/** Returns the members whose acknowledgement counts, including the leader. */
function listAsked(writeQuorum: Arrangement["writeQuorum"], members: readonly Member[]): Member[] {
  return members.filter(writeQuorum === "majority" ? votes : isVoter);
}

/** Returns how many members must have a write, including the leader. */
function countAcknowledging(writeQuorum: Arrangement["writeQuorum"], members: readonly Member[]): number {
  return countQuorum(writeQuorum, listAsked(writeQuorum, members).length);
}

/** A write takes the trip to the leader, the leader's trip to the last member that it needs, and a sync. */
function estimateService(system: System, arrangement: Arrangement, leader: string, acknowledging: number): Service {
  const { members, writeQuorum, spansSites = false, reads, sync = system.disk.sync.p50 } = arrangement;
  const { costs, load, disk } = system;
  const sites = sitesOf(system);
  const asked = listAsked(writeQuorum, members).filter(({ site }) => !spansSites || site !== leader);
  const trip = tripsFromLeader(sites, leader, asked)[acknowledging - 2];
  const exchange = trip ?? 0;
  // A primary streams only what it has synced, whereas the leader of a majority syncs while its followers do.
  const syncs = trip === undefined || writeQuorum === "majority" ? 1 : 2;
  // Messages cost CPU time too, but that delays no request while a core is free.
  const handling = costs.request + costs.engine;
  const readsInRound = (load.reads * load.rate * exchange) / SECOND;
  const confirming =
    reads === "majority" ? Math.round(exchange * (1 + ROUND_IN_PROGRESS * Math.min(1, readsInRound))) : 0;
  const fetching = load.cached < 0.5 ? disk.read.p50 : 0;
  const readers = reads === "nearest" ? members.filter(holdsData).map(({ site }) => site) : [leader];
  const tripToReader = (site: string): Duration =>
    Math.min(...readers.map((reader) => roundTripBetween(sites, site, reader)));
  return {
    leader,
    sites: sites.map(({ name, clients }) => ({
      site: name,
      share: clients,
      write: roundTripBetween(sites, name, leader) + handling + exchange + syncs * sync,
      read: tripToReader(name) + handling + confirming + fetching,
    })),
  };
}
