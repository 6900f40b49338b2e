/** A few runs and lists that stand for the simulated folders. If their digests are the same, those folders behave as before. */
import { createHash } from "node:crypto";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { SECOND } from "../../host/time.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import { metricNames, ratios } from "../../runs/metrics/catalogue.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { plantedBugs, plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import { scenarios, scenariosOfDesigns } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { suites } from "../../scenarios/suites/suites.ts";

/**
 * The scenarios that are run whole. They reach the engine's compaction and recovery, each checker, and the failover of each
 * family of designs. The designs with known flaws give the judge something to find.
 */
const WHOLE_RUNS: Readonly<Record<string, readonly string[]>> = {
  single: ["storage-faults", "broken-disk", "counter", "set", "bank", "list-append"],
  "shared-disk:as-written": ["hazard-compaction", "hazard-manifest"],
  "shared-disk:careful": ["failover"],
  "wal-stream:async:as-written": ["failover"],
  "wal-stream:semi:supervised": ["failover"],
  "raft:read-index": ["failover"],
  "raft:local-reads": ["failover"],
  "sharded:read-index": ["failover"],
  "object-store:writer": ["failover"],
};

/** Returns at least one plan for each built-in design. */
export function listSamplePlans(): Plan[] {
  return [...topologies.values()].flatMap((design) => {
    const draw = (name: string): Plan => {
      const scenario = scenarios.get(name);
      if (scenario === undefined) throw new Error(`the sample names a scenario that does not exist: ${name}`);
      return drawPlan(fitToDesign(scenario, design), design.id, 1);
    };
    const own = scenariosOfDesigns.filter(({ expectations }) => expectations.has(design.id)).map(({ name }) => name);
    const name = own.includes("failover") ? "failover" : (own[0] ?? "failover");
    return WHOLE_RUNS[design.id]?.map(draw) ?? [shorten(draw(name))];
  });
}

/** The other modes share most code with those above, so they get few requests and only their first fault. */
function shorten({ clients, faults, healing, ...plan }: Plan): Plan {
  return {
    ...plan,
    clients: clients.slice(0, 2).map((client) => ({ ...client, steps: client.steps.slice(0, 15) })),
    faults: faults.slice(0, 1),
    ...(healing && { healing: { ...healing, after: Math.min(healing.after, 2 * SECOND) } }),
  };
}

/** Covers the verdict, findings and metrics too, because a checker or a metric changes no fingerprint. Wording is left out. */
export function digestReport({ operations: _, ...report }: RunReport): string {
  return digestData(report, (text) => (text.includes(" ") ? "" : text));
}

export async function digestRuns(): Promise<string> {
  const options = { drain: new NodeDrain(), databases: new PreparedDatabases() };
  const digests = [];
  for (const plan of listSamplePlans()) digests.push(digestReport(await runPlan(plan, options)));
  return digestData(digests);
}

/** Measures a rate and a failure of one design, which shows a change in the costs, the load, or how an experiment reads its runs. */
export async function digestMeasurements(): Promise<string> {
  const options = { drain: new NodeDrain(), databases: new PreparedDatabases(), answersOnly: true };
  const topology = findTopology("wal-stream:async");
  const conditions = { system: DEFAULT_SYSTEM, topology, size: "quick", seed: 1 } as const;
  const values = [];
  for (const experiment of [EXPERIMENTS.replicaRate, EXPERIMENTS.process]) {
    const { metrics } = await runPlan(experiment.plan(conditions), options);
    values.push(experiment.values(metrics, conditions));
  }
  return digestData(values);
}

/** Covers what commands and pages list or conclude without a run. */
export function digestCatalogue(): string {
  const plans = scenariosOfDesigns.map((scenario) => drawPlan(scenario, [...scenario.expectations.keys()][0] ?? "", 1));
  const designs = [...topologies.values()];
  const choices = Object.values(SHIPPED).map((measurements) => chooseDesign(MAIN_DESIGNS, measurements));
  const lists = [scenarios, HAZARDS, suites, ledger, plantedBugs, plantedDesignBugs, metricNames, ratios];
  return digestData([designs.map((design) => ({ ...design })), plans, lists, choices]);
}

const DESIGN_IDS = new Map<unknown, string>([...topologies].map(([id, design]) => [design, id]));

/** The order of an object's fields does not count, because a refactoring may change it. */
function digestData(data: unknown, readText = (text: string): string => text): string {
  const json = JSON.stringify(data, (_, value: unknown) => {
    if (typeof value === "string") return readText(value);
    if (typeof value === "bigint") return `${value}`;
    if (value instanceof Map || value instanceof Set) return [...(value as Iterable<unknown>)];
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return DESIGN_IDS.get(value) ?? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return createHash("sha256").update(json).digest("hex").slice(0, 12);
}
