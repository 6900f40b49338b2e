/** Where the machines and the clients of a system are. */

import type { Duration } from "../../host/time.ts";
import type { Site, System } from "../system.ts";

/** A `voter` holds the data and votes. A `standby` only holds the data, and a `witness` only votes. */
export type MemberRole = "voter" | "standby" | "witness";

/** A machine of a replicated group. */
export interface Member {
  readonly site: string;
  readonly role: MemberRole;
}

export function isVoter({ role }: Member): boolean {
  return role === "voter";
}

export function machinesAt({ machines, standbys, witnesses }: Omit<Site, "roundTrips">): number {
  return machines + standbys + witnesses;
}

/** Whether all machines must be members of the same group, because some of them are its witnesses or standbys. */
export function formOneGroup(sites: readonly Site[]): boolean {
  return sites.some(({ witnesses, standbys }) => witnesses + standbys > 0);
}

/** Returns the round trip between two sites, or within one. */
export function roundTripBetween(sites: readonly Site[], from: string, to: string): Duration {
  const trip = sites.find(({ name }) => name === from)?.roundTrips[sites.findIndex(({ name }) => name === to)];
  if (trip === undefined) throw new RangeError(`there is no round trip from ${from} to ${to}`);
  return trip;
}

/** Returns the longest round trip between the members of a group, or that within their site if they have only one. */
export function longestRoundTrip(sites: readonly Site[], members: readonly Member[]): Duration {
  const names = [...new Set(members.map(({ site }) => site))];
  return Math.max(...names.flatMap((from) => names.map((to) => roundTripBetween(sites, from, to))));
}

/** Returns the longest round trip from any client or machine to a machine. */
export function longestRoundTripOf({ sites = [], roundTrip }: System): Duration {
  const toMachines = sites.filter((site) => machinesAt(site) > 0).flatMap(({ roundTrips }) => roundTrips);
  return Math.max(roundTrip["node-node"], roundTrip["client-primary"], ...toMachines);
}

/** Returns the longest round trip that an election may need. A distant standby takes no part in one. */
export function electionRoundTripOf(system: System): Duration {
  if (system.sites === undefined) return system.roundTrip["node-node"];
  const voting = placedMembersOf(system, system.machines.count).filter(({ role }) => role !== "standby");
  return longestRoundTrip(system.sites, voting);
}

/** Returns the sites of a system, or its zones as sites. If no site states clients, they are at the leader's. */
export function sitesOf(system: System): readonly Site[] {
  const sites = system.sites ?? zonesOf(system);
  if (sites.some(({ clients }) => clients > 0)) return sites;
  const [leader] = leaderSitesOf(system);
  return sites.map((site) => (site.name === leader ? { ...site, clients: 1 } : site));
}

/** Clients get a site of their own if they are farther from the primary than a machine of its zone is. */
function zonesOf({ machines: { count, zones }, roundTrip }: System): Site[] {
  const within = roundTrip[zones === 1 ? "node-node" : "within-zone"];
  const toPrimary = roundTrip["client-primary"];
  const areApart = toPrimary > within;
  const toClients = (zone: number): Duration => Math.max(toPrimary, zone === 0 ? 0 : roundTrip["node-node"]);
  const numbers = Array.from({ length: zones }, (_, zone) => zone);
  const none = { machines: 0, witnesses: 0, standbys: 0, clients: 0 };
  const sites = numbers.map((zone) => ({
    name: `zone-${zone + 1}`,
    ...none,
    machines: Math.ceil((count - zone) / zones),
    roundTrips: [
      ...numbers.map((other) => (other === zone ? within : roundTrip["node-node"])),
      ...(areApart ? [toClients(zone)] : []),
    ],
  }));
  if (!areApart) return sites;
  return [...sites, { name: "clients", ...none, clients: 1, roundTrips: [...numbers.map(toClients), within] }];
}

/**
 * Returns the members of a group: its voters, then its standbys, then its witnesses. The sites take turns in the order
 * of {@link leaderSitesOf}, so the first member is the preferred leader, and fewer members are still spread evenly.
 */
export function placedMembersOf(system: System, count = system.machines.copies): Member[] {
  return placeMembers(system.sites ?? zonesOf(system), leaderSitesOf(system)).slice(0, count);
}

