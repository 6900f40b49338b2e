import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { encodeUtf8 } from "../../../host/utf8.ts";
import { findCopies } from "../../../explain/facts/find-copies.ts";
import { toldRunOf } from "../../../explain/story/story-of-run.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { ReplicatedLog } from "../../../topologies/replication/replicated-log.ts";
import { encodeStoredChanges } from "../../../topologies/replication/stored-changes.ts";
import { planOf, traceRun, type Run } from "../story/told.ts";

function append(log: ReplicatedLog, value: string): Promise<void> {
  const payload = encodeStoredChanges([{ key: encodeUtf8("k"), value: encodeUtf8(value) }]);
  return log.append([{ epoch: 1, lsn: log.last.lsn + 1, payload }]);
}

/** Runs a node that does `work` at its first request. Each append starts a new segment of its log. */
function runLog(work: (log: ReplicatedLog) => Promise<void>, faults: Plan["faults"] = []): Promise<Run> {
  const design = completeTopology({
    operations: ["read", "write"],
    async serve(host) {
      const log = await ReplicatedLog.open({ host, fs: host.fs("local"), directory: "/log", segmentBytes: 1 });
      let done: Promise<void> | undefined;
      return () => (done ??= work(log)).then(() => ({ ok: true, value: null }));
    },
  });
  const steps = [{ wait: 10 * MILLISECOND, operation: { op: "read", key: "k" } }];
  const clients = [{ name: "c", workload: "register", steps }];
  return traceRun({ ...planOf("register", design.id, 1), clients, faults }, null, design);
}

/** Returns the event from which the record of copies calls the value "v" synced. */
async function syncedSince(run: Run): Promise<number | undefined> {
  const write = { key: "k", value: "v", group: undefined, isUnique: true };
  const sampled = await toldRunOf(run, { drain: new NodeDrain() }).sampledUntil(run.report.events);
  const { changes } = findCopies(sampled, write, run.report.events);
  return changes.find(({ copy }) => copy === "synced")?.event;
}

test("a copy is synced with its segment, while the log is still creating the next segment", async () => {
  const run = await runLog((log) => append(log, "v").then(() => append(log, "next")));
  // The last fsync is that of the new segment's header.
  expect(await syncedSince(run)).toBe(run.events("file-synced").at(-2).event);
});

test("a copy is synced when its fsync completes, even if the node is paused", async () => {
  const work = (log: ReplicatedLog): Promise<void> => append(log, "v").then(() => log.sync());
  const faultFree = await runLog(work);
  const ready = faultFree.report.operations[0].invoked - 10 * MILLISECOND;
  const at = faultFree.events("file-synced").at(-1).time - ready - 1000;
  const on = { role: "primary", choice: 0 } as const;
  const run = await runLog(work, [{ at, lasts: 50 * MILLISECOND, duringWrite: false, on, fault: { kind: "pause" } }]);
  const { event } = run.events("file-synced").at(-1);
  expect(event).toBeGreaterThan(run.events("host-paused")[0].event);
  expect(event).toBeLessThan(run.events("host-resumed")[0].event);
  expect(await syncedSince(run)).toBe(event);
});

test("a copy that takes the index of a truncated entry is not synced by that entry's fsync", async () => {
  const run = await runLog(async (log) => {
    await append(log, "old");
    await log.truncateAfter(0);
    await append(log, "v");
    await log.sync();
  });
  expect(await syncedSince(run)).toBe(run.events("file-synced").at(-1).event);
});
