import { runPlan } from "../../../scenarios/run-plan.ts";
import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { languages, render } from "../../../report/messages/render.ts";
import { timeline } from "../../../report/timeline/timeline.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawPlan } from "../../../runs/draw-plan.ts";
import { explain } from "../../../scenarios/explain.ts";
import type { FindingKind, Scenario, Shown } from "../../../runs/scenario.ts";
import { RetainedTrace } from "../../../sim/trace.ts";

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
): Promise<Shown & { trace: RetainedTrace }> {
  const scenario = scenarios.get(name) as Scenario;
  for (let seed = 1; seed <= seeds; seed++) {
    const trace = new RetainedTrace();
    const plan = drawPlan(scenario, topology, seed);
    const { findings, operations } = await runPlan(plan, { drain: new NodeDrain(), trace });
    const finding = findings.find((each) => each.kind === kind);
    const shown = kind === undefined ? scenario.illustrate?.(trace) : finding && explain(finding, operations, trace);
    if (shown !== undefined) return { ...shown, trace };
  }
  throw new Error(`${name} on ${topology} shows nothing in ${seeds} seeds`);
}

/** Lists the events shown, without those that led to them, such as "replica-1: event-get-served". */
function linesOf({ record, context, labels, trace }: Shown & { trace: RetainedTrace }): string[] {
  const hosts = [...new Set(trace.records.map(({ host }) => host))];
  const { rows } = timeline(trace.records, {
    hosts,
    disks: ["disk"],
    within: new Set(),
    context,
    ...(record === undefined ? {} : { violation: record }),
    ...(labels === undefined ? {} : { labels }),
  });
  return rows.map(({ host, message, label }) => `${host}: ${label === undefined ? "" : `${label} `}${message.id}`);
}

function expectTold({ message }: Shown, id: string): void {
  expect(message.id).toBe(id);
  for (const language of languages) expect(render(message, language)).not.toMatch(/[{}]|undefined|NaN/);
}

test("shows the document's timeline T1 to T5, in which the replica opens the table (SD-26)", async () => {
  const shown = await shownBy("printed-timeline", `${AS_WRITTEN}+deferred-deletion`);
  expectTold(shown, "explain-printed-order");
  expect(shown.claim).toBe("SD-26");
  expect(linesOf(shown)).toEqual([
    "primary: T1 event-compaction-started",
    "primary: T2 event-version-installed",
    expect.stringMatching(/^replica-\d: T3 event-stale-attributes$/),
    expect.stringMatching(/^replica-\d: T4 event-table-opened$/),
    "disk: T5 event-file-unlinked",
  ]);
});

test("explains a vanished table by the same steps with T5 before T4 (SD-2)", async () => {
  const shown = await shownBy("printed-timeline", AS_WRITTEN, "table-vanished");
  expectTold(shown, "explain-table-vanished");
  const labels = linesOf(shown).flatMap((line) => /T\d/.exec(line) ?? []);
  expect(labels).toEqual(["T1", "T2", "T5", "T3", "T4"]);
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
  expectTold(shown, "explain-torn-edit");
  expect(linesOf(shown)).toEqual([
    "disk: event-transfer-short",
    expect.stringMatching(/^replica-\d: event-manifest-incomplete$/),
    expect.stringMatching(/^replica-\d: event-get-served$/),
    expect.stringMatching(/^replica-\d: event-manifest-read$/),
  ]);
});

test.each([
  ["invisible-memtable", AS_WRITTEN, "SD-6", /^explain-(unflushed-read|flushed-later)$/],
  ["invisible-memtable", `${AS_WRITTEN}+wal-tailing`, "SD-7", /^explain-unproven-log$/],
  ["reader-cache", `${AS_WRITTEN}+unsynced-tailing`, "SD-9", /^explain-cached-log$/],
  ["writer-cache", `${AS_WRITTEN}+unsynced-tailing+unsynced-writes`, "SD-9", /^explain-unwritten-log$/],
])("%s on %s explains why the write was invisible", async (name, topology, claim, id) => {
  const shown = await shownBy(name, topology, "unflushed-read");
  expect(shown.message.id).toMatch(id);
  expectTold(shown, shown.message.id);
  expect(shown.claim).toBe(claim);
  const lines = linesOf(shown);
  expect(lines).toContain("writer: event-client-wrote");
  expect(lines.at(-1)).toMatch(/^replica-\d: event-get-served$/);
});

test("a replica that opens the database for writing is refused by the LOCK (SD-10)", async () => {
  const shown = await shownBy("lock-held", `${AS_WRITTEN}+exclusive-open`, "read-refused");
  expectTold(shown, "explain-locked");
  expect(linesOf(shown)[0]).toBe("primary: event-lock-taken");
});

test("names the node that destroyed another writer's data (SD-11)", async () => {
  const shown = await shownBy("two-writers", `${AS_WRITTEN}+exclusive-open+no-lock`, "lost-write");
  expect(shown.claim).toBe("SD-11");
  expect(shown.message.id).toMatch(/^explain-foreign-(deletion|manifest)$/);
  expectTold(shown, shown.message.id);
});

test("deleting an open table causes ESTALE on a network mount, but not on a local disk (SD-25)", async () => {
  const shown = await shownBy("open-table", AS_WRITTEN, "table-stale");
  expectTold(shown, "explain-table-stale");
  await expect(shownBy("open-table", `${AS_WRITTEN}+posix-disk`, "table-stale", 1)).rejects.toThrow("shows nothing");
});
