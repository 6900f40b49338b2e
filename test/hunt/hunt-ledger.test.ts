// @module-tag slow
import { expect, test } from "vitest";
import { SECOND } from "../../host/time.ts";
import { huntDesign, type HuntRequest } from "../../hunt/hunt-design.ts";
import { printHunt } from "../../hunt/describe-hunt.ts";
import { huntJson, huntReport } from "../../hunt/hunt-report.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import { hunt } from "../../library/test/index.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { mergeHunts } from "../../report/hunt/merge-hunts.ts";
import { awaitsOtherShards } from "../../report/judge-suite.ts";
import { findOpenRows, type LedgerRow } from "../../runs/results/ledger.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { tolerates } from "../../topologies/index.ts";
import { folderWith } from "../programs/node/support/programs.ts";
import { createStore } from "../runs/controls/stores.ts";
import { saying } from "../support/saying.ts";

function huntStore(given: ReturnType<typeof createStore>, runs: number, more: Partial<HuntRequest> = {}) {
  const design = checkedTopology("store", given);
  const limits = { search: { runs, seconds: Infinity }, shrinking: { runs: 0 }, workers: 1 };
  const run = runOnThisThread(design);
  return huntDesign({ design, word: "./store.mjs", seed: 1, cases: folderWith({}), run, ...limits, ...more });
}

function boundLoss(bound: number) {
  return { promises: ["values-written", "linearizable", { property: "loss-bounded", bound }] };
}

test.each([
  ["any write", 1, {}],
  ["a write after a second", 1, boundLoss(SECOND)],
  ["a write after a second", 201, boundLoss(SECOND)],
  ["a write after 20 seconds", 1, boundLoss(20 * SECOND)],
])("a short hunt goes on, and finds that a store which must keep %s never syncs (seed %i)", async (_, seed, fields) => {
  const hunting = hunt(createStore("unsynced", fields), { seed, runs: 1, tries: 0, cases: folderWith({}) });
  await expect(hunting).rejects.toThrow(saying("story-title-lost-write"));
});

test("a store that may lose a minute of writes need not sync", async () => {
  const outcome = await huntStore(createStore("unsynced", boundLoss(60 * SECOND)), 20);
  expect(outcome.findings).toEqual([]);
});

test("a short hunt of a correct store adds the runs that a pass needs, with any number of workers", async () => {
  const { runs, addedRuns } = await hunt(createStore(), { runs: 3 });
  expect([runs, addedRuns > 0]).toEqual([3, true]);
  const together = await huntStore(createStore(), 3, { addsRuns: true, workers: 3 });
  expect(together).toMatchObject({ verdict: "nothing-found", runs: runs + addedRuns });
});

test("a hunt adds no run once its time is up, and is undecided", async () => {
  const outcome = await huntStore(createStore(), 1, { addsRuns: true, search: { runs: 1, seconds: 0 } });
  expect(outcome).toMatchObject({ verdict: "undecided", runs: 0 });
});

test("a hunt owes no failure that its design does not tolerate", async () => {
  const { ledger } = await huntStore(createStore(undefined, { faultModel: tolerates("kill") }), 1);
  expect(ledger.filter(({ kind }) => kind === "checklist").map(({ name }) => name)).toEqual(["kill"]);
});

test("the failures of a resumed hunt add up to a pass", async () => {
  const first = await huntStore(createStore(), 1);
  expect(first.verdict).toBe("undecided");
  const second = await huntStore(createStore(), 19, { earlier: first.state });
  expect([second.verdict, findOpenRows(second.ledger)]).toEqual(["nothing-found", []]);
});

test("a pass has caught its controls, and is the same with any number of workers", async () => {
  const [alone, together] = [await huntStore(createStore(), 20), await huntStore(createStore(), 20, { workers: 3 })];
  expect(alone).toMatchObject({ verdict: "nothing-found", findings: [] });
  expect(alone.ledger).toContainEqual({ kind: "control", name: "lost-write", done: true });
  expect(huntJson(together, "en")).toBe(huntJson(alone, "en"));
  expect(alone.entries.flatMap(({ counts }) => counts.tested?.ledger ?? [])).toEqual([]);
  const out = textTerminal();
  printHunt(out, alone);
  expect(out.text).toMatch(saying("control-lost-write"));
});

test("a hunt whose checks cannot see a loss is undecided, until another part has seen one", async () => {
  const promises = ["values-written", { property: "loss-bounded", bound: 3600 * SECOND }];
  const blind = await huntStore(createStore("unsynced", { promises }), 20, { shard: { index: 1, of: 2 } });
  expect(blind.verdict).toBe("undecided");
  expect(findOpenRows(blind.ledger)).toContainEqual({ kind: "control", name: "lost-write", done: false });
  const report = huntReport(blind, new Date());
  expect(awaitsOtherShards(report)).toBe(true);
  const merge = (ledger: LedgerRow[]) =>
    mergeHunts([
      { name: "first", report },
      { name: "second", report: { ...report, shard: { index: 2, of: 2 }, ledger } },
    ]).report.verdict;
  expect(merge([])).toBe("undecided");
  expect(merge(blind.ledger.map((row) => ({ ...row, done: true })))).toBe("as-expected");
});

test("a built-in design needs no controls", async () => {
  const design = topologyNamed("single");
  const { ledger } = await huntStore(createStore(), 2, { design, run: runOnThisThread(design) });
  expect(new Set(ledger.map(({ kind }) => kind))).toEqual(new Set(["checklist"]));
});
