import { describe, expect, test } from "vitest";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import {
  buildHazardTable,
  RECORDED_ENTRIES,
  type CellRun,
  type HazardCell,
  type HazardEntry,
} from "../../report/hazard-table.ts";
import { cellRuns, cellWords, groupName, legendOf, rowName } from "../../report/hazard-text.ts";
import { languages } from "../../report/messages/render.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import { mainHarm } from "../../runs/judge/data-outcome.ts";
import type { Plan } from "../../runs/plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { modesOf } from "../../runs/suite.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { comparison } from "../../scenarios/comparison-suite.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { runPlan } from "../../scenarios/run-plan.ts";

const tableOf = (...entries: HazardEntry[]) => buildHazardTable({ entries }, comparedBy({}));
const recorded = buildHazardTable(undefined, comparedBy({}));

function cellsOf(topology: string, ...entries: HazardEntry[]): readonly HazardCell[] {
  return tableOf(...entries).rows.find((row) => row.topology === topology)?.cells ?? [];
}

/** Five seeds of every hazard, all of them safe. */
function safeRuns(topology: string): HazardEntry[] {
  const data = { state: "safe", runs: 5, smallestSeed: 1 } as const;
  return HAZARDS.map(({ scenario }) => ({ scenario: scenario.name, topology, case: null, counts: { seeds: 5 }, data }));
}

describe("a cell", () => {
  const crash = { scenario: "hazard-crash", topology: "raft:lease", case: null, counts: { seeds: 40 } };

  test("shows the worst outcome of the report's runs, how many had it, and which one to open", () => {
    const data = { state: "broken", harm: "lost-writes", runs: 2, smallestSeed: 17 } as const;
    const cell = cellsOf("raft:lease", { ...crash, data })[3] as HazardCell;
    expect(cell).toMatchObject({
      address: "D10",
      state: "broken",
      recorded: false,
      run: { scenario: "hazard-crash", seed: 17 },
    });
    expect([cellWords(cell, "en"), cellRuns(cell, "en")]).toEqual(["loses writes", "in 2 of 40 runs"]);
  });

  test("is not safe if the report's runs proved nothing, although the recorded ones were", () => {
    const cell = cellsOf("raft:lease", { ...crash, data: { state: "untested", runs: 40, smallestSeed: 1 } })[3];
    expect(cell?.state).toBe("untested");
  });

  test("falls back on recorded runs, and says so, if an older report has not judged the data", () => {
    expect(tableOf(crash)).toEqual(recorded);
    expect(recorded.recorded).toBe(true);
    expect(tableOf(...RECORDED_ENTRIES).recorded).toBe(false);
  });

  test("counts only the runs that were safe as evidence of safety", () => {
    const table = tableOf({ ...crash, data: { state: "safe", runs: 3, smallestSeed: 1 } });
    expect(legendOf(table, "en")[0]).toEqual({ state: "safe", text: "no harm in 3 runs" });
  });
});

describe("a saved violation", () => {
  test("shows under its own hazard, however safe the seeds were, and under all if it needs none", () => {
    const cells = cellsOf("raft:as-written", ...safeRuns("raft:as-written"));
    expect(cells.map((cell) => `${cell.state} ${cell.harm} ${cellRuns(cell, "en")}`)).toEqual([
      "broken stale-reads in a saved case",
      "broken stale-reads in a saved case",
      "broken lost-writes in a saved case",
      "broken stale-reads in a saved case",
    ]);
    expect(cells[2]?.run?.case).toBe("scenarios/cases/lost-acknowledged-write.json");
  });

  test("of a shared disk counts for the hazard that its scenario is about", () => {
    const cells = cellsOf("shared-disk:as-written", ...safeRuns("shared-disk:as-written"));
    expect(cells.map(({ run }) => run?.case)).toEqual([
      "scenarios/cases/vanishing-table.json",
      "scenarios/cases/stale-handle.json",
      null,
      null,
    ]);
  });

  test("of the user's own keeps its mode from being safe, until the case holds", () => {
    const own = { scenario: "failover", topology: "raft:lease", case: "cases/mine.json", counts: { seeds: 1 } };
    const statesWith = (state: "broken" | "untested") =>
      new Set(cellsOf("raft:lease", { ...own, data: { state, runs: 1, smallestSeed: 9 } }).map((cell) => cell.state));
    expect([statesWith("broken"), statesWith("untested")]).toEqual([new Set(["broken"]), new Set(["safe"])]);
  });
});

test.each(languages)("every row has a name of its own in %s, which is no id", (language) => {
  const names = recorded.rows.map((row) => `${groupName(row, language)} ${rowName(row, language)}`);
  expect(new Set(names).size).toBe(names.length);
  expect(names.filter((name) => /hazard-|:/.test(name))).toEqual([]);
});

describe("the recorded runs, which `npm run renew` saves,", () => {
  test("are those of suite comparison", () => {
    const seeds = modesOf(comparison, scenarios).map((mode) => `${mode.scenario.name} ${mode.topology} ${mode.seeds}`);
    const names = RECORDED_ENTRIES.map(
      (entry) => entry.case ?? `${entry.scenario} ${entry.topology} ${entry.counts.seeds}`,
    );
    expect(names.sort()).toEqual([...seeds, ...keptCases().keys()].sort());
  });

  test.each(recorded.rows)(
    "still have the outcomes that the row of $topology shows",
    { tags: ["slow"] },
    async ({ cells }) => {
      for (const { address, state, harm, run } of cells) {
        const { data } = await runPlan(planOf(run as CellRun), { drain: new NodeDrain(), unmeasured: true });
        expect([data.state, mainHarm(data)?.harm], address).toEqual([state, harm]);
      }
    },
  );
});

function planOf({ scenario, topology, seed, case: file }: CellRun): Plan {
  return file === null
    ? drawPlan(scenarios.get(scenario) as Scenario, topology, seed)
    : (keptCases().get(file)?.plan as Plan);
}
