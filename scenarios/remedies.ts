import type { Message } from "../checkers/message.ts";
import type { FindingKind } from "../runs/scenario.ts";
import { buggyTopologies } from "./bugs/catalogue.ts";

/** The repair of a mode that exists to show a flaw. */
interface Repair {
  /** The mode with the flaw. Its variants with switches have the same repair. */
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
  { of: "shared-disk:as-written", advice: "one-writer", topology: "shared-disk:careful" },
  { of: "wal-stream:async:as-written", advice: "number-entries", topology: "wal-stream:async" },
  { of: "wal-stream:semi:as-written", advice: "wait-then-show", topology: "wal-stream:semi" },
  { of: "wal-stream:full:as-written", advice: "read-from-primary", topology: "wal-stream:full" },
  { of: "raft:as-written", advice: "commit-and-confirm", topology: "raft:read-index" },
  { of: "raft:leader", advice: "confirm-leader", topology: "raft:read-index" },
  { of: "sharded:as-written", advice: "routes-and-confirm", topology: "sharded:read-index" },
];

/** Returns how to repair a mode that has a flaw on purpose, and the mode with that repair; undefined for other modes. */
export function remedyFor(mode: string, finding: FindingKind): { message: Message; topology: string } | undefined {
  const bug = buggyTopologies.has(mode) ? mode.lastIndexOf("+") : -1;
  if (bug > 0) return { message: { id: "story-remedy-unplanted", params: {} }, topology: mode.slice(0, bug) };
  const [base] = mode.split("+");
  const repair = REPAIRS.find(({ of, prevents }) => of === base && prevents?.includes(finding) !== false);
  return repair && { message: { id: `story-remedy-${repair.advice}`, params: {} }, topology: repair.topology };
}
