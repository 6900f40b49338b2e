import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { SECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunReport } from "../../../runs/run.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { fitScenario } from "../../../scenarios/fitted.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import type { OperatorAction, Topology } from "../../../topologies/definition/topology.ts";
import { registers, scripted } from "../../runs/support/scripted.ts";

const drain = new NodeDrain();

const tidy: OperatorAction = {
  name: "tidy",
  description: "deletes a key that no client uses",
  run: async (host, _config, subject) =>
    void (await new NodeCaller(host).execute(subject, { op: "delete", key: "old1" })),
};

function designWith(rest: Partial<Topology>): Topology {
  const operations = ["read", "write"] as const;
  return scripted(registers, { operations, faultModel: tolerates("clog"), actions: [tidy], ...rest });
}

async function plansOf(design: Topology): Promise<Plan[]> {
  const sweep = await fitScenario(scenarios.get("sweep"), design, (depth) => profileDesign(design, { drain }, depth));
  return Array.from({ length: sweep.pass ?? 0 }, (_, index) => parsePlan(drawPlan(sweep, design.id, index + 1)));
}

const run = (design: Topology, plan: Plan): Promise<RunReport> =>
  runPlanOn(design, plan, { drain, countsMessages: true });

function pairOf({ faults }: Plan): string {
  const names = faults.map(({ fault }) =>
    "action" in fault ? fault.action : "message" in fault ? fault.message : fault.kind,
  );
  return [...new Set(names)].join(" + ");
}

test("each action is paired with the kinds that are sent during it, unless it loses data on purpose", async () => {
  const plans = await plansOf(designWith({ actions: [tidy, { ...tidy, name: "erase", losesData: true }] }));
  const ofClients = ["read", "read: ok", "write", "write: ok"];
  const duringTidy = [...ofClients, "delete", "delete: ok"].map((kind) => `tidy + ${kind}`);
  expect(plans.map(pairOf).sort()).toEqual([...ofClients, ...duringTidy].sort());
});

test(
  "every hold of the first pass meets a message, and outlasts the promised time for progress",
  { tags: ["slow"] },
  async () => {
    const design = designWith({});
    for (const plan of await plansOf(design)) {
      const { faults, tested } = await run(design, plan);
      const { fate, injection } = faults.find(({ planned }) => planned.fault.kind === "held-messages") ?? {};
      expect([pairOf(plan), fate]).toEqual([pairOf(plan), "fired"]);
      expect((injection?.to ?? 0) - (injection?.from ?? 0)).toBeGreaterThan(2 * SECOND);
      expect(tested.messages?.filter(({ held }) => held > 0)).toHaveLength(1);
    }
  },
);

test("a run that held nothing is undecided, although its operator acted", { tags: ["slow"] }, async () => {
  const design = designWith({ faultModel: tolerates("pause") });
  const report = await run(design, (await plansOf(design)).at(-1) as Plan);
  expect(report.faults[0]?.fate).toBe("fired");
  expect(conclusionOf(report)).toMatchObject({
    verdict: "unknown",
    gaps: [{ class: "held-messages", reason: "withheld" }],
  });
});

test("a design that goes wrong without a hold gets a run that shows it", async () => {
  const forgetful = scripted((operation, node) => registers(operation, { ...node, registers: new Map() }), {
    operations: ["read", "write"],
  });
  const [first] = await plansOf(forgetful);
  expect((await run(forgetful, first as Plan)).verdict).toBe("violated");
});
