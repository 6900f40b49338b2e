/**
 * Runs `single` and Raft as real processes, on a real disk and over TCP on 127.0.0.1, and compares how fast they answer
 * writes with what the simulator predicts for this machine. Then does the same for what replication costs in etcd and
 * PostgreSQL.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { dirname, resolve } from "node:path";
import { parseArgs } from "node:util";
import { highestRate } from "./reality/rates.ts";
import { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import { type Load, LOAD_CLIENTS } from "../runs/load/load.ts";
import { NODE_ARGUMENT, runNodeProcess } from "../tooling/process-cluster/node-process.ts";
import { ProcessCluster } from "../tooling/process-cluster/process-cluster.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { raftReadIndex } from "../topologies/raft/raft.ts";
import { single } from "../topologies/single/single.ts";
import { print, quantile } from "./measure.ts";
import { refuse } from "./options.ts";
import { comparePeer } from "./reality/compare-peer.ts";
import { diskOf } from "./reality/disk-of.ts";
import { reportUsage } from "./reality/node-usage.ts";
import { measurePeer, PEERS, type MeasuredPeer, type Peer } from "./reality/peers.ts";
import { OBSERVER, RealLoad, type RealRun } from "./reality/real-load.ts";
import { CONFIG, simulate } from "./reality/simulated-load.ts";
import { ms, printFactor, printRow } from "./reality/table.ts";

/** The designs that run both on this machine and in the simulator. */
const DESIGNS: readonly Topology[] = [single, raftReadIndex];

const SUBJECTS = [...DESIGNS, ...PEERS].map(({ id }) => id);

const USAGE = `usage: npm run bench reality -- [FOLDER] [--design NAME]... [--programs DIR]... [--save FILE | --from FILE]

  FOLDER      is on the disk to use (default: the disk with this repository)
  --design    only these of ${SUBJECTS.join(", ")}
  --programs  a folder with the programs of etcd or PostgreSQL, if they are not on the PATH
  --save      keeps what was measured in a file
  --from      simulates what such a file holds instead of measuring, for example after a change of the simulator`;

/** Returns a load of writes alone, at a rate per second. */
const writes = (rate: number, duration: Duration): Load => ({
  rate,
  duration,
  reads: 0,
  keys: 2_000,
  warmUp: 200 * MILLISECOND,
  retry: 4 * SECOND,
});
/** A rate so low that writes hardly ever overlap. */
const REST = writes(100, 10 * SECOND);
const halfOf = (highest: number): Load => writes(Math.round(highest / 2), 3 * SECOND);
/**
 * The median latency above which a design counts as overloaded. Beyond the max throughput, the queue keeps growing: at
 * 20 % overload, the median of a two-second run reaches this value. A slow disk alone does not cause such latencies.
 */
const OVERLOADED: Duration = 200 * MILLISECOND;
const ATTEMPT_TIMEOUT: Duration = 2 * SECOND;

/** What was measured of a design. */
interface Measured {
  readonly design: string;
  readonly highest: number;
  readonly rest: RealRun;
  readonly half: RealRun;
  /** The run at the highest rate. */
  readonly full: RealRun;
}

/** All that was measured on a machine. */
interface Measurement {
  readonly machine: string;
  readonly designs: readonly Measured[];
  /** Older files have none. */
  readonly peers?: readonly MeasuredPeer[];
}

/** What is compared. Durations are in nanoseconds. */
interface Figures {
  readonly highest: number;
  readonly restP50: Duration;
  readonly restP99: Duration;
  readonly halfP50: Duration;
  readonly halfP99: Duration;
}

const FIGURES: readonly (readonly [keyof Figures, string])[] = [
  ["highest", "highest rate"],
  ["restP50", "write p50 at rest"],
  ["restP99", "write p99 at rest"],
  ["halfP50", "write p50 at half load"],
  ["halfP99", "write p99 at half load"],
];

/**
 * Finds the highest rate at which the median latency is at most OVERLOADED.
 *
 * @param answer returns the latencies at a rate
 */
async function findHighest(answer: (load: Load) => Promise<readonly Duration[]>, near?: number): Promise<number> {
  const search = highestRate(near);
  let step = search.next();
  while (step.done !== true) {
    const latencies = await answer(writes(step.value, ATTEMPT_TIMEOUT));
    step = search.next(quantile(latencies, 0.5) <= OVERLOADED);
  }
  return step.value;
}

function figuresOf(highest: number, rest: readonly Duration[], half: readonly Duration[]): Figures {
  const [restP50, restP99] = [quantile(rest, 0.5), quantile(rest, 0.99)];
  return { highest, restP50, restP99, halfP50: quantile(half, 0.5), halfP99: quantile(half, 0.99) };
}

/** @returns undefined if the design cannot even answer the lowest rate on this machine */
async function measure(folder: string, design: Topology): Promise<Measured | undefined> {
  return ProcessCluster.with(
    { parent: folder, design, config: CONFIG, clients: [...LOAD_CLIENTS, OBSERVER] },
    async (cluster) => {
      const load = new RealLoad(cluster, design, CONFIG, REST);
      // Warm up the nodes' JIT compilers.
      await load.run(writes(500, SECOND));
      await load.rest();
      const rest = await load.run(REST);
      const attempts = new Map<number, RealRun>();
      const highest = await findHighest(async (each) => {
        const run = await load.run(each);
        attempts.set(each.rate, run);
        return run.writes;
      });
      const full = attempts.get(highest);
      if (full === undefined) return undefined;
      return { design: design.id, highest, rest, half: await load.run(halfOf(highest)), full };
    },
  );
}

