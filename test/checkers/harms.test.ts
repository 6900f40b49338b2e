import { describe, expect, test } from "vitest";
import { operationsOf, type HistoryEntry, type HistoryValue } from "../../checkers/history.ts";
import { findHarms, models, type CheckOptions, type HarmsResult, type HistoryModel } from "../../checkers/index.ts";

type Step = readonly [f: string, value: HistoryValue, end?: Partial<HistoryEntry>];

const FINAL = { final: true } as const;
const TIMED_OUT = { type: "info", error: "timeout" } as const;

/** Judges operations on one key that follow each other, each by a process of its own. */
function judged(steps: readonly Step[], options: CheckOptions = {}): HarmsResult {
  const entries = steps.flatMap(([f, value, end], process): HistoryEntry[] => {
    const common = { process, f, key: "k", time: 0 };
    return [
      { ...common, type: "invoke", value: f === "read" || f === "get" ? null : value },
      { ...common, type: "ok", value, ...end },
    ];
  });
  return findHarms(models.get("kv") as HistoryModel, operationsOf(entries), options);
}

const write = (value: HistoryValue, end: Partial<HistoryEntry> = {}): Step => ["write", value, end];
const read = (value: HistoryValue, end: Partial<HistoryEntry> = {}): Step => ["read", value, end];

test("a linearizable history has no harm", () => {
  expect(judged([write(1), read(1), write(2), read(2, FINAL)])).toMatchObject({ verdict: "valid", harms: [] });
});

describe("a write that the last read lacks", () => {
  test("is lost if that read is final, which then does not count as stale", () => {
    expect(judged([write(1), write(2), write(3), read(1, FINAL)]).harms).toEqual([
      { harm: "lost-writes", count: 2, operations: [1] },
    ]);
  });

  test("is only possibly lost without the mark", () => {
    expect(judged([write(1), write(2), write(3), read(1)]).harms).toEqual([
      { harm: "stale-reads", count: 1, operations: [3, 1], possiblyLost: 2 },
    ]);
  });

  test("is not lost if another final read has it", () => {
    expect(judged([write(1), write(2), read(2, FINAL), read(1, FINAL)]).harms).toEqual([
      { harm: "stale-reads", count: 1, operations: [3, 1] },
    ]);
  });

  test("is lost although a former primary showed it before the final read", () => {
    expect(judged([write(1), read(1), read(null, FINAL)]).harms).toMatchObject([{ harm: "lost-writes" }]);
  });
});

test("a stale read is no possible loss if a later read has the write", () => {
  expect(judged([write(1), read(null), read(1)]).harms).toEqual([
    { harm: "stale-reads", count: 1, operations: [1, 0] },
  ]);
});

test("a former primary that shows a write which timed out is blamed, and not its successor", () => {
  expect(judged([write(1, TIMED_OUT), read(1), read(null, FINAL)]).harms).toEqual([
    { harm: "wrong-answers", count: 1, operations: [1, 0] },
  ]);
});

test("a value that nobody wrote is a wrong answer, unless it is the initial one", () => {
  const steps = [read(7), write(1), read(7), read(1)];
  expect(judged(steps).harms).toMatchObject([{ harm: "wrong-answers", count: 2 }]);
  expect(judged(steps, { init: 7 }).harms).toMatchObject([{ harm: "stale-reads", count: 1 }]);
});

test("a compare-and-set that fits no order is a wrong answer", () => {
  expect(judged([write(1), ["cas", [2, 3]]]).harms).toEqual([{ harm: "wrong-answers", count: 1, operations: [1] }]);
});

test("the empty string of a get stands for a missing key", () => {
  const steps: Step[] = [
    ["get", ""],
    ["put", "a"],
    ["get", ""],
    ["get", "a"],
  ];
  expect(judged(steps).harms).toEqual([{ harm: "stale-reads", count: 1, operations: [2, 1] }]);
});

test("a key that is appended to gets a verdict, but no harm is guessed", () => {
  expect(judged([["append", "a"], ["append", "b"], read("a")])).toMatchObject({ verdict: "invalid", harms: [] });
});

test.each([
  ["table-missing", ["failed-reads"]],
  ["IO error: No such file or directory: While open a file for random read: db/000148.ldb", ["failed-reads"]],
  ["Corruption: block checksum mismatch", ["failed-reads"]],
  ["ESTALE", ["failed-reads"]],
  ["timeout", []],
  ["connect ENOENT /run/store.sock", []],
])("a read that fails with '%s' leaves the history valid, with the harms %j", (error, expected) => {
  const { verdict, harms } = judged([write(1), read(null, { type: "fail", error }), read(1)]);
  expect([verdict, harms.map(({ harm }) => harm)]).toEqual(["valid", expected]);
});
