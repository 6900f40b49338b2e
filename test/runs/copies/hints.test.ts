import { expect, test } from "vitest";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Copy } from "../../../runs/copies/copy-watch.ts";
import { HintFinder } from "../../../runs/copies/hints.ts";

const FAILOVER = 1_000;
const LOGS = { a: {}, b: {}, c: {} };
type Node = keyof typeof LOGS;

const write = (label: string, invoked: number, key = label) =>
  ({ op: "write", key, input: label, outcome: "ok", invoked, completed: invoked + 10 }) as RecordedOperation;
const copy = (label: string, node: Node, written: number, changes: Partial<Copy> = {}) =>
  ({ label, node, file: LOGS[node], written, synced: written + 1, destroyed: Infinity, ...changes }) as Copy;
const onAll = (label: string, written: number) => (["a", "b", "c"] as const).map((node) => copy(label, node, written));

function findHints(operations: RecordedOperation[], copies: Copy[], powerLosses = 3) {
  const sorted = [...onAll("first", 1), ...copies].toSorted((a, b) => a.written - b.written);
  const run = { operations: [write("first", 0), ...operations], copies: sorted, powerLosses };
  return new HintFinder({ ...run, end: 10_000, failover: FAILOVER }).findBest();
}

test("a value that a majority has synced is no hint, although the last node gets it late", () => {
  expect(findHints([write("x", 100)], [copy("x", "a", 101), copy("x", "b", 102), copy("x", "c", 900)])).toEqual([]);
});

test("a copy that is not synced at the acknowledgement counts only if the design tolerates no power loss", () => {
  const copies = [copy("x", "a", 101), copy("x", "b", 102, { synced: 500 })];
  expect(findHints([write("x", 100)], copies, 1)).toMatchObject([
    { kind: "few", time: 110, holders: ["a"], unsynced: ["b"], lacking: ["c"] },
  ]);
  expect(findHints([write("x", 100)], copies, 0)).toEqual([]);
});

test("a dropped copy is followed up just before the node gets it again, unless its key has been overwritten", () => {
  const copies = [
    copy("x", "a", 101),
    copy("x", "b", 102, { destroyed: 300 }),
    copy("x", "b", 400, { file: {} } as Copy),
  ];
  expect(findHints([write("x", 100)], copies)).toMatchObject([{ kind: "dropped", time: 399, holders: ["a"] }]);
  expect(findHints([write("x", 100), write("y", 200, "x")], copies)).toEqual([]);
});

test("a compaction that moves a value to another file drops nothing", () => {
  const moved = [copy("x", "c", 103, { destroyed: 300 }), copy("x", "c", 200, { file: {} } as Copy)];
  expect(findHints([write("x", 100)], [copy("x", "a", 101), copy("x", "b", 102), ...moved])).toEqual([]);
});

test("a node that has a later value but not an earlier one has a gap", () => {
  const copies = [copy("x", "a", 101), copy("x", "b", 102), ...onAll("y", 201)];
  expect(findHints([write("x", 100), write("y", 200)], copies)).toMatchObject([
    { kind: "gap", time: 201 + FAILOVER / 2, lacking: ["c"], holders: ["b", "a"] },
  ]);
});

test("a follower whose log gets an old entry again has given up the later ones, unless its leader has repeated that entry", () => {
  const [operations, copies] = [
    [write("x", 100), write("y", 200)],
    [...onAll("x", 101), ...onAll("y", 201)],
  ];
  expect(findHints(operations, [...copies, copy("x", "b", 300)])).toMatchObject([
    { kind: "dropped", write: { key: "y" }, lacking: ["b"] },
  ]);
  expect(findHints(operations, [...copies, ...onAll("x", 300)])).toEqual([]);
});
