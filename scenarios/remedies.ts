import type { Message } from "../host/text/message.ts";
import type { Harm } from "../runs/judge/data-outcome.ts";
import type { FindingKind } from "../runs/scenario.ts";
import { MECHANISMS, type Mechanism } from "./bugs/mechanisms.ts";
import { findFamily } from "../topologies/families.ts";
import { modeOf } from "../topologies/definition/family.ts";

/** A change of the design that may prevent what went wrong, and the mode that has it. */
export interface Repair {
  readonly message: Message;
  readonly topology: string;
  /** Whether the clients change instead of the mode: all their reads ask for the primary. */
  readonly readsPrimary?: true;
}

/** What went wrong in a run. */
export interface Trouble {
  /** The broken promise; undefined if the mode allows the harm. */
  readonly finding: FindingKind | undefined;
  /** Undefined if the broken promise is not about data. */
  readonly harm: Harm | undefined;
  /** Whether the problem showed in a read that asked for a replica. */
  readonly isReplicaRead?: boolean;
  /** What the story of the run has proved. */
  readonly cause?: { readonly kind: CauseKind; readonly isShownEarly?: boolean } | undefined;
}

interface Rule {
  /** The modes to which the rule applies. */
  readonly of: readonly string[];
  /**
   * The harms to which the rule applies, even if the mode allows them. Default: the rule applies to every broken
   * promise.
   */
  readonly prevents?: readonly Harm[];
  /** The name of its sentence in the message catalogues. */
  readonly advice: string;
  readonly topology: string;
}

const LOST_IN_FAILOVER = ["led-without", "led-after-loss", "read-after-loss"] as const;
const LOST_AFTER_ANSWER = [...LOST_IN_FAILOVER, "never-stored"] as const;
const READ_TOO_EARLY = ["read-without", "read-unapplied"] as const;
const OLD_FILES = [
  "cached",
  "not-looked",
  "only-in-log",
  "log-behind",
  "older-files",
  "old-epoch",
  "unflushed-read",
  "cached-log",
  "unwritten-log",
  "unproven-log",
] as const;
const DELETED_FILES = ["table-vanished", "table-stale", "file-deleted", "file-dropped"] as const;

/** The causes that a story can prove. */
export type CauseKind =
  | (typeof LOST_AFTER_ANSWER | typeof READ_TOO_EARLY | typeof OLD_FILES | typeof DELETED_FILES)[number]
  | ("lost-before-reply" | "led-without-upload" | "read-replaced" | "read-unexplained" | "never-arrived" | "reordered")
  | ("only-disk" | "only-node" | "no-successor" | "successor-unused" | "old-owner" | "other-group" | "copy-missing")
  | ("locked" | "foreign-manifest" | "foreign-deletion" | "table-skipped" | "standby-lagged" | "experiment");

/**
 * The causes that each advice cures. A mode differs from its repair in several ways, and the advice names only some.
 */
const CURES: Readonly<Record<string, readonly (CauseKind | "shown-early")[]>> = {
  replicate: ["only-disk"],
  "fail-over": ["only-node", "no-successor"],
  "follow-leader": ["successor-unused"],
  "keep-tables": DELETED_FILES,
  "all-mitigations": [...DELETED_FILES, ...OLD_FILES, "locked", "foreign-manifest", "foreign-deletion"],
  "wait-for-replica": LOST_AFTER_ANSWER,
  "wait-for-upload": ["led-without-upload"],
  "hold-lease": ["read-without"],
  "number-entries": ["never-arrived", "reordered"],
  "wait-then-show": ["shown-early"],
  "promote-most-advanced": LOST_IN_FAILOVER,
  "commit-first": LOST_AFTER_ANSWER,
  "commit-and-confirm": [...LOST_AFTER_ANSWER, ...READ_TOO_EARLY],
  "confirm-and-wait": [...READ_TOO_EARLY, ...OLD_FILES, "read-after-loss"],
  "routes-and-confirm": ["old-owner", "other-group", ...READ_TOO_EARLY],
};

/**
 * Repairs that stay within the design. The first rule whose advice cures a proved cause applies. If there is no such
 * rule, the first matching rule applies with a generic message.
 */
