import { expect, test } from "vitest";
import { chooseDesign, doubtOf, missingRuns } from "../../../evaluation/choice/choose.ts";
import { SINGLE_VARIATIONS, variedSystem, type Variation } from "../../../evaluation/costs.ts";
import { SPEED_EXPERIMENTS } from "../../../evaluation/experiments.ts";
import type { FigureId } from "../../../evaluation/figures/definitions.ts";
import { figureOf } from "../../../evaluation/figures/figures.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { SECOND } from "../../../host/time.ts";
import { named } from "../support/measured.ts";

const RACK = SHIPPED["one-rack"];

/** Returns the measurements of one rack as if other costs were its own: the runs with them replace those of speed. */
function measuredWith(variation: Variation): Measurements {
  const batches = RACK.batches.flatMap(({ variation: own, ...batch }) =>
    own === (SPEED_EXPERIMENTS.includes(batch.experiment) ? variation : undefined) ? [batch] : [],
  );
  return { ...RACK, system: variedSystem(RACK.system, variation), batches };
}

test("the default recommendation is Raft with ReadIndex, and depends on no figure that is untested or not robust", () => {
  const choice = chooseDesign(MAIN_DESIGNS, RACK);
  const [chosen] = choice.fitting;
  expect([chosen.topology.id, doubtOf(choice), missingRuns(chosen)]).toEqual(["raft:read-index", undefined, []]);
});

test.each(SINGLE_VARIATIONS)("the default recommendation is the same with %s", { tags: ["slow"] }, (variation) => {
  const { fitting, unmeasured } = chooseDesign(MAIN_DESIGNS, measuredWith(variation));
  expect(unmeasured).toEqual([]);
  expect(fitting[0]?.topology.id).toBe(chooseDesign(MAIN_DESIGNS, RACK).fitting[0]?.topology.id);
});

test("the mode whose followers answer at once does not count as linearizable", { tags: ["slow"] }, () => {
  const needs = { ...RACK.system.needs, consistency: "linearizable" } as const;
  const { others } = chooseDesign(MAIN_DESIGNS, { ...RACK, system: { ...RACK.system, needs } });
  expect(others.map(({ topology }) => topology.id)).toContain("raft:stale-reads");
});

test("a design that cannot carry the load loses no more writes than it can acknowledge", () => {
  const [design, twelve] = [named("wal-stream:async"), SHIPPED["twelve-machines"]];
  const valueOf = (id: FigureId): number => figureOf(id, design, twelve)?.value ?? NaN;
  const acknowledged = (valueOf("highest-rate") * (1 - twelve.system.load.reads) * valueOf("lost-time")) / SECOND;
  expect(valueOf("lost-writes") / acknowledged).toBeCloseTo(1, 0);
});
