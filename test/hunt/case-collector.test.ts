// @module-tag slow
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { CaseCollector } from "../../hunt/case-collector.ts";
import { addNeeds, runOnThisThread, type PlanRunner } from "../../hunt/plan-runner.ts";
import { Search } from "../../hunt/search.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import type { Fault } from "../../runs/faults/fault.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { ALL_NODES } from "../../scenarios/kit.ts";
import { strike } from "../../scenarios/schedules/schedule.ts";
import { tolerates } from "../../topologies/index.ts";
import { clientDoing, planOf, read, write } from "../runs/support/scripted.ts";

/** It keeps its data only in memory. */
const design = checkedTopology("store", {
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
});

const planWith = (scenario: string, fault: Fault): Plan =>
  planOf([clientDoing("client", [write("k", "v"), read("k")])], {
    scenario,
    faults: [strike(100 * MILLISECOND, 10 * MILLISECOND, ALL_NODES, fault)],
    healing: { notBefore: SECOND, after: 2 * SECOND, core: 0 },
  });

test("a failure that needs only a kill is listed beside an earlier one that needs at most a power loss", async () => {
  const cases = mkdtempSync(join(tmpdir(), "faultline-collector-"));
  onTestFinished(() => rmSync(cases, { recursive: true }));
  const plans = [planWith("rare", { kind: "power-loss" }), planWith("common", { kind: "kill" })];
  // The first failure depends on chance, so that no variant of its plan shows it.
  const runPlan = addNeeds(runOnThisThread(design), design);
  const run: PlanRunner = (plan) =>
    runPlan(plan.scenario === "rare" && plan !== plans[0] ? { ...plan, faults: [] } : plan);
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
  expect(collector.listRanked().map(({ need, plan }) => ({ ...need, scenario: plan.scenario }))).toEqual([
    { scenario: "common", needs: "kill-or-network" },
    { scenario: "rare", needs: "power-loss", mayNeedLess: true },
  ]);
  expect(readdirSync(cases)).toHaveLength(2);
});
