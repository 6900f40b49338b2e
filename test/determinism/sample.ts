/** The runs that are compared between threads, versions of Node and Chromium. */
import type { Drain } from "../../host/drain.ts";
import { MILLISECOND } from "../../host/time.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { drawFaults, type SwarmOptions } from "../../runs/faults/draw-faults.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { scenariosOfDesigns } from "../../scenarios/catalogue.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { NamedStream } from "../../sim/random.ts";

/** With fewer scenarios than this, the first ones run twice. */
const MIN_RUNS = 200;

const ADDED_FAULTS: SwarmOptions = {
  classes: ["kill", "power-loss", "pause", "partition", "packet-loss", "duplication", "reordering"],
  roles: ["node"],
  span: 1_500 * MILLISECOND,
  longest: 300 * MILLISECOND,
};

/** Yields a plan of every scenario, each on the topology that has had the fewest plans so far. */
export function* samplePlans(): Generator<Plan> {
  const all = scenariosOfDesigns;
  const uses = new Map<string, number>();
  const usesOf = (topology: string): number => uses.get(topology) ?? 0;
  for (const [index, scenario] of [...all, ...all].slice(0, Math.max(MIN_RUNS, all.length)).entries()) {
    const topology = [...scenario.expectations.keys()].reduce((one, other) =>
      usesOf(other) < usesOf(one) ? other : one,
    );
    uses.set(topology, usesOf(topology) + 1);
    const plan = drawPlan(scenario, topology, index + 1);
    // Many scenarios only measure. Half of them get faults, so that their recovery is compared too.
    const random = new NamedStream(`${plan.seed}/added-faults`);
    const isAffected = plan.faults.length === 0 && random.chance(1, 2);
    yield isAffected ? { ...plan, faults: drawFaults(random, ADDED_FAULTS) } : plan;
  }
}

/** Describes a run in one line, which must be the same everywhere. */
export function describeRun(
  { scenario, topology, seed }: Plan,
  { verdict, fingerprint, nodeDigest }: Pick<RunReport, "verdict" | "fingerprint" | "nodeDigest">,
): string {
  return `${scenario} on ${topology}, seed ${seed}: ${verdict} ${fingerprint} ${nodeDigest}`;
}

/** Runs plans in their order on this thread, and describes each run. */
export async function runHere(plans: Iterable<Plan>, drain: Drain): Promise<string[]> {
  const databases = new PreparedDatabases();
  const lines: string[] = [];
  for (const plan of plans) lines.push(describeRun(plan, await runPlan(plan, { drain, databases, unmeasured: true })));
  return lines;
}
