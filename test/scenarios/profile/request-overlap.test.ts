import { expect, test } from "vitest";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { MILLISECOND } from "../../../scenarios/kit.ts";
import { OverlapWatch } from "../../../scenarios/profile/request-overlap.ts";

/** Watches a native node that reads a request and syncs. `meanwhile` happens during the sync. */
function watchSync(meanwhile?: (watch: OverlapWatch) => void): OverlapWatch {
  const watch = new OverlapWatch();
  read(watch, "n0");
  watch.noteStep({ call: "fsync", edge: "begins" }, "n0");
  meanwhile?.(watch);
  watch.noteStep({ call: "fsync", edge: "ends" }, "n0");
  read(watch, "n0");
  return watch;
}

function read(watch: OverlapWatch, node: string): void {
  watch.noteSystemCall(node, { kind: "end", thread: 2, name: "read", text: "" });
}

function answer(from: number, to: number, node = "n0") {
  return { outcome: "ok", invoked: from * MILLISECOND, completed: to * MILLISECOND, node } as RecordedOperation;
}

test("requests overlap if a node takes input or uses its disk during its own sync", () => {
  expect(watchSync().judge([])).toBe(false);
  expect(watchSync((watch) => read(watch, "n1")).judge([])).toBe(false);
  expect(watchSync((watch) => read(watch, "n0")).judge([])).toBe(true);
  expect(watchSync((watch) => watch.noteStep({ call: "pwrite", edge: "begins" }, "n0")).judge([])).toBe(true);
});

test("requests overlap if the same node answers a later one clearly ahead of an earlier one", () => {
  const judge = (later: RecordedOperation) => watchSync().judge([answer(0, 20), later]);
  expect([answer(5, 10), answer(5, 19.9), answer(5, 30), answer(5, 10, "n1")].map(judge)).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test("a run without a sync rules nothing out", () => {
  const watch = new OverlapWatch();
  read(watch, "n0");
  expect(watch.judge([answer(0, 1), answer(5, 6)])).toBeUndefined();
});
