import { toHalfWidth } from "../../host/text/full-width.ts";
import type { Message } from "../../host/text/message.ts";
import { parseDuration } from "../../host/parse-duration.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { ServiceName } from "../../topologies/definition/placement.ts";
import { COST_CONSTANTS, costsFor } from "../costs.ts";
import { commonRoundTripOf, describeSites } from "../sites/describe-sites.ts";
import { isGroup, readLosses, readRoles, readSites } from "../sites/read-sites.ts";
import { formOneGroup } from "../sites/sites.ts";
import { withSites } from "../sites/with-sites.ts";
import { CONSISTENCIES, consistencyOf, DEFAULT_SYSTEM, type Site, type SiteLoss, type System } from "../system.ts";
import { defaultTimeoutOf } from "../timeouts.ts";
import { NEEDS, type Need } from "./judgements.ts";
import {
  fieldAt,
  FILE_PATHS,
  namesWithin,
  parseValue,
  PLACEMENT_PATHS,
  rangeOf,
  REQUEST_COST,
  SITE_FIELDS,
  SITE_LOSS_FIELDS,
  SUMMARIES,
  SYSTEM_FIELDS,
  valueOfField,
  valueText,
  withValue,
  type Field,
  describeLacks,
  SERVICE_GROUPS,
} from "./system-fields.ts";

type MistakeKind = "p99" | "more-than-machines" | "one-copy" | "read-age" | "lost" | "lost-twice" | "group" | "unknown";
type SiteMistakeKind =
  | ("sites" | "site-name" | "unknown-site" | "needs-sites" | "beside-sites" | "empty-site" | "no-machines")
  | (
      | "clients"
      | "shares"
      | "no-trip"
      | "two-trips"
      | "own-trip"
      | "cannot-lead"
      | "no-leader"
      | "acknowledge"
      | "nothing-to-lose"
    )
  | ("many-sites" | "many-machines" | "many-members" | "many-losses" | "copies-with-roles");

/** Something that is wrong with a system file. */
export interface Mistake extends Message {
  readonly id: `system-file-${Field["kind"] | MistakeKind | SiteMistakeKind}`;
  /** For an unknown name, the names that it may stand for. */
  readonly known?: readonly string[];
}

export interface ReadSystem {
  readonly system: System;
  /** The fields that the file does not contain, and that do not follow from its sites. */
  readonly defaults: readonly Field[];
  /** All mistakes. If there are any, the system is of no use. */
  readonly mistakes: readonly Mistake[];
}

/** Up to this number of machines, the default is one copy on each machine. */
const MAX_DEFAULT_COPIES = 5;
/** Machines with a longer round trip are not in one rack. */
const ZONES_APART = MILLISECOND / 2;

const NUMERIC_FIELDS: readonly Field[] = [
  ...SYSTEM_FIELDS,
  REQUEST_COST,
  ...SITE_LOSS_FIELDS.map(([, field]) => field),
];

