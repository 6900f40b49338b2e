import { describe, expect, test } from "vitest";
import { COLUMNS, evaluate } from "../../../report/comparison/columns.ts";
import { comparisonsOf } from "../../../report/comparison/compare.ts";
import { describeFormula } from "../../../report/comparison/describe-formula.ts";
import { formatCell } from "../../../report/comparison/format-cell.ts";
import { render } from "../../../messages/render.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { metricOf } from "../../../runs/metrics/catalogue.ts";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import type { RunMetrics } from "../../../runs/metrics/measure-run.ts";
import { NOTHING_TESTED, type Tested } from "../../../runs/results/tested.ts";
import { holding, reportOf, shared, single, violating } from "../support/suite-reports.ts";

/** The metrics of a run, from values by name. */
function metricsOf(values: Readonly<Record<string, readonly number[]>>): RunMetrics {
  return Object.entries(values).map(([name, each]) => {
    const distribution = new Distribution();
    for (const value of each) distribution.add(value);
    return { name, values: distribution.data };
  });
}

const quick = metricsOf({
  "write-latency": [1, 2, 3].map((value) => value * MILLISECOND),
  "reads-in-faults": [4],
  "reads-in-faults-answered": [3],
  "writes-in-faults": [6],
  "writes-in-faults-answered": [6],
  "writes-ok": [3],
  "lost-writes": [0],
});
const slow = metricsOf({
  "write-latency": [9, 9, 9].map((value) => value * MILLISECOND),
  "writes-in-faults": [10],
  "writes-in-faults-answered": [1],
  "writes-ok": [3],
  "lost-writes": [2],
});

describe("a comparison", () => {
  const tested: Tested = {
    ...NOTHING_TESTED,
    promises: [{ property: "linearizable", status: "judged", runs: 1 }],
    operations: [{ op: "write", readOnly: false, attempted: 3, succeeded: 3, skipped: 0 }],
  };
  const report = reportOf([
    [
      { ...single, listed: true },
      [
        { ...holding(2), metrics: slow, tested },
        { ...holding(1), metrics: quick, tested },
      ],
    ],
    [
      shared,
      [holding(1), violating(5, { kind: "table-stale" }), violating(3, { kind: "table-vanished", claim: "SD-2" })],
    ],
    [{ ...single, scenario: "alone" }, [holding(1)]],
    [{ ...single, case: "cases/x.json" }, [holding(1)]],
  ]);
  const [first, ...others] = comparisonsOf(report);
  const cellOf = (mode: number, id: string) => first?.modes[mode]?.cells.find(({ column }) => column.id === id);

  test("begins with the scenario that most modes ran, and leaves out saved cases", () => {
    expect(first?.scenario).toBe("compaction-race");
    expect(first?.modes.map(({ topology }) => topology)).toEqual(["single", "shared-disk:as-written"]);
    expect(others.map(({ scenario }) => scenario)).toEqual(["alone"]);
  });

  test("computes each figure over all runs, and a value for each listed seed in order", () => {
    expect(cellOf(0, "lost-writes")?.value).toBe(2);
    expect(cellOf(0, "answered-in-faults")?.value).toBe(0.5);
    expect(cellOf(0, "answered-in-faults")?.seeds).toEqual([
      { seed: 1, value: 0.9 },
      { seed: 2, value: 0.1 },
    ]);
    expect(cellOf(0, "write-p50")?.seeds.map(({ seed }) => seed)).toEqual([1, 2]);
  });

  test("has no figure if no run has a value", () => {
    expect(cellOf(0, "recovery")).toMatchObject({ value: undefined, seeds: [], spread: undefined });
    expect(cellOf(1, "lost-writes")?.value).toBeUndefined();
  });

  test("shows the promise of a mode if it held, and otherwise the violation, its share and the smallest seed", () => {
    expect(first?.modes[0]?.consistency).toMatchObject({
      promised: { id: "consistency-linearizable" },
      held: true,
      broken: undefined,
    });
    const broken = first?.modes[1];
    // Seed 3 shows another violation than the one that is named.
    const named = { title: { id: "title-table-stale" }, share: 1 / 3, seed: 5 };
    expect(broken?.consistency).toMatchObject({ held: false, broken: named });
    expect(broken?.smallestSeed).toBe(3);
  });
});

describe("a column", () => {
  test("uses only metrics that exist", () => {
    for (const { formula } of COLUMNS) {
      const names = "to" in formula ? [...formula.of, ...formula.to] : [formula.of];
      for (const name of names) expect(metricOf(name), `${name}, ${render(describeFormula(formula))}`).toBeDefined();
    }
  });

  test("has no value if there are no metrics", () => {
    const nothing = { runs: 0, distributionOf: () => undefined };
    for (const { formula } of COLUMNS) expect(evaluate(formula, nothing)).toBeUndefined();
  });

  test("shows two or three digits, and never rounds a share up to 100 %", () => {
    expect(formatCell(0.9996, "answered-in-faults")).toBe("99.96 %");
    expect(formatCell(0.99996, "answered-in-faults")).toBe("99.99 %");
    expect(formatCell(1, "answered-in-faults")).toBe("100 %");
    expect(formatCell(211_812_352, "recovery")).toBe("212 ms");
    expect(formatCell(2_210_000_000, "recovery")).toBe("2.2 s");
    expect(formatCell(876_544, "read-p50")).toBe("0.88 ms");
    expect(formatCell(1_091_000_000, "write-p99")).toBe("1,091 ms");
    expect(formatCell(682, "bytes-per-operation")).toBe("682");
    expect(formatCell(8_300, "bytes-per-operation")).toBe("8.1 K");
  });
});
