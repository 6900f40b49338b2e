/** What is known about winning each challenge on each mode. It gives hints, and judges nothing. */

import type { UserAction } from "../playground/session.ts";
import type { ChallengeId } from "./challenge.ts";
import { singleFamily } from "../../topologies/single/family.ts";
import { walStreamFamily } from "../../topologies/wal-stream/family.ts";
import { raftFamily } from "../../topologies/raft/family.ts";
import { shardedFamily } from "../../topologies/sharded/family.ts";

export type SolutionStep = UserAction | { readonly kind: "wait"; readonly seconds: number };

/** A way to win from a fresh start with {@link SOLVED_NODES} nodes. */
interface Solution {
  readonly idea:
    | "unsent"
    | "uncommitted"
    | "forced"
    | "moved"
    | "cut-off"
    | "unflushed"
    | "returning"
    | "unaware"
    | "compacted";
  readonly steps: readonly SolutionStep[];
  /** Whether the last two steps are too close together for a reader, who has to pause the clock for them. */
  readonly needsPause?: true;
}

/** The mechanism by which a mode leaves no way to win. */
export type Guard = "log" | "epochs" | "all" | "majority" | "alone" | "confirmed" | "fixed" | "leases" | "own-files";

export const SOLVED_NODES = 3;

const write = { kind: "write", key: "x" } as const;
const on = (kind: "off" | "on" | "isolate" | "rejoin", host: string): SolutionStep => ({ kind, host });
const operate = (action: string, host: string): SolutionStep => ({ kind: "operate", host, action });
const read = (from: string): SolutionStep => ({ kind: "read", key: "x", from });
const wait = (seconds: number): SolutionStep => ({ kind: "wait", seconds });
const forced = [
  on("isolate", "node-2"),
  write,
  on("off", "node-1"),
  on("rejoin", "node-2"),
  operate("promote-anyway", "node-2"),
];
const flushed = [write, operate("flush", "primary")];
const replaced = [on("off", "node-1"), operate("promote", "node-2")];

/** For each challenge, pairs of modes and their entry. */
type Table<Entry> = Readonly<Record<ChallengeId, readonly (readonly [readonly string[], Entry])[]>>;

const SOLUTIONS: Table<Solution> = {
  "lose-write": [
    [["wal-stream:async"], { idea: "unsent", steps: [on("isolate", "node-1"), write, ...replaced] }],
    [
      ["raft:as-written"],
      { idea: "uncommitted", steps: [write, wait(1), on("isolate", "node-1"), write], needsPause: true },
    ],
    [["wal-stream:semi", "wal-stream:semi:as-written"], { idea: "forced", steps: forced }],
    [
      ["sharded:as-written"],
      {
        idea: "moved",
        steps: [write, { ...write, key: "y" }, { ...write, key: "z" }, operate("move-shard", "node-1")],
      },
    ],
  ],
  "stale-read": [
    [
      [
        "raft:as-written",
        "sharded:as-written",
        "wal-stream:async",
        "wal-stream:async:as-written",
        "wal-stream:async:supervised",
        "wal-stream:semi",
        "wal-stream:semi:as-written",
        "wal-stream:semi:supervised",
      ],
      { idea: "cut-off", steps: [write, on("isolate", "node-3"), write, read("node-3")] },
    ],
    [["shared-disk:as-written"], { idea: "unflushed", steps: [write, read("replica-1")] }],
  ],
  "two-leaders": [
    [
      ["wal-stream:async", "wal-stream:full", "wal-stream:semi", "wal-stream:semi:as-written"],
      { idea: "unaware", steps: [on("isolate", "node-1"), operate("promote", "node-2")] },
    ],
    [
      ["wal-stream:semi:supervised"],
      { idea: "returning", steps: [...replaced, wait(4), on("isolate", "node-1"), on("on", "node-1")] },
    ],
    [["shared-disk:careful"], { idea: "unaware", steps: [on("isolate", "primary"), operate("promote", "replica-1")] }],
  ],
  "failed-read": [
    [
      ["shared-disk:as-written"],
      {
        idea: "compacted",
        steps: [...flushed, ...flushed, read("replica-1"), operate("compact", "primary"), read("replica-1")],
      },
    ],
  ],
};

const WITH_OWN_FILES = [singleFamily, walStreamFamily, raftFamily, shardedFamily].flatMap(({ modes }) =>
  modes.map(({ id }) => id),
);

const GUARDS: Table<Guard> = {
  "lose-write": [
    [["single"], "log"],
    [["shared-disk:careful"], "epochs"],
    [["wal-stream:full"], "all"],
    [["raft:leader", "raft:lease", "raft:read-index", "sharded:read-index"], "majority"],
  ],
  "stale-read": [
    [["single"], "alone"],
    [["raft:lease", "raft:read-index", "sharded:read-index"], "confirmed"],
  ],
  "two-leaders": [
    [["single"], "alone"],
    [["wal-stream:async:as-written"], "fixed"],
  ],
  "failed-read": [
    [["shared-disk:careful"], "leases"],
    [WITH_OWN_FILES, "own-files"],
  ],
};

export function solutionOf(challenge: ChallengeId, mode: string): Solution | undefined {
  return SOLUTIONS[challenge].find(([modes]) => modes.includes(mode))?.[1];
}

/** A mode with neither a solution nor a guard may be beaten with luck or exact timing. */
export function guardOf(challenge: ChallengeId, mode: string): Guard | undefined {
  return GUARDS[challenge].find(([modes]) => modes.includes(mode))?.[1];
}