/** Reads the parsed content of a system file. Fields that it does not contain get their defaults. */
export function readSystem(content: unknown): ReadSystem {
  const mistakes: Mistake[] = [];
  const given = new Map<string, number>();
  const placement = new Map<string, unknown>();
  const lacks: ServiceName[] = [];
  visit(content, "");
  const requestCost = given.get(REQUEST_COST.path);
  for (const constant of COST_CONSTANTS) {
    const path = `costs.${constant}`;
    if (requestCost !== undefined && !given.has(path)) given.set(path, costsFor(requestCost)[constant]);
  }
  let system: System = { ...DEFAULT_SYSTEM, ...(lacks.length > 0 && { lacks }) };
  for (const field of SYSTEM_FIELDS) system = withValue(system, field, given.get(field.path) ?? likely(field));
  system = addSites(system, placement, given, mistakes);
  for (const { path } of SYSTEM_FIELDS) {
    const [slow, usual] = [given.get(path), given.get(path.replace(/p99$/, "p50"))];
    if (path.endsWith(".p99") && slow !== undefined && usual !== undefined && slow < usual) {
      mistakes.push({ id: "system-file-p99", params: { place: path } });
    }
  }
  for (const name of ["copies", "zones"] as const) {
    const { count } = system.machines;
    if (system.machines[name] <= count) continue;
    mistakes.push({ id: "system-file-more-than-machines", params: { place: `machines.${name}`, count } });
  }
  if (system.machines.copies === 1 && system.machines.count > 1) {
    mistakes.push({ id: "system-file-one-copy", params: { place: "machines.copies" } });
  }
  // Zero means that `timeouts.detection` applies. Any other value must be in the range of that field.
  const detection = fieldAt("timeouts.detection");
  for (const name of ["election", "lease"] as const) {
    const timeout = system.timeouts[name];
    if (timeout === 0 || timeout >= detection.min) continue;
    const params = rangeOf({ ...detection, path: `timeouts.${name}` }, valueText(detection, timeout));
    mistakes.push({ id: "system-file-duration", params });
  }
  if (system.needs.readAge === 0 && system.needs.consistency !== "linearizable") {
    mistakes.push({ id: "system-file-read-age", params: { place: "needs.readAge" } });
  }
  // The sites say which machines hold the data, so the choice must not try other numbers of copies.
  const isPlaced = (path: string): boolean => system.sites !== undefined && path === "machines.copies";
  const defaults = listStatable(system).filter(({ path }) => !given.has(path) && !isPlaced(path));
  return { system, defaults, mistakes };

  function visit(value: unknown, place: string): void {
    const [, service] = SERVICE_GROUPS.find(([group]) => group === place) ?? [];
    if (service !== undefined && value === false) {
      lacks.push(service);
      return;
    }
    if (PLACEMENT_PATHS.includes(place)) {
      placement.set(place, value);
      return;
    }
    // Accept a duration in `lost` as `lostTime`, because users who know their RPO as a time will write it there.
    const isLost = place.endsWith(".lost");
    const isTime = isLost && typeof value === "string" && parseDuration(toHalfWidth(value)) !== undefined;
    const field = NUMERIC_FIELDS.find(({ path }) => path === (isTime ? `${place}Time` : place));
    if (field !== undefined) {
      const parsed = parseValue(field, value);
      const id = `system-file-${isLost && !isTime ? "lost" : field.kind}` as const;
      if (parsed === undefined) mistakes.push({ id, params: rangeOf({ ...field, path: place }, value) });
      else if ((given.get(field.path) ?? parsed) === parsed) given.set(field.path, parsed);
      else mistakes.push({ id: "system-file-lost-twice", params: { place, group: place.replace(/\.\w+$/, "") } });
      return;
    }
    const names = namesWithin(place, FILE_PATHS);
    if (!isGroup(value)) {
      mistakes.push({ id: "system-file-group", params: { place: place || "–", names: names.join(", ") } });
      return;
    }
    for (const [name, inner] of Object.entries(value)) {
      const path = place === "" ? name : `${place}.${name}`;
      if (names.includes(name) || path === REQUEST_COST.path) visit(inner, path);
      else mistakes.push({ id: "system-file-unknown", params: { place: path }, known: meantBy(name, names) });
    }
  }

  /** Returns the default of a field, which may depend on those that are given. */
  function likely(field: Field): number {
    const standard = valueOfField(DEFAULT_SYSTEM, field);
    const count = given.get("machines.count") ?? DEFAULT_SYSTEM.machines.count;
    if (field.path === "machines.copies") return count <= MAX_DEFAULT_COPIES ? count : standard;
    if (field.path === "machines.shards") return count;
    if (field.path === "machines.zones") {
      return (given.get("roundTrip.node-node") ?? 0) >= ZONES_APART ? Math.min(3, count) : standard;
    }
    // The fields before this one are known by now.
    if (field.path === "timeouts.detection") return defaultTimeoutOf(system);
    if (field.path === "roundTrip.within-zone") return Math.min(standard, given.get("roundTrip.node-node") ?? standard);
    if (field.path === "needs.consistency" && given.get("needs.readAge") === 0)
      return CONSISTENCIES.indexOf("linearizable");
    // Older files lack this field, and their `failuresAYear.disk` applies to both kinds of disk.
    if (field.path === "failuresAYear.sharedDisk") return given.get("failuresAYear.disk") ?? standard;
    // If only one of p50 and p99 is given, derive the other from the ratio of their defaults.
    const [, stem = "", end = ""] = /^(.*\.)(p50|p99)$/.exec(field.path) ?? [];
    const other = SYSTEM_FIELDS.find(({ path }) => path === `${stem}${end === "p50" ? "p99" : "p50"}`);
    const known = stem === "" || other === undefined ? undefined : given.get(other.path);
    if (other === undefined || known === undefined) return standard;
    return Math.round((standard * known) / valueOfField(DEFAULT_SYSTEM, other));
  }
}