/** Simulates what was measured, and prints both. @returns by which factor each figure is off */
async function compare(design: Topology, { highest, rest, half, full }: Measured): Promise<readonly number[]> {
  // Use the round trips measured at half load. At full load they include queueing, which the simulator would add a
  // second time.
  const limit = { ...full, roundTrips: half.roundTrips };
  const simulated = figuresOf(
    await findHighest((load) => simulate(design, load, limit), highest),
    await simulate(design, REST, rest),
    await simulate(design, halfOf(highest), half),
  );
  const factors = printFigures(design.id, figuresOf(highest, rest.writes, half.writes), simulated);
  const both = (values: readonly Duration[]): string =>
    `${ms(quantile(values, 0.5))}, p99 ${ms(quantile(values, 0.99))}`;
  const syncs = ({ nodes }: RealRun): string =>
    both(nodes.flatMap((node) => node.syncs.map(([begin, end]) => end - begin)));
  print([
    ["round trip at rest", both(rest.roundTrips)],
    ["round trip at half load", both(half.roundTrips)],
    ["sync at rest", syncs(rest)],
    ["sync at half load", syncs(half)],
    ["CPU time of a write", [rest, half, full].map(({ writeCost }) => ms(writeCost)).join(", ")],
    ["processes stood still", [rest, half, full].map(standstill).join(", ")],
  ]);
  return factors;
}

/** Returns the share of a run in which its processes stood still. */
function standstill({ nodes, clientPauses }: RealRun): string {
  const all = [clientPauses, ...nodes.map(({ pauses }) => pauses)];
  const paused = all.flat().reduce((sum, [from, to]) => sum + to - from, 0);
  const end = Math.max(...nodes.flatMap(({ syncs }) => syncs.map(([, to]) => to)));
  return `${((100 * paused) / (end * all.length)).toFixed(1)} %`;
}

function printFigures(design: string, real: Figures, simulated: Figures): readonly number[] {
  printRow(
    `
${design}`,
    "real",
    "simulated",
    "factor",
  );
  return FIGURES.map(([figure, name]) =>
    printFactor(name, real[figure], simulated[figure], figure === "highest" ? (rate) => `${rate}/s` : ms),
  );
}

/** Measures designs and peers one after the other. @param save called with what has been measured so far */
async function measureAll(
  folder: string,
  chosen: { readonly designs: readonly Topology[]; readonly peers: readonly Peer[] },
  programs: readonly string[],
  save: (measurement: Measurement) => void,
): Promise<Measurement> {
  const machine = `Each node is a process with files on ${diskOf(folder)}. The machine has ${availableParallelism()} processors and a load average of ${loadavg()[0]?.toFixed(1)}.`;
  const designs: Measured[] = [];
  for (const design of chosen.designs) {
    const measured = await measure(folder, design);
    if (measured === undefined)
      console.log(`${design.id} cannot answer 100 writes/s on this machine. Close other programs.`);
    else designs.push(measured);
    save({ machine, designs });
  }
  const peers: MeasuredPeer[] = [];
  for (const peer of chosen.peers) {
    const measured = await measurePeer(peer, folder, programs);
    if (measured !== undefined) peers.push(measured);
    save({ machine, designs, peers });
  }
  return { machine, designs, peers };
}

/** Reads what an earlier run saved. */
function readMeasurement(path: string): Measurement {
  try {
    // JSON stores Infinity, the latency of an unanswered write, as null.
    const saved = JSON.parse(readFileSync(path, "utf8"), (_, value: unknown) => value ?? Infinity) as Measurement;
    if (Array.isArray(saved.designs)) return saved;
  } catch (error) {
    return refuse(`${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
  return refuse(`${path}: this file does not come from --save`);
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      design: { type: "string", multiple: true },
      programs: { type: "string", multiple: true },
      save: { type: "string" },
      from: { type: "string" },
    },
  });
  const { design: wanted = SUBJECTS, programs = [], save, from } = values;
  const isWanted = ({ id }: { readonly id: string }): boolean => wanted.includes(id);
  const chosen = { designs: DESIGNS.filter(isWanted), peers: PEERS.filter(isWanted) };
  if (wanted.some((id) => !SUBJECTS.includes(id)) || positionals.length > 1) refuse(USAGE);
  const keep = (each: Measurement): void => void (save !== undefined && writeFileSync(save, JSON.stringify(each)));
  const folder = resolve(positionals[0] ?? dirname(process.argv[1] as string));
  const folders = programs.map((each) => resolve(each));
  const measurement = from === undefined ? await measureAll(folder, chosen, folders, keep) : readMeasurement(from);
  console.log(measurement.machine);
  const factors: number[] = [];
  const missing: string[] = [];
  for (const design of chosen.designs) {
    const measured = measurement.designs.find((each) => each.design === design.id);
    if (measured === undefined) missing.push(design.id);
    else factors.push(...(await compare(design, measured)));
  }
  for (const peer of chosen.peers) {
    const measured = measurement.peers?.find((each) => each.peer === peer.id);
    if (measured === undefined) missing.push(peer.id);
    else factors.push(...(await comparePeer(peer, measured)));
  }
  const within = (max: number): number => factors.filter((factor) => factor <= max).length;
  console.log(
    `\nwithin a factor of 1.25: ${within(1.25)} of ${factors.length}; within 1.5: ${within(1.5)}; within 3: ${within(3)}`,
  );
  if (missing.length > 0) console.log(`not measured: ${missing.join(", ")}`);
}

if (process.argv[2] === NODE_ARGUMENT) runNodeProcess(DESIGNS, reportUsage);
else await main();
