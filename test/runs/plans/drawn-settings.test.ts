import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { problemOfSettings } from "../../../loading/check-settings.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { buggyTopologies } from "../../../scenarios/bugs/catalogue.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { fitScenario, fittedScenarios, fitToProfile } from "../../../scenarios/fitted.ts";
import { ENGINE_SETTINGS } from "../../../topologies/definition/engine-settings.ts";
import { hasExtremes } from "../../../topologies/definition/settings.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { createBatchingDesign, SETTINGS } from "../support/batching-design.ts";

const SEEDS = Array.from({ length: 100 }, (_, index) => index + 1);
const drawing = completeScenario({ drawsSettings: true, plan: { cluster: { engine: {} }, clients: [] } });
const plansOf = (design: Topology, scenario = drawing, seeds = SEEDS): Plan[] =>
  seeds.map((seed) => drawPlan(fitToDesign(scenario, design), design.id, seed));
const design = createBatchingDesign();

describe("a scenario that draws settings", () => {
  test("keeps the default values in about half of its plans, and gives most others several extremes", () => {
    const counts = plansOf(design).map(({ drawnSettings = [] }) => drawnSettings.length);
    expect(counts.filter((count) => count === 0).length).toBeGreaterThan(35);
    expect(counts.filter((count) => count === 0).length).toBeLessThan(65);
    expect(counts.filter((count) => count > 1).length).toBeGreaterThan(25);
  });

  test("draws every extreme, the settings of a group together, and nothing else", () => {
    const all = plansOf(design).map(({ cluster }) => cluster.settings ?? {});
    expect(new Set(all.map(({ batch }) => batch))).toEqual(new Set([undefined, 1, 2]));
    expect(new Set(all.map(({ low, high }) => [low, high].join()))).toEqual(new Set([",", "1,2", "3,4"]));
    expect(all.filter((settings) => "fixed" in settings)).toEqual([]);
  });

  test("draws the engine's options only for a design that opens it", () => {
    const drawsEngine = (plan: Plan) => Object.keys(plan.cluster.engine).length > 0;
    expect(plansOf(design).some(drawsEngine)).toBe(false);
    expect(plansOf({ ...design, opensEngine: true }).some(drawsEngine)).toBe(true);
  });

  test("draws the same for the other settings when the design declares one more", () => {
    const larger = createBatchingDesign({ first: { usual: 1, extremes: [0] }, ...SETTINGS });
    const several = (plan: Plan) => (plan.drawnSettings?.length ?? 0) > 1;
    const after = plansOf(larger);
    for (const plan of plansOf(design).filter(several))
      expect(after[plan.seed - 1].cluster.settings).toMatchObject(plan.cluster.settings);
  });

  test("does not draw again when it is fitted twice", () => {
    expect(plansOf(design, fitToDesign(drawing, design))).toEqual(plansOf(design));
  });

  test("stays the same for a design that declares nothing", () => {
    expect(fitToDesign(scenarios.get("hot-key"), createBatchingDesign({}))).toBe(scenarios.get("hot-key"));
  });
});

test("a scenario that does not ask for settings gets none", () => {
  const plans = plansOf(design, completeScenario({ plan: { clients: [] } }));
  expect(plans.filter(({ drawnSettings }) => drawnSettings !== undefined)).toEqual([]);
});

test("the value that a scenario has for a built-in design does not reach a user's setting of that name", () => {
  const sizesIn = (of: Topology) =>
    new Set(
      plansOf(of, scenarios.get("left-behind"), SEEDS.slice(0, 12)).map((plan) => plan.cluster.settings.segmentBytes),
    );
  expect(sizesIn(design)).toEqual(new Set([undefined, 77]));
  expect(sizesIn(createBatchingDesign({}))).toEqual(new Set([256]));
});

