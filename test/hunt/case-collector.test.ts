// @module-tag slow
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { CaseCollector } from "../../hunt/case-collector.ts";
import { addNeeds, runOnThisThread, type PlanRunner } from "../../hunt/plan-runner.ts";
import { Search } from "../../hunt/search.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import type { Fault } from "../../runs/faults/fault.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { ALL_NODES } from "../../scenarios/kit.ts";
import { inject } from "../../scenarios/schedules/schedule.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { tolerates } from "../../topologies/index.ts";
import { clientDoing, planOf, read, write } from "../runs/support/scripted.ts";

/** It keeps its data only in memory. */
const STORE = {
  promises: ["durable"],
  operations: ["read", "write"],
  fileSystem: "ext4",
  faultModel: tolerates("kill", "power-loss"),
  serve() {
    const data = new Map<string, string>();
    return ({ op, key, value }: { op: string; key: string; value: string }) => {
      if (op === "write") data.set(key, value);
      return { ok: true, value: op === "read" ? (data.get(key) ?? null) : null };
    };
  },
};
const forgetful = checkedTopology("store", STORE);
const crashing = checkedTopology("store", {
  ...STORE,
  serve(host: Host) {
    if (host.incarnation > 1) throw new Error("cannot recover");
    return STORE.serve();
  },
});

const planWith = (scenario: string, fault: Fault): Plan =>
  planOf([clientDoing("client", [write("k", "v"), read("k")])], {
    scenario,
    faults: [inject(100 * MILLISECOND, 10 * MILLISECOND, ALL_NODES, fault)],
    healing: { notBefore: SECOND, after: 2 * SECOND, core: 0 },
  });

/**
 * Collects a run with a power loss, and then one with a kill.
 *
 * @param recurs says which variants of the first plan keep their faults
 */
async function collectBoth(design: Topology, recurs: (variant: Plan) => boolean) {
  const cases = mkdtempSync(join(tmpdir(), "faultline-collector-"));
  onTestFinished(() => rmSync(cases, { recursive: true }));
  const plans = [planWith("rare", { kind: "power-loss" }), planWith("common", { kind: "kill" })];
  const runPlan = addNeeds(runOnThisThread(design), design);
  const run: PlanRunner = (plan) =>
    runPlan(plan.scenario === "rare" && plan !== plans[0] && !recurs(plan) ? { ...plan, faults: [] } : plan);
  const search = new Search({ endsAtStall: true });
  const [limits, shrinking] = [2, 0].map((runs) => ({ runs, seconds: Infinity }));
  const request = {
    design,
    word: "./store.mjs",
    seed: 1,
    cases,
    known: [],
    workers: 1,
    search: limits,
    shrinking,
    run,
  };
  const collector = new CaseCollector(request, search);
  for (const [index, plan] of plans.entries())
    await collector.collect({ number: index + 1, plan, run: await run(plan) });
  const listed = collector.listRanked().map(({ need, plan }) => ({ ...need, scenario: plan.scenario }));
  expect(readdirSync(cases)).toHaveLength(listed.length);
  return listed;
}

const COMMON = { scenario: "common", needs: "kill-or-network" };

test("a loss that needs only a kill is listed beside an earlier one that needs at most a power loss", async () => {
  expect(await collectBoth(forgetful, () => false)).toEqual([
    COMMON,
    { scenario: "rare", needs: "power-loss", mayNeedLess: true },
  ]);
});

test("a crash that needs only a kill replaces the same crash that was seen once after a power loss", async () => {
  expect(await collectBoth(crashing, () => false)).toEqual([COMMON]);
});

test("the earlier crash stays if its plan always needs the power loss", async () => {
  const hasPowerLoss = ({ faults }: Plan) => faults.some(({ fault }) => fault.kind === "power-loss");
  expect(await collectBoth(crashing, hasPowerLoss)).toEqual([COMMON, { scenario: "rare", needs: "power-loss" }]);
});
