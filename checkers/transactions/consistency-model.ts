import { OptionError } from "../support/option-error.ts";
import { msg } from "../../host/text/translatable.ts";

/**
 * The consistency models for transactions, weakest first. "strong-session" adds that the transactions of one process
 * take effect in order. "strong" and "strict" add that all transactions respect real time.
 */
export const CONSISTENCY_MODELS = [
  "read-uncommitted",
  "read-committed",
  "monotonic-atomic-view",
  "read-atomic",
  "cursor-stability",
  "consistent-view",
  "repeatable-read",
  "snapshot-isolation",
  "serializable",
  "strong-session-read-committed",
  "strong-session-snapshot-isolation",
  "strong-session-serializable",
  "strong-read-committed",
  "strong-snapshot-isolation",
  "strict-serializable",
] as const;

export type ConsistencyModel = (typeof CONSISTENCY_MODELS)[number];

/**
 * Elle's models that lie between two supported models. Each is checked as the weaker of the two, so every reported
 * violation is real, but a valid history may still violate the model that was asked for.
 */
export const WEAKER_SUBSTITUTES: ReadonlyMap<string, ConsistencyModel> = new Map([
  ["monotonic-view", "read-committed"],
  ["monotonic-snapshot-read", "read-committed"],
  ["forward-consistent-view", "consistent-view"],
  ["update-serializable", "consistent-view"],
]);

/**
 * Elle's other names, with the models that are checked for them. Parallel snapshot isolation forbids the same cycles as
 * consistent view (Cerone and Gotsman, "Analysing Snapshot Isolation", 2016).
 */
export const CONSISTENCY_ALIASES: ReadonlyMap<string, ConsistencyModel> = new Map([
  ...WEAKER_SUBSTITUTES,
  ["parallel-snapshot-isolation", "consistent-view"],
  ["conflict-serializable", "serializable"],
  ["strong-serializable", "strict-serializable"],
]);

export type CycleFamily = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2-item";

/** The additional edges in a cycle: none, process order, or real time. */
export type CycleVariant = "" | "-process" | "-realtime";

export type CycleAnomaly = `${CycleFamily}${CycleVariant}`;

/** Anomalies that need no cycle. */
export type DirectAnomaly =
  | "G1a"
  | "G1b"
  | "OTV"
  | "dirty-update"
  | "duplicate-elements"
  | "fractured-read"
  | "future-read"
  | "garbage-read"
  | "incompatible-order"
  | "internal"
  | "lost-update"
  | "missed-own-write";

/**
 * The anomalies that a consistency model can forbid, named as in Elle (Kingsbury and Alvaro, "Elle: Inferring Isolation
 * Anomalies from Experimental Observations", 2020). There are no predicate reads, so "G-single" and "G-nonadjacent"
 * include what Elle calls "G-single-item" and "G-nonadjacent-item".
 */
export type Anomaly = CycleAnomaly | DirectAnomaly;

/** The kinds of cycles, most severe first. */
export const CYCLE_FAMILIES: readonly CycleFamily[] = ["G0", "G1c", "G-single", "G-nonadjacent", "G2-item"];

export const CYCLE_VARIANTS: readonly CycleVariant[] = ["", "-process", "-realtime"];

/** What a model forbids. */
interface Rules {
  readonly direct: readonly DirectAnomaly[];
  readonly cycles: readonly CycleFamily[];
  /** The cycles are forbidden in each of these variants. */
  readonly variants: readonly CycleVariant[];
}

const CORRUPT: readonly DirectAnomaly[] = ["duplicate-elements", "garbage-read"];
const DIRTY: readonly DirectAnomaly[] = [
  ...CORRUPT,
  "G1a",
  "G1b",
  "dirty-update",
  "incompatible-order",
  "future-read",
  "missed-own-write",
];
const PARTIAL: readonly DirectAnomaly[] = [...DIRTY, "internal", "fractured-read", "OTV"];
const ALL_DIRECT: readonly DirectAnomaly[] = [...PARTIAL, "lost-update"];

const UP_TO_G1C: readonly CycleFamily[] = ["G0", "G1c"];
const UP_TO_SINGLE: readonly CycleFamily[] = [...UP_TO_G1C, "G-single"];
const UP_TO_NONADJACENT: readonly CycleFamily[] = [...UP_TO_SINGLE, "G-nonadjacent"];

const PLAIN: readonly CycleVariant[] = [""];
const SESSION: readonly CycleVariant[] = ["", "-process"];

/**
 * The rules of each model. Read uncommitted, read committed, consistent view (PL-2+), repeatable
 * read and serializable follow Adya, "Weak Consistency", 1999. Cursor stability forbids lost updates, as in Elle.
 * Snapshot isolation forbids cycles without two adjacent anti-dependencies (Cerone and Gotsman, "Analysing Snapshot
 * Isolation", 2016, theorem 10).
 *
 * Violations of the axiom INT (Cerone, Bernardi and Gotsman, "A Framework for Transactional Consistency Models with
 * Atomic Visibility", 2015) are forbidden from consistent view on. A transaction that reads two versions of a key
 * misses one of them and reads the other, whichever came first, which is a "G-single". Elle finds it only if other
 * reads show the order of the versions. Read atomic is defined by that axiom too.
 *
 * That a transaction reads its own last write is part of Adya's definition of a history, so it is required from read
 * committed on, although Elle does not require it there. A model that forbids "internal" reports it under that name.
 *
 * Elle checks monotonic atomic view as read committed, and read atomic only for INT. Here they also forbid what defines
 * them, "OTV" and "fractured-read"; see partial-views.ts.
 */
