/** A design declares which kinds of faults it tolerates, so their names are here. runs/faults/kinds/ says what each does. */
import type { NodeState } from "./topology.ts";

/**
 * Every kind of fault, with the list from which scenarios draw it. A kind that is "named" is drawn only by a scenario that
 * names it, or for a design that does. The settings of a kind that is "scripted" are never drawn.
 */
const GROUPS = {
  kill: "common",
  "power-loss": "common",
  pause: "common",
  partition: "common",
  clog: "common",
  "swizzle-clog": "common",
  "packet-loss": "common",
  duplication: "common",
  reordering: "common",
  "slow-link": "common",
  "connection-reset": "common",
  "clock-skew": "common",
  "clock-drift": "common",
  "clock-step": "common",
  "disk-slow": "common",
  "disk-stall": "common",
  "short-transfer": "common",
  "late-packets": "named",
  "foreign-messages": "named",
  suspend: "named",
  "disk-error": "disk",
  "disk-full": "disk",
  "sync-failure": "disk",
  "lying-sync": "disk",
  "lost-write": "disk",
  "misdirected-write": "disk",
  "bit-rot": "disk",
  "device-lost": "disk",
  wipe: "disk",
  restore: "disk",
  "disk-server-crash": "shared-disk",
  "lost-locks": "shared-disk",
  "held-messages": "scripted",
  "unreliable-messages": "scripted",
  operator: "scripted",
  upgrade: "scripted",
  rollback: "scripted",
  "graceful-stop": "scripted",
  "kill-process": "scripted",
  "pause-process": "scripted",
} as const;

/**
 * Everything that a plan can do to a cluster. "operator" stands for an operator's action rather than a failure, so
 * every design tolerates it. "upgrade" and "rollback" restart a server with its other build. "graceful-stop" hits
 * only a server whose adapter asks for it. "kill-process" and "pause-process" hit one program of a node that runs
 * several.
 */
export type FaultKind = keyof typeof GROUPS;

/** A kind of fault that plans can draw. */
export type DrawnKind = { [Kind in FaultKind]: (typeof GROUPS)[Kind] extends "scripted" ? never : Kind }[FaultKind];

export const FAULT_KINDS = Object.keys(GROUPS) as readonly FaultKind[];

const DRAWN_KINDS = FAULT_KINDS.filter((kind): kind is DrawnKind => GROUPS[kind] !== "scripted");

/** Faults that occur in every data centre. Nearly every design tolerates all of them on any number of hosts. */
export const COMMON_FAULTS: readonly DrawnKind[] = DRAWN_KINDS.filter((kind) => GROUPS[kind] === "common");

/**
 * The common faults, and messages from hosts outside the cluster, which a design tolerates if its nodes validate each
 * request. A user's design has to name them, because it may assume that only its own nodes send it messages.
 */
export const COMMON_AND_FOREIGN: readonly DrawnKind[] = [...COMMON_FAULTS, "foreign-messages"];

/** Faults of a broken disk. */
export const DISK_FAULTS: readonly DrawnKind[] = DRAWN_KINDS.filter((kind) => GROUPS[kind] === "disk");

/** Faults of a shared disk's server and its locks. */
export const SHARED_DISK_FAULTS: readonly DrawnKind[] = DRAWN_KINDS.filter((kind) => GROUPS[kind] === "shared-disk");

/**
 * Returns the kind under which a fault model lists a fault. A design that tolerates "clog", which delays all messages
 * of a host, must also tolerate the faults that delay only some of them. "unreliable-messages" also loses, repeats
 * and reorders messages, but only if the model has the corresponding faults of packets. A change of the build
 * and a graceful stop may end in a kill, so they never hit a server that keeps its data only in memory. A node
 * counts as killed or paused as a whole if one of its programs is.
 */
export function toleratedAs(kind: FaultKind): FaultKind {
  if (kind === "upgrade" || kind === "rollback" || kind === "graceful-stop" || kind === "kill-process") return "kill";
  if (kind === "pause-process") return "pause";
  return kind === "held-messages" || kind === "unreliable-messages" ? "clog" : kind;
}

/**
 * On how many hosts a mode tolerates a kind of fault. The limit counts the hosts that are affected at the same time.
 * For a fault that destroys data, it counts all hosts that were affected in the run; see `Topology.reportsRecovery`.
 */
export type FaultLimit = "any" | "minority" | number;

/** The faults under which a mode's promises hold. A violation that needs further faults may not count. */
export interface FaultModel {
  /** On how many hosts each kind is tolerated; a kind that is missing is not tolerated at all. */
  readonly within: ReadonlyMap<FaultKind, FaultLimit>;
  /** Whether a node that stops on a tolerated disk error counts as crashed. By default, it may stop. */
  readonly keepsRunning?: boolean;
  /**
   * Whether a fault that `within` allows is tolerated in the present state. It is asked when the fault is due, with the
   * kind as `within` lists it, and the states of the running nodes. Default: always.
   */
  readonly allows?: (
    fault: { readonly kind: FaultKind; readonly hosts: readonly string[] },
    nodes: ReadonlyMap<string, NodeState>,
  ) => boolean;
  /**
   * Returns the nodes that must not lose their disks now, although `within` allows it. It gets the same states as
   * `Topology.cores`. Default: none.
   */
  readonly vitalDisks?: (nodes: ReadonlyMap<string, NodeState>) => readonly string[];
  /**
   * Set for a design with `groups`: the models that decide for each group. `within` then has every kind that some group
   * tolerates, with the strictest limit of all groups.
   */
  readonly groups?: ReadonlyMap<string, FaultModel>;
}

/** Reports whether a fault model tolerates a kind of fault on at least one host. */
export function toleratesKind(model: FaultModel, kind: FaultKind): boolean {
  return model.within.has(toleratedAs(kind));
}

/** Returns on how many of a cluster's nodes a fault model tolerates a kind of fault. */
export function countTolerated({ within }: FaultModel, kind: FaultKind, nodes: number): number {
  const limit = within.get(kind) ?? 0;
  if (limit === "any") return Infinity;
  return limit === "minority" ? Math.floor((nodes - 1) / 2) : limit;
}

/** Reports whether a fault model lets a node lose its memory. */
export function toleratesCrashes({ within }: FaultModel): boolean {
  return within.has("kill") || within.has("power-loss");
}

/** Lists the kinds of faults that a model tolerates, and that plans can draw with random settings. */
export function listDrawnKinds(model: FaultModel): DrawnKind[] {
  return DRAWN_KINDS.filter((kind) => model.within.has(kind));
}

/**
 * Returns a fault model that tolerates the given kinds of faults on any number of hosts. "reordering" implies
 * "late-packets", because some packets arrive very late on a network that reorders them.
 */
export function tolerates(...kinds: readonly FaultKind[]): FaultModel {
  const all: readonly FaultKind[] = kinds.includes("reordering") ? [...kinds, "late-packets"] : kinds;
  return { within: new Map(all.map((kind) => [toleratedAs(kind), "any"])) };
}

/**
 * Returns a copy of a fault model that tolerates "suspend" on any number of hosts, unless the mode relies on leases.
 * Leases assume that clocks never stop: a holder whose machine was suspended cannot tell that its lease has expired.
 */
export function withLeases(model: FaultModel, reliesOnLeases: boolean): FaultModel {
  const within = new Map(model.within);
  if (reliesOnLeases) within.delete("suspend");
  else within.set("suspend", "any");
  return { ...model, within };
}
