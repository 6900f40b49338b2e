import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { lateRenewals } from "../../scenarios/wal-stream/late-renewals.ts";
import { restartedPrimary } from "../../scenarios/wal-stream/restarted-primary.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { firstRun, type Run } from "../explain/story/told.ts";
import { readSavedPlan } from "../support/saved-plan.ts";

/** Runs the faults and clients of a saved plan, with other random delays until a rare event occurs. */
async function runRaftUntil(name: string, isWanted: (record: TraceRecord) => boolean) {
  const plan = readSavedPlan(name);
  const search = { kind: null, from: plan.seed, where: ({ trace }: Run) => trace.records.some(isWanted) };
  return (await firstRun((seed) => ({ ...plan, seed }), search)).report;
}

test(
  "a replica whose disk takes seconds to store a promise does not count as one that no longer looks for a primary",
  { tags: ["slow"] },
  async () => {
    const plan = drawPlan(restartedPrimary, "wal-stream:async", 1);
    const common = { at: 5e8, duringWrite: false, on: { role: "replica", choice: 0 } };
    const faults = [
      { ...common, lasts: 15e9, fault: { kind: "disk-stall" } },
      { ...common, lasts: 0, fault: { kind: "operator", action: "promote" } },
    ];
    // Invariants are checked when something changes, so a client must go on writing.
    const steps = Array.from({ length: 150 }, () => ({
      wait: 1e8,
      operation: { op: "increment", key: "k00", delta: 1 },
    }));
    const clients = [{ name: "writer", workload: "counter", steps }];
    const report = await runPlan(
      { ...plan, clients, faults, healing: { after: 20e9, core: 0 } },
      { drain: new NodeDrain() },
    );
    expect(report).toMatchObject({ findings: [], faults: [{ fate: "fired" }, {}] });
  },
);

test("a primary that is cut off does not count as restarted", async () => {
  const plan = drawPlan(restartedPrimary, "wal-stream:async", 1);
  const cut = { at: 0, lasts: 4e9, duringWrite: false, on: { role: "primary", choice: 0 } };
  const faults = [{ ...cut, fault: { kind: "partition", shape: "isolate" } }];
  const healing = { after: 5e9, core: 0 };
  const steps = [{ wait: 4e9, operation: { op: "read", key: "k00" } }];
  const clients = [{ name: "reader", workload: "register", steps }];
  const { marks, time } = await runPlan({ ...plan, clients, faults, healing }, { drain: new NodeDrain() });
  expect(time).toBeGreaterThan(4e9);
  expect(marks).not.toContain("primary-restarts-cut-off");
});

test(
  "a copy that has rotted on its sender's disk is no message that its receiver cannot read",
  { tags: ["slow"] },
  async () => {
    const { verdict } = await runRaftUntil("rotten-copy", ({ data }) => data["reason"] === "unusable-copy");
    expect(verdict).toBe("holds");
  },
);

test("a short lease outlasts a split vote in the group that stores it", { tags: ["slow"] }, async () => {
  const plan = drawPlan(lateRenewals, "wal-stream:semi:supervised", 20_261_225_124);
  expect((await runPlan(plan, { drain: new NodeDrain() })).findings).toEqual([]);
});

test(
  "a node that waits for a slow disk before it trims its log does not count as one that never trims",
  { tags: ["slow"] },
  async () => {
    const plan = readSavedPlan("slow-trim");
    expect((await runPlan(plan, { drain: new NodeDrain() })).findings).toEqual([]);
  },
);

test(
  "nor does one whose disk takes long for a deletion, while it completes later writes",
  { tags: ["slow"] },
  async () => {
    const plan = readSavedPlan("slow-deletion");
    expect((await runPlan(plan, { drain: new NodeDrain() })).findings).toEqual([]);
  },
);

test(
  "a follower that late entries have brought as far as its snapshot continues from the log",
  { tags: ["slow"] },
  async () => {
    const { findings } = await runRaftUntil(
      "late-entries",
      ({ data }) => data.kind === "full-sync-sent" && data["taken"] === false,
    );
    expect(findings).toEqual([]);
  },
);
