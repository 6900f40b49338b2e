import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { fullLoad } from "../../../runs/load/load.ts";
import type { MeasuredRun } from "../../../runs/metrics/metric.ts";
import { returnOfWrites } from "../../../runs/metrics/return-of-writes.ts";

test.each([
  ["while a write to another shard is still failing", 6_400, 8_300],
  ["after the last write was given up", 9_000, 9_001],
])("the outage covers all failed writes if quick writes begin %s", (_, quickFrom, expected) => {
  const failed = {
    outcome: "info",
    invoked: 6_300 * MILLISECOND,
    completed: Infinity,
    returned: { time: 8_300 * MILLISECOND },
  };
  const quick = Array.from({ length: 10 }, (_each, at) => {
    const invoked = (quickFrom + at) * MILLISECOND;
    return { outcome: "ok", invoked, completed: invoked + MILLISECOND };
  });
  const load = fullLoad({ rate: 10, duration: 10 * SECOND, retry: 2 * SECOND });
  const run: unknown = { load, operations: [failed, ...quick], strikes: [{ from: 0 }] };
  const values: number[] = [];
  returnOfWrites.measure(run as MeasuredRun, (_metric, value) => void values.push(value));
  expect(values).toEqual([expected * MILLISECOND]);
});