test(
  "a case runs with its values, and without one that the design no longer declares",
  { tags: ["slow"] },
  async () => {
    const busy = completeScenario({ drawsSettings: true });
    const plan = plansOf(design, busy, SEEDS.slice(0, 20)).find(({ cluster }) => cluster.settings?.batch === 1);
    const saved = parsePlan(JSON.parse(JSON.stringify(plan)));
    const verdictOn = async (on: Topology) => (await runPlanOn(on, saved, { drain: new NodeDrain() })).verdict;
    expect(await verdictOn(design)).toBe("violated");
    expect(await verdictOn(createBatchingDesign({ ...SETTINGS, batch: 1_000 }))).toBe("holds");
    expect(await verdictOn(createBatchingDesign({}))).toBe("holds");
  },
);

describe("the built-in designs", () => {
  const namesOf = ({ settings = {} }: Topology) =>
    Object.entries(settings).flatMap(([name, setting]) => (hasExtremes(setting) ? name : []));

  test("and their planted bugs declare valid settings, and the engine", () => {
    expect(problemOfSettings(ENGINE_SETTINGS)).toBeUndefined();
    for (const each of [...topologies.values(), ...buggyTopologies.values()])
      expect([each.id, problemOfSettings(each.settings), each.opensEngine]).toEqual([each.id, undefined, true]);
  });

  test("hand their extremes on to their planted bugs", () => {
    for (const [id, bug] of buggyTopologies) {
      const original = topologies.get(id.replace(/\+[^+]*$/, ""));
      if (original === undefined) continue;
      // A bug may consist in a fixed value of a setting.
      const lost = namesOf(original).filter((name) => bug.settings?.[name] === undefined);
      expect([id, lost, namesOf(bug).length > 0]).toEqual([id, [], namesOf(original).length > 0]);
    }
    expect(namesOf(buggyTopologies.get("raft:read-index+RF-17"))).toContain("maxAppendEntries");
  });

  test("do not draw a setting that defines their mode", () => {
    expect(namesOf(topologies.get("raft:read-index"))).toContain("batchAppends");
    expect(namesOf(topologies.get("raft:stale-reads"))).not.toContain("batchAppends");
  });

  test.each([...topologies.values()])("$id holds with all extremes at once", { tags: ["slow"] }, async (each) => {
    const extremesOf = (declared: Topology["settings"] = {}) =>
      Object.fromEntries(
        Object.entries(declared).flatMap(([name, setting]) =>
          hasExtremes(setting) ? [[name, setting.extremes[0]]] : [],
        ),
      );
    const cluster = { engine: extremesOf(ENGINE_SETTINGS), settings: extremesOf(each.settings) };
    const writes = Array.from(
      { length: 12 },
      (_, at) => ({ op: "write", key: `k${at % 4}`, value: `v${at}`, bytes: 200 }) as const,
    );
    const clients = [
      { name: "c", workload: "register", steps: writes.map((operation) => ({ wait: 0, operation })) } as const,
    ];
    const plan = drawPlan(completeScenario({ plan: { cluster, clients } }), each.id, 1);
    const { findings, operations } = await runPlanOn(each, plan, { drain: new NodeDrain(), unmeasured: true });
    expect(findings).toEqual([]);
    expect(operations.filter(({ op, outcome }) => op === "write" && outcome === "ok").length).toBeGreaterThanOrEqual(
      12,
    );
  });
});

test("a hunt and a replay draw the same plans, although only the hunt has a survey", { tags: ["slow"] }, async () => {
  const survey = { ...(await profileDesign(design, { drain: new NodeDrain() })), opensEngine: true };
  for (const scenario of [scenarios.get("hot-key"), fittedScenarios[0]]) {
    const replayed = await fitScenario(scenario, design, () => Promise.resolve(survey));
    const hunted = SEEDS.slice(0, 8).map((seed) => drawPlan(fitToProfile(scenario, design, survey), design.id, seed));
    expect(hunted).toEqual(SEEDS.slice(0, 8).map((seed) => drawPlan(replayed, design.id, seed)));
    const places = new Set(hunted.flatMap(({ drawnSettings = [] }) => drawnSettings.map((drawn) => drawn.in)));
    expect(places).toEqual(new Set(scenario.name === "hot-key" ? ["settings"] : ["settings", "engine"]));
  }
});
