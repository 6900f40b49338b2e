/** Reads the parts of a system file that name sites. */

import { toHalfWidth } from "../../host/text/full-width.ts";
import type { Duration } from "../../host/time.ts";
import type { Mistake } from "../choice/read-system.ts";
import { fieldAt, parseValue, rangeOf, SITE_FIELDS, valueText, type Field } from "../choice/system-fields.ts";
import type { Site, System } from "../system.ts";
import { formOneGroup, machinesAt } from "./sites.ts";

export const MAX_SITES = 12;
const MAX_NAME_LENGTH = 40;
/** Each loss takes runs of its own. Nine sites make 36 pairs. */
const MAX_LOSSES = 36;
/** Three times 33 % count as all clients. */
const ROUNDING = 0.021;

/** The round trips that apply where the sites state none. */
interface DefaultTrips {
  readonly within: Duration;
  readonly between: Duration | undefined;
}

/** A site as the file states it. Its clients are still a weight. */
interface StatedSite extends Omit<Site, "roundTrips"> {
  readonly hasPercent: boolean;
  readonly to: ReadonlyMap<string, Duration>;
}

/** Reads the field `sites`. Returns undefined if it has added mistakes. */
export function readSites(content: unknown, usual: DefaultTrips, mistakes: Mistake[]): Site[] | undefined {
  const before = mistakes.length;
  const entries = readEntries(content, mistakes);
  const names = entries.map(([name]) => name);
  const stated = entries.map(([name, site]) => readSite(name, site, names, mistakes));
  // A misspelt name would also be reported as a missing machine or round trip.
  if (mistakes.length > before) return undefined;
  const weight = stated.reduce((sum, { clients }) => sum + clients, 0);
  if (stated.some(({ hasPercent }) => hasPercent) && Math.abs(weight - 1) > ROUNDING) {
    mistakes.push({ id: "system-file-shares", params: { place: "sites", sum: Number((100 * weight).toFixed(1)) } });
  }
  const sites = stated.map((site) => {
    const { name, machines, witnesses, standbys, clients } = site;
    const roundTrips = stated.map((other) => findRoundTrip(site, other, stated, usual) ?? NaN);
    return { name, machines, witnesses, standbys, clients: shareOf(clients, weight), roundTrips };
  });
  mistakes.push(...checkMachines(sites), ...checkRoundTrips(stated, usual));
  return mistakes.length > before ? undefined : sites;
}

/** Shares that already add up to 1 are kept exactly, so that a written system reads back the same. */
export function shareOf(weight: number, sum: number): number {
  return sum === 0 || Math.abs(sum - 1) < 1e-9 ? weight : weight / sum;
}

