import type { Message } from "../checkers/message.ts";
import type { FindingKind } from "../runs/scenario.ts";

/** The repair of a mode that exists to show a flaw. */
interface Repair {
  /** The mode with the flaw. */
  readonly of: string;
  /** The findings that it prevents; by default, all. */
  readonly prevents?: readonly FindingKind[];
  /** The name of its sentence in the message catalogues. */
  readonly advice: string;
  readonly topology: string;
}

/** The first that fits applies. */
const REPAIRS: readonly Repair[] = [
  {
    of: "shared-disk:as-written",
    prevents: ["table-vanished", "table-stale", "table-missing", "partial-read"],
    advice: "keep-tables",
    topology: "shared-disk:careful",
  },
  {
    of: "shared-disk:as-written",
    prevents: ["unflushed-read", "stale-version", "stale-read", "mixed-read"],
    advice: "read-the-log",
    topology: "shared-disk:careful",
  },
  { of: "shared-disk:as-written", advice: "all-mitigations", topology: "shared-disk:careful" },
  { of: "wal-stream:async:as-written", advice: "number-entries", topology: "wal-stream:async" },
  {
    of: "wal-stream:semi:as-written",
    prevents: ["lost-write"],
    advice: "promote-most-advanced",
    topology: "wal-stream:semi",
  },
  { of: "wal-stream:semi:as-written", advice: "wait-then-show", topology: "wal-stream:semi" },
  { of: "wal-stream:full:as-written", advice: "read-from-primary", topology: "wal-stream:full" },
  { of: "raft:as-written", advice: "commit-and-confirm", topology: "raft:read-index" },
  { of: "raft:leader", advice: "confirm-leader", topology: "raft:read-index" },
  { of: "sharded:as-written", advice: "routes-and-confirm", topology: "sharded:read-index" },
];

/** Returns how to repair a mode that has a flaw on purpose, and the mode with that repair; undefined for other modes. */
export function remedyFor(mode: string, finding: FindingKind): { message: Message; topology: string } | undefined {
  const [base = ""] = mode.split("+");
  const remedy = (advice: string, topology: string) => ({
    message: { id: `story-remedy-${advice}`, params: {} },
    topology,
  });
  const repairs = REPAIRS.filter(({ of }) => of === base);
  // A switch or a planted bug has spoilt a sound mode.
  if (repairs.length === 0) return base === mode ? undefined : remedy("without-switch", base);
  // A mode that has some mitigations already needs no advice about one of them.
  const repair = base === mode ? repairs.find(({ prevents }) => prevents?.includes(finding) !== false) : repairs.at(-1);
  return repair && remedy(repair.advice, repair.topology);
}
