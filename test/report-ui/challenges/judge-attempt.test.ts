import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { ChallengeId } from "../../../report-ui/challenges/challenge.ts";
import { onRaft, RAFT } from "../../../report-ui/challenges/on-raft.ts";
import { solutionOf, type SolutionStep } from "../../../report-ui/challenges/prospects.ts";
import { newSession } from "../../../report-ui/playground/session.ts";
import { judged, played } from "./attempts.ts";

const write = { kind: "write", key: "x" } as const;
const slow = { tags: ["slow"] };

function solved(id: ChallengeId, mode: string, ...more: SolutionStep[]) {
  return played(mode, [...(solutionOf(id, mode)?.steps ?? []), ...more]);
}

/** The election timers decide which node leads first. */
async function findRaftRoles() {
  const leader = (await judged("lose-write", newSession(RAFT))).firstLeader!;
  return { leader, follower: leader === "node-2" ? "node-1" : "node-2" };
}

test("a lost write is named, and counts only once the replica has taken over", slow, async () => {
  const { isWon, text, since } = await judged("lose-write", solved("lose-write", "wal-stream:async"));
  expect(isWon).toBe(true);
  expect(text).toMatch(/^node-1 acknowledged x = 1, but .* would find nothing\..*does not promise/);
  expect(since).toBeGreaterThan(4 * SECOND);
});

test.for(["wal-stream:async", "single"])(
  "while the primary of %s is dark, its recovery is not told",
  slow,
  async (mode) => {
    const host = mode === "single" ? "primary" : "node-1";
    const { text } = await judged(
      "lose-write",
      played(mode, [{ kind: "isolate", host }, write, { kind: "off", host }]),
    );
    expect(text).toBe(`${host} acknowledged x = 1. With everything repaired, a read would still find it.`);
  },
);

test("the same buttons win nothing where the write is not acknowledged", slow, async () => {
  const session = { ...solved("lose-write", "wal-stream:async"), design: "wal-stream:semi" };
  const { isWon, text } = await judged("lose-write", session);
  expect(isWon).toBe(false);
  expect(text).toContain("x = 1 was not acknowledged");
});

test("a loss by a forced failover is told as that, and not as a broken promise", slow, async () => {
  const { text } = await judged("lose-write", solved("lose-write", "wal-stream:semi"));
  expect(text).toContain("You had forced a failover");
  expect(text).not.toContain("breaks a promise");
});

test("a win beyond the fault model is told as that", slow, async () => {
  const session = solved("stale-read", "shared-disk:as-written");
  const acts = [{ kind: "isolate", host: "replica-2", at: 1 } as const, ...session.acts];
  expect((await judged("stale-read", session)).text).not.toContain("beyond");
  expect((await judged("stale-read", { ...session, acts })).text).toMatch(/a later read got nothing.*went beyond/);
});

test("only the reader's own reads win, although the final check's would be stale", slow, async () => {
  const { isWon, text } = await judged("stale-read", solved("lose-write", "wal-stream:async"));
  expect([isWon, text]).toEqual([false, "You have read nothing so far."]);
});

test("a read that times out has not failed for lack of a file", async () => {
  const steps: SolutionStep[] = [write, { kind: "off", host: "primary" }, { kind: "read", key: "x" }];
  const { isWon, text } = await judged("failed-read", played("single", steps));
  expect(isWon).toBe(false);
  expect(text).toContain("not for lack of a file");
});

test("the leaders of different shards are not two leaders", slow, async () => {
  const { isWon, text } = await judged("two-leaders", played("sharded:read-index", [write]));
  expect([isWon, text]).toEqual([false, "No other node has taken the lead."]);
});

test("a replaced primary that acknowledges a write is told from one that does not", slow, async () => {
  const told = async (mode: string) =>
    (await judged("two-leaders", solved("two-leaders", mode, { kind: "wait", seconds: 4 }, write))).text;
  expect(await told("wal-stream:async")).toMatch(/node-1 even acknowledged x = \d/);
  expect(await told("wal-stream:semi")).toContain("node-1 acknowledged no write");
});

test("a deposed Raft leader that still believes it leads wins, with the words that Raft allows it", slow, async () => {
  const { leader, follower } = await findRaftRoles();
  // Whether the old leader steps down first depends on the timers. A follower draws a new one each time that it hears nothing.
  const steps: SolutionStep[] = [
    { kind: "cut", host: leader, other: follower },
    { kind: "repair" },
    { kind: "isolate", host: leader },
  ];
  const rulings = [];
  for (let turn = 0; turn < 40 && rulings.at(-1)?.isWon !== true; turn++)
    rulings.push(await judged("two-leaders", played(RAFT, steps, (500 + 137 * turn) * MILLISECOND)));
  expect(rulings.at(-1)?.text).toMatch(
    new RegExp(`${leader} was still in term 1, and node-\\d already in term 2.*Raft allows this`),
  );
});

test("on Raft, what struck the primary strikes the leader, and the write is not lost", slow, async () => {
  const { firstLeader } = await judged("lose-write", newSession(RAFT));
  const session = onRaft(solved("lose-write", "wal-stream:async"), "node-1", firstLeader);
  expect(session.acts.map(({ kind }) => kind)).toEqual(["isolate", "write", "off"]);
  const { isWon, text } = await judged("lose-write", session);
  expect(isWon).toBe(false);
  expect(text).toContain(`${firstLeader} had stopped leading`);
});

test("acts on a shared disk are left out on Raft, and its nodes get Raft's names", () => {
  const steps: SolutionStep[] = [
    { kind: "cut", host: "primary", other: "disk" },
    { kind: "cut", host: "primary", other: "replica-2" },
    { kind: "read", key: "x", from: "replica-1" },
  ];
  expect(onRaft(played("shared-disk:careful", steps), "primary", "node-3").acts).toMatchObject([
    { kind: "cut", host: "node-3", other: "node-2" },
    { kind: "read", from: "node-1" },
  ]);
});

test("an attempt that fails gets the run's own story of what protected the data", slow, async () => {
  const { leader } = await findRaftRoles();
  const failover = await judged("lose-write", played(RAFT, [write, { kind: "off", host: leader }]));
  expect(failover.text).toMatch(
    new RegExp(`would still find it\\. ${leader} had stopped leading before node-\\d took over\\.$`),
  );
  const cutOff = await judged("stale-read", { ...solved("stale-read", "raft:as-written"), design: RAFT });
  expect(cutOff.text).toMatch(/the data of node-3 lacked it/);
});
