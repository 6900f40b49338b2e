import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Plan } from "../../../runs/plan.ts";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { keptCases } from "../../../scenarios/kept-cases.ts";
import { runPlan } from "../../../scenarios/run-plan.ts";
import { THOROUGH } from "../../support/thorough.ts";
import { planOf, told } from "./told.ts";

test.each([...keptCases()])("the story of %s names a cause and a remedy, and is true", async (_, { plan, shows }) => {
  const { story } = await told(plan, shows.finding);
  expect(story).toMatchObject({ explained: true, remedy: { holds: true } });
  expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
});

/** Tells the first finding of the first seed that has any. `told` checks the story against its run. */
async function expectTrueStory(scenario: string, topology: string, seeds: number): Promise<void> {
  let plan: Plan | undefined;
  for (let seed = 1; seed <= seeds && plan === undefined; seed++) {
    const drawn = planOf(scenario, topology, seed);
    const { verdict, shownBy } = await runPlan(drawn, { drain: new NodeDrain(), unmeasured: true });
    if (verdict === "violated") plan = shownBy ?? drawn;
  }
  const { story } = await told(plan);
  expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
}

describe.runIf(THOROUGH)("the story is true", () => {
  const flaws = [...scenarios.values()].flatMap(({ name, expectations }) =>
    [...expectations].flatMap(([topology, expected]) =>
      expected.kind === "violates" ? [[name, topology, expected.withinSeeds] as const] : [],
    ),
  );

  test.each(flaws)("of %s on %s", (scenario, topology, seeds) => expectTrueStory(scenario, topology, seeds));

  test.each([...plantedDesignBugs])("of planted bug %s", (_, { hunt, topology }) =>
    expectTrueStory(hunt.scenario, topology.id, hunt.seeds),
  );
});
