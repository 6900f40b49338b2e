// @module-tag slow
/** Commands try no controls for built-in scenarios on built-in designs, so that they are no slower. This test tries them. */
import { expect, test } from "vitest";
import { thisThread } from "../../../hunt/plan-runner.ts";
import { SeedTest } from "../../../library/test/seed-test.ts";
import { findOpenRows } from "../../../runs/results/ledger.ts";
import { modesOf } from "../../../runs/suite.ts";
import { scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import { fitScenario } from "../../../scenarios/fitted.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import { profileDesign, type DesignProfile } from "../../../scenarios/profile/design-profile.ts";

const MAX_SEEDS = 30;
const OF_DATA = ["linearizable", "durable"];

/** For each scenario of suite ci, the first design that is expected to hold, and promises something about data. */
const modes = modesOf(suites.get("ci"), scenarios)
  .filter(({ expectation }) => expectation.kind === "holds")
  .filter(({ topology }) => topologyNamed(topology).promises.some(({ property }) => OF_DATA.includes(property)))
  .filter((mode, _, all) => all.find(({ scenario }) => scenario === mode.scenario) === mode);

const surveys = new Map<string, Promise<DesignProfile>>();

test.for(modes.map((mode) => [mode.scenario.name, mode.topology, mode.scenario] as const))(
  "%s catches its positive controls on %s",
  async ([, id, scenario]) => {
    const design = topologyNamed(id);
    const survey = () => surveys.get(id) ?? surveys.set(id, profileDesign(design, thisThread)).get(id);
    const seeds = new SeedTest(await fitScenario(scenario, design, survey), id, design, []);
    const isOpen = () => findOpenRows(seeds.tested?.ledger).length > 0;
    for (let seed = 1; seed === 1 || (seed <= MAX_SEEDS && isOpen()); seed++) await seeds.run(seed);
    expect(findOpenRows(seeds.tested.ledger)).toEqual([]);
    // Only a scenario that goes beyond the design's fault model, where no promise about data binds, owes no control.
    const isJudged = seeds.tested.promises.some((each) => OF_DATA.includes(each.property) && each.status === "judged");
    expect(isJudged && seeds.tested.ledger === undefined).toBe(false);
  },
);
