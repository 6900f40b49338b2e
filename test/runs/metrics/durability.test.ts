// @module-tag slow
import { expect, test } from "vitest";
import { durability } from "../../../runs/metrics/durability.ts";
import type { MeasuredRun } from "../../../runs/metrics/metric.ts";
import { OperationLog } from "../../../runs/clients/operation-log.ts";
import type { PlannedOperation } from "../../../runs/plans/plan.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { primaryDiskLost } from "../../../scenarios/hazards/primary-reads.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";

test("the writes on a destroyed disk count as lost, although no read succeeds any more", async () => {
  const plan = drawPlan(primaryDiskLost, "shared-disk:as-written", 1);
  const { data, metrics } = await runPlan(plan, { drain: new NodeDrain() });
  const count = metrics.find(({ name }) => name === "lost-writes")?.values.max;
  expect(data.harms[0]).toMatchObject({ harm: "lost-writes", all: true, count });
});

test("a run without final reads does not say that it lost nothing", () => {
  const measured: string[] = [];
  const run: Partial<MeasuredRun> = { all: [], injections: [], healedAt: 0 };
  durability.measure(run as MeasuredRun, (metric) => void measured.push(metric));
  expect(measured).toEqual([]);
});

test("a run can lose more writes than a call can have arguments", () => {
  const COUNT = 150_000;
  let now = 0;
  const log = new OperationLog(() => now);
  const carryOut = (by: "client" | "verifier", operation: PlannedOperation, value: string | null): void => {
    const record = log.begin(
      { process: 0, by, workload: "register", request: undefined },
      { wait: 0, operation },
      value,
    );
    now++;
    log.end(record, { outcome: "ok", value });
  };
  for (let at = 0; at < COUNT; at++) {
    carryOut("client", { op: "write", key: "k", value: `v${at}`, bytes: 0 }, `v${at}`);
  }
  const healedAt = now;
  carryOut("verifier", { op: "read", key: "k" }, null);
  const found = new Map<string, number>();
  const { operations: all } = log;
  const run: Partial<MeasuredRun> = { all, registers: all, injections: [], healedAt };
  durability.measure(run as MeasuredRun, (metric, value) => void found.set(metric, value));
  expect([found.get("lost-writes"), found.get("lost-span")]).toEqual([COUNT, COUNT - 1]);
});
