// @module-tag slow
import fc from "fast-check";
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawFaults } from "../../../runs/faults/draw-faults.ts";
import { type DrawnKind } from "../../../topologies/definition/fault-model.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { planArbitrary, runPlan } from "../../../library/test/index.ts";
import { plansToTry } from "../../support/thorough.ts";

const chaos = scenarios.get("raft-chaos") as Scenario;
const membership = scenarios.get("membership") as Scenario;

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
        healing: { after: 8 * SECOND, core: random("core").choice() },
      };
    },
  };
}

/** Raft's own situations, each in one of the two modes. ../hazards/ has those of all designs. */
const SITUATIONS: readonly (readonly [mode: string, scenario: Scenario])[] = [
  ["raft:read-index", during(chaos, "unreliable links", ["swizzle-clog", "packet-loss", "duplication", "reordering"])],
  ["raft:read-index", during(chaos, "stalled disks", ["disk-stall", "disk-slow", "kill"])],
  ["raft:lease", during(chaos, "lost disks", ["wipe", "power-loss"], SHORT_LOG)],
  ["raft:read-index", { ...membership, name: "members-come-and-go" }],
  ["raft:lease", during(chaos, "clocks", ["clock-drift", "pause", "partition"])],
];

test.each(SITUATIONS.map(([id, scenario]) => [id, scenario.name, scenario] as const))(
  "%s keeps its promises: %s",
  async (id, _name, scenario) => {
    let fired = 0;
    const property = fc.asyncProperty(planArbitrary(scenario, id), async (plan) => {
      const { verdict, findings, faults } = await runPlan(plan);
      expect({ verdict, findings }).toEqual({ verdict: "holds", findings: [] });
      fired += faults.filter((each) => each.fired > 0).length;
    });
    await fc.assert(property, { numRuns: plansToTry(3, 12) });
    expect(fired).toBeGreaterThan(0);
  },
);
