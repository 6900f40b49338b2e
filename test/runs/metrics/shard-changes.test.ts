import { expect, test } from "vitest";
import { OVERLAPS, shardChanges } from "../../../runs/metrics/shard-changes.ts";

/** Measures a run in which only these events were traced: each at its time, with its data. */
function measured(events: readonly (readonly [time: number, data: Readonly<Record<string, unknown>>])[]) {
  const observed = events.map(([time, data]) => ({ time, host: "node-1", data }));
  const values = new Map<string, number>();
  shardChanges.measure({ observed, time: 100 } as never, (metric, value) => values.set(metric, value));
  return Object.fromEntries(values);
}

const began = (procedure: number, what: string) => ({ kind: "shard-change-began", procedure, what });
const ended = (procedure: number) => ({ kind: "shard-map-changed", procedure, phase: "done" });
const leads = { kind: "became-leader", group: 0 };

test("every pair of different changes has a metric", () => {
  expect(OVERLAPS.length).toBe((5 * 4) / 2);
});

test("changes overlap if one begins before the other has ended", () => {
  expect(
    measured([
      [1, began(1, "split")],
      [2, ended(1)],
      [3, began(2, "move")],
      [4, began(3, "merge")],
      [5, ended(2)],
      [6, ended(3)],
    ]),
  ).toEqual({
    overlaps: 1,
    "overlaps/merge+move": 1,
    "shard-changes/split": 1,
    "shard-changes/merge": 1,
    "shard-changes/move": 1,
  });
});

test("a change that is called off ends without being carried out", () => {
  const calledOff = { kind: "shard-map-changed", procedure: 1, phase: "called-off" };
  expect(
    measured([
      [1, began(1, "move")],
      [2, calledOff],
      [3, ended(1)],
      [4, began(2, "split")],
    ]),
  ).toEqual({ overlaps: 0 });
});

test("a new coordinator continues a change, and does not begin another one", () => {
  expect(
    measured([
      [1, leads],
      [2, began(1, "move")],
      [3, leads],
      [4, began(1, "move")],
      [5, { kind: "membership-changed", group: 2 }],
    ]),
  ).toEqual({ overlaps: 2, "overlaps/failover+move": 1, "overlaps/membership+move": 1 });
});

test("a run without changes of shards has no values", () => {
  expect(measured([[1, { kind: "became-leader" }]])).toEqual({});
});
