import { expect, test } from "vitest";
import { listUntested } from "../../../explain/summarize-tested.ts";
import { activationsOf } from "../../../runs/faults/fault-report.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import { canRun } from "../../../runs/plans/scenario-fit.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { saying } from "../../support/saying.ts";
import { clientDoing, planOf, read, registers, runOn, scripted, write } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

const plain = scripted(registers, { faultModel: tolerates("pause", "clock-step") });
const run = { watchFaults() {}, startNode: plain.startNode, close: () => Promise.resolve() };
const wasiProgram = { path: "store", hash: "", unsupportedFaults: ["clock-step"], open: () => Promise.resolve(run) };
const design = { ...plain, wasiProgram };
const clients = [clientDoing("client", [write("k", "a"), read("k")])];
const step = planned({ kind: "clock-step", microseconds: 1000 }, { at: 1, lasts: 1 });

test("a fault that cannot hit a kind of program is named as not tested", async () => {
  const faults = [step, planned({ kind: "pause" }, { at: 1, lasts: 1 })];
  const report = await runOn(design, planOf(clients, { faults }));
  expect(report.faults.map(({ fate }) => fate)).toEqual(["inapplicable", "fired"]);
  const [first] = listUntested({ seeds: 1, faults: activationsOf(report.faults), tested: report.tested }, "en");
  expect(first).toMatch(saying("untested-unsupported", { names: /clock.*/ }));
});

test("a run with no other fault is undecided, and a hunt leaves its scenario out", async () => {
  const report = await runOn(design, planOf(clients, { faults: [step] }));
  expect(conclusionOf(report)).toMatchObject({ verdict: "unknown", gaps: [{ reason: "unsupported" }] });
  const scenario = completeScenario({ name: "steps", plan: () => ({ clients, faults: [step] }) });
  expect([canRun(scenario, plain), canRun(scenario, design)]).toEqual([true, false]);
});
