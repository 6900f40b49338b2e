// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { h } from "preact";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SECOND } from "../../../host/time.ts";
import { solutionOf, type SolutionStep } from "../../../report-ui/challenges/prospects.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { judgeSession } from "../../../report-ui/playground/judge-session.ts";
import { toJson } from "../../../report-ui/playground/saved-file.ts";
import { planOfSession } from "../../../report-ui/playground/session-plan.ts";
import { MODES, newSession, type Act, type Session } from "../../../report-ui/playground/session.ts";
import { Verdict } from "../../../report-ui/playground/verdict.tsx";
import type { RunReport } from "../../../runs/run.ts";
import { answer, bundled } from "../../cli/support/faultline.ts";
import { plansToTry } from "../../support/thorough.ts";
import { played } from "../challenges/attempts.ts";
import { randomActs } from "../challenges/random-acts.ts";
import { draw } from "../support/drawn.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-playground-"));
beforeAll(bundled);
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns what the page shows for a session, after it has checked that a replay of the saved plan says the same. */
async function judge(session: Session) {
  const outcome = await judgeSession(session, new NodeDrain(), "test");
  const [section] = draw(h(Verdict, { outcome })).all("section");
  const shown = { state: section.attributes.get("data-state"), harm: section.attributes.get("data-harm") };
  const file = join(folder, "playground.json");
  writeFileSync(file, toJson(outcome.plan));
  const { data, fingerprint } = JSON.parse((await answer(`replay ${file} --json`)).out) as RunReport;
  expect({ ...shown, fingerprint: outcome.fingerprint }, JSON.stringify(session)).toEqual({
    state: data.state,
    harm: data.harms.find(({ allowed }) => allowed === (data.state !== "broken"))?.harm,
    fingerprint,
  });
  return { ...shown, isExcused: section.all("b").length > 0 };
}

test.for(Object.values(MODES).flat())("random acts on %s get the verdict of a replay", { tags: ["long"] }, (design) => {
  const choices = fc.noShrink(fc.infiniteStream(fc.noBias(fc.nat())));
  const property = fc.asyncProperty(fc.integer({ min: 2, max: 5 }), choices, async (nodes, stream) => {
    const acts = randomActs(design, nodes, (limit) => Number(stream.next().value) % limit);
    await judge({ ...newSession(design, nodes), acts });
  });
  return fc.assert(property, { numRuns: plansToTry(2, 6) });
});

const write = { kind: "write", key: "x" } as const;
const read = { kind: "read", key: "x" } as const;
const on = (kind: "off" | "isolate" | "wipe", host: string): SolutionStep => ({ kind, host });
const operate = (action: string, host: string): SolutionStep => ({ kind: "operate", host, action });

test("two writes that a failover loses are lost writes, and no stale read", async () => {
  const failover = [on("off", "node-1"), operate("promote", "node-2"), { kind: "wait", seconds: 4 } as const];
  const session = played("wal-stream:async", [write, on("isolate", "node-1"), write, write, ...failover, read]);
  expect(await judge(session)).toMatchObject({ state: "allowed", harm: "lost-writes" });
});

test("a later fault beyond the fault model does not excuse a failed read", async () => {
  const { steps } = solutionOf("failed-read", "shared-disk:as-written")!;
  const before = await judge(played("shared-disk:as-written", steps));
  expect(before).toMatchObject({ harm: "failed-reads", isExcused: false });
  expect(await judge(played("shared-disk:as-written", [...steps, on("off", "replica-2")]))).toEqual(before);
});

test("a fault beyond the fault model excuses the loss that it causes", async () => {
  const session = played("single", [write, on("wipe", "node-1"), { kind: "wait", seconds: 4 }, read]);
  expect(await judge(session)).toMatchObject({ harm: "lost-writes", isExcused: true });
});

test.for(["node-1", "node-2", "node-3"])("making %s the leader is safe, even if it leads already", async (host) => {
  const session = played("raft:read-index", [write, operate("transfer-leader", host), read]);
  expect(await judge(session)).toMatchObject({ state: "safe" });
});

test("the steps that win a challenge show its harm", async () => {
  const design = "wal-stream:semi:as-written";
  expect(await judge(played(design, solutionOf("lose-write", design)!.steps))).toMatchObject({ harm: "lost-writes" });
});

test("a read alone proves nothing", async () => {
  expect(await judge({ ...newSession("single"), acts: [{ ...read, at: SECOND }] })).toMatchObject({
    state: "untested",
  });
});

test("a quick read from a node that is cut off is explained by the cut", async () => {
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
