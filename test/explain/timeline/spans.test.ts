import { describe, expect, test } from "vitest";
import { hasTrait } from "../../../explain/facts/event-kinds.ts";
import { findSpans } from "../../../explain/timeline/spans.ts";
import { traceOf, type Told } from "../support/trace-of.ts";

/** Returns the spans of a trace as text, such as "flush 3-7", with the indexes of their records. */
function listSpans(told: readonly Told[]): string[] {
  return findSpans(traceOf(told)).map(({ kind, begin, end }) => `${kind} ${begin.index}-${end?.index ?? ""}`);
}

const OPERATION = { process: 0, op: "write", key: "k" };

describe("spans", () => {
  test("show operations from invocation to answer or refusal", () => {
    const spans = listSpans([
      ["c1", "client-invoked", OPERATION],
      ["c1", "client-answered", OPERATION],
      ["c1", "client-invoked", { ...OPERATION, op: "read" }],
      ["c1", "client-refused", { ...OPERATION, op: "read", code: "timeout" }],
      ["c1", "client-invoked", { ...OPERATION, op: "cas" }],
      ["c1", "client-refused", { ...OPERATION, op: "cas", code: "mismatch" }],
      ["c1", "client-invoked", OPERATION],
      ["n1", "node-ready", {}],
    ]);
    expect(spans).toEqual(["operation 0-1", "operation 2-3", "operation 4-5", "operation 6-"]);
  });

  test("show overlapping flushes, compactions and stalls separately", () => {
    const flush = (file: number): Told[2] => ({ database: "/db", file });
    const spans = listSpans([
      ["n1", "flush-started", flush(4)],
      ["n1", "compaction-started", { database: "/db", inputs: "1,2" }],
      ["n2", "flush-started", flush(4)],
      ["n1", "write-stall", { database: "/db", reason: "memtable" }],
      ["n1", "flush-finished", flush(4)],
      ["n1", "write-resumed", { database: "/db", reason: "memtable" }],
      ["n1", "compaction-finished", { database: "/db", inputs: "1,2" }],
      ["n2", "flush-finished", flush(4)],
    ]);
    expect(spans).toEqual(["flush 0-4", "compaction 1-6", "flush 2-7", "stall 3-5"]);
  });

  test("end flushes, compactions and stalls when their host goes down", () => {
    const spans = listSpans([
      ["n1", "flush-started", { database: "/db", file: 4 }],
      ["n2", "flush-started", { database: "/db", file: 4 }],
      ["n1", "write-stall", { database: "/db", reason: "memtable" }],
      ["n1", "host-lost-power", {}],
      ["n1", "host-started", {}],
      ["n1", "node-ready", {}],
    ]);
    expect(spans).toEqual(["flush 0-3", "flush 1-", "stall 2-3"]);
  });

  test("show overlapping faults separately", () => {
    const spans = listSpans([
      ["n1", "fault-began", { fault: "pause" }],
      ["n2", "fault-began", { fault: "pause" }],
      ["n1", "fault-ended", { fault: "pause" }],
      ["n1", "fault-began", { fault: "clog" }],
    ]);
    expect(spans).toEqual(["fault 0-2", "fault 1-", "fault 3-"]);
  });
});

test("an unknown kind of event is a failure by its ending, but a probe for a file is none", () => {
  expect(
    ["unheard-of", "thing-failed", "open-failed", "bit-rotted"].filter((kind) => hasTrait(kind, "failure")),
  ).toEqual(["thing-failed", "bit-rotted"]);
});
