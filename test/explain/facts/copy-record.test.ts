// @module-tag slow
import { expect, test } from "vitest";
import { kafka } from "../../../examples/kafka/kafka.ts";
import { quorumStore } from "../../../examples/quorum/quorum.ts";
import { slateDb } from "../../../examples/slatedb/slatedb.ts";
import type { StoryRecord } from "../../../explain/facts/events.ts";
import { resumesEpoch, resumesOldEpoch } from "../../../explain/facts/leaders.ts";
import { findSeed } from "../../support/find-seed.ts";
import { pattern, saying } from "../../support/saying.ts";
import { plansToTry } from "../../support/thorough.ts";
import { firstTold, listFacts, planOf, plansOf, told } from "../story/told.ts";
import { checkStory, containsValue, expectTrueCopies, register } from "./true-copies.ts";

test.each([
  ["wal-stream:async", "primary-disk-lost", "lost-writes"],
  ["wal-stream:semi:as-written", "primary-partition", "lost-writes"],
  ["wal-stream:semi", "hazard-compaction", "stale-reads"],
  ["wal-stream:semi:supervised", "hazard-manifest", "stale-reads"],
  ["raft:as-written", "primary-crash", "lost-writes"],
  ["raft:local-reads", "primary-partition", "stale-reads"],
  ["sharded:as-written", "primary-crash", "stale-reads"],
  [register("./kafka.ts", kafka("high-watermark")), "hazard-crash", "lost-writes"],
  [register("./wall-clock.ts", quorumStore({ usesWallClock: true })), "hot-key", "nonlinearizable"],
  [register("./no-write-back.ts", quorumStore({ writesBack: false })), "hot-key", "nonlinearizable"],
])("the copies in the stories of %s under %s are those on the disks", async (design, scenario, kind) => {
  let checked = 0;
  for (let from = 1; checked < plansToTry(1, 5) && from < 100;) {
    const { story, ...run } = await firstTold(plansOf(scenario, design), { kind, from });
    from = run.plan.seed + 1;
    if (await checkStory(story, run)) checked++;
  }
  expect(checked).toBeGreaterThan(0);
});

test("the bytes of eager-writer-4 on a disk are not taken for a copy of writer-4", () => {
  const disks = ["eager-writer-4|", "eager-writer-4|writer-4|", "-writer-4|"];
  expect(disks.map((bytes) => containsValue(bytes, "writer-4", ["writer-4", "eager-writer-4"]))).toEqual([
    false,
    true,
    true,
  ]);
});

test("a record that gives every node a synced copy is noticed", async () => {
  const { story, ...run } = await firstTold(plansOf("primary-crash", "wal-stream:async"), { kind: "lost-writes" });
  const changes = story.copies.changes.map((change) => ({ ...change, copy: "synced" as const }));
  await expect(expectTrueCopies({ ...story, copies: { ...story.copies, changes } }, run)).rejects.toThrow("is synced");
});

test("a write that several nodes ignored shows the decision of each", async () => {
  const design = register("./wall-clock.ts", quorumStore({ usesWallClock: true }));
  const { text } = await findSeed(
    (seed) => told(planOf("hot-key", design, seed), "nonlinearizable"),
    // A write that no node ever stored was acknowledged by a quorum of nodes that ignored it.
    (run) => run.story?.copies?.changes.every(({ copy }) => copy === "none") === true,
  );
  const decision = saying("decided-as-traced", { outcome: "ignore-older", decision: /\S+/ });
  const ignoring = [...text.matchAll(new RegExp(pattern`(node-\d): ${decision}`, "g"))].map(([, host]) => host);
  expect(new Set(ignoring).size).toBeGreaterThanOrEqual(2);
});

test("no node is said to lack a value that a service stores", async () => {
  const design = register("./slatedb.ts", slateDb("collected"));
  const { story, text } = await firstTold(plansOf("hazard-partition", design), { kind: "lost-write" });
  expect(story.copies).toBeUndefined();
  const lacks = listFacts(story).filter(
    (fact) => ["lost", "had", "missed", "wrong-group", "old-files"].includes(fact.kind) || fact.lacks !== undefined,
  );
  expect(lacks, text).toEqual([]);
});

test("the object store of a built-in design has a copy exactly if the write was uploaded", async () => {
  const copyInStore = async (scenario: string, design: string, kind: string | null) => {
    const { story } = await firstTold(plansOf(scenario, design), { kind });
    return story.copies.changes.findLast(({ host }) => host === "object-store")?.copy ?? "none";
  };
  expect(await copyInStore("primary-disk-lost", "object-store:writer", null)).toBe("synced");
  expect(await copyInStore("primary-disk-lost", "object-store:backup", "lost-writes")).toBe("none");
});

test("a restarted leader resumes an old epoch only if a later one has begun", () => {
  const takeovers = [1, 1, 2, 1, 2].map(
    (epoch, index) => ({ host: `node-${epoch}`, index, data: { epoch } }) as StoryRecord,
  );
  expect(takeovers.map((each) => resumesEpoch(each, takeovers))).toEqual([false, true, false, true, true]);
  expect(takeovers.map((each) => resumesOldEpoch(each, takeovers))).toEqual([false, false, false, true, false]);
});