function placeMembers(sites: readonly Site[], leaders: readonly string[]): Member[] {
  const first = leaders.flatMap((leader) => sites.filter(({ name }) => name === leader));
  const ordered = [...new Set([...first, ...sites])];
  const inTurns = (role: MemberRole, field: "machines" | "standbys" | "witnesses"): Member[] =>
    Array.from({ length: Math.max(...sites.map((site) => site[field])) }, (_, turn) =>
      ordered.filter((site) => site[field] > turn).map(({ name }) => ({ site: name, role })),
    ).flat();
  return [...inTurns("voter", "machines"), ...inTurns("standby", "standbys"), ...inTurns("witness", "witnesses")];
}

/** Returns the round trips from a leader at a site to the other members, the shortest first. */
export function tripsFromLeader(sites: readonly Site[], leader: string, members: readonly Member[]): Duration[] {
  const own = members.findIndex(({ site }) => site === leader);
  const others = members.filter((_, place) => place !== own);
  return others.map(({ site }) => roundTripBetween(sites, leader, site)).sort((a, b) => a - b);
}

export function isBarred({ neverLeader = [] }: System, site: string): boolean {
  return neverLeader.includes(site);
}

/** Returns all sites that can have the leader: those that the system prefers, and then the others, the best first. */
export function leaderSitesOf(system: System): string[] {
  if (system.sites === undefined) return zonesOf(system).flatMap(({ name, machines }) => (machines > 0 ? [name] : []));
  return [...new Set([...(system.leader ?? []), ...rankLeaders(system)])];
}

/**
 * Orders the sites by the mean time of a write that waits for a majority. Sites from which some clients would miss
 * `needs.writeP99` come last. Of two equal sites, the one nearer to the clients has the quicker reads.
 */
function rankLeaders(system: System): string[] {
  const sites = system.sites ?? zonesOf(system);
  const clients = sites.filter((site) => site.clients > 0);
  const candidates = sites.filter(({ name, machines }) => machines > 0 && !isBarred(system, name));
  const rated = candidates.map(({ name }) => {
    const members = placeMembers(sites, [name]).slice(0, system.machines.copies);
    const voting = members.filter(({ role }) => role !== "standby");
    const commit = tripsFromLeader(sites, name, voting)[Math.floor(voting.length / 2) - 1] ?? 0;
    const tripFrom = (site: Site): Duration => roundTripBetween(sites, site.name, name);
    const trip = Math.round(clients.reduce((sum, site) => sum + site.clients * tripFrom(site), 0));
    const isTooSlow = commit + Math.max(0, ...clients.map(tripFrom)) > system.needs.writeP99;
    return { name, isTooSlow, write: trip + commit, trip };
  });
  rated.sort((a, b) => Number(a.isTooSlow) - Number(b.isTooSlow) || a.write - b.write || a.trip - b.trip);
  return rated.map(({ name }) => name);
}

/**
 * Returns the losses that a design must survive, each as the sites that are lost at once. By default, these are the
 * single sites with machines. Few designs outlast the only such site, so that counts only if
 * `needs.siteLoss` asks for it.
 */
export function lossesOf(system: System): readonly (readonly string[])[] {
  const used = sitesOf(system).filter((site) => machinesAt(site) > 0);
  const isAsked =
    (system.needs.siteLoss ?? system.acknowledge) !== undefined || (used.length > 1 && system.failuresAYear.zone > 0);
  return system.needs.siteLoss?.of ?? (isAsked ? used.map(({ name }) => [name]) : []);
}

/**
 * Returns the needs that hold when a site is lost. An RPO in `siteLoss` replaces both forms of the usual one. A write that
 * another site must acknowledge may not be lost with a site.
 */
export function siteLossNeedsOf({ needs, acknowledge }: Pick<System, "needs" | "acknowledge">): System["needs"] {
  const { lost, lostTime, writesBackWithin = needs.writesBackWithin } = needs.siteLoss ?? {};
  const rpo = (lost ?? lostTime ?? acknowledge) === undefined ? {} : { lost: lost ?? 0, lostTime: lostTime ?? 0 };
  return { ...needs, ...rpo, writesBackWithin };
}
