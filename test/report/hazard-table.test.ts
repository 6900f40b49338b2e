import { describe, expect, test } from "vitest";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { nameHarm } from "../../explain/describe-data.ts";
import {
  buildHazardTable,
  RECORDED_ENTRIES,
  type CellRun,
  type HazardCell,
  type HazardEntry,
} from "../../report/hazard-table.ts";
import { groupName, legendOf, rowName } from "../../report/hazard-text.ts";
import { fullName } from "../../messages/design-names.ts";
import { languages, say } from "../../messages/render.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { modesOf } from "../../runs/suite.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { comparison } from "../../scenarios/suites/comparison-suite.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { recordLastWrites } from "../../report/charts/last-writes.ts";
import { EntryRecord } from "../../report/entry-record.ts";
import { summarizeRun } from "../../hunt/plan-runner.ts";
import { runPlanOn } from "../../runs/run.ts";
import { ROLES } from "../../topologies/definition/design.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import { single } from "../../topologies/single/single.ts";

const tableOf = (...entries: HazardEntry[]) => buildHazardTable({ entries }, comparedBy({}));
const recorded = buildHazardTable(undefined, comparedBy({}));
const CRASH = recorded.hazards.findIndex(({ id }) => id === "crash");

function cellsOf(topology: string, ...entries: HazardEntry[]): readonly HazardCell[] {
  return tableOf(...entries).rows.find((row) => row.topology === topology)?.cells ?? [];
}

describe("a cell", () => {
  const crash = { scenario: "primary-crash", topology: "raft:lease", case: null, counts: { seeds: 40 } };

  test("shows the worst harm of the report's runs, allowed or not, how many had it, and which one to open", () => {
    const stale = { harm: "stale-reads", allowed: false, runs: 30, smallestSeed: 1 } as const;
    const lost = { harm: "lost-writes", allowed: true, runs: 2, smallestSeed: 17 } as const;
    const data = { state: "broken", ...stale, harms: [stale, lost] } as const;
    const cell = cellsOf("raft:lease", { ...crash, data })[CRASH] as HazardCell;
    expect(cell).toMatchObject({
      address: "D10",
      severity: "serious",
      isBroken: true,
      recorded: false,
      run: { scenario: "primary-crash", seed: 17 },
    });
    expect(cell).toMatchObject({ result: "lost-writes", showing: 2, runs: 40 });
  });

  test("is not safe if the report's runs proved nothing, although the recorded ones were", () => {
    const cell = cellsOf("raft:lease", {
      ...crash,
      data: { state: "untested", runs: 40, smallestSeed: 1, harms: [] },
    })[CRASH];
    expect(cell?.result).toBe("untested");
  });

  test("falls back on recorded runs, and says so, if the report has no data for it", () => {
    expect(tableOf(crash)).toEqual(recorded);
    expect(recorded.recorded).toBe(true);
    expect(tableOf(...structuredClone(RECORDED_ENTRIES)).recorded).toBe(false);
  });

  test("counts only the runs that were safe as evidence of safety", () => {
    const counts = { seeds: 40, faults: [{ class: "power-loss", planned: 40, fired: 40 }] };
    const table = tableOf({ ...crash, counts, data: { state: "safe", runs: 3, smallestSeed: 1, harms: [] } });
    const text = say("en", "hazard-legend-none", { runs: 3, shortest: "0.1", longest: "30" });
    expect(legendOf(table, "en")[0]).toEqual({ severity: "none", text });
  });
});

test("a saved violation stands below a row of safe cells, until the case holds", () => {
  const own = { scenario: "failover", topology: "raft:lease", case: "cases/mine.json", counts: { seeds: 1 } };
  const casesWith = (state: "broken" | "safe") =>
    tableOf({ ...own, data: { state, runs: 1, smallestSeed: 9, harms: [] } }).rows.flatMap(
      ({ elsewhere }) => elsewhere?.run?.case ?? [],
    );
  expect([casesWith("broken"), casesWith("safe")]).toEqual([["cases/mine.json"], []]);
});

test("the single node does not look best: it is offline without its machine, and loses all with its disk", () => {
  expect(cellsOf("single").map(({ result }) => result)).toEqual([
    "no-replica",
    "no-replica",
    "no-replica",
    "offline",
    "offline",
    "lost-all",
  ]);
});

