import { signal } from "@preact/signals";
import { h } from "preact";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { planOfSession } from "../../../report-ui/playground/session-plan.ts";
import { newSession, type Act } from "../../../report-ui/playground/session.ts";
import { Verdict } from "../../../report-ui/playground/verdict.tsx";
import { draw, type Drawn } from "../support/drawn.ts";

/** Draws the verdict as it is at a time, by default right after the last act. */
async function verdictAfter(
  design: string,
  acts: readonly Act[],
  now = acts.at(-1)?.at ?? 0,
): Promise<Drawn | undefined> {
  const until = 8 * SECOND;
  const plan = planOfSession({ ...newSession(design), acts, until });
  const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
  const outcome = await carryOut({ subject: { plan }, wanted: "verdict" }, around);
  return draw(h(Verdict, { live: { now: signal(now) }, outcome, until })).all("section")[0];
}

// Only the client in the background writes, and it goes on writing after the failover.
const FAILOVER: readonly Act[] = [
  { at: 0, kind: "busy" },
  { at: 1_200 * MILLISECOND, kind: "isolate", host: "node-1" },
  { at: 2_200 * MILLISECOND, kind: "off", host: "node-1" },
  { at: 2_300 * MILLISECOND, kind: "operate", host: "node-2", action: "promote" },
];

const LOSS = FAILOVER.slice(1).toSpliced(1, 0, { at: 1_500 * MILLISECOND, kind: "write", key: "x" });

test("a write that a failover loses is reported once a read has missed it", { tags: ["slow"] }, async () => {
  const acts: Act[] = [...LOSS, { at: 7 * SECOND, kind: "read", key: "x" }];
  expect((await verdictAfter("wal-stream:async", acts))?.all("h2")[0]?.text).toBe(
    `? ${say("en", "playground-unseen")}`,
  );
  const verdict = await verdictAfter("wal-stream:async", acts, 8 * SECOND);
  expect(verdict?.attributes.get("data-state")).toBe("allowed");
  expect(verdict?.all("h2")[0]?.text).toBe(`! ${say("en", "data-harm-allowed", { harm: "Loses writes" })}`);
  expect(verdict?.all("a")[0]?.attributes.get("href")).toContain("finding=lost-writes");
});

test("the same failover is safe if the primary waits for a replica", { tags: ["slow"] }, async () => {
  const verdict = await verdictAfter("wal-stream:semi", FAILOVER);
  expect(verdict?.all("h2")[0]?.text).toBe(`✔ ${say("en", "playground-safe")}`);
});

test("a harm that only the judged run's last reads show stays a forecast", { tags: ["slow"] }, async () => {
  const verdict = await verdictAfter("wal-stream:async", LOSS, 60 * SECOND);
  expect(verdict?.all("p")[0]?.text).toBe(say("en", "playground-loss-ahead"));
  expect(verdict?.attributes.get("data-state")).toBe("untested");
});

const write: Act = { at: 2 * SECOND, kind: "write", key: "x" };

test.each<[string, string, Act[]]>([
  ["no read", "untested", [write]],
  ["a read before it", "untested", [{ at: SECOND, kind: "read", key: "x" }, write]],
  ["a read of another key", "untested", [write, { at: 3 * SECOND, kind: "read", key: "y" }]],
  [
    "an unanswered read",
    "untested",
    [write, { at: 6 * SECOND, kind: "off", host: "node-1" }, { at: 7 * SECOND, kind: "read", key: "x" }],
  ],
  ["a read after it", "safe", [write, { at: 3 * SECOND, kind: "read", key: "x" }]],
])("a write with %s is called %s", async (_, state, acts) => {
  const verdict = await verdictAfter("single", acts, 60 * SECOND);
  expect(verdict?.attributes.get("data-state")).toBe(state);
});

test("a quick read from a node that is cut off is explained by the cut", { tags: ["slow"] }, async () => {
  const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
  const record = async (...acts: Act[]) => {
    const plan = planOfSession({ ...newSession("raft:as-written"), acts });
    return (await carryOut({ subject: { plan }, wanted: "recording" }, around)).recording;
  };
  const cut: Act = { at: 1, kind: "isolate", host: "node-2" };
  const write: Act = { at: 2, kind: "write", key: "x" };
  const { invoked = 0, completed = 0 } = (await record(cut, write))?.operations[0] ?? {};
  // This design acknowledges before any node has applied the write, and the read begins in between.
  const read: Act = { at: write.at + completed - invoked + 1, kind: "read", key: "x", from: "node-2" };
  const { story, records = [] } = (await record(cut, write, read)) ?? {};
  expect(story).toMatchObject({
    cause: { kind: "read-without" },
    why: { outcome: expect.arrayContaining([expect.objectContaining({ host: "node-2" })]) as unknown },
  });
  expect(story?.steps.map((step) => records[step.record]?.data["fault"])).toContain("partition");
});
