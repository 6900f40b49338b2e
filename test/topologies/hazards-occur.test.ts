/** Shows that hazards.test.ts tests something: each hazard occurs in each design, and its property can fail. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { planArbitrary } from "../../library/test/index.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import type { Plan } from "../../runs/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { runPlan } from "../../scenarios/run-plan.ts";
import { RetainedTrace, type TraceRecord } from "../../sim/trace.ts";
import {
  COMPACTION_RACES,
  CRASHES,
  DESIGNS,
  keepsItsPromises,
  PARTITIONS,
  STALE_MANIFESTS,
} from "./support/hazards.ts";

type Occurs = (report: RunReport, records: readonly TraceRecord[], isShared: boolean) => boolean;

const ofKind = (records: readonly TraceRecord[], kind: string) => records.filter(({ data }) => data.kind === kind);

/** A compaction replaces tables on the disk of a node while that node answers a read. */
const tablesReplacedUnderRead: Occurs = ({ operations }, records, isShared) =>
  ofKind(records, "version-installed").some(
    ({ host, time, data }) =>
      data["removed"] !== "" &&
      operations.some(
        ({ readOnly, node, invoked, returned }) =>
          readOnly && (isShared || node === host) && invoked < time && time < (returned?.time ?? 0),
      ),
  );

/** A replica reads from a version, or installs a copy of one, after the node that wrote it has installed a newer one. */
const outdatedVersionUsed: Occurs = (_report, records, isShared) => {
  const installed = ofKind(records, "version-installed");
  if (isShared) {
    return ofKind(records, "get-served").some(({ host, time, data }) => {
      const newest = installed.findLast((each) => each.time < time);
      return newest !== undefined && newest.host !== host && Number(newest.data["version"]) > Number(data["version"]);
    });
  }
  return ofKind(records, "full-sync-installed").some((arrival) => {
    const copy = ofKind(records, "checkpoint-created").findLast(({ time }) => time < arrival.time);
    return installed.some(
      ({ host, time, data }) =>
        host === copy?.host && data["database"] === copy.data["database"] && copy.time < time && time < arrival.time,
    );
  });
};

const struckPrimary =
  (kind: string): Occurs =>
  ({ faults }) =>
    faults.some(
      ({ planned, fate, strike }) => planned.fault.kind === kind && fate === "fired" && strike?.primary === true,
    );

describe.each(DESIGNS)("in $name", ({ modes: [mode] }) => {
  test.each([
    { hazard: COMPACTION_RACES, occurs: tablesReplacedUnderRead },
    { hazard: STALE_MANIFESTS, occurs: outdatedVersionUsed },
    { hazard: PARTITIONS, occurs: struckPrimary("partition") },
    { hazard: CRASHES, occurs: struckPrimary("power-loss") },
  ])("$hazard.summary occur in at least three of eight plans", async ({ hazard, occurs }) => {
    let met = 0;
    for (const plan of fc.sample(planArbitrary(hazard, mode), { numRuns: 8, seed: 1 })) {
      const trace = new RetainedTrace();
      const report = await runPlan(plan, { drain: new NodeDrain(), trace, unmeasured: true });
      if (occurs(report, trace.records, mode.startsWith("shared-disk:")) && ++met === 3) break;
    }
    expect(met).toBe(3);
  });
});

/** Enough to show that a plan shrinks. The smallest plan takes several hundred runs. */
const MAX_SHRINKS = 24;

test.each([
  { bug: "shared-disk:careful+SS-1", hazard: COMPACTION_RACES },
  { bug: "wal-stream:semi+PB-9", hazard: PARTITIONS },
  { bug: "raft:read-index+RF-17", hazard: STALE_MANIFESTS },
  { bug: "sharded:read-index+SR-23", hazard: CRASHES },
])("$bug fails the property under $hazard.summary, and its plan shrinks", async ({ bug, hazard }) => {
  const plans = fc.limitShrink(planArbitrary(hazard, bug), MAX_SHRINKS);
  const settings = { numRuns: 50, seed: 1, verbose: true };
  const { failures } = await fc.check(fc.asyncProperty(plans, keepsItsPromises), settings);
  const sizes = failures.map(([plan]: [Plan]) => planSize(plan));
  expect(sizes).not.toEqual([]);
  expect(sizes.at(-1)).toBeLessThan(sizes[0] as number);
});
