import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { fullLoad } from "../../../runs/load/load.ts";
import type { MeasuredRun } from "../../../runs/metrics/metric.ts";
import { returnOfWrites } from "../../../runs/metrics/return-of-writes.ts";

/** Measures the writes of a load whose clients spend half a second on an attempt, after a fault at time 0. */
function measure(operations: readonly object[], failedAttempts: readonly object[] = []): number[] {
  const load = fullLoad({ rate: 10, duration: 10 * SECOND, retry: 2 * SECOND });
  const run: unknown = { load, operations, all: [...failedAttempts, ...operations], injections: [{ from: 0 }] };
  const values: number[] = [];
  returnOfWrites.measure(run as MeasuredRun, (_metric, value) => void values.push(value));
  return values;
}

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
  expect(measure([failed, ...quick])).toEqual([expected * MILLISECOND]);
});

test.each([
  ["no write is repeated", [], 0],
  ["the first writes succeed at their second attempt", [0, 1], 400],
  ["a client finds the new primary much later", [0, 9], 400],
])("if all writes are quick and %s, the outage ends with the first repeated one", (_, repeated, expected) => {
  const writes = Array.from({ length: 10 }, (_each, at) => {
    const invoked = at * 100 * MILLISECOND;
    return { outcome: "ok", invoked, completed: invoked + 400 * MILLISECOND, request: { due: invoked } };
  });
  const failedAttempts = repeated.map((at) => ({ outcome: "info", request: writes[at].request }));
  expect(measure(writes, failedAttempts)).toEqual([expected * MILLISECOND]);
});
