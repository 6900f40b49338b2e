/**
 * Shows which share of lean plans pays in each scenario: `npm run bench lean [SEEDS] [SCENARIO…]`. It runs the same seeds as full
 * and as lean plans, with each bug that is hunted in the scenario, and without a bug to count the marks.
 */
import { NodeDrain } from "../host/nodejs/drain.ts";
import { drawPlan } from "../runs/draw-plan.ts";
import { runPlanOn } from "../runs/run.ts";
import type { Scenario } from "../runs/scenario.ts";
import { plantedDesignBugs } from "../scenarios/bugs/catalogue.ts";
import { plainScenarios, topologies } from "../scenarios/catalogue.ts";
import { LEANNESS, leanPlan } from "../scenarios/lean-plans.ts";
import { varied } from "../scenarios/variations.ts";
import type { Topology } from "../topologies/topology.ts";
import { geometricMean, processorSeconds } from "./measure.ts";

/** What the seeds of one kind of plan have cost and found. */
interface Yield {
  seconds: number;
  caught: number;
  readonly marks: Set<string>;
}

async function runSeeds(kinds: readonly Scenario[], topology: Topology, seeds: number): Promise<[Yield, Yield]> {
  const yields = kinds.map((): Yield => ({ seconds: 0, caught: 0, marks: new Set() })) as [Yield, Yield];
  // The kinds take turns, so that both have the same warm-up.
  for (let seed = 1; seed <= seeds; seed++) {
    for (const [index, sum] of yields.entries()) {
      const plan = drawPlan(kinds[index] as Scenario, topology.id, seed);
      const before = processorSeconds();
      const options = { drain: new NodeDrain(), unmeasured: true, untilBroken: true };
      const { verdict, marks } = await runPlanOn(topology, plan, options);
      sum.seconds += processorSeconds() - before;
      if (verdict === "violated" || verdict === "failed") sum.caught++;
      for (const mark of marks) sum.marks.add(mark);
    }
  }
  return yields;
}

/** Returns how many times as many catches per second a share of lean plans makes, compared with none. */
function gainOf([full, lean]: readonly [Yield, Yield], share: number): number {
  // Half a catch more on both sides keeps a bug that few seeds catch from deciding everything.
  const caught = (1 - share) * full.caught + share * lean.caught + 0.5;
  const seconds = (1 - share) * full.seconds + share * lean.seconds;
  return caught / seconds / ((full.caught + 0.5) / full.seconds);
}

const [seeds = "12", ...chosen] = process.argv.slice(2);
console.log(
  `${seeds} seeds of each; catches and seconds of processor time; catches per second with a share of lean plans`,
);
for (const name of chosen.length > 0 ? chosen : LEANNESS.keys()) {
  const scenario = plainScenarios.find((each) => each.name === name);
  if (scenario === undefined) throw new Error(`no scenario ${name}`);
  const { thirds = 0, threeNodes = false } = LEANNESS.get(name) ?? {};
  const allLean: Scenario = { ...scenario, plan: (random) => leanPlan(scenario.plan(random), { threeNodes }) };
  const kinds = [scenario, allLean].map(varied);
  console.log(`\n${name}, now ${thirds}/3 lean`);
  const id = [...scenario.expectations].findLast(([, { kind }]) => kind === "holds")?.[0] ?? "";
  const [full, lean] = await runSeeds(kinds, topologies.get(id) as Topology, Number(seeds));
  const lost = [...full.marks].filter((mark) => !lean.marks.has(mark));
  console.log(`  ${id}: lean plans run ${(full.seconds / lean.seconds).toFixed(2)}× as fast`);
  console.log(`  marks of full plans only: ${lost.length} of ${full.marks.size} ${lost.join(" ")}`);
  const hunts: [Yield, Yield][] = [];
  for (const bug of plantedDesignBugs.values()) {
    if (bug.hunt.scenario !== name) continue;
    const hunt = await runSeeds(kinds, bug.topology, Number(seeds));
    hunts.push(hunt);
    const [left, right] = hunt.map(({ caught, seconds }) => `${caught} in ${seconds.toFixed(1)} s`.padEnd(14));
    console.log(`  ${bug.id.padEnd(6)} full ${left} lean ${right}`);
  }
  for (const share of hunts.length === 0 ? [] : [1, 2]) {
    const gains = hunts.map((hunt) => gainOf(hunt, share / 3));
    console.log(`  ${share}/3 lean: ${geometricMean(gains).toFixed(2)}×, at worst ${Math.min(...gains).toFixed(2)}×`);
  }
}
