import { DEFAULT_SYSTEM, type Site, type System } from "../system.ts";
import { defaultTimeoutOf } from "../timeouts.ts";
import {
  formOneGroup,
  leaderSitesOf,
  longestRoundTrip,
  machinesAt,
  placedMembersOf,
  roundTripBetween,
} from "./sites.ts";

/** In a larger cluster, more voters would only slow each write down. */
const MAX_DEFAULT_VOTERS = 9;

/** Returns how many machines a group has by default: all of them, or a few of a large cluster without special roles. */
function defaultCopiesOf(sites: readonly Site[]): number {
  const count = sites.reduce((sum, site) => sum + machinesAt(site), 0);
  if (count <= MAX_DEFAULT_VOTERS || formOneGroup(sites)) return count;
  return Math.max(DEFAULT_SYSTEM.machines.copies, sites.filter(({ machines }) => machines > 0).length);
}

/**
 * Returns a system with other sites, and with the fields that summarise them. The number of shards and the timeout
 * follow too, if they had their defaults.
 */
export function withSites(system: System, sites: readonly Site[], copies = defaultCopiesOf(sites)): System {
  const { machines, timeouts } = system;
  const used = sites.filter((site) => machinesAt(site) > 0);
  const count = used.reduce((sum, site) => sum + machinesAt(site), 0);
  const shards = machines.shards === machines.count ? count : machines.shards;
  const placed = { ...system, sites, machines: { ...machines, count, copies, shards, zones: used.length } };
  const [leader = ""] = leaderSitesOf(placed);
  const within = roundTripBetween(sites, leader, leader);
  const toLeader = sites.filter(({ clients }) => clients > 0).map(({ name }) => roundTripBetween(sites, name, leader));
  const roundTrip = {
    "client-primary": toLeader.length === 0 ? within : Math.max(...toLeader),
    "node-node": longestRoundTrip(sites, placedMembersOf(placed, count)),
    "within-zone": within,
  };
  const detection = timeouts.detection === defaultTimeoutOf(system) ? defaultTimeoutOf(placed) : timeouts.detection;
  return { ...placed, roundTrip, timeouts: { ...timeouts, detection } };
}
