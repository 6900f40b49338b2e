import { expect, test } from "vitest";
import { storyOfRun } from "../../../explain/story/story-of-run.ts";
import { recallRerunsOf, type KnownReruns } from "../../../explain/experiments/rerun-results.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { planOf, traceRun } from "../story/told.ts";

const RUN = { plan: planOf("primary-crash", "wal-stream:async", 1), report: { fingerprint: "aaaa" } };
const FINDING: Finding = { kind: "lost-write", host: "node-1", time: 5, message: { id: "lost", params: {} } };

const saveAndRead = (known: KnownReruns): KnownReruns => new Map(JSON.parse(JSON.stringify([...known])) as KnownReruns);

test("a result counts only for the same fingerprint, plan and finding", async () => {
  const known: KnownReruns = new Map();
  await recallRerunsOf(known, RUN, FINDING)("remedy", async () => "recorded");
  const recall = (run = RUN, finding = FINDING) => recallRerunsOf(known, run, finding)("remedy", async () => "new");
  expect(await recall()).toBe("recorded");
  expect(await recall({ ...RUN, report: { fingerprint: "bbbb" } })).toBe("new");
  expect(await recall({ ...RUN, plan: { ...RUN.plan, faults: [] } })).toBe("new");
  expect(await recall(RUN, { ...FINDING, time: 6 })).toBe("new");
});

test("a result does not count for a program with other libraries, folders or further programs", async () => {
  const known: KnownReruns = new Map();
  const recall = (parts: object, result = "new") =>
    recallRerunsOf(known, { ...RUN, program: { hash: "same", ...parts } }, FINDING)("ext4", async () => result);
  await recall({}, "recorded");
  expect(await recall({})).toBe("recorded");
  expect(await recall({ hash: "other" })).toBe("new");
  expect(await recall({ libraries: { "liblmdb.so": "a" } })).toBe("new");
  expect(await recall({ hashFolders: () => ({ "/app": "b" }) })).toBe("new");
  expect(await recall({ others: [{ hash: "c" }] })).toBe("new");
});

test("a rerun that found nothing is not repeated either", async () => {
  const known: KnownReruns = new Map();
  await recallRerunsOf(known, RUN, FINDING)("remedy", async () => undefined);
  expect(await recallRerunsOf(saveAndRead(known), RUN, FINDING)("remedy", async () => "new")).toBeUndefined();
});

test("saved results give the same story as the reruns, and none of them runs", { tags: ["slow"] }, async () => {
  const run = await traceRun(RUN.plan, "lost-writes");
  const tell = async (known: KnownReruns) => {
    let events = 0;
    const story = await storyOfRun(run, run.finding, { drain: new NodeDrain(), known, onEvent: () => void events++ });
    return { story, events };
  };
  const known: KnownReruns = new Map();
  const tried = await tell(known);
  expect(tried.story).toMatchObject({ faults: { complete: true }, remedy: { cures: true } });
  const recalled = await tell(saveAndRead(known));
  expect(recalled.story).toEqual(tried.story);
  // One run remains, which samples the copies of the write.
  expect(recalled.events).toBeLessThanOrEqual(run.report.events + 1);
  expect(tried.events).toBeGreaterThan(2 * run.report.events);
});
