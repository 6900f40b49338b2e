import { describe, expect, test } from "vitest";
import { chinese } from "../../../report/messages/chinese.ts";
import { glyphLabel } from "../../../report/timeline/glyph-label.ts";
import { render, type Language } from "../../../report/messages/render.ts";
import { messageOf } from "../../../report/timeline/record-message.ts";
import { traceOf } from "../support/trace-of.ts";

describe("the description of an event", () => {
  test.each([
    [{ kind: "flush-finished", file: 7 }, "flush → 000007.sst"],
    [{ kind: "message-sent", packet: "data", to: "n1", bytes: 92 }, "sends data to n1, 92 bytes"],
    [
      { kind: "message-dropped", packet: "data", from: "n1", to: "n2", number: 3, cause: "rule" },
      "data from n1 to n2 is lost: rule",
    ],
    [{ kind: "message-dropped", from: "n2", reason: "unexpected" }, "ignores a message from n2: unexpected"],
    [{ kind: "stat-failed", path: "/db/x", code: "ENOENT", injected: false, applied: false }, "stat x: ENOENT"],
    [{ kind: "close-failed", path: "/db/x", code: "EBADF", injected: false, applied: false }, "close x: EBADF"],
    [{ kind: "membership-changed", voters: "a b", learners: "" }, "voters: a, b; learners: –"],
    [{ kind: "unheard-of", a: 1, b: true }, "unheard-of a=1 b=true"],
  ])("%o", (event, text) => {
    expect(render(messageOf(event))).toBe(text);
  });

  test("is translated", () => {
    expect(render(messageOf({ kind: "disk-stalled", disk: "n1" }), "zh-CN")).toBe(chinese["trace-disk-stalled"]);
  });
});

test("bars are labelled with names and numbers, and faults are translated", () => {
  const trace = traceOf([
    ["c1", "client-invoked", { op: "write", key: "k1" }],
    ["n1", "compaction-started", { inputs: "4,6", outputLevel: 1 }],
    ["n1", "fault-began", { fault: "pause" }],
    ["n1", "node-ready", {}],
  ]);
  const labels = (language: Language): string[] => trace.map((record) => glyphLabel(record, language));
  expect(labels("en")).toEqual(["write k1", "4,6 → L1", "pause · n1", ""]);
  expect(labels("zh-CN")).toEqual(["write k1", "4,6 → L1", "暂停 · n1", ""]);
});
