// @module-tag slow
import { describe, expect, test } from "vitest";
import type { Operation } from "../../../checkers/history.ts";
import type { ConsistencyModel } from "../../../checkers/transactions/consistency-model.ts";
import { checkListAppend } from "../../../checkers/transactions/list-append.ts";
import {
  precedes,
  randomHistory,
  serializable,
  sessionPrecedes,
  snapshotIsolated,
  type Store,
} from "./random-transactions.ts";

const lists: Store = {
  write: "append",
  empty: [],
  after: (list, element) => [...((list ?? []) as number[]), element],
  wrong: (list, draw) => (draw(2) === 0 ? (list as number[]).slice(0, -1) : (list as number[]).toReversed()),
};

describe("list-append compared with brute force", () => {
  const orders: [ConsistencyModel, (a: Operation, b: Operation) => boolean][] = [
    ["serializable", () => false],
    ["strong-session-serializable", sessionPrecedes],
    ["strict-serializable", precedes],
  ];
  for (const [model, mustPrecede] of orders) {
    test(`decides for 2,000 histories whether they are ${model}, if a final read returns everything`, () => {
      const tally = { valid: 0, invalid: 0, unknown: 0 };
      for (let seed = 1; seed <= 2_000; seed++) {
        const history = randomHistory(lists, seed);
        const { verdict, violations } = checkListAppend(history, { model });
        const expected = serializable(lists, history, mustPrecede) ? "valid" : "invalid";
        if (verdict !== expected) {
          expect.fail(`seed ${seed}: ${verdict}, not ${expected}: ${JSON.stringify({ history, violations }, null, 1)}`);
        }
        tally[verdict]++;
      }
      expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(400);
    });
  }

  test("decides for 2,000 histories whether they satisfy snapshot isolation", () => {
    const tally = { valid: 0, invalid: 0, unknown: 0 };
    for (let seed = 1; seed <= 2_000; seed++) {
      const history = randomHistory(lists, seed);
      const { verdict, violations } = checkListAppend(history, { model: "snapshot-isolation" });
      const expected = snapshotIsolated(lists, history) ? "valid" : "invalid";
      if (verdict !== expected) {
        expect.fail(`seed ${seed}: ${verdict}, not ${expected}: ${JSON.stringify({ history, violations }, null, 1)}`);
      }
      tally[verdict]++;
    }
    expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(400);
  });

  test("accepts every serializable history, even if some appends were never read", () => {
    const tally = { valid: 0, invalid: 0, unknown: 0 };
    for (let seed = 1; seed <= 2_000; seed++) {
      const history = randomHistory(lists, seed).slice(0, -1);
      const { verdict, violations } = checkListAppend(history);
      if (verdict === "invalid" && serializable(lists, history, precedes)) {
        expect.fail(`seed ${seed}: ${JSON.stringify({ history, violations }, null, 1)}`);
      }
      tally[verdict]++;
    }
    expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(360);
  });
});
