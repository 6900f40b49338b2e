import { expect, test } from "vitest";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { planProblems } from "../../../runs/plans/plan-schema.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { compactionRace } from "../../../scenarios/shared-disk/compaction-race.ts";
import { topologies } from "../../../topologies/families.ts";
import { FAULTS } from "../../../runs/faults/fault-table.ts";
import { SECOND } from "../../../host/time.ts";
import type { FaultKind } from "../../../topologies/definition/fault-model.ts";

const SEEDS = [1, 2, 3, 4, 5];

test("an empty file is a scenario: clients read and write on a careful mode of each design", () => {
  const { name, expectations, ...scenario } = completeScenario({}, "mine");
  expect(name).toBe("mine");
  expect([...expectations.keys()].filter((topology) => !topologies.has(topology))).toEqual([]);
  for (const seed of SEEDS) {
    const plan = drawPlan({ name, expectations, ...scenario }, "single", seed);
    expect(planProblems(plan)).toEqual([]);
    expect(plan.clients.flatMap(({ steps }) => steps).length).toBeGreaterThan(50);
  }
});

test("a fault needs only its kind, and clients are busy until it is over", () => {
  // These have no default for what they are about: an action, a kind of message, or a program.
  const withSubjects = ["operator", "held-messages", "kill-process", "pause-process"];
  const kinds = (Object.keys(FAULTS) as FaultKind[]).filter((kind) => !withSubjects.includes(kind));
  for (const fault of kinds) {
    const plan = drawPlan(completeScenario({ plan: { faults: [{ fault, at: 2 * SECOND }] } }), "single", 1);
    expect(planProblems(plan), fault).toEqual([]);
    const [planned] = plan.faults;
    expect(planned).toMatchObject({ at: 2 * SECOND, on: { role: "primary", choice: 0 }, fault: { kind: fault } });
    const busy = plan.clients.map(({ steps }) => steps.reduce((sum, { wait }) => sum + wait, 0));
    expect(Math.max(...busy)).toBeGreaterThan(2 * SECOND);
  }
});

test("the seed decides whether the wall clock jumps after a suspend, unless the scenario does", () => {
  const drawn = (settings: object) => {
    const scenario = completeScenario({ plan: { faults: [{ fault: { kind: "suspend", ...settings } }] } });
    return Array.from({ length: 20 }, (_, seed) => drawPlan(scenario, "single", seed).faults[0].fault);
  };
  const [jumps, stops] = ["jumps", "stops"].map((wallClock) => ({ kind: "suspend", wallClock }));
  expect(drawn({})).toEqual(expect.arrayContaining([jumps, stops]));
  expect(drawn({ wallClock: "stops" })).not.toContainEqual(jumps);
});

test("a plan that states all other fields still gets an operator and final reads, and keeps the rest", () => {
  for (const seed of SEEDS) {
    const { healing, onCall, ...rest } = drawPlan(completeScenario(compactionRace), "single", seed);
    expect(rest).toEqual(drawPlan(compactionRace, "single", seed));
    expect({ healing, onCall }).toMatchObject({ healing: { awaitsFaults: true }, onCall: {} });
  }
});

test("expectations may be a list, an object or a map", () => {
  const holds = { kind: "holds" } as const;
  const expected = new Map([["single", holds]]);
  for (const expectations of [["single"], { single: "holds" as const }, { single: holds }, expected]) {
    expect(completeScenario({ expectations }).expectations).toEqual(expected);
  }
  const draft = { kind: "violates", finding: "lost-write" } as const;
  expect(completeScenario({ expectations: { single: draft } }).expectations.get("single")).toEqual({
    ...draft,
    withinSeeds: 100,
    also: [],
  });
});
