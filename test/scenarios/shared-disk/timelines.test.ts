// @module-tag slow
import type { Story } from "../../../explain/story/story.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { FindingKind, Scenario } from "../../../runs/scenario.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { told } from "../../explain/story/told.ts";

const AS_WRITTEN = "shared-disk:as-written";
const MAX_SEEDS = 30;

/**
 * Returns the explanation of the first seed with this finding, or without a finding, the first one that illustrates the
 * scenario.
 */
async function shownBy(
  name: string,
  topology: string,
  kind?: FindingKind,
  seeds = MAX_SEEDS,
): Promise<Story & { kinds: string[] }> {
  const scenario = scenarios.get(name) as Scenario;
  for (let seed = 1; seed <= seeds; seed++) {
    const { story, trace } = await told(drawPlan(scenario, topology, seed), kind ?? null);
    if (story !== undefined && (kind !== undefined || (story.harm === undefined && !story.safe)))
      return { ...story, kinds: story.steps.map(({ record }) => trace.records[record].data.kind) };
  }
  throw new Error(`${name} on ${topology} shows nothing in ${seeds} seeds`);
}

/** Lists the steps, such as "replica-1: get-served". */
function linesOf({ steps, kinds }: Story & { kinds: string[] }): string[] {
  return steps.map(({ hosts }, at) => `${hosts[0]}: ${kinds[at]}`);
}

test("shows the document's timeline, in which the replica opens the table (SD-26)", async () => {
  const shown = await shownBy("printed-timeline", `${AS_WRITTEN}+deferred-deletion`);
  expect(shown.why).toMatchObject({ kind: "reported", message: { id: "explain-printed-order" } });
  expect(shown.claim).toBe("SD-26");
  expect(linesOf(shown)).toEqual([
    "primary: compaction-started",
    "primary: version-installed",
    expect.stringMatching(/^replica-\d: stale-attributes$/),
    expect.stringMatching(/^replica-\d: table-opened$/),
    "disk: file-unlinked",
  ]);
});

test("explains a vanished table by the same steps with the deletion before the read (SD-2)", async () => {
  const shown = await shownBy("printed-timeline", AS_WRITTEN, "table-vanished");
  expect(shown.why).toMatchObject({ kind: "file-gone", how: "table-vanished", deleter: "primary" });
  expect(shown.kinds.join(" ")).toMatch(
    /compaction-started version-installed file-unlinked stale-attributes (decided )+get-failed/,
  );
});

test("a table can be opened until it is deleted", async () => {
  for (let seed = 1; seed <= 6; seed++) {
    const trace = new RetainedTrace();
    const plan = drawPlan(scenarios.get("printed-timeline") as Scenario, AS_WRITTEN, seed);
    await runPlan(plan, { drain: new NodeDrain(), trace });
    for (const { data, index } of trace.records) {
      if (data.kind !== "table-missing") continue;
      const unlinked = trace.records.find(
        (record) => record.data.kind === "file-unlinked" && String(record.data["path"]).endsWith(String(data["file"])),
      );
      expect(unlinked?.index).toBeLessThan(index);
    }
  }
});

test("a replica waits for the rest of an incomplete edit, and then reads it (SD-4)", async () => {
  const shown = await shownBy("torn-manifest", AS_WRITTEN);
  expect(shown.why).toMatchObject({ kind: "reported", message: { id: "explain-torn-edit" } });
  expect(linesOf(shown)).toEqual([
    "disk: transfer-short",
    expect.stringMatching(/^replica-\d: manifest-incomplete$/),
    expect.stringMatching(/^replica-\d: get-served$/),
    expect.stringMatching(/^replica-\d: manifest-read$/),
  ]);
});

test.each([
  ["invisible-memtable", AS_WRITTEN, "SD-6", "unflushed-read"],
  ["invisible-memtable", `${AS_WRITTEN}+wal-tailing`, "SD-7", "unproven-log"],
  ["reader-cache", `${AS_WRITTEN}+unsynced-tailing`, "SD-9", "cached-log"],
  ["writer-cache", `${AS_WRITTEN}+unsynced-tailing+unsynced-writes`, "SD-9", "unwritten-log"],
])("%s on %s explains why the write was invisible", async (name, topology, claim, how) => {
  const shown = await shownBy(name, topology, "unflushed-read");
  expect(shown.why).toMatchObject({ kind: "unseen-write", how });
  expect(shown.claim).toBe(claim);
  const lines = linesOf(shown);
  expect(lines).toContain("writer: client-invoked");
  expect(lines.at(-1)).toMatch(/^reader-\d: client-answered$/);
});

test("a replica that opens the database for writing is refused by the LOCK (SD-10)", async () => {
  const shown = await shownBy("lock-held", `${AS_WRITTEN}+exclusive-open`, "read-refused");
  expect(shown.why).toMatchObject({ kind: "why-locked", holder: "primary" });
  expect(linesOf(shown)[0]).toBe("primary: lock-taken");
});

test("names the node that destroyed another writer's data (SD-11)", async () => {
  const shown = await shownBy("two-writers", `${AS_WRITTEN}+exclusive-open+no-lock`, "lost-write");
  expect(shown.claim).toBe("SD-11");
  expect(shown.why.kind).toBe("second-writer");
});

test("deleting an open table causes ESTALE on a network mount, but not on a local disk (SD-25)", async () => {
  const shown = await shownBy("open-table", AS_WRITTEN, "table-stale");
  expect(shown.why).toMatchObject({ kind: "file-gone", how: "table-stale", deleter: "primary" });
  await expect(shownBy("open-table", `${AS_WRITTEN}+posix-disk`, "table-stale", 1)).rejects.toThrow("shows nothing");
});
