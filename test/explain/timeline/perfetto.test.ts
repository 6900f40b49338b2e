import { expect, test } from "vitest";
import { findOutages } from "../../../explain/facts/lifetimes.ts";
import type { Language } from "../../../messages/render.ts";
import { perfettoTrace } from "../../../explain/timeline/perfetto.ts";
import { traceOf } from "../support/trace-of.ts";

const machines = { nodes: ["n1"], disks: ["disk"], clients: ["alice"] };

test("operations become bars of their client's process, with times in microseconds", () => {
  const records = traceOf([
    ["alice", "client-invoked", { process: 1, op: "write", key: "k1", value: "new" }],
    ["alice", "client-answered", { process: 1, op: "write", key: "k1", value: "new", node: "n1" }],
    ["alice", "message-sent", { from: "alice", to: "n1", packet: "data", number: 1, name: "read k1" }],
  ]);
  const { traceEvents } = perfettoTrace({ records, machines }, [], "en");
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
  const { traceEvents } = perfettoTrace({ records, machines }, [], "en");
  expect(traceEvents.flatMap((event) => (event.ph === "X" ? event.tid : []))).toEqual([1, 2, 1]);
});

test("each mark is in the process that it is about", () => {
  const records = traceOf([
    ["n1", "flush-started", { database: "/db", file: 4 }],
    ["disk", "file-unlinked", { path: "/db/1.sst" }],
    ["n1", "get-failed", { key: "k" }],
    ["n1", "flush-finished", { database: "/db", file: 4 }],
    ["n1", "table-opened", { database: "/db", file: 4 }],
    ["n1", "message-dropped", { from: "n1", to: "n2", number: 1 }],
    ["stranger", "node-ready", {}],
    ["n1", "fault-began", { fault: "kill" }],
    ["n1", "host-killed", {}],
    ["n1", "host-started", {}],
  ]);
  const { traceEvents } = perfettoTrace({ records, machines }, findOutages(records), "en");
  const lanes = traceEvents.flatMap((event) => (event.ph === "M" ? event.args.name : []));
  expect(lanes).toEqual(["faults", "alice", "n1", "n1 lsm", "disk", "network"]);
  expect(
    traceEvents.flatMap((event) => (event.ph === "M" ? [] : [[lanes[event.pid - 1], event.cat, event.ph]])),
  ).toEqual([
    ["n1 lsm", "flush-started", "X"],
    ["disk", "file-unlinked", "I"],
    ["n1", "get-failed", "I"],
    ["n1 lsm", "table-opened", "I"],
    ["network", "message-dropped", "I"],
    ["faults", "fault-began", "X"],
    ["n1", "host-killed", "X"],
    ["n1", "host-started", "I"],
  ]);
});

test("the names of operations and faults are translated", () => {
  const records = traceOf([
    ["alice", "client-invoked", { op: "write", key: "k1" }],
    ["n1", "fault-began", { fault: "pause" }],
  ]);
  const listNames = (language: Language): string[] =>
    perfettoTrace({ records, machines }, [], language).traceEvents.flatMap(({ ph, name }) => (ph === "M" ? [] : name));
  expect(listNames("en")).toEqual(["write k1", "pause · n1"]);
  expect(listNames("zh-CN")).toEqual(["写 k1", "暂停 · n1"]);
});
