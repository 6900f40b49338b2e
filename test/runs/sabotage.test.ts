// @module-tag long
/** No sabotage of a correct design that breaks one of its promises may pass. */
import { describe, expect, test } from "vitest";
import { runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { huntSchedule, type HuntSchedule } from "../../hunt/schedule.ts";
import * as workloads from "../../library/workloads/index.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { definitionOfOperation, nameOfOperation, PLANNED_NAMES } from "../../runs/plans/operation-table.ts";
import type { Plan, WorkloadKind } from "../../runs/plans/plan.ts";
import { WORKLOADS } from "../../runs/plans/workload-table.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../scenarios/profile/profile-plan.ts";
import { isReadOnly } from "../../topologies/operations/operation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { BUILT_IN_MACHINE, READY_MADE } from "./support/machines.ts";
import { journaled, neverReturning, SABOTAGES, type Subject } from "./support/sabotages.ts";

/** A sabotage must show within this many runs that use its operation, among so many runs of a hunt. */
const RUNS = 50;
const HUNTED = 1000;

/** Each operation of the table gets a store that has only the operation and what its workload needs. */
const ofTable = PLANNED_NAMES.filter((op) => op !== "custom").map((op) => {
  const { workload, example } = definitionOfOperation(op);
  const entry = WORKLOADS[workload as WorkloadKind];
  const operations = [...new Set([...entry.needs, op])];
  const subject: Subject = { name: operations.join(), design: { operations }, create: BUILT_IN_MACHINE };
  const readOnly = isReadOnly(example("k", 1, 0));
  return { op, subject, changes: !readOnly, reads: readOnly || op === entry.reads(["k"])[0].op };
});

const ofWorkloads = Object.entries(READY_MADE).flatMap(([name, { workload, create }]) =>
  workload.operations.map(({ name: op, readOnly, answer }) => {
    const subject: Subject = { name, design: { workload }, create };
    return { op, subject, changes: !readOnly, reads: readOnly || (op !== workload.probe.name && answer !== undefined) };
  }),
);

/** The sabotages that break no promise. They must raise no alarm. */
const LEGAL = new Set([
  // A message may be delivered again at any time before its `ack`, and also after a fault.
  "queueWorkload: receive has no effect",
  "queueWorkload: receive has no effect after a restart",
  "queueWorkload: receive is forgotten by a restart",
  "queueWorkload: ack is forgotten by a restart",
  // After a fault, a lock may be refused until a lease has passed.
  "lockWorkload with a lease: release is forgotten by a restart",
]);

const schedules = new Map<string, HuntSchedule>();

/** Yields the plans of a hunt of the correct design that use an operation. */
async function* plansOf(subject: Subject, op?: string): AsyncGenerator<Plan> {
  const design = journaled(subject);
  if (!schedules.has(subject.name))
    schedules.set(subject.name, huntSchedule(design, await profileDesign(design, thisThread)));
  for (let index = 0; index < HUNTED; index++) {
    const { scenario, seed } = schedules.get(subject.name).runAt(index, 1);
    const plan = drawPlan(scenario, design.id, seed);
    const names = plan.clients.flatMap(({ steps }) => steps.map(({ operation }) => nameOfOperation(operation)));
    if (op === undefined || names.includes(op)) yield plan;
  }
}

async function findBreakingPlan(design: Topology, plans: AsyncIterable<Plan>, max = RUNS): Promise<Plan | undefined> {
  let runs = 0;
  for await (const plan of plans) {
    const { verdict, failure } = await runQuickly(design, plan);
    expect(failure).toBeUndefined();
    if (verdict === "violated") return plan;
    if (++runs === max) break;
  }
  expect(runs, "no scenario of the hunt draws this operation").toBeGreaterThan(0);
  return undefined;
}

test("every ready-made workload has a correct design here", () => {
  const names = Object.keys(workloads).filter((name) => name !== "defineWorkload");
  expect(Object.keys(READY_MADE)).toEqual(expect.arrayContaining(names));
});

describe.each([...ofTable, ...ofWorkloads])("$op of $subject.name", ({ op, subject, changes, reads }) => {
  const sabotages = SABOTAGES.filter(({ of }) => (of === "changes" ? changes : reads));

  test.each(sabotages)("$name", async ({ name, wrap }) => {
    const plans = plansOf(subject, op);
    const sabotaged = journaled(subject, wrap(op));
    if (LEGAL.has(`${subject.name}: ${op} ${name}`)) {
      expect(await findBreakingPlan(sabotaged, plans, 10)).toBeUndefined();
      return;
    }
    const plan = await findBreakingPlan(sabotaged, plans);
    expect(plan, "no run has noticed the sabotage").toBeDefined();
    expect((await runQuickly(journaled(subject), plan)).verdict).toBe("holds");
  });
});

describe("a node that never returns", () => {
  const subjects = new Map([...ofTable, ...ofWorkloads].map(({ subject }) => [subject.name, subject]));

  test.each([...subjects.values()])("is found in a hunt of a store with $name", async (subject) => {
    expect(await findBreakingPlan(neverReturning(journaled(subject), "node"), plansOf(subject))).toBeDefined();
  });

  test.each([
    "single",
    "shared-disk:careful",
    "wal-stream:semi",
    "raft:read-index",
    "sharded:read-index",
    "object-store:backup",
    "object-store:writer",
  ])("breaks a promise of %s, although other nodes may serve", async (id) => {
    const built = topologyNamed(id);
    const faultFree = faultFreePlan(built);
    const { nodes } = built.place(faultFree.cluster);
    const design = { ...built, cores: (...given) => [[...new Set(built.cores(...given).flat())]] } satisfies Topology;
    const on = { role: "node", choice: nodes.length - 1 } as const;
    const kill: PlannedFault = { fault: { kind: "kill" }, on, at: 0, lasts: 100 * MILLISECOND, duringWrite: false };
    const plan = { ...faultFree, faults: [kill], healing: { after: SECOND, core: 0 }, limit: 300 * SECOND };
    const { faults, verdict } = await runQuickly(design, plan);
    expect(verdict).toBe("holds");
    const { findings } = await runQuickly(neverReturning(design, faults[0].injection.hosts[0]), plan);
    expect(findings.map(({ kind }) => kind)).toContainEqual(expect.stringMatching(/^no-(recovery|convergence)$/));
  });
});
