import { expect, test } from "vitest";
import { sharedFiles } from "../../../runs/metrics/shared-files.ts";
import type { MeasuredRun } from "../../../runs/metrics/metric.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

const record = (time: number, host: string, data: TraceRecord["data"]): TraceRecord => ({
  index: time,
  time,
  host,
  incarnation: 1,
  event: time,
  data,
});

/** A read from a replica, or a write. */
const operation = (
  index: number,
  op: "read" | "write",
  invoked: number,
  completed: number,
  more: Partial<RecordedOperation>,
): RecordedOperation => ({
  index,
  process: 0,
  by: "client",
  workload: "register",
  op,
  f: op,
  readOnly: op === "read",
  key: "k",
  input: undefined,
  role: op === "read" ? "replica" : "primary",
  fresh: undefined,
  sync: undefined,
  value: null,
  outcome: "ok",
  invoked,
  completed,
  returned: { time: completed, entry: index },
  start: index,
  end: index,
  error: undefined,
  node: "replica-1",
  position: undefined,
  ...more,
});

function measured(observed: readonly TraceRecord[], operations: readonly RecordedOperation[]): Map<string, number> {
  const values = new Map<string, number>();
  const run = { observed, operations, all: operations, registers: operations } as unknown as MeasuredRun;
  sharedFiles.measure(run, (metric, value) => values.set(metric, value));
  return values;
}

const MANIFEST_READ = record(1, "replica-1", { kind: "manifest-read", version: 1, manifest: "m", files: "4" });

test("openings of obsolete tables are counted separately before and after their deletion started", () => {
  const values = measured(
    [
      MANIFEST_READ,
      record(5, "replica-1", { kind: "table-opened", file: "000004.sst" }),
      record(10, "primary", { kind: "version-installed", version: 2, added: "6,5", removed: "4,5", flushed: 9 }),
      record(11, "replica-1", { kind: "table-opened", file: "000005.sst" }),
      record(12, "replica-1", { kind: "table-opened", file: "000004.sst" }),
      record(13, "primary", { kind: "table-opened", file: "000004.sst" }),
      record(20, "primary", { kind: "file-delete-started", file: "000004.sst" }),
      record(21, "replica-1", { kind: "table-missing", file: "000004.sst", version: 1, reason: "" }),
    ],
    [],
  );
  // Tables do not count if they were opened before they were given up, only moved to another level, or were opened by the
  // primary.
  expect(values.get("opens-before-deletion")).toBe(1);
  expect(values.get("opens-before-deletion-failed")).toBe(0);
  expect(values.get("opens-after-deletion-failed")).toBe(1);
});

test("file changes are counted separately during reads from a replica", () => {
  const changes = [5, 15, 25].map((time) => record(time, "primary", { kind: "file-deleted", file: "000001.log" }));
  const values = measured([MANIFEST_READ, ...changes], [operation(0, "read", 10, 20, {})]);
  expect(values.get("file-changes")).toBe(3);
  expect(values.get("file-changes-in-reads")).toBe(1);
  expect(values.get("reader-file-changes")).toBe(0);
});

test("a read counts as before the flush if the files it was served from do not contain its value", () => {
  const write = operation(0, "write", 1, 2, { value: "a", node: "primary", position: 7 });
  const read = operation(1, "read", 10, 20, { value: "a" });
  const served = record(19, "replica-1", { kind: "get-served", key: "k", version: 2 });
  const holding = (flushed: number): TraceRecord =>
    record(5, "primary", { kind: "version-installed", version: 2, added: "", removed: "", flushed });
  expect(measured([MANIFEST_READ, holding(6), served], [write, read]).get("reads-before-flush")).toBe(1);
  expect(measured([MANIFEST_READ, holding(7), served], [write, read]).get("reads-before-flush")).toBe(0);
});
