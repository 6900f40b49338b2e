// @module-tag slow
import { describe, expect, it } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { excludedDesignBugs, plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { huntInDesign } from "../../../scenarios/bugs/hunt-design.ts";
import type { PlantedDesignBug } from "../../../scenarios/bugs/planted-bug.ts";
import { scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { modesOf, type Suite } from "../../../runs/suite.ts";
import { modeOf } from "../../../topologies/definition/family.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { PLANTS } from "../../topologies/raft/core/support/plants.ts";

const bugs = [...plantedDesignBugs.values()];
const sharedDiskBugs = bugs.filter(({ id }) => id.startsWith("SS-"));
const walStreamBugs = bugs.filter(({ id }) => id.startsWith("PB-"));
const raftBugs = bugs.filter(({ id }) => id.startsWith("RF-"));
const shardBugs = bugs.filter(({ id }) => id.startsWith("SR-"));

function soundOf({ topology, healthy }: PlantedDesignBug): Topology | undefined {
  return healthy ?? topologies.get(modeOf(topology.id));
}

/** What suite ci runs, with more seeds. */
const inSuite: ReadonlySet<string> = new Set(
  modesOf(suites.get("ci") as Suite, scenarios).map(({ topology, scenario }) => `${topology} ${scenario.name}`),
);

/**
 * Returns the bugs that differ in the design without the bug or in the scenario in which they are hunted, except where suite ci
 * already shows that this design raises no alarm.
 */
function withOwnHunt(group: readonly PlantedDesignBug[]): PlantedDesignBug[] {
  const hunts = new Map(group.map((bug) => [`${soundOf(bug)?.id} ${bug.hunt.scenario}`, bug]));
  return [...hunts].flatMap(([mode, bug]) => (inSuite.has(mode) ? [] : [bug]));
}

async function expectCaught(bug: PlantedDesignBug): Promise<void> {
  const { found, tried } = await huntInDesign(bug, new NodeDrain());
  expect(found, `${bug.id} was missed in ${tried} seeds of ${bug.hunt.scenario}`).toBeDefined();
  // A node may notice that its data is wrong and stop. But if that were all, the bug itself might be what crashes.
  expect(found?.findings.filter((kind) => kind !== "node-crashed")).not.toEqual([]);
}

/** Runs the first quarter of a plan without the bug. The suites run whole plans of the same scenarios, with many seeds. */
async function expectNoAlarm(bug: PlantedDesignBug): Promise<void> {
  const valid = soundOf(bug) as Topology;
  const plan = drawPlan(scenarios.get(bug.hunt.scenario) as Scenario, valid.id, 1);
  const quarter = <T>(all: readonly T[]): T[] => all.slice(0, Math.ceil(all.length / 4));
  const clients = plan.clients.map((client) => ({ ...client, steps: quarter(client.steps) }));
  const report = await runPlanOn(valid, { ...plan, clients, faults: quarter(plan.faults) }, { drain: new NodeDrain() });
  expect(report).toMatchObject({ verdict: "holds", findings: [], failure: undefined });
}

describe("published bugs of designs", () => {
  it("each has a mode of its own", () => {
    for (const { id, topology } of bugs) {
      expect(topologyNamed(topology.id)).toBe(topology);
      expect(topologies.has(topology.id)).toBe(false);
      expect(topology.id).toContain(`+${id}`);
    }
  });

  // The first tier of the gate hunts all of them, whatever they cost. The tests of test/explain/story/ check their stories.
  it.each(bugs)("$id is found: $title", (bug) => expectCaught(bug));
});

describe("published bugs of databases whose files several machines read", () => {
  it("all are planted, or cannot occur here", () => {
    const excluded = excludedDesignBugs.map(({ id }) => id).filter((id) => id.startsWith("SS-"));
    const ids = [...sharedDiskBugs.map(({ id }) => id), ...excluded].sort();
    expect(ids).toEqual(Array.from({ length: 15 }, (_, index) => `SS-${index + 1}`).sort());
  });

  it.each(withOwnHunt(sharedDiskBugs))("finds nothing in the design without $id", expectNoAlarm);
});

describe("published bugs of designs with a primary and replicas", () => {
  it("all are planted", () => {
    expect(walStreamBugs.map(({ id }) => id)).toEqual(Array.from({ length: 16 }, (_, index) => `PB-${index + 1}`));
  });

  it.each(withOwnHunt(walStreamBugs))("finds nothing in the design without $id", expectNoAlarm);
});

describe("published bugs of Raft", () => {
  it("all are planted, either in the design or in the core alone", () => {
    const numbersOf = (texts: readonly string[]): number[] =>
      texts.flatMap((text) => [/RF-(\d+)/.exec(text)?.[1] ?? []].flat()).map(Number);
    const numbers = numbersOf([...raftBugs.map(({ id }) => id), ...PLANTS.map(({ rule }) => rule)]);
    expect([...new Set(numbers)].sort((a, b) => a - b)).toEqual(Array.from({ length: 29 }, (_, index) => index + 1));
  });

  it.each(withOwnHunt(raftBugs))("finds nothing in the design without $id", expectNoAlarm);
});

describe("published bugs of sharded clusters", () => {
  it.each(withOwnHunt(shardBugs))("the sound design raises no alarm where $id is hunted", expectNoAlarm);
});

it("a hunt ends a run at its first broken invariant, which the whole run finds at the same time", async () => {
  const { topology, hunt } = plantedDesignBugs.get("PB-9") as PlantedDesignBug;
  const plan = drawPlan(scenarios.get(hunt.scenario) as Scenario, topology.id, 1);
  const whole = await runPlanOn(topology, plan, { drain: new NodeDrain() });
  const short = await runPlanOn(topology, plan, { drain: new NodeDrain(), untilBroken: true });
  expect(short.verdict).toBe("violated");
  expect(short.findings[0]).toEqual(whole.findings.find(({ kind }) => kind === "invariant-broken"));
  expect(short.events).toBeLessThan(whole.events);
});
