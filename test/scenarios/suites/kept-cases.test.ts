import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { keptCases } from "../../../scenarios/suites/kept-cases.ts";

describe("saved cases", () => {
  test("include every file of the folder", () => {
    const files = readdirSync("scenarios/cases").map((name) => `scenarios/cases/${name}`);
    expect([...keptCases().keys()].sort()).toEqual(files.sort());
  });

  test.each([...keptCases()])(
    "%s still shows its finding, also with most other random choices",
    { tags: ["slow"] },
    async (_, kept) => {
      const shows = async (salt: number | undefined): Promise<boolean> => {
        const plan = salt === undefined ? kept.plan : { ...kept.plan, salt };
        const { findings } = await runPlan(plan, { drain: new NodeDrain() });
        return findings.some(({ kind, claim }) => kind === kept.shows.finding && claim === kept.shows.claim);
      };
      expect(await shows(undefined)).toBe(true);
      let often = 0;
      for (let salt = 100; salt < 105; salt++) if (await shows(salt)) often++;
      // A case that depends on a rare random choice would stop working with the next change of the code.
      expect(often).toBeGreaterThanOrEqual(3);
    },
  );
});
