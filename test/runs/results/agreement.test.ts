import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { judgeCounts, untestedFaults, type ExpectationJudgement } from "../../../runs/results/agreement.ts";
import type { Expectation } from "../../../runs/scenario.ts";
import { Tally, type CountedRun, type Counts } from "../../../runs/results/tally.ts";
import { holding, run, stale, vanished, violating } from "../support/counted-runs.ts";

const holds: Expectation = { kind: "holds" };
const violates: Expectation = {
  kind: "violates",
  finding: "table-vanished",
  claim: "SD-2",
  withinSeeds: 5,
  also: ["table-stale"],
};

interface Circumstances {
  readonly whole?: boolean;
  readonly firstSeed?: number;
}

function countsOf(runs: readonly CountedRun[]): Counts {
  const tally = new Tally();
  for (const one of runs) tally.add(one);
  return tally.counts;
}

function judged(
  expectation: Expectation,
  runs: readonly CountedRun[],
  circumstances: Circumstances = {},
): ExpectationJudgement {
  return judgeCounts(countsOf(runs), { expectation, firstSeed: 1, whole: true, ...circumstances });
}

const many = (count: number, verdict: CountedRun["verdict"] = "holds", from = 1): CountedRun[] =>
  Array.from({ length: count }, (_, index) => run(from + index, verdict));

describe("a mode that must be tested in certain situations", () => {
  const meets = {
    withinSeeds: 10,
    situations: [
      { metric: "often", share: 0.5 },
      { metric: "ever", share: 0 },
    ],
  };
  const judgedWith = (seeds: number, shown: Readonly<Record<string, number>>, whole = true) =>
    judgeCounts(countsOf(many(seeds)), {
      expectation: { kind: "holds", meets },
      firstSeed: 1,
      whole,
      shown: (metric) => shown[metric] ?? 0,
    });

  test("is missed if one of them is too rare, however well the runs went", () => {
    expect(judgedWith(11, { often: 6, ever: 1 })).toEqual({ agreement: "met", problems: [] });
    expect(judgedWith(11, { often: 5 })).toEqual({
      agreement: "missed",
      problems: [
        { kind: "situation-missing", metric: "often", runs: 5, needed: 6 },
        { kind: "situation-missing", metric: "ever", runs: 0, needed: 1 },
      ],
    });
  });

  test("is not missed after few seeds, or in a single shard", () => {
    expect(judgedWith(9, {}).agreement).toBe("met");
    expect(judgedWith(11, {}, false).agreement).toBe("met");
  });
});

describe("an expected violation", () => {
  test("is met if it occurs within the given number of seeds", () => {
    expect(judged(violates, [violating(5, vanished)])).toEqual({ agreement: "met", problems: [] });
  });

  test("is missed after enough seeds without it, and undecided before", () => {
    expect(judged(violates, many(5))).toEqual({
      agreement: "missed",
      problems: [{ kind: "not-found", finding: "table-vanished", claim: "SD-2", withinSeeds: 5 }],
    });
    expect(judged(violates, many(2))).toEqual({
      agreement: "undecided",
      problems: [{ kind: "too-few-seeds", seeds: 2, needed: 5 }],
    });
  });

  test("is missed if it occurs too late, counted from the first seed of the run", () => {
    const late = [...many(9), violating(10, vanished)];
    expect(judged(violates, late).agreement).toBe("missed");
    expect(judged(violates, [violating(10, vanished)], { firstSeed: 7 }).agreement).toBe("met");
  });

  test("is undecided if a single shard did not find it", () => {
    expect(judged(violates, many(50), { whole: false })).toEqual({
      agreement: "undecided",
      problems: [{ kind: "one-shard-only" }],
    });
    expect(judged(violates, [violating(2, vanished)], { whole: false }).agreement).toBe("met");
  });

  test("is missed if an unforeseen finding occurs too, even in a single shard", () => {
    for (const whole of [true, false]) {
      const { agreement, problems } = judged(violates, [violating(1, vanished, stale)], { whole });
      expect(agreement).toBe("missed");
      expect(problems).toEqual([
        { kind: "unforeseen-finding", finding: "stale-version", claim: "SD-3", seeds: 1, smallestSeed: 1 },
      ]);
    }
  });
});

describe("an expectation that everything holds", () => {
  test("is met if all runs hold, missed after a violation, and undecided without runs", () => {
    expect(judged(holds, [holding(1)]).agreement).toBe("met");
    expect(judged(holds, [violating(1, vanished)]).agreement).toBe("missed");
    expect(judged(holds, []).agreement).toBe("undecided");
    expect(judged(holds, [], { whole: false }).problems).toEqual([{ kind: "one-shard-only" }]);
  });

  test("is undecided while some runs have no verdict", () => {
    expect(judged(holds, [...many(30), run(31, "unknown")])).toEqual({
      agreement: "undecided",
      problems: [{ kind: "unknown-verdicts", runs: 1 }],
    });
  });

  test("is missed if a run could not be judged", () => {
    expect(judged(holds, [run(1, "failed")])).toEqual({
      agreement: "missed",
      problems: [{ kind: "failed-runs", runs: 1 }],
    });
  });
});

