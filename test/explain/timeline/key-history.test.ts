import { expect, test } from "vitest";
import { keyHistory } from "../../../explain/timeline/key-history.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { traceOf } from "../support/trace-of.ts";

const records = traceOf([
  ["alice", "client-invoked", { process: 1, op: "write", key: "k1", value: "new" }],
  ["bob", "client-invoked", { process: 2, op: "read", key: "k1" }],
  ["alice", "client-answered", { process: 1, op: "write", key: "k1", value: "new" }],
  ["bob", "client-invoked", { process: 3, op: "read", key: "k2" }],
  ["bob", "client-answered", { process: 2, op: "read", key: "k1" }],
  ["bob", "client-refused", { process: 3, op: "read", key: "k2", code: "timeout" }],
  ["carol", "client-invoked", { process: 4, op: "read", key: "k1" }],
  ["carol", "client-answered", { process: 4, op: "read", key: "k1", value: "new" }],
]);

test("the history of a key ends with the operation in question, and leaves out other keys", () => {
  const ranks = (at: number, max = 9) =>
    keyHistory(records, records[at] as TraceRecord, max).map(({ called, ended }) => [called.index, ended.index]);
  expect(ranks(4)).toEqual([
    [0, 2],
    [1, 4],
  ]);
  expect(ranks(7, 1)).toEqual([[6, 7]]);
});
