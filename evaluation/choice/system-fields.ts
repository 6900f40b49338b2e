import { toHalfWidth } from "../../host/text/full-width.ts";
import type { Message } from "../../host/text/message.ts";
import { parseDuration } from "../../host/parse-duration.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import { LARGEST_VALUE } from "../../runs/plans/plan.ts";
import type { ServiceName } from "../../topologies/definition/placement.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, MINUTES_A_YEAR, type System } from "../system.ts";

const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** The units of durations in system files, the longest first. */
const UNITS: readonly (readonly [name: string, size: number])[] = [
  ["d", DAY],
  ["h", HOUR],
  ["min", MINUTE],
  ["s", SECOND],
  ["ms", MILLISECOND],
  ["us", MICROSECOND],
  ["ns", 1],
];

/** What a number in a system file counts, which decides the units that it may have. */
type Quantity = "count" | "money" | "share" | "weight" | "bytes" | "rate" | "bandwidth";

const COUNTS = { "": 1, k: 1e3, K: 1e3, M: 1e6, G: 1e9, 千: 1e3, 万: 1e4, 亿: 1e8 };
/** Prices may be in any currency, so its sign or name is ignored. */
const CURRENCY = /\p{Sc}|美?元|USD|EUR|GBP|CNY|RMB/u;
const DECIMAL_BYTES = { B: 1, byte: 1, bytes: 1, kB: 1e3, KB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12 };
const BYTES = { ...DECIMAL_BYTES, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 };
const BITS = { kbit: 1e3 / 8, Mbit: 1e6 / 8, Gbit: 1e9 / 8, Mb: 1e6 / 8, Gb: 1e9 / 8 };