/** Runs with planned faults. `struck` returns how many faults of a class hit in a run. */
function faulty(runs: number, planned: Record<string, number>, injected: (run: number, name: string) => number) {
  return many(runs).map((one, index) => ({
    ...one,
    faults: Object.entries(planned).map(([name, count]) => ({
      class: name,
      planned: count,
      fired: injected(index, name),
    })),
  }));
}

describe("faults that never hit", () => {
  test("do not matter if others hit, but are reported once enough were planned", () => {
    // As in 20 seeds of failover on raft:read-index, where 3 full disks were planned and none made a difference.
    const runs = faulty(40, { kill: 1, "disk-full": 1 }, (_, name) => (name === "kill" ? 1 : 0));
    for (const seeds of [1, 19, 20, 29, 30, 40]) {
      expect(judged(holds, runs.slice(0, seeds))).toEqual({ agreement: "met", problems: [] });
    }
    const named = (seeds: number) => untestedFaults(countsOf(runs.slice(0, seeds)));
    expect(named(29)).toEqual([]);
    expect(named(30)).toEqual([{ class: "disk-full", planned: 30, fired: 0 }]);
  });

  test("leave the result undecided if no fault is injected, and the report says how many seeds are needed", () => {
    const runs = faulty(20, { kill: 2 }, () => 0);
    expect(judged(holds, runs.slice(0, 5))).toEqual({
      agreement: "undecided",
      problems: [
        { kind: "fault-never-fired", class: "kill", planned: 10 },
        { kind: "too-few-seeds", seeds: 5, needed: 15 },
      ],
    });
    // More seeds would not help.
    expect(judged(holds, runs)).toEqual({
      agreement: "undecided",
      problems: [{ kind: "fault-never-fired", class: "kill", planned: 40 }],
    });
  });

  test("with more seeds, the result can only change from undecided to met", () => {
    const injection = fc.constantFrom(0, 0, 0, 1);
    const each = fc.record({ kill: injection, partition: injection, wipe: injection });
    fc.assert(
      fc.property(fc.array(each, { minLength: 1, maxLength: 60 }), (injections) => {
        const runs = faulty(injections.length, { kill: 1, partition: 1, wipe: 1 }, (index, name) =>
          Number(injections[index]?.[name as "kill"]),
        );
        const agreements = runs.map((_, index) => judged(holds, runs.slice(0, index + 1)).agreement);
        const first = agreements.indexOf("met");
        expect(agreements.slice(0, Math.max(0, first)).every((agreement) => agreement === "undecided")).toBe(true);
        if (first >= 0) expect(new Set(agreements.slice(first))).toEqual(new Set(["met"]));
        expect(first >= 0).toBe(injections.some((run) => Object.values(run).includes(1)));
      }),
      { seed: 14, numRuns: 200 },
    );
  });

  test("do not matter if an expected violation was found", () => {
    const runs = faulty(20, { kill: 2 }, () => 0);
    expect(judged(violates, [violating(1, vanished), ...runs.slice(1)]).agreement).toBe("met");
  });

  test("are not judged in a single shard", () => {
    expect(
      judged(
        holds,
        faulty(20, { kill: 2 }, () => 0),
        { whole: false },
      ),
    ).toEqual({
      agreement: "undecided",
      problems: [{ kind: "one-shard-only" }],
    });
  });
});

describe("excused runs", () => {
  const excused = (count: number, of: number) => [...many(of - count), ...many(count, "excused", of - count + 1)];

  test("are too many only if their share certainly exceeds 5 %", () => {
    // 2 of 20 are 10 %, but the true share may be as low as 1 %.
    for (const [count, of] of [
      [1, 2],
      [2, 20],
      [4, 20],
      [6, 100],
      [12, 100],
      [60, 1000],
    ] as const) {
      expect([count, of, judged(holds, excused(count, of)).agreement]).toEqual([count, of, "met"]);
    }
    for (const [count, of] of [
      [1, 1],
      [5, 20],
      [15, 100],
      [80, 1000],
    ] as const) {
      expect(judged(holds, excused(count, of))).toEqual({
        agreement: "undecided",
        problems: [{ kind: "too-many-excused", excused: count, seeds: of }],
      });
    }
  });

  test("are not judged in a single shard", () => {
    expect(judged(holds, excused(5, 20), { whole: false }).problems).toEqual([{ kind: "one-shard-only" }]);
  });
});

test("a mode that should hold except for a known flaw may show that flaw, and no other", () => {
  const expectation: Expectation = { kind: "holds", except: [vanished.kind] };
  const agreements = [holding(2), violating(2, vanished), violating(2, stale)].map(
    (second) => judged(expectation, [holding(1), second]).agreement,
  );
  expect(agreements).toEqual(["met", "met", "missed"]);
});
