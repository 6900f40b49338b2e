/** The blend of scenarios with which a hunt searches a design. It depends on nothing but the design. */

import { canRun, isBeyondModel } from "../runs/scenario-fit.ts";
import type { Scenario } from "../runs/scenario.ts";
import type { Topology } from "../topologies/topology.ts";
import { scenarios } from "../scenarios/catalogue.ts";
import type { DesignSurvey } from "../scenarios/design-survey.ts";
import { repeatedFailoversOf } from "../scenarios/repeated-failovers/scenario.ts";

/**
 * Why a scenario cannot test a design.
 *
 * - `not-possible`: the design lacks its operations.
 * - `beyond-model`: the design does not tolerate its faults.
 * - `no-engine`: it is about Faultline's storage engine, which the design never opens.
 */
export type UntriedReason = "not-possible" | "beyond-model" | "no-engine";

export interface HuntSchedule {
  /** The scenarios that take turns. If there are none, the design cannot be hunted. */
  readonly tried: readonly Scenario[];
  readonly untried: readonly { readonly scenario: string; readonly reason: UntriedReason }[];
  /** Returns the run with an index, counted from 0. Its plan is `drawPlan(scenario, design.id, seed)`. */
  runAt(index: number, firstSeed: number): { readonly scenario: Scenario; readonly seed: number };
}

/** How many turns each scenario has in one cycle. */
const TURNS: Readonly<Record<string, number>> = {
  "repeated-failovers": 40,
  failover: 6,
  "hot-key": 6,
  blackouts: 3,
  register: 3,
  "hard-failover": 2,
  "long-outages": 2,
  "ranked-failover": 2,
  "stopped-clock": 1,
  counter: 1,
  set: 1,
  bank: 1,
  "list-append": 1,
  "calm-requests": 1,
  "broken-disk": 1,
  "compaction-race": 1,
  "stale-manifest": 1,
};

/** A design whose primary never changes has most of its flaws where operations overlap, and in its recovery. */
const TURNS_WITHOUT_FAILOVER = { ...TURNS, "hot-key": 20, register: 8, blackouts: 5 };

const ABOUT_ENGINE: ReadonlySet<string> = new Set(["compaction-race", "stale-manifest"]);

/** Returns why a scenario cannot test a design; undefined if it can. */
export function whyUntried(scenario: Scenario, design: Topology, opensEngine: boolean): UntriedReason | undefined {
  if (ABOUT_ENGINE.has(scenario.name) && !opensEngine) return "no-engine";
  if (!canRun(scenario, design)) return "not-possible";
  return isBeyondModel(scenario, design) ? "beyond-model" : undefined;
}

/** @param survey what `surveyDesign` found out about the design */
export function huntSchedule(design: Topology, survey: DesignSurvey): HuntSchedule {
  const fitted = repeatedFailoversOf(design, survey);
  const all = Object.entries(survey.movesPrimary ? TURNS : TURNS_WITHOUT_FAILOVER).map(([name, turns]) => {
    const scenario = name === fitted.name ? fitted : (scenarios.get(name) as Scenario);
    return { scenario, turns, reason: whyUntried(scenario, design, survey.opensEngine) };
  });
  const tried = all.filter(({ reason }) => reason === undefined);
  // The turns of each scenario are spread over the cycle, so that a short hunt has about the same blend as a long one.
  const cycle = tried
    .flatMap(({ scenario, turns }, place) =>
      Array.from({ length: turns }, (_, turn) => ({ scenario, due: (turn + place / tried.length) / turns })),
    )
    .sort((a, b) => a.due - b.due);
  return {
    tried: tried.map(({ scenario }) => scenario),
    untried: all.flatMap(({ scenario, reason }) => (reason === undefined ? [] : [{ scenario: scenario.name, reason }])),
    runAt(index, firstSeed) {
      const turn = cycle[index % cycle.length];
      if (turn === undefined) throw new RangeError(`no scenario can test ${design.id}`);
      return { scenario: turn.scenario, seed: firstSeed + index };
    },
  };
}
