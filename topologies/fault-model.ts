/**
 * The kinds of faults by name, in the order in which they are drawn. A design declares which of them it tolerates, so
 * the names are here; runs/faults/fault-table.ts says what each does.
 *
 * Scenarios draw from COMMON, DISK and SHARED_DISK as a whole, so a new name in one of these lists would change the
 * plans of existing seeds. A new kind belongs in ADDED_COMMON or ON_REQUEST.
 */

const COMMON = [
  "kill",
  "power-loss",
  "pause",
  "partition",
  "clog",
  "swizzle-clog",
  "packet-loss",
  "duplication",
  "reordering",
  "slow-link",
  "connection-reset",
  "clock-skew",
  "clock-drift",
  "clock-step",
  "disk-slow",
  "disk-stall",
  "short-transfer",
] as const;

/** Common too, but drawn apart from the others, so that most seeds keep their plans. */
const LATE = ["late-packets"] as const;
const FOREIGN = ["foreign-messages"] as const;

/** The built-in designs tolerate these kinds too. scenarios/added-faults.ts gives each of them its own scenario. */
export const ADDED_COMMON = [] as const;

/** Drawn only by scenarios that name them. No design that relies on a lease can tolerate "suspend", for example. */
const ON_REQUEST = ["suspend"] as const;

const DISK = [
  "disk-error",
  "disk-full",
  "sync-failure",
  "lying-sync",
  "lost-write",
  "misdirected-write",
  "bit-rot",
  "device-lost",
  "wipe",
  "restore",
] as const;

const SHARED_DISK = ["disk-server-crash", "lost-locks"] as const;

/** A kind of fault that plans can draw. */
export type DrawnKind = (
  | typeof COMMON
  | typeof LATE
  | typeof FOREIGN
  | typeof ADDED_COMMON
  | typeof ON_REQUEST
  | typeof DISK
  | typeof SHARED_DISK
)[number];

/** Everything that can strike a cluster. "operator" is no fault but a person at work, so every design tolerates it. */
export type FaultKind = DrawnKind | "held-messages" | "operator";

export const FAULT_KINDS: readonly FaultKind[] = [
  ...COMMON,
  ...LATE,
  ...FOREIGN,
  ...ADDED_COMMON,
  ...ON_REQUEST,
  ...DISK,
  ...SHARED_DISK,
  "held-messages",
  "operator",
];

/** Returns the kind as which a fault counts in a fault model. To hold some of a host's messages is less than to hold all. */
export function toleratedAs(kind: FaultKind): FaultKind {
  return kind === "held-messages" ? "clog" : kind;
}

/** Faults that occur in every data centre. Nearly every design tolerates all of them on any number of hosts. */
export const COMMON_FAULTS: readonly DrawnKind[] = COMMON;

/**
 * The same with messages from foreign hosts. A design tolerates them if its nodes check each request before they use
 * it. Designs of users may rely on their own nodes alone, so each must name this kind. The same holds for the kinds
 * of ADDED_COMMON: a new version of Faultline must not widen what a user's design promises.
 */
export const COMMON_AND_FOREIGN: readonly DrawnKind[] = [...COMMON, ...FOREIGN, ...ADDED_COMMON];

/** Faults of a broken disk. */
export const DISK_FAULTS: readonly DrawnKind[] = DISK;

/** Faults of a shared disk's server and its locks. */
export const SHARED_DISK_FAULTS: readonly DrawnKind[] = SHARED_DISK;

/**
 * On how many hosts a mode tolerates a kind of fault: of those struck at the same time or, where data is lost, ever.
 */
export type FaultLimit = "any" | "minority" | number;

/** The faults under which a mode's promises hold. A plan that goes beyond may excuse what it breaks. */
export interface FaultModel {
  /** On how many hosts each kind is tolerated; a kind that is missing is not tolerated at all. */
  readonly within: ReadonlyMap<FaultKind, FaultLimit>;
}

/**
 * A fault model that tolerates some kinds of faults on any number of hosts. On a network that reorders packets, some
 * arrive very late, so whoever tolerates "reordering" tolerates this too.
 */
export function tolerates(...kinds: readonly FaultKind[]): FaultModel {
  const all = kinds.includes("reordering") ? [...kinds, ...LATE] : kinds;
  return { within: new Map(all.map((kind) => [toleratedAs(kind), "any"])) };
}

/**
 * Says whether a mode relies on leases. One that does assumes that clocks never stop: a holder whose machine was
 * suspended cannot tell that its lease has run out. Every other mode tolerates "suspend" on any number of hosts.
 */
export function withLeases(model: FaultModel, reliesOnLeases: boolean): FaultModel {
  const within = new Map(model.within);
  if (reliesOnLeases) within.delete("suspend");
  else within.set("suspend", "any");
  return { within };
}
