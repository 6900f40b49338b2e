// @module-tag long
/** The formula and the simulation must give the same answer. */
import { expect, test } from "vitest";
import { listConfirmingSeries, type SiteAdvice } from "../../../../evaluation/choice/sites/advise.ts";
import { runsOf } from "../../../../evaluation/experiments.ts";
import { noMeasurements, withSeed, type Measurements } from "../../../../evaluation/saved/measurements.ts";
import { advised, DEPLOYMENTS, readDeployment } from "../../support/advised.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { parsePlan } from "../../../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../../../runs/run.ts";

async function simulate(advice: SiteAdvice): Promise<Measurements> {
  const [topology, system] = [advice.shown.topology, advice.choice.system];
  let measurements = noMeasurements(system, "quick");
  for (const series of listConfirmingSeries(advice)) {
    const runs = runsOf(series.experiment, { system, topology, size: "quick", seed: 1 }, { isChecked: false });
    let step = runs.next();
    while (step.done !== true) {
      const options = { drain: new NodeDrain(), answersOnly: true };
      step = runs.next((await runPlanOn(topology, parsePlan(step.value), options)).metrics);
    }
    measurements = withSeed(measurements, series, {
      seed: 1,
      build: "1234567",
      date: "2027-01-05",
      values: step.value,
    });
  }
  return measurements;
}

function outcomeOf({ choice, bySite }: SiteAdvice): unknown {
  const losses = bySite.losses.map(({ sites, recovery, lost, leader }) => ({
    sites,
    recovery,
    loses: lost > 0,
    leader,
  }));
  return { chosen: choice.fitting[0]?.topology.id, shown: bySite.design, losses };
}

function mediansOf({ choice, bySite }: SiteAdvice): number[] {
  return [
    ...bySite.clients.flatMap(({ write, read }) => [write.p50, ...(choice.system.load.reads > 0 ? [read.p50] : [])]),
    ...bySite.losses.flatMap(({ clients }) => clients.map(({ write }) => write)),
  ];
}

test.each(DEPLOYMENTS)("the simulation of %s confirms the formula", { timeout: 600_000 }, async (name) => {
  const estimated = advised(readDeployment(name));
  const simulated = advised(readDeployment(name), await simulate(estimated));
  const figures = [...simulated.bySite.clients, ...simulated.bySite.losses];
  expect(figures.filter(({ source }) => source !== "simulation")).toEqual([]);
  expect(outcomeOf(simulated)).toEqual(outcomeOf(estimated));
  const medians = mediansOf(simulated);
  expect(medians).toHaveLength(mediansOf(estimated).length);
  for (const [place, estimate] of mediansOf(estimated).entries())
    expect(Math.abs(estimate - medians[place]), `median ${place}`).toBeLessThanOrEqual(medians[place] / 10);
});
