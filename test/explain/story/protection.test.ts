import { expect, test } from "vitest";
import { findCell } from "../../../cli/replay/cell-run.ts";
import { lifelinesAt } from "../../../explain/story/copies/record-write.ts";
import type { FactOf } from "../../../explain/story/fact.ts";
import type { Story } from "../../../explain/story/story.ts";
import { toldRunOf } from "../../../explain/story/story-of-run.ts";
import { tellProtection } from "../../../explain/story/tell-protection.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { findSeed } from "../../support/find-seed.ts";
import { readSavedPlan } from "../../support/saved-plan.ts";
import { expectTrueProtection } from "../facts/true-copies.ts";
import { listFacts, planOf, told, withOwnTimeout } from "./told.ts";
import { untruths } from "./untruths.ts";

/** Returns the first of some seeds whose story has this reason. `told` checks every story on the way against its run. */
function protectedBy(why: object, scenario: string, topology: string, from?: number) {
  const tellSeed = (seed: number) => told(withOwnTimeout(planOf(scenario, topology, seed)), null);
  return findSeed(
    tellSeed,
    ({ story }) =>
      (expect.objectContaining(why) as { asymmetricMatch(other: unknown): boolean }).asymmetricMatch(story?.why),
    from,
  );
}

test(
  "in the run of cell C9, a replaced leader gets a read, hears no quorum, and steps down",
  { tags: ["slow"] },
  async () => {
    const { run } = findCell("C9", undefined);
    const { story, trace } = await told(planOf(run.scenario, run.topology, run.seed), null);
    expect(story.why).toMatchObject({ kind: "read-held-back", isDeposed: true });
    const { host } = story.why as FactOf<"read-held-back">;
    const place = story.steps.findIndex(({ fact }) => fact.kind === "while-old");
    const leaders = lifelinesAt(story, story.steps[place]).filter(({ leads }) => leads);
    expect(leaders).toHaveLength(2);
    expect(story.steps.slice(place + 1, -1).map(({ record }) => trace.records[record])).toMatchObject([
      { data: { kind: "message-dropped", from: host } },
      { host, data: { kind: "role-changed", reason: "quorum-lost" } },
      { host, data: { kind: "message-sent", outcome: "refused" } },
    ]);
  },
);

test.each([
  [{ kind: "kept", how: "replayed" }, "hazard-crash", "single", "key-replayed", 1],
  [{ kind: "table-kept", by: "read" }, "hazard-compaction", "raft:read-index", "tables-released", 27],
])("%j is told for %s on %s, and its moment is %s", { tags: ["slow"] }, async (why, scenario, topology, kind, from) => {
  const { story, trace } = await protectedBy(why, scenario, topology, from);
  expect(story).toMatchObject({ safe: true, finding: undefined, harm: undefined, remedy: undefined });
  expect(trace.records[story.steps.find(({ protects }) => protects).record].data.kind).toBe(kind);
});

test("a write that outlasts a partition owes that to no step of the design", { tags: ["slow"] }, async () => {
  const { story, trace } = await protectedBy({ kind: "kept", how: "outlasted" }, "hazard-partition", "single", 1);
  expect(story.steps.map(({ record }) => trace.records[record].data.kind)).toContain("fault-ended");
  expect(story.steps.filter(({ protects }) => protects)).toEqual([]);
});

test(
  "a read that only arrives at a node whose disk was wiped is not said to protect the data",
  { tags: ["slow"] },
  async () => {
    const { story, trace } = await told(readSavedPlan("read-at-wiped-node"), null);
    const protecting = story.steps.filter(({ protects }) => protects);
    expect(story.safe).toBe(true);
    expect(protecting.map(({ record }) => trace.records[record].data.kind)).not.toContain("message-delivered");
  },
);

test("a leader that is cut off keeps its client waiting", { tags: ["slow"] }, async () => {
  const plan = planOf("primary-partition", "raft:lease", 1);
  // A read from the replaced leader would be the greater danger, so the only client is one that writes.
  const run = await told({ ...plan, clients: plan.clients.filter(({ name }) => name === "scattered") }, null);
  const { successor, reach } = run.story.why as FactOf<"write-held-back">;
  expect(reach.unreached).toContain(successor);
  await expectTrueProtection(run.story, run);
  // A compiled program has no record of copies, so the trace alone must tell it.
  const compiled = await tellProtection({ ...toldRunOf(run, { drain: new NodeDrain() }), isCompiled: true });
  expect(compiled).toMatchObject({ why: { kind: "write-held-back" }, copies: undefined });
  expect(compiled.why).not.toHaveProperty("reach");
});

test(
  "a write that was replicated only after its acknowledgement is not credited to a majority",
  { tags: ["slow"] },
  async () => {
    const plan = planOf("primary-crash", "wal-stream:async", 1);
    // Only the primary fails, long after its last write.
    const clients = plan.clients.filter(({ name }) => name === "early" || name === "prober");
    const run = await told({ ...plan, clients, faults: plan.faults.slice(-1) }, null);
    expect(listFacts(run.story).filter(({ kind }) => kind === "acknowledged" || kind === "synced-late")).toMatchObject([
      { kind: "acknowledged", holders: [expect.any(String)], nodes: 3 },
      { kind: "synced-late" },
    ]);
    expect(run.story.why).not.toHaveProperty("promise");
    await expectTrueProtection(run.story, run);
  },
);

test("a compaction race on raft:lease is told by a follower's read", { tags: ["slow"] }, async () => {
  const { story, trace } = await told(planOf("hazard-compaction", "raft:lease", 1), null);
  const { node } = story.steps
    .map(({ record }) => trace.records[record].data)
    .findLast(({ kind, op }) => kind === "client-answered" && op === "read");
  expect(lifelinesAt(story, story.steps.at(-1))).toContainEqual(
    expect.objectContaining({ host: String(node), leads: false }),
  );
});

test("the check of copies notices a sentence or a record that names the wrong nodes", { tags: ["slow"] }, async () => {
  const run = await protectedBy(
    { kind: "kept", promise: expect.anything() as unknown },
    "primary-disk-lost",
    "raft:read-index",
  );
  const { story } = run;
  const steps = story.steps.map((step) =>
    step.fact.kind === "acknowledged" ? { ...step, fact: { ...step.fact, holders: story.copies.nodes } } : step,
  );
  await expect(expectTrueProtection({ ...story, steps }, run)).rejects.toThrow(/the holders/);
  const changes = story.copies.changes.map((change) => ({ ...change, copy: "synced" as const }));
  await expect(expectTrueProtection({ ...story, copies: { ...story.copies, changes } }, run)).rejects.toThrow(
    /is synced/,
  );
});

test("the check of stories notices a protection in a story that is not safe, and a harm that the run lacks", async () => {
  const { story, plan, report, trace } = await protectedBy({ kind: "kept", how: "replayed" }, "hazard-crash", "single");
  const check = (changes: Partial<Story>) =>
    untruths({ ...story, ...changes }, { topology: topologyOf(plan), plan, report, trace });
  expect(await check({ safe: false })).toEqual(["not one moment of protection"]);
  expect(await check({ harm: { harm: "lost-writes", allowed: true } })).toHaveLength(1);
});
