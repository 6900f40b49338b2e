import { total } from "../../runs/results/tested.ts";
import { runPlan as runInFull } from "../../scenarios/definition/run-plan.ts";
import { planArbitrary, runPlan } from "../../library/test/index.ts";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { SECOND } from "../../host/time.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { COMMON_FAULTS, SHARED_DISK_FAULTS, type DrawnKind } from "../../topologies/definition/fault-model.ts";
import { drawFaults } from "../../runs/faults/draw-faults.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { isForeseen, type Expectation, type Scenario } from "../../runs/scenario.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { plansToTry } from "../support/thorough.ts";

const race = scenarios.get("compaction-race") as Scenario;
const stale = scenarios.get("stale-manifest") as Scenario;
const failover = scenarios.get("failover") as Scenario;

/**
 * Returns a scenario in which faults occur while clients are active, and a core is healed at the end. They are drawn from each
 * group of kinds, because a single draw leaves out most kinds.
 */
function during(scenario: Scenario, name: string, ...groups: readonly (readonly DrawnKind[])[]): Scenario {
  return {
    ...scenario,
    name: name.replaceAll(" ", "-"),
    plan: (random) => ({
      ...scenario.plan(random),
      faults: groups.flatMap((classes, index) =>
        drawFaults(random(`faults-${index}`), {
          classes,
          roles: ["primary", "replica", "disk", "client"],
          span: SECOND,
          longest: SECOND,
        }),
      ),
      healing: { after: 20 * SECOND, core: random("core").choice() },
      // The healed core may lack the primary, and some designs need an operator to replace it.
      onCall: { reaction: SECOND },
    }),
  };
}

/** Scenarios that suites run without faults on the modes that they name. */
const COMPACTION = during(
  race,
  "compaction and faults",
  ["partition", "clog", "swizzle-clog", "packet-loss", "connection-reset"],
  ["kill", "pause"],
  ["power-loss", "disk-server-crash"],
);
const MANIFESTS = during(stale, "stale manifests and crashes", ["kill", "power-loss"], ["partition"]);

/** Faults that no mode tolerates. Only values that nobody wrote count against a mode here. */
const BEYOND: Scenario = {
  ...race,
  plan: (random) => ({
    ...during(
      race,
      "",
      [...COMMON_FAULTS, ...SHARED_DISK_FAULTS],
      ["wipe"],
      ["disk-full", "lying-sync", "sync-failure"],
    ).plan(random),
    unbounded: true,
  }),
};

/** The document's modes break their promises under any scenario, because they show or acknowledge writes too early. */
const AS_WRITTEN = {
  kind: "violates",
  finding: "nonlinearizable",
  claim: "WS-9",
  withinSeeds: 100,
  also: ["lost-write"],
} as const satisfies Expectation;

/** Returns a scenario's expectation for a mode. By default, the mode keeps its promises. */
function expectationOf(scenario: Scenario, id: string): Expectation {
  // Replicas of the document's plain WAL stream miss entries for good, whatever else happens.
  const { expectations } = id === "wal-stream:async:as-written" ? failover : scenario;
  if (id === "raft:local-reads") return { ...AS_WRITTEN, claim: "RA-2", also: [] };
  return expectations.get(id) ?? (id.endsWith(":as-written") ? AS_WRITTEN : { kind: "holds" });
}

/** The number of plans where a test also checks that faults occur. */
const RUNS_WITH_FAULTS = 6;

/** Each topology has a seed of its own, so that together they face all kinds of faults. */
const firstSeed = fc.readConfigureGlobal().seed;
const numbered = [...topologies.keys()].map(
  (id, index) => [id, firstSeed === undefined ? {} : { seed: firstSeed - 1 + index }] as const,
);

/** hazards/ has the careful modes of the four designs. These two show what the same situations do without their care. */
const withoutCare = numbered.filter(([id]) => id === "single" || id === "shared-disk:as-written");

