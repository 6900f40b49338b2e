// @module-tag slow
import { describe, expect, test } from "vitest";
import type { HistoryEntry } from "../../../checkers/history.ts";
import { checkLinearizable } from "../../../checkers/linearizability/check-linearizable.ts";
import { LINEARIZABILITY_MODELS } from "../../../checkers/linearizability/model.ts";
import { generateHistory } from "../support/generated-histories.ts";
import { done, history, type Line } from "./histories.ts";

/**
 * Creates concurrent additions of different amounts, and a read of a sum that can be checked only by trying
 * combinations.
 */
function hardCounter(adds: number, key?: string): HistoryEntry[] {
  const lines: Line[] = [];
  for (let at = 0; at < adds; at++) lines.push([at, "invoke", "add", 2 * (1_000 + at * at), key]);
  lines.push([adds, "invoke", "read", undefined, key], [adds, "ok", "read", 1_000 * adds + 1, key]);
  for (let at = 0; at < adds; at++) lines.push([at, "ok", "add", 2 * (1_000 + at * at), key]);
  return history(...lines);
}

describe("limits", () => {
  test("runs out of steps: the verdict is unknown, with the longest linearization found", () => {
    const result = checkLinearizable(hardCounter(40), "counter", { steps: 5_000 });
    expect(result.verdict).toBe("unknown");
    expect(result.violations).toEqual([]);
    expect(result.steps).toBeLessThanOrEqual(5_001);
    expect(result.undecided).toBe(1);
    expect(result.longest[0]?.verdict).toBe("unknown");
    expect(result.longest[0]?.order.length).toBeGreaterThan(0);
    expect(result.longest[0]?.unplaced).toEqual([40]);
    expect(result.unknown).toEqual({
      id: "linearizability-out-of-steps",
      params: { undecided: 1, partitions: 1, limit: 5_000 },
    });
  });

  test("runs out of memory: the verdict is unknown", () => {
    const result = checkLinearizable(hardCounter(40), "counter", { bytes: 2 ** 20 });
    expect(result.verdict).toBe("unknown");
    expect(result.unknown).toEqual({
      id: "linearizability-out-of-memory",
      params: { undecided: 1, partitions: 1, limit: 2 ** 20 },
    });
  });

  test("finds a violation on one key although another key is hard, and then stops", () => {
    const wrong: Line[] = [
      [100, "invoke", "read", undefined, "wrong"],
      [100, "ok", "read", -1, "wrong"],
    ];
    const result = checkLinearizable([...hardCounter(40, "hard"), ...history(...wrong)], "counter");
    expect([result.verdict, result.undecided, result.unknown]).toEqual(["invalid", 1, undefined]);
    expect(result.violations.map(({ operations }) => operations)).toEqual([[41]]);
    expect(result.longest.map(({ key, verdict }) => [key, verdict])).toEqual([
      ["hard", "unknown"],
      ["wrong", "invalid"],
    ]);
    expect(result.steps).toBeLessThan(100_000);
  });

  test("an empty history is linearizable", () => {
    for (const model of LINEARIZABILITY_MODELS) expect(checkLinearizable([], model).verdict).toBe("valid");
  });

  test("visits the same configurations every time", () => {
    for (const bad of [false, true]) {
      for (const model of ["register", "cas-register", "kv", "queue", "stack", "set", "counter"] as const) {
        const shape = { model, keys: 3, operations: 60, processes: 5, values: 4, unknown: 0.05, bad };
        const entries = generateHistory(shape, 7);
        expect(checkLinearizable(entries, model)).toEqual(checkLinearizable(entries, model));
      }
    }
  });
});

describe("large histories", () => {
  test("checks 60,000 operations over many keys", () => {
    const shape = {
      model: "cas-register",
      keys: 300,
      operations: 20,
      processes: 4,
      values: 5,
      unknown: 0.01,
      bad: false,
    } as const;
    const few = generateHistory(shape, 1);
    const busiest = few.reduce((max, { process }) => Math.max(max, process), 0) + 1;
    const many = Array.from({ length: 10 }, (_, copy) =>
      few.map((entry) => ({ ...entry, process: entry.process + copy * busiest, key: `${entry.key ?? ""}-${copy}` })),
    ).flat();
    const result = checkLinearizable(many, "cas-register");
    expect([result.verdict, result.partitions]).toEqual(["valid", 3_000]);
  });

  test("checks 100,000 operations on one key", () => {
    const writes = Array.from({ length: 50_000 }, (_, at) => [
      ...done(0, "write", at % 10),
      ...done(1, "read", at % 10),
    ]);
    const entries = (lines: readonly Line[]) =>
      lines.map(([process, type, f, value], time): HistoryEntry => ({ process, type, f, key: undefined, value, time }));
    const stale = entries([...writes.flat(), ...done(1, "read", 3)]);
    // Only the last read is wrong, so all others are found valid.
    const { violations } = checkLinearizable(stale, "register");
    expect(violations.map(({ operations }) => operations[0])).toEqual([100_000]);
  });

  for (const [model, operations, processes] of [
    ["register", 1_000, 50],
    ["cas-register", 1_000, 50],
    ["kv", 1_000, 50],
    ["set", 1_000, 50],
    ["queue", 1_000, 20],
    ["stack", 1_000, 10],
  ] as const) {
    test(`${model}: checks ${operations} operations of ${processes} processes on one key, valid and invalid`, () => {
      const shape = { model, keys: 1, operations, processes, values: 0, unknown: 0 };
      const good = checkLinearizable(generateHistory({ ...shape, bad: false }, 1), model, { steps: 1_000_000 });
      expect(good.verdict).toBe("valid");
      const bad = checkLinearizable(generateHistory({ ...shape, bad: true }, 1), model, { steps: 1_000_000 });
      expect(bad.verdict).not.toBe("unknown");
    });
  }
});
