/** Keeps the seeds in the manual's commands true, when a change to a design or a scenario has shifted the runs. */
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";

/** A command whose comment begins with the finding or harm that its run shows. */
const COMMAND = /^npx faultline replay (\S+) --design (\S+) --seed (\d+) +# ([\w-]+)(?:;.*)?$/gm;
const SEEDS = Array.from({ length: 100 }, (_, index) => index + 1);

/** Replaces each seed that no longer shows what its comment names with the first seed that does. */
export async function renewSeeds(page: string): Promise<string> {
  let renewed = page;
  for (const match of page.matchAll(COMMAND)) {
    const [line] = match;
    renewed = renewed.replace(line, line.replace(/--seed \d+/, `--seed ${await chooseSeed(match)}`));
  }
  return renewed;
}

async function chooseSeed([line, name = "", design = "", written, wanted]: RegExpExecArray): Promise<number> {
  const scenario = scenarios.get(name);
  if (scenario === undefined) throw new Error(`a command in docs/ names no built-in scenario: ${line}`);
  for (const seed of [Number(written), ...SEEDS]) {
    const plan = drawPlan(fitToDesign(scenario, findTopology(design)), design, seed);
    const { findings, data } = await runPlan(plan, { drain: new NodeDrain(), unmeasured: true });
    // A replay tells the story of the first finding, or else of the worst harm.
    if ((findings[0]?.kind ?? data.harms[0]?.harm) === wanted) return seed;
  }
  throw new Error(`none of ${SEEDS.length} seeds shows ${wanted}; correct this command in docs/: ${line}`);
}
