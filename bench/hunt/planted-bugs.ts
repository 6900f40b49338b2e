import { NodeDrain } from "../../host/nodejs/drain.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import { runPlanOn } from "../../runs/run.ts";
import { plantedBugs, plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import { hunt } from "../../scenarios/bugs/hunt.ts";
import { scenarios } from "../../scenarios/catalogue.ts";

// `bugs.bench.ts` also compiles this program in the commit that it compares with. So it may only use what both have.

/** How long a planted bug was hunted, and how often it was caught meanwhile. */
export interface Hunted {
  readonly id: string;
  readonly caught: number;
  /** Processor time, including that of V8's own threads, which compile and collect garbage. */
  readonly seconds: number;
}

type DesignBug = typeof plantedDesignBugs extends ReadonlyMap<string, infer Bug> ? Bug : never;

const drain = new NodeDrain();

function processorTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Tries seeds until the bug was caught often enough or the time is up. */
async function huntInRuns({ id, topology, hunt: { scenario: name } }: DesignBug): Promise<Hunted> {
  const scenario = scenarios.get(name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  const begun = processorTime();
  let caught = 0;
  for (let seed = 1; caught < times && processorTime() - begun < budget; seed++) {
    const { verdict } = await runPlanOn(topology, drawPlan(scenario, topology.id, seed), { drain });
    if (verdict === "violated" || verdict === "failed") caught++;
  }
  return { id, caught, seconds: processorTime() - begun };
}

const [series = "", max = "1", limit = "1"] = process.argv.slice(2);
const times = Number(max);
const budget = Number(limit);
const results: Hunted[] = [];
// The first bug is hunted twice, because V8 compiles the code meanwhile.
const engineBugs = [...plantedBugs.values()].filter(({ id }) => id.startsWith(series));
for (const bug of [...engineBugs.slice(0, 1), ...engineBugs]) {
  const begun = processorTime();
  const { failure } = await hunt(bug, drain);
  results.push({ id: bug.id, caught: failure === undefined ? 0 : 1, seconds: processorTime() - begun });
}
const designBugs = [...plantedDesignBugs.values()].filter(({ id }) => id.startsWith(series));
for (const bug of [...designBugs.slice(0, 1), ...designBugs]) results.push(await huntInRuns(bug));
console.log(JSON.stringify(results.slice(1)));
