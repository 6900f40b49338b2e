import { expect, test } from "vitest";
import { greatestLag, lagAt, lagsOf } from "../../../explain/timeline/lag.ts";
import type { StateChange } from "../../../explain/timeline/state-change.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import type { NodeState } from "../../../topologies/topology.ts";

/** One record for each state, ten nanoseconds apart. */
function run(...seen: readonly (readonly [host: string, state: NodeState | undefined])[]) {
  const records = [...seen, seen[0]].map((_, index): TraceRecord => ({
    index,
    time: index * 10,
    host: "a",
    incarnation: 1,
    event: index,
    data: { kind: "x" },
  }));
  return { records, states: seen.map(([host, state], rank): StateChange => ({ rank, host, state })) };
}

const node = (role: NodeState["role"], applied: number, epoch = 1): NodeState => ({
  role,
  ready: true,
  fields: { applied, epoch },
});

test("a replica is behind from the moment at which the primary applied what it lacks", () => {
  const { records, states } = run(
    ["a", node("primary", 1)],
    ["b", node("replica", 1)],
    ["a", node("primary", 2)],
    ["a", node("primary", 3)],
    ["b", node("replica", 2)],
    ["b", node("replica", 3)],
  );
  const lags = lagsOf(records, states);
  expect([...lags.keys()]).toEqual(["b"]);
  const lag = lags.get("b");
  if (lag === undefined) throw new Error("b has no lag");
  // It lacks entry 2 from 20 on, then only entry 3, which the primary has had since 30.
  expect(records.map(({ index, time }) => lagAt(lag, index, time))).toEqual([0, 0, 0, 10, 10, 0, 0]);
  expect(greatestLag(lag, records)).toBe(20);
});

test("after a failover, nobody lacks what the new primary does not have, and the former primary is behind", () => {
  const { records, states } = run(
    ["a", node("primary", 5)],
    ["b", node("replica", 3)],
    ["b", node("primary", 3, 2)],
    ["b", node("primary", 6, 2)],
    ["a", node("primary", 5, 1)],
    ["a", undefined],
  );
  const lags = lagsOf(records, states);
  const lag = lags.get("a");
  if (lag === undefined) throw new Error("a has no lag");
  expect(records.map(({ index, time }) => lagAt(lag, index, time))).toEqual([0, 0, 0, 0, 10, 0, 0]);
  expect(lagAt(lags.get("b") ?? { ranks: [], since: [] }, 2, 20)).toBe(0);
});
