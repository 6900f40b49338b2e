import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { MessageId } from "../../../messages/english.ts";
import type { ChallengeId } from "../../../report-ui/challenges/challenge.ts";
import { onRaft, RAFT } from "../../../report-ui/challenges/on-raft.ts";
import { solutionOf, type SolutionStep } from "../../../report-ui/challenges/prospects.ts";
import { newSession } from "../../../report-ui/playground/session.ts";
import { judged, played } from "./attempts.ts";

const write = { kind: "write", key: "x" } as const;
const slow = { tags: ["slow"] };
const anyNode: unknown = expect.stringMatching(/^node-\d$/);

function solved(id: ChallengeId, mode: string, ...more: SolutionStep[]) {
  return played(mode, [...(solutionOf(id, mode)?.steps ?? []), ...more]);
}

/** Matches a sentence with this id and at least these parameters. */
function sentence(id: MessageId, params: object = {}): unknown {
  return { id, params: expect.objectContaining(params) as unknown };
}

/** The election timers decide which node leads first. */
async function findRaftRoles() {
  const leader = (await judged("lose-write", newSession(RAFT))).firstLeader!;
  return { leader, follower: leader === "node-2" ? "node-1" : "node-2" };
}

test("a lost write is named, and counts only once the replica has taken over", slow, async () => {
  const { isWon, sentences, since } = await judged("lose-write", solved("lose-write", "wal-stream:async"));
  expect(isWon).toBe(true);
  expect(sentences).toEqual([
    sentence("challenge-lost", { node: "node-1", key: "x", value: "1" }),
    expect.anything(),
    sentence("challenge-allowed"),
  ]);
  expect(since).toBeGreaterThan(4 * SECOND);
});

test.for(["wal-stream:async", "single"])(
  "while the primary of %s is dark, its recovery is not told",
  slow,
  async (mode) => {
    const host = mode === "single" ? "primary" : "node-1";
    const { sentences } = await judged(
      "lose-write",
      played(mode, [{ kind: "isolate", host }, write, { kind: "off", host }]),
    );
    expect(sentences).toEqual([sentence("challenge-kept", { node: host, key: "x", value: "1" })]);
  },
);

test("the same buttons win nothing where the write is not acknowledged", slow, async () => {
  const session = { ...solved("lose-write", "wal-stream:async"), design: "wal-stream:semi" };
  const { isWon, sentences } = await judged("lose-write", session);
  expect(isWon).toBe(false);
  expect(sentences).toContainEqual(sentence("challenge-unacknowledged", { key: "x", value: "1" }));
});

test("a loss by a forced failover is told as that, and not as a broken promise", slow, async () => {
  const { ids } = await judged("lose-write", solved("lose-write", "wal-stream:semi"));
  expect(ids).toContain("challenge-forced");
  expect(ids).not.toContain("challenge-broken");
});

test("a win beyond the fault model is told as that", slow, async () => {
  const session = solved("stale-read", "shared-disk:as-written");
  const acts = [{ kind: "isolate", host: "replica-2", at: 1 } as const, ...session.acts];
  expect((await judged("stale-read", session)).ids).not.toContain("challenge-beyond");
  expect((await judged("stale-read", { ...session, acts })).sentences).toEqual([
    sentence("challenge-stale", { got: "nothing" }),
    expect.anything(),
    sentence("challenge-beyond"),
  ]);
});

test("only the reader's own reads win, although the final check's would be stale", slow, async () => {
  const { isWon, sentences } = await judged("stale-read", solved("lose-write", "wal-stream:async"));
  expect([isWon, sentences]).toEqual([false, [sentence("challenge-no-read")]]);
});

test("a read that times out has not failed for lack of a file", async () => {
  const steps: SolutionStep[] = [write, { kind: "off", host: "primary" }, { kind: "read", key: "x" }];
  const { isWon, sentences } = await judged("failed-read", played("single", steps));
  expect(isWon).toBe(false);
  expect(sentences).toContainEqual(
    sentence("challenge-unanswered-failed-read", { reason: "playground-code-unreachable" }),
  );
});

test("the leaders of different shards are not two leaders", slow, async () => {
  const { isWon, sentences } = await judged("two-leaders", played("sharded:read-index", [write]));
  expect([isWon, sentences]).toEqual([false, [sentence("challenge-no-handover")]]);
});

test("a replaced primary that acknowledges a write is told from one that does not", slow, async () => {
  const told = async (mode: string) =>
    (await judged("two-leaders", solved("two-leaders", mode, { kind: "wait", seconds: 4 }, write))).sentences;
  expect(await told("wal-stream:async")).toContainEqual(
    sentence("challenge-older-acknowledged", {
      node: "node-1",
      key: "x",
      value: expect.stringMatching(/^\d/) as unknown,
    }),
  );
  expect(await told("wal-stream:semi")).toContainEqual(sentence("challenge-older-silent", { older: "node-1" }));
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
  expect(rulings.at(-1)?.sentences).toContainEqual(
    sentence("challenge-older-leader", { older: leader, oldTerm: 1, newer: anyNode, newTerm: 2 }),
  );
  expect(rulings.at(-1)?.ids.at(-1)).toBe("challenge-raft-allows");
});

test("on Raft, what hit the primary hits the leader, and the write is not lost", slow, async () => {
  const { firstLeader } = await judged("lose-write", newSession(RAFT));
  const session = onRaft(solved("lose-write", "wal-stream:async"), "node-1", firstLeader);
  expect(session.acts.map(({ kind }) => kind)).toEqual(["isolate", "write", "off"]);
  const { isWon, sentences } = await judged("lose-write", session);
  expect(isWon).toBe(false);
  expect(sentences).toContainEqual(sentence("challenge-handover-leader", { older: firstLeader }));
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
  expect(failover.sentences.slice(-2)).toEqual([
    sentence("challenge-kept"),
    sentence("challenge-handover-leader", { older: leader, newer: anyNode }),
  ]);
  const cutOff = await judged("stale-read", { ...solved("stale-read", "raft:as-written"), design: RAFT });
  expect(cutOff.sentences).toContainEqual(sentence("story-read-held-back", { host: "node-3" }));
});
