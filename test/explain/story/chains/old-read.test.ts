import { expect, test } from "vitest";
import { findOldRead } from "../../../../explain/story/chains/old-read.ts";
import type { RecordedOperation } from "../../../../runs/clients/operation-log.ts";

/** Returns operations on one key, one after the other. A question mark stands for an unknown outcome. */
function historyOf(...lines: string[]): RecordedOperation[] {
  return lines.map((line, index) => {
    const [op, value = null] = line.replace("?", "").split(" ");
    const end = line.endsWith("?")
      ? { outcome: "info", completed: Infinity }
      : { outcome: "ok", completed: index + 0.5 };
    return { index, op, key: "k", input: value, value, invoked: index, ...end } as RecordedOperation;
  });
}

test("a deletion of unknown outcome that was read and then undone is the missed change, and no older write", () => {
  const history = historyOf("write v1", "delete", "write v2", "delete?", "read", "read v2");
  expect(findOldRead(history, [history[4]])).toEqual({ read: history[5], write: history[3], witness: history[4] });
});

test("a write of unknown outcome is older than a write that began after it was read", () => {
  const history = historyOf("write v1?", "read v1", "write v2", "read v1");
  expect(findOldRead(history, [history[3]])).toEqual({ read: history[3], write: history[2] });
});

test("a read that a change of unknown outcome explains is not outdated", () => {
  const history = historyOf("write v1?", "write v2", "read v1");
  expect(findOldRead(history, [history[2]])).toBeUndefined();
});