export function isGroup(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function readEntries(content: unknown, mistakes: Mistake[]): [string, unknown][] {
  const entries = isGroup(content) ? Object.entries(content) : [];
  const misnamed = entries.find(
    ([name]) => name.trim() === "" || name.length > MAX_NAME_LENGTH || /\p{Cc}/u.test(name),
  );
  if (entries.length === 0 || entries.length > MAX_SITES) {
    mistakes.push({ id: "system-file-sites", params: { place: "sites", most: MAX_SITES } });
  } else if (misnamed === undefined) return entries;
  else {
    const params = { place: "sites", text: quoteName(misnamed[0]), most: MAX_NAME_LENGTH };
    mistakes.push({ id: "system-file-site-name", params });
  }
  return [];
}

function readSite(name: string, content: unknown, names: readonly string[], mistakes: Mistake[]): StatedSite {
  const place = `sites.${name}`;
  const known = Object.keys(SITE_FIELDS);
  const readGroup = (value: unknown, path: string, fields: readonly string[]): Readonly<Record<string, unknown>> => {
    if (isGroup(value)) return value;
    mistakes.push({ id: "system-file-group", params: { place: path, names: fields.join(", ") } });
    return {};
  };
  const readValue = (field: Field, path: string, value: unknown): number => {
    const parsed = parseValue(field, value);
    if (parsed !== undefined) return parsed;
    const kind = field === SITE_FIELDS.clients ? "clients" : field.kind;
    mistakes.push({ id: `system-file-${kind}`, params: rangeOf({ ...field, path }, value) });
    return 0;
  };
  const site = readGroup(content, place, known);
  for (const field of Object.keys(site).filter((each) => !known.includes(each))) {
    mistakes.push({ id: "system-file-unknown", params: { place: `${place}.${field}` }, known });
  }
  const readNumber = (field: keyof typeof SITE_FIELDS): number =>
    site[field] === undefined ? 0 : readValue(SITE_FIELDS[field], `${place}.${field}`, site[field]);
  const others = names.filter((other) => other !== name);
  const to = new Map<string, Duration>();
  for (const [other, trip] of Object.entries(readGroup(site["to"] ?? {}, `${place}.to`, others))) {
    if (other === name) mistakes.push({ id: "system-file-own-trip", params: { place: `${place}.to.${other}` } });
    else if (others.includes(other)) to.set(other, readValue(SITE_FIELDS.to, `${place}.to.${other}`, trip));
    else mistakes.push(unknownSite(`${place}.to`, other, others));
  }
  return {
    name,
    machines: readNumber("machines"),
    witnesses: readNumber("witnesses"),
    standbys: readNumber("standbys"),
    clients: readNumber("clients"),
    hasPercent: typeof site["clients"] === "string" && toHalfWidth(site["clients"]).includes("%"),
    to,
  };
}

/** No message travels between two sites that have only clients. Their shortest detour stands in for the round trip. */
function findRoundTrip(
  one: StatedSite,
  other: StatedSite,
  sites: readonly StatedSite[],
  usual: DefaultTrips,
): Duration | undefined {
  if (one === other) return usual.within;
  const stated = one.to.get(other.name) ?? other.to.get(one.name) ?? usual.between;
  if (stated !== undefined || machinesAt(one) + machinesAt(other) > 0) return stated;
  const tripTo = (site: StatedSite, via: StatedSite): Duration => findRoundTrip(site, via, sites, usual) ?? 0;
  const detours = sites.filter((via) => machinesAt(via) > 0).map((via) => tripTo(one, via) + tripTo(other, via));
  return Math.min(SITE_FIELDS.to.max, ...detours);
}

function checkRoundTrips(sites: readonly StatedSite[], usual: DefaultTrips): Mistake[] {
  return sites.flatMap((one, index) =>
    sites.slice(index + 1).flatMap((other): Mistake[] => {
      const params = { place: `sites.${one.name}.to.${other.name}`, one: one.name, other: other.name };
      if (findRoundTrip(one, other, sites, usual) === undefined) return [{ id: "system-file-no-trip", params }];
      const [there, back] = [one.to.get(other.name), other.to.get(one.name)];
      if (there === undefined || back === undefined || there === back) return [];
      const times = { there: valueText(SITE_FIELDS.to, there), back: valueText(SITE_FIELDS.to, back) };
      return [{ id: "system-file-two-trips", params: { ...params, ...times } }];
    }),
  );
}

function checkMachines(sites: readonly Site[]): Mistake[] {
  const place = "sites";
  if (sites.every(({ machines }) => machines === 0)) return [{ id: "system-file-no-machines", params: { place } }];
  const mistakes = sites
    .filter((site) => machinesAt(site) + site.clients === 0)
    .map(({ name }): Mistake => ({ id: "system-file-empty-site", params: { place: `sites.${name}` } }));
  const used = sites.filter((site) => machinesAt(site) > 0);
  const count = used.reduce((sum, site) => sum + machinesAt(site), 0);
  const limit = (id: Mistake["id"], found: number, { max }: Field): void => {
    if (found > max) mistakes.push({ id, params: { place, count: found, most: max } });
  };
  limit("system-file-many-sites", used.length, fieldAt("machines.zones"));
  if (formOneGroup(sites)) limit("system-file-many-members", count, fieldAt("machines.copies"));
  else limit("system-file-many-machines", count, fieldAt("machines.count"));
  return mistakes;
}

/** Reads the fields `leader` and `neverLeader`, each a site or a list of sites, and the field `acknowledge`. */
export function readRoles(
  { leader = [], neverLeader = [], acknowledge }: Readonly<Record<string, unknown>>,
  sites: readonly Site[],
  mistakes: Mistake[],
): Pick<System, "leader" | "neverLeader" | "acknowledge"> {
  const preferred = findSites(leader, "leader", sites, mistakes);
  const barred = findSites(neverLeader, "neverLeader", sites, mistakes);
  for (const { name } of preferred.filter(({ machines }) => machines === 0))
    mistakes.push({ id: "system-file-cannot-lead", params: { place: "leader", name } });
  const voting = sites.filter(({ machines }) => machines > 0);
  const mayBar = voting.some((site) => !barred.includes(site)) && !preferred.some((site) => barred.includes(site));
  if (!mayBar) mistakes.push({ id: "system-file-no-leader", params: { place: "neverLeader" } });
  const spansSites = acknowledge === "other-site" && voting.length > 1;
  if (acknowledge !== undefined && !spansSites)
    mistakes.push({ id: "system-file-acknowledge", params: { place: "acknowledge" } });
  return {
    ...(preferred.length > 0 && { leader: preferred.map(({ name }) => name) }),
    ...(barred.length > 0 && mayBar && { neverLeader: barred.map(({ name }) => name) }),
    ...(spansSites && { acknowledge }),
  };
}

/** Reads the field `needs.siteLoss.of`: a list of sites and groups of sites, or how many sites may be lost at once. */
export function readLosses(content: unknown, sites: readonly Site[], mistakes: Mistake[]): string[][] {
  const place = "needs.siteLoss.of";
  const used = sites.filter((site) => machinesAt(site) > 0).map(({ name }) => name);
  if (typeof content === "number" && !(Number.isInteger(content) && content >= 1 && content <= used.length)) {
    const field: Field = { path: place, kind: "whole", min: 1, max: used.length };
    mistakes.push({ id: "system-file-whole", params: rangeOf(field, content) });
    return [];
  }
  const listed: unknown[] = typeof content === "number" ? listGroups(used, content) : [content].flat();
  if (listed.length > MAX_LOSSES) {
    mistakes.push({ id: "system-file-many-losses", params: { place, count: listed.length, most: MAX_LOSSES } });
    return [];
  }
  const losses = listed.map((loss) => findSites(loss, place, sites, mistakes));
  for (const { name } of new Set(losses.flat().filter((site) => machinesAt(site) === 0))) {
    mistakes.push({ id: "system-file-nothing-to-lose", params: { place, name } });
  }
  // The same sites in another order are the same loss.
  const groups = losses.map((loss) => sites.filter((site) => loss.includes(site)).map(({ name }) => name));
  return [...new Map(groups.map((group) => [JSON.stringify(group), group])).values()].filter(
    ({ length }) => length > 0,
  );
}

/** Lists all ways to take `size` of the names. */
function listGroups(names: readonly string[], size: number): string[][] {
  if (size === 0) return [[]];
  return names.flatMap((name, index) => listGroups(names.slice(index + 1), size - 1).map((rest) => [name, ...rest]));
}

function findSites(content: unknown, place: string, sites: readonly Site[], mistakes: Mistake[]): Site[] {
  const known = sites.map(({ name }) => name);
  return [...new Set([content].flat())].flatMap((given) => {
    const site = sites.find(({ name }) => name === given);
    if (site === undefined) mistakes.push(unknownSite(place, given, known));
    return site ?? [];
  });
}

function unknownSite(place: string, given: unknown, known: readonly string[]): Mistake {
  const names = known.map((name) => quoteName(name)).join(", ") || "–";
  return { id: "system-file-unknown-site", params: { place, text: quoteName(given), names }, known };
}

/** Quotes a name as the file has it, and shortens one that is too long. */
function quoteName(given: unknown): string {
  const text = JSON.stringify(given);
  return text.length > MAX_NAME_LENGTH + 2 ? `${text.slice(0, MAX_NAME_LENGTH)}…` : text;
}
