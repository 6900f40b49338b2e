import { expect, test } from "vitest";
import { firstDifference } from "../../../report/timeline/first-difference.ts";
import type { RecordedOperation } from "../../../runs/operation-log.ts";

const read = (process: number, invoked: number, value: string | null): RecordedOperation => ({
  index: 0,
  process,
  op: "read",
  f: "read",
  readOnly: true,
  by: "client",
  workload: "register",
  role: "primary",
  fresh: undefined,
  sync: undefined,
  returned: undefined,
  key: "k1",
  input: undefined,
  value,
  outcome: "ok",
  invoked,
  completed: invoked + 1,
  start: 0,
  end: 1,
  error: undefined,
  node: "n1",
  position: undefined,
});

test("two runs differ at the first step that ended differently, whenever it happened", () => {
  const one = [read(1, 10, "a"), read(2, 20, "b"), read(1, 30, "c")];
  const other = [read(1, 11, "a"), read(1, 25, "x"), read(2, 90, "y")];
  expect(firstDifference(one, other)).toEqual({ one: one[1], other: other[2] });
  expect(firstDifference(one, one)).toBeUndefined();
});

test("a step that a client never came to is a difference", () => {
  const one = [read(1, 10, "a"), read(1, 30, "c")];
  expect(firstDifference(one, one.slice(0, 1))).toEqual({ one: one[1], other: undefined });
  expect(firstDifference(one.slice(0, 1), one)).toEqual({ one: undefined, other: one[1] });
});
