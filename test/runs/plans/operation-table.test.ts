import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { definitionOfOperation, PLANNED_NAMES, toClientOperation } from "../../../runs/plans/operation-table.ts";
import type { Plan, PlannedOperation, WorkloadKind } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { WORKLOADS } from "../../../runs/plans/workload-table.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { faultFreePlan } from "../../../scenarios/profile/profile-plan.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { effectOf, type KeyedOperation } from "../../../topologies/operations/effect.ts";
import { isReadOnly } from "../../../topologies/operations/operation.ts";
import { failed } from "../../../topologies/operations/refusal.ts";

const examples = PLANNED_NAMES.filter((op) => op !== "custom").map((op) =>
  definitionOfOperation(op).example("k", 2, 12),
);
const changes = examples.filter((operation) => !isReadOnly(toClientOperation(operation)));

/** Runs a first change and then an example, on a store that may acknowledge the example without keeping it. */
async function findingsOf(example: PlannedOperation, forgets: boolean) {
  const design = completeTopology({
    promises: ["durable"],
    async serve() {
      const stored = new Map<string, Uint8Array | undefined>();
      let count = 0;
      return async (operation) => {
        const effect = effectOf(operation as KeyedOperation, stored);
        if (effect.refused) return failed(effect.code, effect.message);
        if (++count !== 2 || !forgets) for (const { key, value } of effect.changes) stored.set(key, value);
        return { ok: true, value: effect.value };
      };
    },
  });
  const { workload } = definitionOfOperation(example.op);
  const first = definitionOfOperation(WORKLOADS[workload as WorkloadKind].change).example("k", 1, 12);
  const plan: Plan = {
    ...faultFreePlan(design),
    clients: [{ name: "client", workload, steps: [first, example].map((operation) => ({ wait: 0, operation })) }],
    healing: { after: 1e9, core: 0 },
  };
  const { findings } = await runPlanOn(design, parsePlan(plan), { drain: new NodeDrain() });
  return findings.map(({ kind }) => kind);
}

test.each(changes)("the final reads show whether a store has kept '$op'", async (example) => {
  expect(await findingsOf(example, false)).toEqual([]);
  expect(await findingsOf(example, true)).toContainEqual(expect.stringMatching(/^(lost-|resurrected-)/));
});
