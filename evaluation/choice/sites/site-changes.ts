/** The changes to the sites of a system that are worth trying if no design fits. */

import type { Duration } from "../../../host/time.ts";
import { leaderSitesOf, longestRoundTrip, machinesAt, placedMembersOf } from "../../sites/sites.ts";
import { withSites } from "../../sites/with-sites.ts";
import type { Site, System } from "../../system.ts";

export interface SiteChange {
  /** The message `sites-change-KIND` says what it does. */
  readonly kind: "leader" | "witness" | "standby" | "machine" | "to-standbys" | "to-machines" | "move";
  /** Undefined for a new site, which is {@link newSiteDistanceOf} away from all others. */
  readonly site: string | undefined;
  /** The site that gives up the machine that moves. */
  readonly from?: string;
}

const EDITS: Readonly<Record<SiteChange["kind"], (site: Site) => Partial<Site>>> = {
  leader: () => ({}),
  witness: ({ witnesses }) => ({ witnesses: witnesses + 1 }),
  standby: ({ standbys }) => ({ standbys: standbys + 1 }),
  machine: ({ machines }) => ({ machines: machines + 1 }),
  move: ({ machines }) => ({ machines: machines + 1 }),
  "to-standbys": ({ machines, standbys }) => ({ machines: 0, standbys: machines + standbys }),
  "to-machines": (site) => ({ machines: machinesAt(site), standbys: 0, witnesses: 0 }),
};

/** Lists sets of changes, the smallest first: a setting, other roles, a witness, and then further machines. */
export function listSiteChanges(system: System): SiteChange[][] {
  const { sites = [] } = system;
  const namesOf = (has: (site: Site) => boolean): string[] => sites.filter(has).map(({ name }) => name);
  const [leader, ...leaders] = leaderSitesOf(system);
  // The distance of a new site is a guess, which needs two sites to go by.
  const anywhere = [...namesOf(() => true), ...(system.machines.zones > 1 ? [undefined] : [])];
  const at = (kind: SiteChange["kind"], places: readonly (string | undefined)[]): SiteChange[] =>
    places.map((site) => ({ kind, site }));
  const moves = namesOf(({ machines }) => machines > 1).flatMap((from) =>
    anywhere.filter((site) => site !== from).map((site): SiteChange => ({ kind: "move", site, from })),
  );
  const single = [
    ...at("leader", leaders),
    ...at("to-standbys", leaders),
    ...at(
      "to-machines",
      namesOf((site) => machinesAt(site) > site.machines),
    ),
    ...at("witness", anywhere),
    ...moves,
    ...at("standby", anywhere),
    ...at("machine", anywhere),
  ];
  // Two sites may need a witness and an even share of the machines, and a single voter needs two more to fail over.
  const pairs = at("machine", [leader, ...leaders]).flatMap((machine) =>
    [...at("witness", anywhere), machine].map((other) => [machine, other]),
  );
  // Reads stay at their site only if each site with clients has a copy.
  const nearClients = at(
    "standby",
    namesOf(({ clients, machines, standbys }) => clients > 0 && machines + standbys === 0),
  );
  return [...single.map((change) => [change]), ...pairs, ...(nearClients.length > 1 ? [nearClients] : [])];
}

/** A new site is assumed to be as far from each other site as the farthest machines are from each other. */
export function newSiteDistanceOf(system: System): Duration {
  return longestRoundTrip(system.sites ?? [], placedMembersOf(system, system.machines.count));
}

export function withSiteChanges(system: System, changes: readonly SiteChange[]): System {
  const given = system.sites ?? [];
  let sites = changes.some(({ site }) => site === undefined) ? withNewSite(system, given) : given;
  let { leader = [] } = system;
  for (const { kind, site, from } of changes) {
    const place = site === undefined ? given.length : sites.findIndex(({ name }) => name === site);
    sites = sites.map((each, at) => {
      if (each.name === from) return { ...each, machines: each.machines - 1 };
      return at === place ? { ...each, ...EDITS[kind](each) } : each;
    });
    if (kind === "leader" && site !== undefined) leader = [...new Set([site, ...leader])];
  }
  leader = leader.filter((name) => sites.some((site) => site.name === name && site.machines > 0));
  const { count, copies } = system.machines;
  return withSites({ ...system, leader }, sites, copies < count ? copies : undefined);
}

function withNewSite(system: System, sites: readonly Site[]): Site[] {
  const distance = newSiteDistanceOf(system);
  const roundTrips = [...sites.map(() => distance), system.roundTrip["within-zone"]];
  // The name is longer than that of any site, so it is none of them.
  const name = `${sites.map((site) => site.name).join("")}+`;
  return [
    ...sites.map((site) => ({ ...site, roundTrips: [...site.roundTrips, distance] })),
    { name, machines: 0, witnesses: 0, standbys: 0, clients: 0, roundTrips },
  ];
}
