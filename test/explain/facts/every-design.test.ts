// @module-tag slow
/**
 * Checks the stories of all built-in modes, examples and templates. It runs only in thorough mode. The WASI examples
 * need a Go compiler, so test/wasi/stories.js checks their stories.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { canRun } from "../../../runs/plans/scenario-fit.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { HAZARDS } from "../../../scenarios/hazards/all.ts";
import { hotKey } from "../../../scenarios/client-traffic/hot-key.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { plansToTry } from "../../support/thorough.ts";
import { planOf, tell, traceRun } from "../story/told.ts";
import { checkStory, register } from "./true-copies.ts";

const ROOT = join(import.meta.dirname, "../../..");
const SEEDS = plansToTry(0, 2);
const SCENARIOS = [...HAZARDS.map(({ column }) => column), hotKey];

/** Registers each design that a TypeScript file of the examples or templates exports by default. */
async function registerExamples(): Promise<string[]> {
  const examples = readdirSync(join(ROOT, "examples"), { withFileTypes: true }).filter((each) => each.isDirectory());
  const paths = new Map<Design, string>();
  for (const folder of [...examples.map(({ name }) => `examples/${name}`), "cli/project/templates/designs"]) {
    for (const file of readdirSync(join(ROOT, folder)).filter((name) => name.endsWith(".ts"))) {
      const { default: design } = (await import(join(ROOT, folder, file))) as { default?: Design };
      if (design !== undefined) paths.set(design, `./${folder}/${file}`);
    }
  }
  return [...paths].map(([design, path]) => register(path, design));
}

const designs = [...topologies.keys(), ...(SEEDS > 0 ? await registerExamples() : [])];

test.runIf(SEEDS > 0).each(designs)("the stories of %s are short, and count copies truly or not at all", async (id) => {
  let stories = 0;
  for (const { name } of SCENARIOS.filter((scenario) => canRun(scenario, topologyNamed(id)))) {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const run = await traceRun(planOf(name, id, seed), null);
      const harms = run.report.data.harms.map(({ evidence }) => evidence.finding);
      // A run without harm may have a story about a broken invariant, or about how the design protected the data.
      for (const finding of harms.length > 0 ? harms : [run.report.findings[0]]) {
        const { story } = await tell({ ...run, finding });
        if (story === undefined) continue;
        await checkStory(story, run);
        stories++;
      }
    }
  }
  expect(stories).toBeGreaterThan(0);
});
