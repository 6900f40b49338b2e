// @module-tag slow
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runOnThisThread, thisThread } from "../../hunt/plan-runner.ts";
import { printHunt, resultOfHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign } from "../../hunt/hunt-design.ts";
import { listPerformedActions } from "../../runs/faults/fault-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import { defineDesign, onLocalDisks, openLog, OperationError, Mutex, serveCalls } from "../../topologies/index.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runOn } from "../runs/support/scripted.ts";
import { saying } from "../support/saying.ts";

test("Raft's members change and its leader hands over, also while a node is down or cut off", async () => {
  const design = topologies.get("raft:read-index");
  const scenario = await fitScenario(scenarios.get("operator-actions"), design, () =>
    profileDesign(design, thisThread),
  );
  const performed = new Set<string>();
  let duringFaults = 0;
  for (let seed = 1; seed <= 8; seed++) {
    const { verdict, faults } = await runOn(design, parsePlan(drawPlan(scenario, design.id, seed)));
    expect(verdict).toBe("holds");
    for (const name of listPerformedActions(faults)) performed.add(name);
    const injected = faults.filter(({ fate, planned }) => fate === "fired" && planned.fault.kind !== "slow-link");
    const actions = injected.filter(({ planned }) => planned.fault.kind === "operator");
    const failures = injected.filter((fault) => !actions.includes(fault));
    duringFaults += actions.filter(({ injection }) =>
      failures.some((failure) => failure.injection.from < injection.to && failure.injection.to > injection.from),
    ).length;
  }
  expect(performed).toEqual(new Set(design.actions.filter(({ losesData }) => !losesData).map(({ name }) => name)));
  expect(duringFaults).toBeGreaterThan(8);
});

/** @param isAtomic whether the action `rewrite-log` keeps the old log until the new one is stored */
function createStore(isAtomic: boolean): Topology {
  const run: Topology["actions"][number]["run"] = async (host, _config, subject) => {
    const answer = await serveCalls<{ Rewrite(request: object): boolean }>(host, {} as never)(subject, "Rewrite", {});
    if (answer === undefined) throw new OperationError("unknown", "timeout", "the node did not answer");
  };
  return completeTopology(
    defineDesign({
      operations: ["read", "write"],
      place: () => onLocalDisks(["node-1"]),
      actions: [
        { name: "rewrite-log", description: "removes overwritten values from the log", run },
        { name: "erase", description: "deletes all data", losesData: true, run },
      ],
      async serve(host) {
        const log = await openLog<{ key: string; value: string }>(host);
        const data = new Map(log.entries.map(({ key, value }) => [key, value]));
        const lock = new Mutex();
        const rewrite = async () => {
          if (!isAtomic) await log.truncate(0);
          await log.append([...data].map(([key, value]) => ({ key, value })));
          return true;
        };
        serveCalls(host, { Rewrite: () => lock.run(rewrite) });
        return async (operation) => {
          const { op, key, value } = operation as { op: string; key: string; value: string };
          if (op === "read") return { ok: true, value: data.get(key) ?? null };
          await lock.run(async () => {
            await log.append([{ key, value }]);
            data.set(key, value);
          });
          return { ok: true, value: null };
        };
      },
    }),
  );
}

function hunt(design: Topology, runs: number) {
  const cases = mkdtempSync(join(tmpdir(), "faultline-actions-"));
  onTestFinished(() => rmSync(cases, { recursive: true }));
  return huntDesign({
    design,
    word: "./store.mjs",
    seed: 1,
    search: { runs, seconds: Infinity },
    shrinking: { runs: 100, seconds: Infinity },
    cases,
    workers: 1,
    run: runOnThisThread(design),
  });
}

test(
  "a hunt performs a model's own action, and finds the loss if a crash interrupts it",
  { tags: ["long"] },
  async () => {
    const { findings } = await hunt(createStore(false), 400);
    const faults = findings[0].plan.faults.map(({ fault }) => fault);
    expect(faults).toContainEqual({ kind: "operator", action: "rewrite-log" });
    expect(faults.filter(({ kind }) => kind === "kill" || kind === "power-loss")).toHaveLength(1);
  },
);

test("a hunt leaves out an action that accepts a loss, and lists it as not tested", async () => {
  const outcome = await hunt(createStore(true), 20);
  expect(outcome.verdict).toBe("nothing-found");
  expect(resultOfHunt(outcome).untestedActions).toEqual(["erase"]);
  const out = textTerminal();
  printHunt(out, outcome);
  expect(out.text).toMatch(saying("summary-untested", { names: saying("untested-action", { name: "erase" }) }));
});