const perSecond = (units: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(
    Object.entries(units).flatMap(([name, size]) => [`${name}/s`, `${name}ps`].map((each) => [each, size])),
  );

/** Case matters: "Mb" and "MB" differ by a factor of eight, and "m" may be minutes. */
const AMOUNT_UNITS: Readonly<Record<Quantity, Readonly<Record<string, number>>>> = {
  count: COUNTS,
  money: COUNTS,
  share: { "": 1, "%": 0.01 },
  weight: { ...COUNTS, "%": 0.01 },
  bytes: { "": 1, ...BYTES },
  rate: { ...COUNTS, ...perSecond(COUNTS) },
  bandwidth: { "": 1, ...perSecond({ ...BYTES, ...BITS }) },
};

/**
 * Matches a number with a unit. A single comma may be a decimal comma, so commas separate thousands only in forms such
 * as 10,000 and 1,250,000.
 */
const AMOUNT =
  /^(\d+(?:\.\d+)?(?:e-\d+)?|[1-9]\d{0,2}(?:[ _]\d{3})+|[1-9]\d{0,2}(?:,\d{3}){2,}|[1-9]\d{0,2},000)\s*([a-z%/千万亿]*)$/i;

/**
 * A value in a system file. Durations have a unit there; a {@link System} has them in nanoseconds. A consistency is a
 * word in both, and the functions below give and take its place in {@link CONSISTENCIES}.
 */
export interface Field {
  /** Its place, such as "disk.sync.p50". */
  readonly path: string;
  readonly kind: "duration" | "whole" | "number" | "consistency";
  readonly min: number;
  readonly max: number;
  /** For a round trip between two sites, their places in `sites`. */
  readonly between?: readonly [number, number];
}

const fields = (kind: Field["kind"], min: number, max: number, ...paths: string[]): Field[] =>
  paths.map((path) => ({ path, kind, min, max }));

const latencies = (...paths: string[]): string[] => paths.flatMap((path) => [`${path}.p50`, `${path}.p99`]);

/** All fields of a system file. Their order is that of {@link System}. */
export const SYSTEM_FIELDS: readonly Field[] = [
  ...fields("whole", 1, 1_000, "machines.count"),
  ...fields("whole", 1, 12, "machines.copies"),
  ...fields("whole", 1, 100_000, "machines.shards"),
  ...fields("whole", 1, 9, "machines.zones"),
  ...fields("whole", 1, 256, "machines.cores"),
  ...fields("whole", 1_000_000, 1_000_000_000_000_000, "machines.storage"),
  ...fields("duration", 1, SECOND, "costs.request", "costs.message", "costs.engine"),
  ...fields("duration", MICROSECOND, 10 * SECOND, ...latencies("disk.sync", "disk.read")),
  ...fields("duration", MICROSECOND, 10 * SECOND, ...latencies("sharedDisk.sync", "sharedDisk.read")),
  ...fields("whole", 10, 10_000_000, "sharedDisk.iops"),
  ...fields("duration", MICROSECOND, 10 * SECOND, ...latencies("objectStore.write", "objectStore.read")),
  ...fields("whole", 1_000_000, 100_000_000_000, "objectStore.bandwidth"),
  ...fields("number", 0, 0.5, "objectStore.errors"),
  ...fields(
    "duration",
    MICROSECOND,
    2 * SECOND,
    "roundTrip.client-primary",
    "roundTrip.node-node",
    "roundTrip.within-zone",
  ),
  ...fields("duration", 100 * MILLISECOND, 10 * MINUTE, "timeouts.detection"),
  ...fields("duration", 0, 10 * MINUTE, "timeouts.election", "timeouts.lease"),
  ...fields("duration", 0, 10 * SECOND, "replication.lag"),
  ...fields("whole", 1, 1_000_000_000_000, "replication.bandwidth"),
  ...fields("number", 0, 1, "load.reads"),
  ...fields("whole", 1, 100_000_000, "load.rate"),
  ...fields("whole", 1, LARGEST_VALUE, "load.bytes"),
  ...fields("whole", 1, 1_000_000_000_000, "load.keys"),
  ...fields("number", 0, 1, "load.cached"),
  ...fields("consistency", 0, CONSISTENCIES.length - 1, "needs.consistency"),
  ...fields("duration", MICROSECOND, HOUR, "needs.writeP99"),
  ...fields("duration", 0, HOUR, "needs.readP99"),
  ...fields("duration", 0, 365 * DAY, "needs.readAge"),
  ...fields("number", 0, 1_000_000_000_000, "needs.lost"),
  ...fields("duration", 0, 365 * DAY, "needs.lostTime"),
  ...fields("duration", MILLISECOND, 365 * DAY, "needs.writesBackWithin"),
  // A majority of the most copies that a system may have remains after five failures.
  ...fields("whole", 1, 5, "needs.failures"),
  ...fields("number", 0, 1, "needs.lossAYear"),
  ...fields("number", 0, MINUTES_A_YEAR, "needs.minutesAYear"),
  ...fields("number", 0, 1_000_000_000_000, "needs.budget"),
  ...fields("number", 0, 100_000, ...Object.keys(DEFAULT_SYSTEM.failuresAYear).map((kind) => `failuresAYear.${kind}`)),
  ...fields("duration", MILLISECOND, 365 * DAY, ...Object.keys(DEFAULT_SYSTEM.repair).map((kind) => `repair.${kind}`)),
  ...fields("number", 0, 1_000_000_000, ...Object.keys(DEFAULT_SYSTEM.prices).map((name) => `prices.${name}`)),
];

/**
 * Not a field of a {@link System}: the time of a request with its two messages, which sets all `costs` in proportion.
 */
export const REQUEST_COST: Field = { path: "machines.requestCost", kind: "duration", min: MICROSECOND, max: SECOND };

/** Not a field of a {@link System}: the bytes of all values, by which the report page sets `load.keys`. */
export const DATA_SIZE: Field = { path: "load.size", kind: "whole", min: 1_000_000, max: 250_000_000_000_000 };

/** The fields of each site. `to` stands for its round trip to any other site. */
export const SITE_FIELDS = {
  machines: { ...fieldAt("machines.count"), path: "sites.machines", min: 0 },
  witnesses: { ...fieldAt("machines.copies"), path: "sites.witnesses", min: 0 },
  standbys: { ...fieldAt("machines.copies"), path: "sites.standbys", min: 0 },
  clients: { path: "sites.clients", kind: "number", min: 0, max: 1_000_000_000 },
  to: { ...fieldAt("roundTrip.node-node"), path: "sites.to" },
} as const satisfies Readonly<Record<string, Field>>;

/** The needs that `needs.siteLoss` may replace, by their names. */
export const SITE_LOSS_FIELDS = (["lost", "lostTime", "writesBackWithin"] as const).map(
  (name): readonly [typeof name, Field] => [name, { ...fieldAt(`needs.${name}`), path: `needs.siteLoss.${name}` }],
);

/** The fields that follow from the sites, so that a file with sites may not state them. */
export const SUMMARIES: readonly string[] = ["machines.count", "machines.zones", "roundTrip.client-primary"];

/** The fields that say where things are. Their values are no numbers. */
export const PLACEMENT_PATHS: readonly string[] = [
  "sites",
  "leader",
  "neverLeader",
  "acknowledge",
  "needs.siteLoss.of",
];

/** The paths of all that a system file may state. */
export const FILE_PATHS: readonly string[] = [
  ...SYSTEM_FIELDS.map(({ path }) => path),
  ...SITE_LOSS_FIELDS.map(([, { path }]) => path),
  ...PLACEMENT_PATHS,
];

/** The groups of fields that describe a service. A file sets such a group to `false` if the system lacks the service. */
export const SERVICE_GROUPS: readonly (readonly [group: string, service: ServiceName])[] = [
  ["objectStore", "object-store"],
];

/** Returns the fields by which a file says that a system lacks these services. */
export function describeLacks(lacks: readonly ServiceName[] = []): Record<string, false> {
  return Object.fromEntries(
    SERVICE_GROUPS.flatMap(([group, service]) => (lacks.includes(service) ? [[group, false]] : [])),
  );
}

export function fieldAt(path: string): Field {
  return SYSTEM_FIELDS.find((field) => field.path === path) as Field;
}

/** Returns the names of the groups and fields directly within a group. @param place "" for the whole file */
export function namesWithin(place: string, paths: readonly string[] = SYSTEM_FIELDS.map(({ path }) => path)): string[] {
  const start = place === "" ? "" : `${place}.`;
  const inside = paths.filter((path) => path.startsWith(start));
  return [...new Set(inside.map((path) => path.slice(start.length).split(".")[0] ?? ""))];
}

interface Tree {
  readonly [name: string]: Tree | number | string;
}

/** Returns the value of a field. */
export function valueOfField(system: System, { path, kind }: Field): number {
  if (kind === "consistency") return CONSISTENCIES.indexOf(system.needs.consistency);
  if (path === DATA_SIZE.path) return system.load.keys * system.load.bytes;
  const found = path.split(".").reduce<Tree[string]>((tree, name) => (tree as Tree)[name] ?? NaN, system as never);
  return found as number;
}

/** Returns the needs in which two systems differ. The rate of the load and its share of reads count as needs. */
export function differingNeeds(one: System, other: System): Field[] {
  return SYSTEM_FIELDS.filter(
    (field) =>
      (field.path.startsWith("needs.") || field.path === "load.rate" || field.path === "load.reads") &&
      valueOfField(one, field) !== valueOfField(other, field),
  );
}

/** Returns the system with another value of a field. */
export function withValue(system: System, { path, kind }: Field, value: number): System {
  if (path === DATA_SIZE.path) return withValue(system, fieldAt("load.keys"), Math.ceil(value / system.load.bytes));
  const stored = kind === "consistency" ? valueText({ kind }, value) : value;
  const change = (tree: Tree, [name = "", ...rest]: readonly string[]): Tree => ({
    ...tree,
    [name]: rest.length === 0 ? stored : change(tree[name] as Tree, rest),
  });
  return change(system as never, path.split(".")) as never;
}

/** The numbers that are more than a count. */
const QUANTITIES: Readonly<Record<string, Quantity>> = {
  "machines.storage": "bytes",
  [DATA_SIZE.path]: "bytes",
  "sharedDisk.iops": "rate",
  "objectStore.bandwidth": "bandwidth",
  "objectStore.errors": "share",
  "replication.bandwidth": "bandwidth",
  "load.reads": "share",
  "load.rate": "rate",
  "load.bytes": "bytes",
  "load.cached": "share",
  "needs.lossAYear": "share",
  "needs.budget": "money",
  [SITE_FIELDS.clients.path]: "weight",
  ...Object.fromEntries(Object.keys(DEFAULT_SYSTEM.prices).map((name) => [`prices.${name}`, "money"])),
};

/** Reads a field's value as written in a file or on the command line. Returns undefined if it is not valid. */
export function parseValue({ path, kind, min, max }: Field, given: unknown): number | undefined {
  let value = typeof given === "string" ? toHalfWidth(given) : given;
  if (kind === "consistency") {
    const place = CONSISTENCIES.findIndex((word) => word === value);
    return place < 0 ? undefined : place;
  }
  // Without a unit, only zero is clear.
  if (kind === "duration") value = value === 0 || value === "0" ? 0 : parseDuration(String(value));
  else if (typeof value === "string") value = parseAmount(value, QUANTITIES[path] ?? "count");
  if (typeof value !== "number" || !(value >= min && value <= max)) return undefined;
  return kind === "whole" && !Number.isInteger(value) ? undefined : value;
}

/** Writes a value as a file has it: "0.5ms", "4h", "100000". */
export function valueText({ kind }: Pick<Field, "kind">, value: number): string {
  if (kind === "consistency") return CONSISTENCIES[value] ?? "any";
  if (kind !== "duration") return String(value);
  if (value === 0) return "0s";
  // Two digits after the point are easier to read than a smaller unit, if they suffice.
  const [name, size] = UNITS.find(([, each]) => value >= each && (value * 100) % each === 0) ?? ["ns", 1];
  return `${value / size}${name}`;
}

/** Returns what a message needs to say that a value is not valid for a field. */
export function rangeOf(field: Field, value: unknown): Message["params"] {
  const { path, min, max } = field;
  // JSON escapes the line breaks and control characters of a string, but it would write NaN and Infinity as null.
  const text = typeof value === "number" ? String(value) : JSON.stringify(value);
  return { place: path, text, least: valueText(field, min), most: valueText(field, max) };
}

/**
 * Reads a number as people type it, such as "5", "10k", "90%", "4 KiB" or "1 Gbit/s". Returns undefined for any other
 * text.
 */
function parseAmount(text: string, quantity: Quantity): number | undefined {
  const [, digits, unit = ""] = AMOUNT.exec((quantity === "money" ? text.replace(CURRENCY, "") : text).trim()) ?? [];
  const units = AMOUNT_UNITS[quantity];
  if (digits === undefined || !Object.hasOwn(units, unit)) return undefined;
  // Rounding removes what binary fractions add: 1.1 * 1000 is no whole number.
  return Number((Number(digits.replaceAll(/[ _,]/g, "")) * (units[unit] as number)).toPrecision(15));
}
