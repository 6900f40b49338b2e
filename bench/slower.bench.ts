/**
 * Asks whether the comparison notices that a design is 1.25 times slower. It measures a design on the default system,
 * and on one whose disks, links and processors take that much longer, and repeats this with other seeds. Arguments choose designs.
 */
import { databases } from "../cli/workers/prepared-databases.ts";
import { EXPERIMENTS } from "../evaluation/experiments.ts";
import { compareFigures, figureOf, MIN_SEEDS, type Figure } from "../evaluation/figures/figures.ts";
import { noMeasurements, withSeed } from "../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type Latency, type System } from "../evaluation/system.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { runPlan } from "../scenarios/run-plan.ts";
import type { Topology } from "../topologies/topology.ts";
import { print } from "./measure.ts";

const SLOWER_BY = 1.25;
const ROUNDS = 20;
/** One round in twenty may miss it: intervals of 95 % are wrong that often. */
const NEEDED = 19;

const longer = (duration: number): number => Math.round(duration * SLOWER_BY);
const slowed = ({ p50, p99 }: Latency): Latency => ({ p50: longer(p50), p99: longer(p99) });

const { machines, disk, sharedDisk, roundTrip } = DEFAULT_SYSTEM;
const SLOWER: System = {
  ...DEFAULT_SYSTEM,
  machines: { ...machines, requestCost: longer(machines.requestCost) },
  disk: { sync: slowed(disk.sync), read: slowed(disk.read) },
  sharedDisk: { ...sharedDisk, sync: slowed(sharedDisk.sync), read: slowed(sharedDisk.read) },
  roundTrip: { "client-primary": longer(roundTrip["client-primary"]), "node-node": longer(roundTrip["node-node"]) },
};

/** Measures the latency of writes at rest with some seeds. */
async function measure(topology: Topology, system: System, firstSeed: number): Promise<Figure> {
  const series = { design: topology.id, experiment: "rest" } as const;
  let measurements = noMeasurements(system, "quick");
  for (let seed = firstSeed; seed < firstSeed + MIN_SEEDS; seed++) {
    const trial = { system, topology, size: "quick", seed } as const;
    const options = { drain: new NodeDrain(), databases, answersOnly: true };
    const { metrics } = await runPlan(EXPERIMENTS.rest.plan(trial), options);
    const values = EXPERIMENTS.rest.values(metrics, trial);
    measurements = withSeed(measurements, series, { seed, build: "bench", date: "", values });
  }
  const figure = figureOf("write-at-rest", topology, measurements);
  if (figure === undefined) throw new Error(`${topology.id} answered no write`);
  return figure;
}

const rows: [string, string][] = [];
const chosen = process.argv.slice(2);
for (const topology of MAIN_DESIGNS.filter(({ id }) => chosen.length === 0 || chosen.includes(id))) {
  let noticed = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const firstSeed = round * MIN_SEEDS + 1;
    const [usual, slower] = [
      await measure(topology, DEFAULT_SYSTEM, firstSeed),
      await measure(topology, SLOWER, firstSeed),
    ];
    if (compareFigures(slower, usual).is === "worse") noticed++;
  }
  rows.push([topology.id, `${noticed} of ${ROUNDS}${noticed < NEEDED ? ": too few" : ""}`]);
  if (noticed < NEEDED) process.exitCode = 1;
}
console.log(`Reported as slower when everything takes ${SLOWER_BY} times as long, with ${MIN_SEEDS} seeds`);
print(rows);
