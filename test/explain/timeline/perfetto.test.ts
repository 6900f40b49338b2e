import { expect, test } from "vitest";
import { buildLanes } from "../../../explain/timeline/lanes.ts";
import { glyphLabel } from "../../../explain/timeline/glyph-label.ts";
import { perfettoTrace } from "../../../explain/timeline/perfetto.ts";
import { traceOf } from "../support/trace-of.ts";

test("operations become bars of their client's process, with times in microseconds", () => {
  const records = traceOf([
    ["alice", "client-invoked", { process: 1, op: "write", key: "k1", value: "new" }],
    ["alice", "client-answered", { process: 1, op: "write", key: "k1", value: "new", node: "n1" }],
    ["alice", "message-sent", { from: "alice", to: "n1", packet: "data", number: 1, name: "read k1" }],
  ]);
  const lanes = buildLanes(records, { nodes: ["n1"], disks: [], clients: ["alice"] });
  const { traceEvents } = perfettoTrace(records, lanes, (begin, end) => glyphLabel(begin, "en", end));
  const client = traceEvents.find((event) => event.ph === "M" && event.args.name === "alice");
  const [called = 0, answered = 0] = records.map(({ time }) => time);
  expect(traceEvents.find(({ ph }) => ph === "X")).toMatchObject({
    name: "write k1 = new ✔ by n1",
    pid: client?.pid,
    ts: called / 1000,
    dur: (answered - called) / 1000,
  });
  expect(traceEvents.at(-1)).toMatchObject({ ph: "I", name: "read k1", pid: client?.pid });
});

test("operations of one machine that overlap get different threads, and a later one takes the first again", () => {
  const read = { op: "read", key: "k1" };
  const records = traceOf([
    ["alice", "client-invoked", { process: 1, ...read }],
    ["alice", "client-invoked", { process: 2, ...read }],
    ["alice", "client-answered", { process: 1, ...read }],
    ["alice", "client-answered", { process: 2, ...read }],
    ["alice", "client-invoked", { process: 1, ...read }],
    ["alice", "client-answered", { process: 1, ...read }],
  ]);
  const lanes = buildLanes(records, { nodes: [], disks: [], clients: ["alice"] });
  const { traceEvents } = perfettoTrace(records, lanes, () => "");
  expect(traceEvents.flatMap((event) => (event.ph === "X" ? event.tid : []))).toEqual([1, 2, 1]);
});