test("a standby that may be dropped has stale reads beside its outage, and loses writes only in a second failure", () => {
  const notes = (topology: string) => cellsOf(topology).map(({ result, note }) => [result, note]);
  expect(notes("wal-stream:standby").slice(3)).toEqual([
    ["offline", "also-stale"],
    ["offline", undefined],
    ["lost-writes", "second-failure"],
  ]);
  expect(notes("wal-stream:async").at(-1)).toEqual(["lost-writes", undefined]);
});

test.each([
  ["hazard-lag", "reading-nodes", 1, "no-reads"],
  ["hazard-compaction", "files-replaced", 0, "untested"],
  ["primary-crash", "primary-losses", 4, "untested"],
  ["primary-crash", "failovers-missed", 1, "offline"],
])("safe runs of %s get no tick if %s is %i", (scenario, name, value, expected) => {
  const safe = RECORDED_ENTRIES.find((each) => each.scenario === scenario && each.topology === "raft:lease");
  const cells = cellsOf("raft:lease", { ...(safe as HazardEntry), metrics: [{ name, p50: value, shown: value }] });
  expect(cells.map(({ result }) => result).filter((result) => result !== "safe")).toEqual([expected]);
});

test("a node with a backup gets no tick for reads from replicas, because it has none", () => {
  expect(
    cellsOf("object-store:backup")
      .slice(0, 2)
      .map(({ result }) => result),
  ).toEqual(["no-replica", "no-replica"]);
});

test.each(languages)("every row has a name of its own in %s, which is no id", (language) => {
  const names = recorded.rows.map((row) => `${groupName(row, language)} ${rowName(row, language)}`);
  expect(new Set(names).size).toBe(names.length);
  expect(names.filter((name) => /hazard-|:/.test(name))).toEqual([]);
});

test.each(languages)("a row and its heading spell the name that the mode has everywhere else in %s", (language) => {
  const letters = (name: string): string => name.replaceAll(/\P{L}/gu, "");
  for (const row of recorded.rows.filter(({ group }) => group !== "single")) {
    expect(letters(groupName(row, language) + rowName(row, language))).toBe(letters(fullName(row.topology, language)));
  }
});

describe("the recorded runs, which `npm run renew` saves,", () => {
  test("are those of suite comparison", () => {
    const seeds = modesOf(comparison, scenarios).map((mode) => `${mode.scenario.name} ${mode.topology} ${mode.seeds}`);
    const names = RECORDED_ENTRIES.map((entry) => `${entry.scenario} ${entry.topology} ${entry.counts.seeds}`);
    expect(names.sort()).toEqual(seeds.sort());
  });

  test.each(recorded.rows)(
    "still have the outcomes that the row of $topology shows",
    { tags: ["slow"] },
    async ({ cells }) => {
      for (const { address, result, harm, run } of cells) {
        const { scenario, topology, seed } = run as CellRun;
        const plan = drawPlan(scenarios.get(scenario) as Scenario, topology, seed);
        const { data } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
        const harms = data.harms.map(nameHarm);
        if (result === "no-added-harm") expect(harms, address).toEqual(["stale-reads"]);
        else expect([data.state, ...harms], address).toContain(harm === undefined ? "safe" : result);
      }
    },
  );
});

test.each([
  [1, ["no-replica", "untested"]],
  [3, ["safe", "safe"]],
])(
  "a user's design on %i nodes is safe only from the hazards that it met",
  { tags: ["slow"] },
  async (nodes, expected) => {
    const base = nodes === 1 ? single : raftReadIndex;
    const topology = `./table-${nodes}.mjs`;
    const entries: HazardEntry[] = [];
    for (const scenario of ["hazard-manifest", "primary-crash"]) {
      const plan = drawPlan(scenarios.get(scenario) as Scenario, topology, 1);
      const run = await runPlanOn({ ...base, roles: ROLES }, plan, { drain: new NodeDrain() });
      const lastWrites = recordLastWrites(scenario, 1, run);
      const record = new EntryRecord({
        scenario,
        topology,
        case: null,
        expectation: { kind: "holds" },
        firstSeed: 1,
        planned: 1,
      });
      record.add({ ...summarizeRun(plan, run), lastWrites });
      entries.push(record.finish(true));
    }
    const { 1: manifest, [CRASH]: crash } = cellsOf(topology, ...entries);
    expect([manifest?.result, crash?.result]).toEqual(expected);
  },
);
