import { describe, expect, test } from "vitest";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";
import { expectTrueStory, told } from "./told.ts";

test.each([...keptCases()])(
  "the story of %s names a cause and a remedy, and is true",
  { tags: ["long"] },
  async (_, { plan, shows }) => {
    const { story } = await told(plan, shows.finding);
    expect(story).toMatchObject({ explained: true, remedy: { holds: true, cures: true } });
    expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
  },
);

describe("the story is true", { tags: ["long"] }, () => {
  const flaws = [...scenarios.values()].flatMap(({ name, expectations }) =>
    [...expectations].flatMap(([topology, expected]) =>
      expected.kind === "violates" ? [[name, topology, expected.withinSeeds] as const] : [],
    ),
  );

  test.each(flaws)("of %s on %s", (scenario, topology, seeds) => expectTrueStory(scenario, topology, seeds));
});
