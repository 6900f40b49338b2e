/** Writes the sites of a system as a system file has them. */

import type { Duration } from "../../host/time.ts";
import { SITE_FIELDS, SITE_LOSS_FIELDS, valueText } from "../choice/system-fields.ts";
import type { Site, System } from "../system.ts";
import { shareOf } from "./read-sites.ts";

/** Weights up to this sum are still easier to read than fractions. */
const MAX_WEIGHT = 1_000;

/** Returns the round trip between any two of three or more sites, if it is the same for all. */
export function commonRoundTripOf(sites: readonly Site[]): Duration | undefined {
  const trips = new Set(sites.flatMap(({ roundTrips }, index) => roundTrips.slice(index + 1)));
  return sites.length > 2 && trips.size === 1 ? [...trips][0] : undefined;
}

/** Returns the values of the fields of a system file that concern sites, by their paths. */
export function describeSites(system: System): [path: string, value: unknown][] {
  const {
    sites,
    leader,
    neverLeader,
    acknowledge,
    needs: { siteLoss },
  } = system;
  if (sites === undefined) return [];
  const common = commonRoundTripOf(sites);
  const clients = describeClients(sites.map((site) => site.clients));
  const described = sites.map(({ name, machines, witnesses, standbys, roundTrips }, index) => {
    const trips = sites.map((other, place) => [other.name, valueText(SITE_FIELDS.to, roundTrips[place] ?? 0)] as const);
    const to = common === undefined ? trips.slice(index + 1) : [];
    const numbers = Object.entries({ machines, witnesses, standbys, clients: clients[index] });
    const stated = Object.fromEntries(numbers.filter(([, value]) => value !== 0));
    return [name, { ...stated, ...(to.length > 0 && { to: Object.fromEntries(to) }) }] as const;
  });
  const values: [string, unknown][] = [
    ["sites", Object.fromEntries(described)],
    ["leader", leader],
    ["neverLeader", neverLeader],
    ["acknowledge", acknowledge],
    ["roundTrip.node-node", common && valueText(SITE_FIELDS.to, common)],
    ...SITE_LOSS_FIELDS.map(([name, field]): [string, unknown] => {
      const value = siteLoss?.[name];
      return [field.path, value === undefined || field.kind === "number" ? value : valueText(field, value)];
    }),
    ["needs.siteLoss.of", siteLoss?.of?.map((loss) => (loss.length === 1 ? loss[0] : loss))],
  ];
  return values.filter(([, value]) => value !== undefined);
}

/** Writes shares as whole percentages or as small weights, if these give exactly the same shares. */
function describeClients(shares: readonly number[]): readonly (number | string)[] {
  const weightsFor = (sum: number): number[] => shares.map((share) => Math.round(share * sum));
  const isExact = (sum: number): boolean => weightsFor(sum).every((each, site) => shareOf(each, sum) === shares[site]);
  if (isExact(100)) return weightsFor(100).map((percent) => (percent === 0 ? 0 : `${percent}%`));
  const sum = Array.from({ length: MAX_WEIGHT }, (_, index) => index + 1).find(isExact);
  return sum === undefined ? shares : weightsFor(sum);
}
