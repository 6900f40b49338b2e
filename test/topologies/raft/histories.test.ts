import fc from "fast-check";
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawFaults } from "../../../runs/faults/draw-faults.ts";
import { type DrawnKind } from "../../../topologies/fault-model.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { planArbitrary, runPlan } from "../../../cli/library/index.ts";

const chaos = scenarios.get("raft-chaos") as Scenario;
const membership = scenarios.get("membership") as Scenario;
const race = scenarios.get("compaction-race") as Scenario;

/**
 * Settings for logs so short that a returning node needs a snapshot, and compaction or a newer snapshot can interfere.
 */
const SHORT_LOG = { keptBytes: 512, segmentBytes: 256, chunkBytes: 256 };

/** Returns a scenario with certain kinds of faults only. */
function during(scenario: Scenario, name: string, classes: readonly DrawnKind[], settings = {}): Scenario {
  return {
    ...scenario,
    name: name.replaceAll(" ", "-"),
    plan: (random) => {
      const drawn = scenario.plan(random);
      return {
        ...drawn,
        cluster: { ...drawn.cluster, settings },
        faults: drawFaults(random("faults"), {
          classes,
          roles: ["leader", "replica", "node"],
          span: SECOND,
          longest: 2 * SECOND,
        }),
        healing: { after: 8 * SECOND, core: random("core").below(60) },
      };
    },
  };
}

/** Each situation with one of the two modes. Suite ci runs random faults of all kinds in both. */
const SITUATIONS: readonly (readonly [mode: string, scenario: Scenario])[] = [
  ["raft:read-index", during(race, "compaction races with readers", ["pause"], SHORT_LOG)],
  [
    "raft:lease",
    during(race, "copies of all data grow stale on their way", ["kill", "pause", "clog", "disk-slow"], SHORT_LOG),
  ],
  [
    "raft:read-index",
    during(chaos, "partitions", ["partition", "swizzle-clog", "packet-loss", "duplication", "reordering"]),
  ],
  ["raft:read-index", during(chaos, "crashes", ["kill", "power-loss", "disk-stall"])],
  ["raft:lease", during(chaos, "lost disks", ["wipe", "power-loss"], SHORT_LOG)],
  ["raft:read-index", { ...membership, name: "members-come-and-go" }],
  ["raft:lease", during(chaos, "clocks", ["clock-drift", "pause", "partition"])],
];

test.each(SITUATIONS.map(([id, scenario]) => [id, scenario.name, scenario] as const))(
  "%s keeps its promises: %s",
  async (id, _name, scenario) => {
    // The suites run many more seeds, so one run in which faults occurred is enough here.
    for (const plan of fc.sample(planArbitrary(scenario, id), { numRuns: 3, seed: 11 })) {
      const { verdict, findings, faults } = await runPlan(plan);
      expect({ verdict, findings }, `seed ${plan.seed}`).toEqual({ verdict: "holds", findings: [] });
      if (faults.some(({ fired }) => fired > 0)) return;
    }
    expect.fail("no fault occurred");
  },
);
