import { parseDuration } from "../../host/parse-duration.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND } from "../../host/time.ts";
import { LARGEST_VALUE } from "../../runs/plan.ts";
import { DEFAULT_SYSTEM, type System } from "../system.ts";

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

/** A number in a system file. Durations have a unit there; a {@link System} has them in nanoseconds. */
export interface Field {
  /** Its place, such as "disk.sync.p50". */
  readonly path: string;
  readonly kind: "duration" | "whole" | "number";
  readonly min: number;
  readonly max: number;
}

const fields = (kind: Field["kind"], min: number, max: number, ...paths: string[]): Field[] =>
  paths.map((path) => ({ path, kind, min, max }));

const latencies = (...paths: string[]): string[] => paths.flatMap((path) => [`${path}.p50`, `${path}.p99`]);

/** All fields of a system file. Their order is that of {@link System}. */
export const SYSTEM_FIELDS: readonly Field[] = [
  ...fields("whole", 2, 1_000, "machines.count"),
  ...fields("whole", 2, 9, "machines.copies"),
  ...fields("whole", 1, 100_000, "machines.shards"),
  ...fields("whole", 1, 9, "machines.zones"),
  ...fields("whole", 1, 256, "machines.cores"),
  ...fields("duration", MICROSECOND, SECOND, "machines.requestCost"),
  ...fields("duration", MICROSECOND, 10 * SECOND, ...latencies("disk.sync", "disk.read")),
  ...fields("duration", MICROSECOND, 10 * SECOND, ...latencies("sharedDisk.sync", "sharedDisk.read")),
  ...fields("whole", 10, 10_000_000, "sharedDisk.iops"),
  ...fields("duration", MICROSECOND, 2 * SECOND, "roundTrip.client-primary", "roundTrip.node-node"),
  ...fields("number", 0, 1, "load.reads"),
  ...fields("whole", 1, 100_000_000, "load.rate"),
  ...fields("whole", 1, LARGEST_VALUE, "load.bytes"),
  ...fields("whole", 1, 1_000_000_000_000, "load.keys"),
  ...fields("number", 0, 1, "load.cached"),
  ...fields("duration", MICROSECOND, HOUR, "needs.writeP99"),
  ...fields("duration", 0, HOUR, "needs.readP99"),
  ...fields("duration", 0, 365 * DAY, "needs.readAge"),
  ...fields("number", 0, 1_000_000_000_000, "needs.lost"),
  ...fields("duration", 0, 365 * DAY, "needs.lostTime"),
  ...fields("duration", MILLISECOND, 365 * DAY, "needs.writesBackWithin"),
  ...fields("number", 0, 525_960, "needs.minutesAYear"),
  ...fields("number", 0, 1_000_000_000_000, "needs.budget"),
  ...fields("number", 0, 100_000, ...Object.keys(DEFAULT_SYSTEM.failuresAYear).map((kind) => `failuresAYear.${kind}`)),
  ...fields("duration", MILLISECOND, 365 * DAY, ...Object.keys(DEFAULT_SYSTEM.repair).map((kind) => `repair.${kind}`)),
  ...fields("number", 0, 1_000_000_000, "prices.machineMonth", "prices.gigabyteMonth", "prices.trafficGigabyte"),
];

/** Returns the names of the groups and fields directly within a group. @param place "" for the whole file */
export function namesWithin(place: string): string[] {
  const start = place === "" ? "" : `${place}.`;
  const inside = SYSTEM_FIELDS.filter(({ path }) => path.startsWith(start));
  return [...new Set(inside.map(({ path }) => path.slice(start.length).split(".")[0] ?? ""))];
}

interface Tree {
  readonly [name: string]: Tree | number;
}

/** Returns the value of a field. */
export function valueOf(system: System, { path }: Field): number {
  const found = path.split(".").reduce<Tree | number>((tree, name) => (tree as Tree)[name] ?? NaN, system as never);
  return found as number;
}

/** Returns the system with another value of a field. */
export function withValue(system: System, { path }: Field, value: number): System {
  const change = (tree: Tree, [name = "", ...rest]: readonly string[]): Tree => ({
    ...tree,
    [name]: rest.length === 0 ? value : change(tree[name] as Tree, rest),
  });
  return change(system as never, path.split(".")) as never;
}

/** Reads a field's value as written in a file or on the command line. Returns undefined if it is not valid. */
export function parseValue({ kind, min, max }: Field, given: unknown): number | undefined {
  // Without a unit, only zero is clear.
  const value = kind === "duration" && given !== 0 ? parseDuration(String(given)) : given;
  if (typeof value !== "number" || !(value >= min && value <= max)) return undefined;
  return kind === "whole" && !Number.isInteger(value) ? undefined : value;
}

/** Writes a value as a file has it: "0.5ms", "4h", "100000". */
export function valueText({ kind }: Pick<Field, "kind">, value: number): string {
  if (kind !== "duration") return String(value);
  if (value === 0) return "0s";
  // Two digits after the point are easier to read than a smaller unit, if they suffice.
  const [name, size] = UNITS.find(([, each]) => value >= each && (value * 100) % each === 0) ?? ["ns", 1];
  return `${value / size}${name}`;
}