describe.each(withoutCare)("%s", (id, seeded) => {
  test.each([COMPACTION, MANIFESTS].map((scenario) => [scenario.name, scenario] as const))(
    "breaks nothing but what is foreseen: %s",
    { tags: ["long"] },
    async (_name, scenario) => {
      const expectation = expectationOf(scenario, id);
      let planned = 0;
      let fired = 0;
      await fc.assert(
        fc.asyncProperty(planArbitrary(scenario, id), async (plan) => {
          const { verdict, findings, remarks, faults } = await runPlan(plan);
          planned += total(faults, (each) => each.planned);
          fired += total(faults, (each) => each.fired);
          const unforeseen = findings.filter(({ kind }) => !isForeseen(expectation, kind));
          expect(unforeseen).toEqual([]);
          expect(["holds", "violated"], remarks.join("; ")).toContain(verdict);
        }),
        { numRuns: plansToTry(RUNS_WITH_FAULTS, 12), ...seeded },
      );
      // The baseline tolerates nearly all of these faults, so they do occur. Faults that a mode does not tolerate are
      // withheld.
      if (id === "single") expect(fired > 0).toBe(planned > 0);
    },
  );
});

test.each(numbered)(
  "%s never returns a value that nobody wrote, whatever fails",
  { tags: ["long"] },
  async (id, seeded) => {
    // Raft tolerates nearly all of these faults, with one group or many. So does a writer whose disk is a cache.
    const tolerant = id.startsWith("raft:") || id.startsWith("sharded:") || id === "object-store:writer";
    const plans = fc.sample(planArbitrary(BEYOND, id), { numRuns: tolerant ? 1 : RUNS_WITH_FAULTS, ...seeded });
    let beyond = false;
    for (const plan of plans) {
      const { findings, failure, faults } = await runInFull(plan, { drain: new NodeDrain() });
      // If no fault exceeded the model, the run is judged by all promises, so the expected findings are allowed.
      const unforeseen = findings.filter(({ kind }) => !isForeseen(expectationOf(race, id), kind));
      expect({ seed: plan.seed, unforeseen, failure }).toEqual({ seed: plan.seed, unforeseen: [], failure: undefined });
      beyond = faults.some((fault) => fault.beyond && fault.fate === "fired");
      // The next plan is only for modes that tolerate all faults of the earlier ones.
      if (beyond) break;
    }
    if (!tolerant) expect(beyond).toBe(true);
  },
);

describe("the baseline has neither of the shared disk's problems", () => {
  /** Runs the first seeds of a scenario on the baseline and passes on their traces. */
  async function traced(scenario: Scenario, seeds: number, poll: (plan: Plan, trace: RetainedTrace) => void) {
    for (let seed = 1; seed <= seeds; seed++) {
      const plan = drawPlan(scenario, "single", seed);
      const trace = new RetainedTrace();
      const { verdict, operations } = await runInFull(plan, { drain: new NodeDrain(), trace });
      expect(verdict).toBe("holds");
      for (const { outcome, node } of operations) if (outcome === "ok") expect(node).toBe("primary");
      poll(plan, trace);
    }
  }

  const count = (trace: RetainedTrace, kind: string): number =>
    trace.records.filter(({ data }) => data.kind === kind).length;

  test(
    "a stale manifest is impossible, because the node that writes the manifest is the only reader and reads it once",
    { tags: ["long"] },
    async () => {
      let renewed = 0;
      await traced(stale, 5, (plan, trace) => {
        // The plan's replicas do not exist here, and neither does the mount with the stale attributes.
        expect(plan.mount.attributeCacheMax).toBeGreaterThan(0);
        expect(new Set(trace.records.map(({ host }) => host))).not.toContain("replica-1");
        expect(count(trace, "manifest-read")).toBe(0);
        renewed += count(trace, "version-installed");
      });
      // New versions were installed throughout the runs.
      expect(renewed).toBeGreaterThan(50);
    },
  );

  test(
    "missing tables are impossible, because compaction knows all readers of the tables it deletes",
    { tags: ["long"] },
    async () => {
      let deleted = 0;
      await traced(race, 5, (_plan, trace) => {
        deleted += count(trace, "file-deleted");
        expect(count(trace, "get-failed")).toBe(0);
      });
      expect(deleted).toBeGreaterThan(50);
    },
  );
});
