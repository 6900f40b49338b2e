import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import type { TraceRecord } from "../../sim/trace.ts";

/** What shows a moment: a call on a node's own disk that begins or has taken effect, or an event that the node traces. */
type Sign = { readonly call: DiskCall; readonly edge: "begins" | "ends" } | { readonly events: readonly string[] };

/**
 * The moments in a node's work at which a fault does the most harm. While a call is under way, a crash decides whether it takes
 * effect; right after it, the node relies on it.
 */
const SIGNS = {
  "write-begins": { call: "pwrite", edge: "begins" },
  "write-ends": { call: "pwrite", edge: "ends" },
  "sync-begins": { call: "fsync", edge: "begins" },
  "sync-ends": { call: "fsync", edge: "ends" },
  "rename-begins": { call: "rename", edge: "begins" },
  "rename-ends": { call: "rename", edge: "ends" },
  "deletion-ends": { call: "unlink", edge: "ends" },
  "truncation-ends": { call: "ftruncate", edge: "ends" },
  flush: { events: ["flush-finished"] },
  compaction: { events: ["compaction-finished"] },
  recovery: { events: ["recovery-started"] },
  election: { events: ["became-leader", "became-primary", "epoch-began"] },
  "role-change": { events: ["role-changed", "became-replica", "epoch-promised", "stepped-down"] },
  "copy-begins": { events: ["full-sync-began"] },
  "copy-ends": { events: ["full-sync-received", "full-sync-installed"] },
  "log-cut": { events: ["log-truncated", "log-trimmed", "log-reset", "rewound"] },
  "membership-change": { events: ["membership-changed", "protocol-changed"] },
} as const satisfies Readonly<Record<string, Sign>>;

export type MomentKind = keyof typeof SIGNS;

export const MOMENT_KINDS = Object.keys(SIGNS) as readonly MomentKind[];

/** The n-th time that something happens on a host. */
export interface Moment {
  readonly kind: MomentKind;
  /** Counted from 1. */
  readonly nth: number;
}

const ALL = Object.entries<Sign>(SIGNS) as readonly [MomentKind, Sign][];
const BY_EVENT: ReadonlyMap<string, MomentKind> = new Map(
  ALL.flatMap(([kind, sign]) => ("events" in sign ? sign.events.map((event) => [event, kind] as const) : [])),
);
const BY_CALL: ReadonlyMap<string, MomentKind> = new Map(
  ALL.flatMap(([kind, sign]) => ("call" in sign ? [[`${sign.call} ${sign.edge}`, kind] as const] : [])),
);

/** Returns the moment that a call on a node's own disk shows. */
export function momentOfCall(call: DiskCall, edge: "begins" | "ends"): MomentKind | undefined {
  return BY_CALL.get(`${call} ${edge}`);
}

/** Returns the moment that an event of a node shows. */
export function momentOfTrace({ incarnation, data }: TraceRecord): MomentKind | undefined {
  return incarnation > 0 ? BY_EVENT.get(data.kind) : undefined;
}
