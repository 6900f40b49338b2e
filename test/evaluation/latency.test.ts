// @module-tag long
import { describe, expect, test } from "vitest";
import { readSystem } from "../../evaluation/choice/read-system.ts";
import { arrangementOf } from "../../evaluation/choice/sites/arrangement.ts";
import { isSharded, storageOf } from "../../evaluation/deployment.ts";
import { seedsOf } from "../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { estimateSites } from "../../evaluation/sites/formula.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import type { System } from "../../evaluation/system.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runExperiment } from "./support/run-experiment.ts";

function expectNearFormula(median: number, topology: Topology, system: System): void {
  const estimate = Number(estimateSites(system, arrangementOf(topology, system)).service?.sites[0]?.write);
  expect(median / estimate).toBeGreaterThan(0.9);
  expect(median / estimate).toBeLessThan(1.1);
}

describe.each(["one-rack", "three-zones", "three-regions"] as const)("in %s", (name) => {
  const measurements = SHIPPED[name];
  // The leaders of shards are spread over the zones, and the formula describes one group.
  const designs = MAIN_DESIGNS.filter((topology) => name === "one-rack" || !isSharded(topology));

  test.for(designs)("the saved median write of $id is within a tenth of the formula's", (topology) => {
    const seeds = seedsOf(measurements, { design: topology.id, experiment: "load" });
    const sum = seeds.reduce((total, { values }) => total + Number(values["writeP50"]), 0);
    expectNearFormula(sum / seeds.length, topology, measurements.system);
  });
});

// Jitter, a short warm-up and a full window each add most at a high rate over a long distance.
describe.each([
  { ms: 5, rate: 10_000 },
  { ms: 70, rate: 10_000 },
  { ms: 185, rate: 500 },
])("with sites $ms ms apart and $rate operations a second", ({ ms, rate }) => {
  const { system } = readSystem({
    sites: { a: { machines: 1, clients: 1 }, b: { machines: 1 }, c: { machines: 1 } },
    leader: ["a"],
    roundTrip: { "node-node": `${ms}ms` },
    load: { rate, keys: 500 },
  });
  // The formula knows no queues, so it describes a write that waits for shared storage only at the usual rate.
  const designs = MAIN_DESIGNS.filter((topology) => !storageOf(topology, system).isAwaited);

  test.for(designs)("the median write of $id is within a tenth of the formula's", async (topology) => {
    expectNearFormula(Number((await runExperiment("load", topology, system))["writeP50"]), topology, system);
  });
});