/** Adds the sites of a file to the system that its other fields describe. */
function addSites(
  plain: System,
  placement: ReadonlyMap<string, unknown>,
  given: Map<string, number>,
  mistakes: Mistake[],
): System {
  const lossNeeds = SITE_LOSS_FIELDS.filter(([, { path }]) => given.has(path));
  const content = placement.get("sites");
  if (content === undefined) {
    const places = [...placement.keys(), ...lossNeeds.map(([, { path }]) => path)];
    for (const place of places) mistakes.push({ id: "system-file-needs-sites", params: { place } });
    return plain;
  }
  for (const place of SUMMARIES.filter((path) => given.has(path))) {
    mistakes.push({ id: "system-file-beside-sites", params: { place } });
  }
  const between = given.get("roundTrip.node-node");
  // As with one zone, "node-node" applies within the only site.
  const isOnly = isGroup(content) && Object.keys(content).length === 1;
  if (isOnly && between !== undefined && !given.has("roundTrip.within-zone"))
    given.set("roundTrip.within-zone", between);
  const within = given.get("roundTrip.within-zone") ?? plain.roundTrip["within-zone"];
  const sites = readSites(content, { within, between }, mistakes);
  if (sites === undefined) return { ...plain, machines: DEFAULT_SYSTEM.machines };
  const of = placement.get("needs.siteLoss.of");
  const siteLoss: SiteLoss = {
    ...Object.fromEntries(lossNeeds.map(([name, { path }]) => [name, given.get(path)])),
    ...(of !== undefined && { of: readLosses(of, sites, mistakes) }),
  };
  const needs = { ...plain.needs, ...(Object.keys(siteLoss).length > 0 && { siteLoss }) };
  const preferring = { ...plain, ...readRoles(Object.fromEntries(placement), sites, mistakes), needs };
  let system = withSites(preferring, sites, given.get("machines.copies"));
  const { count, copies } = system.machines;
  if (copies < count && formOneGroup(sites)) {
    mistakes.push({ id: "system-file-copies-with-roles", params: { place: "machines.copies" } });
  }
  // A stated value stays, even if it equals the default that follows the sites.
  for (const path of ["machines.shards", "timeouts.detection"]) {
    const value = given.get(path);
    if (value !== undefined) system = withValue(system, fieldAt(path), value);
  }
  return system;
}

/** Reads a system again as if its file gave another value for a field, so that defaults which depend on it follow. */
export function readWith(
  { system, defaults }: Omit<ReadSystem, "mistakes">,
  changed: Field,
  value: number,
): ReadSystem {
  const follows = ({ path }: Field): boolean => changed === REQUEST_COST && path.startsWith("costs.");
  const kept = listStatable(system).filter((each) => each !== changed && !defaults.includes(each) && !follows(each));
  if (changed.between !== undefined) {
    return readSystem(contentOf({ ...system, sites: withRoundTrip(system.sites ?? [], changed.between, value) }, kept));
  }
  return readSystem(contentOf(system, [...kept, changed], (field) => (field === changed ? value : undefined)));
}

