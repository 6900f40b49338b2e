// @module-tag long
import { expect, test } from "vitest";
import { withEstimates } from "../../../evaluation/choice/sites/estimates.ts";
import { noMeasurements, seedsOf } from "../../../evaluation/saved/measurements.ts";
import { named } from "../support/measured.ts";
import { simulate, systemOf } from "../support/simulated-sites.ts";

const topology = named("raft:read-index");

/** The factor by which the formula may differ from one seed of the simulation, in either direction. */
const FIGURES = [
  { experiment: "rate", value: "rate", factor: 1.2 },
  { experiment: "load", value: "writeP99", factor: 1.5 },
  { experiment: "machine", value: "down", factor: 1.5 },
] as const;

test.each([
  [1, 1, 1],
  [2, 2, 1],
  [3, 2, 2],
  [3, 3, 3],
])("the formula has the rate, p99 and outage of the runs with %i + %i + %i machines", async (a, b, c) => {
  const sites = { a: { machines: a, clients: 1 }, b: { machines: b }, c: { machines: c } };
  const system = systemOf({ sites, roundTrip: { "node-node": "3ms" }, objectStore: false });
  const { calculated } = withEstimates([topology], noMeasurements(system, "quick"));
  const disagreements = [];
  for (const { experiment, value, factor } of FIGURES) {
    const formula = calculated.find((each) => each.experiment === experiment).values[value];
    const [run] = seedsOf(await simulate({ topology, system }, experiment), { design: topology.id, experiment });
    const ratio = formula / run.values[value];
    if (!(ratio <= factor && ratio >= 1 / factor)) disagreements.push({ value, formula, run: run.values[value] });
  }
  expect(disagreements).toEqual([]);
});