const WITHIN_DESIGN: readonly Rule[] = [
  {
    of: ["shared-disk:as-written"],
    prevents: ["failed-reads"],
    advice: "keep-tables",
    topology: "shared-disk:careful",
  },
  { of: ["shared-disk:as-written"], advice: "all-mitigations", topology: "shared-disk:careful" },
  {
    of: ["wal-stream:async", "wal-stream:async:as-written"],
    prevents: ["lost-writes"],
    advice: "wait-for-replica",
    topology: "wal-stream:semi",
  },
  {
    of: ["wal-stream:async:supervised"],
    prevents: ["lost-writes"],
    advice: "wait-for-replica",
    topology: "wal-stream:semi:supervised",
  },
  {
    of: ["wal-stream:async:as-written"],
    advice: "number-entries",
    topology: "wal-stream:async",
  },
  {
    of: ["wal-stream:semi:as-written"],
    advice: "wait-then-show",
    topology: "wal-stream:semi",
  },
  {
    of: ["wal-stream:semi:as-written"],
    advice: "promote-most-advanced",
    topology: "wal-stream:semi",
  },
  {
    of: ["wal-stream:full:as-written"],
    advice: "wait-then-show",
    topology: "wal-stream:full",
  },
  {
    of: ["wal-stream:standby"],
    prevents: ["stale-reads"],
    advice: "hold-lease",
    topology: "wal-stream:semi:supervised",
  },
  {
    of: ["object-store:backup"],
    prevents: ["lost-writes"],
    advice: "wait-for-upload",
    topology: "object-store:writer",
  },
  { of: ["object-store:backup"], prevents: ["offline"], advice: "fail-over", topology: "object-store:writer" },
  { of: ["raft:local-reads"], advice: "confirm-and-wait", topology: "raft:read-index" },
  { of: ["raft:as-written"], advice: "commit-and-confirm", topology: "raft:read-index" },
  { of: ["sharded:as-written"], advice: "routes-and-confirm", topology: "sharded:read-index" },
];

/** Returns the mode that promises to prevent every harm. An upgrade and a user's design have none. */
function strongestFor(mode: string): string | undefined {
  const family = findFamily(mode);
  if (family === undefined || family.isTransition === true) return undefined;
  return family.name === "sharded" ? "sharded:read-index" : "raft:read-index";
}

/**
 * For each harm: the advice that describes how the strongest mode prevents it. The advice that fits the cause is
 * chosen.
 */
const STRONGEST_ADVICE: Partial<Record<Harm, readonly string[]>> = {
  "lost-writes": ["replicate", "commit-first"],
  "wrong-answers": ["commit-and-confirm"],
  offline: ["fail-over", "follow-leader"],
  "stale-reads": ["confirm-and-wait"],
};

/** Maps each switch that removes a mechanism, and is not a planted bug, to that mechanism. */
const SWITCHES: ReadonlyMap<string, string> = new Map([
  ["hash-over-ranges", "route-epochs"],
  ["any-replica", "confirmed-reads"],
  ["naive-reads", "snapshot-reads"],
]);

/** Names the mechanism that a switch takes away from its mode, or else the switch. */
function withoutSwitches(name: string): Message {
  const all: readonly Mechanism[] = Object.values(MECHANISMS).flat();
  const id = SWITCHES.get(name) ?? all.find(({ bugs }) => bugs.includes(name))?.id;
  return id === undefined
    ? { id: "story-remedy-without-switch", params: { name } }
    : { id: "story-remedy-mechanism", params: { name, mechanism: `mechanism-${id}` } };
}

/** Returns the repairs to try, the smallest change first. Only running the plan again shows which of them cures. */
export function repairsFor(mode: string, { finding, harm, isReplicaRead = false, cause }: Trouble): Repair[] {
  const base = modeOf(mode);
  const fits = (advice: string): boolean =>
    CURES[advice]?.some((kind) => (kind === "shown-early" ? cause?.isShownEarly : kind === cause?.kind)) === true;
  const repair = (advice: string, topology: string): Repair => ({
    message: { id: `story-remedy-${fits(advice) ? advice : "careful"}`, params: {} },
    topology,
  });
  const rules = WITHIN_DESIGN.filter((rule) => rule.of.includes(base)).sort(
    (a, b) => Number(fits(b.advice)) - Number(fits(a.advice)),
  );
  const general = rules.find(({ prevents }) => prevents === undefined);
  const special = rules.find(({ prevents }) => harm !== undefined && prevents?.includes(harm) === true);
  const repairs: Repair[] = [];
  if (finding === undefined && harm === "stale-reads" && isReplicaRead) {
    repairs.push({
      message: { id: "story-remedy-read-primary", params: {} },
      topology: mode,
      readsPrimary: true,
    });
  }
  if (base !== mode && finding !== undefined) {
    // The mode has switches. If its base mode has no general repair, the base is sound and the switches are to blame.
    // Otherwise suggest the general repair, because the switches may already add the specific mitigation.
    repairs.push(
      general === undefined
        ? { message: withoutSwitches(mode.slice(base.length + 1)), topology: base }
        : repair(general.advice, general.topology),
    );
  } else {
    const rule = special ?? (finding === undefined ? undefined : general);
    if (rule !== undefined) repairs.push(repair(rule.advice, rule.topology));
  }
  const [strongest, advice] = [strongestFor(mode), harm && STRONGEST_ADVICE[harm]];
  // A careful mode that breaks its own promise has a bug, which is no reason to change the design.
  if (finding !== undefined && general === undefined && findFamily(mode) !== findFamily(strongest ?? ""))
    return repairs;
  const isNew = strongest !== mode && repairs.every(({ topology }) => topology !== strongest);
  return strongest !== undefined && advice !== undefined && isNew
    ? [...repairs, repair(advice.find(fits) ?? "careful", strongest)]
    : repairs;
}