function withRoundTrip(sites: readonly Site[], [one, other]: readonly [number, number], trip: Duration): Site[] {
  return sites.map((site, index) => {
    if (index !== one && index !== other) return site;
    return { ...site, roundTrips: site.roundTrips.with(index === one ? other : one, trip) };
  });
}

/** Returns the numbers of a system that {@link readWith} can change. */
export function listChangeable(system: System): Field[] {
  const numbers = [...listStatable(system), REQUEST_COST].filter(({ kind }) => kind !== "consistency");
  const { sites } = system;
  if (sites === undefined) return numbers;
  const pairs = sites.flatMap(({ name }, one) =>
    sites.flatMap((site, other): Field[] =>
      one === other ? [] : [{ ...SITE_FIELDS.to, path: `sites.${name}.to.${site.name}`, between: [one, other] }],
    ),
  );
  const common = commonRoundTripOf(sites) === undefined ? [] : [fieldAt("roundTrip.node-node")];
  return [...numbers, ...common, ...pairs];
}

/** Returns the fields that a file may state beside the sites of a system, and beside the services that it lacks. */
function listStatable({ sites, lacks }: System): readonly Field[] {
  const summaries = sites === undefined ? [] : [...SUMMARIES, "roundTrip.node-node"];
  const lacking = Object.keys(describeLacks(lacks));
  return SYSTEM_FIELDS.filter(
    ({ path }) => !summaries.includes(path) && !lacking.some((group) => path.startsWith(`${group}.`)),
  );
}

/** Returns the content of a system file that states all needs of a system, and no other field that it can leave out. */
export function describeSystem(system: System): Readonly<Record<string, unknown>> {
  const stated = { ...system, needs: { ...system.needs, consistency: consistencyOf(system) } };
  const given = new Set(SYSTEM_FIELDS.filter(({ path }) => path.startsWith("needs.")));
  for (;;) {
    const fields = SYSTEM_FIELDS.filter((field) => given.has(field));
    const content = contentOf(stated, fields);
    // The default of a field may depend on other fields, so read the content again after each addition.
    const read = readSystem(content).system;
    const missing = listStatable(system).find(
      (field) => !given.has(field) && valueOfField(read, field) !== valueOfField(stated, field),
    );
    if (missing === undefined) return content;
    given.add(missing);
  }
}

/** Returns the content of a file with the sites of a system and some of its fields. */
function contentOf(
  system: System,
  fields: readonly Field[],
  otherValueOf?: (field: Field) => number | undefined,
): Record<string, unknown> {
  const values = fields.map((field) => {
    const value = otherValueOf?.(field) ?? valueOfField(system, field);
    return [field.path, field.kind === "whole" || field.kind === "number" ? value : valueText(field, value)] as const;
  });
  const content: Record<string, unknown> = {};
  for (const [path, value] of [...describeSites(system), ...values]) {
    const names = path.split(".");
    const name = names.pop() as string;
    const group = names.reduce((outer, inner) => (outer[inner] ??= {}) as Record<string, unknown>, content);
    group[name] = value;
  }
  return { ...content, ...describeLacks(system.lacks) };
}

/** Returns suggestions for an unknown name: the fields with that name in other groups, or else `names`. */
function meantBy(name: string, names: readonly string[]): readonly string[] {
  const ofSites = ["needs.siteLoss", ...Object.keys(SITE_FIELDS).map((field) => `sites.NAME.${field}`)];
  const elsewhere = [...SYSTEM_FIELDS.map(({ path }) => path), ...ofSites].filter((path) => path.endsWith(`.${name}`));
  return elsewhere.length > 0 ? elsewhere : names;
}

/** Returns the needs that a file leaves to their defaults. */
export function unstatedNeeds(defaults: readonly Field[]): Need[] {
  const isLeftOut = (name: string): boolean => defaults.some(({ path }) => path === `needs.${name}`);
  const alternatives: Readonly<Record<string, string>> = { lost: "lostTime", consistency: "readAge" };
  return NEEDS.filter((need) => isLeftOut(need) && isLeftOut(alternatives[need] ?? need));
}
