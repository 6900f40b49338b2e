import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import type { Evidence } from "../../../../runs/judge/evidence.ts";
import { findHandlerPanic } from "../../../../runs/judge/errors/panics.ts";

/** The disk fails a call after 1 s, and a handler panics after 9 s. */
function countFindings(writtenAt: number, keepsRunning = false): number {
  const evidence = {
    topology: { faultModel: { keepsRunning } },
    excuse: "nothing",
    operations: [{ node: "n0", readOnly: false, outcome: "ok", invoked: writtenAt, completed: writtenAt + 1 }],
    observed: [{ host: "n0", time: 9 * SECOND, data: { kind: "handler-panicked", error: "nil map", frames: "" } }],
    findDiskError: () => SECOND,
  };
  return findHandlerPanic(evidence as unknown as Evidence).length;
}

test("a disk error excuses a panic only until the server has acknowledged another change", () => {
  expect(countFindings(0)).toBe(0);
  expect(countFindings(5 * SECOND)).toBe(1);
});

test("a disk error excuses no panic of a server that promises to keep running", () => {
  expect(countFindings(0, true)).toBe(1);
});

test("a panic does not hide a later one in another function", () => {
  const observed = ["main.put (kv.go:7)", "main.put (kv.go:9)", "main.scan (kv.go:20)"].map((stack, time) => ({
    host: "n0",
    time,
    data: { kind: "handler-panicked", error: "nil map", frames: stack, stack },
  }));
  expect(findHandlerPanic({ observed } as unknown as Evidence).map(({ time }) => time)).toEqual([0, 2]);
});