const RULES: Readonly<Record<ConsistencyModel, Rules>> = {
  "read-uncommitted": { direct: CORRUPT, cycles: ["G0"], variants: PLAIN },
  "read-committed": { direct: DIRTY, cycles: UP_TO_G1C, variants: PLAIN },
  "monotonic-atomic-view": { direct: [...DIRTY, "OTV"], cycles: UP_TO_G1C, variants: PLAIN },
  "read-atomic": { direct: PARTIAL, cycles: UP_TO_G1C, variants: PLAIN },
  "cursor-stability": { direct: [...DIRTY, "lost-update"], cycles: UP_TO_G1C, variants: PLAIN },
  "consistent-view": { direct: ALL_DIRECT, cycles: UP_TO_SINGLE, variants: PLAIN },
  "repeatable-read": { direct: ALL_DIRECT, cycles: CYCLE_FAMILIES, variants: PLAIN },
  "snapshot-isolation": { direct: ALL_DIRECT, cycles: UP_TO_NONADJACENT, variants: PLAIN },
  serializable: { direct: ALL_DIRECT, cycles: CYCLE_FAMILIES, variants: PLAIN },
  "strong-session-read-committed": { direct: DIRTY, cycles: UP_TO_G1C, variants: SESSION },
  "strong-session-snapshot-isolation": { direct: ALL_DIRECT, cycles: UP_TO_NONADJACENT, variants: SESSION },
  "strong-session-serializable": { direct: ALL_DIRECT, cycles: CYCLE_FAMILIES, variants: SESSION },
  "strong-read-committed": { direct: DIRTY, cycles: UP_TO_G1C, variants: CYCLE_VARIANTS },
  "strong-snapshot-isolation": { direct: ALL_DIRECT, cycles: UP_TO_NONADJACENT, variants: CYCLE_VARIANTS },
  "strict-serializable": { direct: ALL_DIRECT, cycles: CYCLE_FAMILIES, variants: CYCLE_VARIANTS },
};

/** Returns the anomalies that a model forbids. */
export function forbiddenAnomalies(model: ConsistencyModel): ReadonlySet<Anomaly> {
  const { direct, cycles, variants } = RULES[model];
  const ofCycles = variants.flatMap((variant) => cycles.map((family): CycleAnomaly => `${family}${variant}`));
  return new Set([...direct, ...ofCycles]);
}

/** Returns whether any cycles of a variant are forbidden. */
export function forbidsVariant(forbidden: ReadonlySet<Anomaly>, variant: "-process" | "-realtime"): boolean {
  return CYCLE_FAMILIES.some((family) => forbidden.has(`${family}${variant}`));
}

/** Returns the models that forbid any of these anomalies, weakest first. */
export function brokenBy(kinds: readonly string[]): ConsistencyModel[] {
  return CONSISTENCY_MODELS.filter((model) => {
    const forbidden: ReadonlySet<string> = forbiddenAnomalies(model);
    return kinds.some((kind) => forbidden.has(kind));
  });
}

/** Returns whether a cycle of the kind `found` makes it unnecessary to search for the less severe kind `other`. */
export function implies(found: CycleAnomaly, other: CycleAnomaly): boolean {
  const [a, b] = [partsOf(found), partsOf(other)];
  if (CYCLE_VARIANTS.indexOf(a.variant) > CYCLE_VARIANTS.indexOf(b.variant)) return false;
  const [from, to] = [CYCLE_FAMILIES.indexOf(a.family), CYCLE_FAMILIES.indexOf(b.family)];
  // Cycles with anti-dependencies are ranked separately from those without.
  return from <= to && from >= 2 === to >= 2;
}

function partsOf(anomaly: CycleAnomaly): { family: CycleFamily; variant: CycleVariant } {
  const variant = CYCLE_VARIANTS.find((ending) => ending !== "" && anomaly.endsWith(ending)) ?? "";
  return { family: anomaly.slice(0, anomaly.length - variant.length) as CycleFamily, variant };
}

/**
 * Resolves the name or alias of a model. An unknown name must be rejected, because it would let most histories pass.
 *
 * @throws OptionError if there is no such model
 */
export function consistencyNamed(option: string, name: string): ConsistencyModel {
  const model = CONSISTENCY_MODELS.find((each) => each === name) ?? new Map(CONSISTENCY_ALIASES).get(name);
  if (model !== undefined) return model;
  throw new OptionError(option, msg`'${name}' is not one of ${CONSISTENCY_MODELS.join(", ")}`);
}
