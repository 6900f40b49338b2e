/**
 * The experiments that figures come from. Each is a {@link Procedure}: it yields plans, and returns the values of one
 * seed. `evaluation/figures/` turns the values of many seeds into figures with intervals.
 *
 *     const run = EXPERIMENTS.rest.measure({ system: DEFAULT_SYSTEM, topology, lengths: SHORT, seed: 1 });
 *     let step = run.next();
 *     while (step.done !== true) step = run.next(await runPlan(step.value, { drain, databases }));
 *     step.value // { writeP50: 212_000, ... }
 */

import { MILLISECOND } from "../host/time.ts";
import { FAILURE_KINDS, type FailureKind, type System } from "./system.ts";
import type { ClusterConfig, Topology } from "../topologies/topology.ts";
import { measureFailure } from "./failures.ts";
import { highestRate } from "./rates.ts";
import {
  planOf,
  quantileOf,
  sumOf,
  type Lengths,
  type Procedure,
  type RunOutcome,
  type SeedValues,
  type Trial,
} from "./trial.ts";

/** A rate at which requests hardly ever meet. */
const REST_RATE = 200;

/** Few keys, so that many reads ask for a value that has just changed. */
const AGE_LOAD = { rate: 2_000, reads: 0.5, keys: 20, readFrom: "replica" } as const;

/**
 * The lengths of each attempt to find the highest rate. Beyond it, requests wait longer and longer: at a rate that is 10 %
 * too high, the last ones of 0.25 s wait for 25 ms.
 */
const ATTEMPT_LENGTHS: Lengths = { warmUp: 50 * MILLISECOND, measured: 200 * MILLISECOND };

export interface Experiment {
  /** Whether its values scatter so much that they need many seeds. */
  readonly rare: boolean;
  /** Whether it only needs to know how the load was answered; see `answersOnly` of RunPlanOptions. */
  readonly answersOnly: boolean;
  /** Whether it means anything for a design. */
  appliesTo(topology: Topology, system: System): boolean;
  /** @param first the values of the first seed, if it has been measured: they make the search for a rate shorter */
  measure(trial: Trial, first?: SeedValues): Procedure;
}

export const EXPERIMENT_IDS = ["rest", "load", "rate", "age", ...FAILURE_KINDS] as const;

export type ExperimentId = (typeof EXPERIMENT_IDS)[number];

const always = (): boolean => true;

/**
 * - `rest`, `load`: latency with hardly any requests, and at the system's rate. Values: writeP50, writeP99, readP50, readP99,
 *   and for `load` traffic, the bytes sent for each operation.
 * - `rate`: the highest rate at which the 99th percentiles of reads and writes stay within `needs.writeP99`. Value: rate.
 * - `age`: how old the data is that replicas return. Values: p50, p99, most.
 * - a kind of failure: see {@link measureFailure}.
 */
export const EXPERIMENTS: Readonly<Record<ExperimentId, Experiment>> = {
  rest: {
    rare: false,
    answersOnly: true,
    appliesTo: always,
    measure: (trial) => measureLatency(trial, "latency-at-rest", REST_RATE),
  },
  load: {
    rare: false,
    answersOnly: true,
    appliesTo: always,
    measure: (trial) => measureLatency(trial, "latency-under-load", trial.system.load.rate),
  },
  rate: { rare: false, answersOnly: true, appliesTo: always, measure: measureRate },
  age: {
    rare: false,
    answersOnly: false,
    appliesTo: (topology, system) => machinesOf(topology, system).nodes.length > 1,
    measure: measureAge,
  },
  process: failure("process"),
  machine: failure("machine"),
  disk: failure("disk"),
  link: failure("link"),
  storageServer: failure("storageServer"),
};

/** Returns the machines that a design uses on a system. */
export function machinesOf(topology: Topology, system: System): ReturnType<Topology["place"]> {
  return topology.place(clusterOf(system));
}

/** Returns how many machines store each part of the data. Those with a shared disk use the same copy. */
export function copiesOn(topology: Topology, system: System): number {
  const { nodes } = machinesOf(topology, system);
  const stored = topology.copies?.(clusterOf(system)) ?? nodes.filter(({ mounts }) => mounts.includes("local")).length;
  return Math.max(1, stored);
}

function clusterOf({ machines }: System): ClusterConfig {
  return { replicas: machines.count - 1, engine: {} };
}

/** Returns the kinds of failures that can strike a design: without a shared disk, there is no server that can fail. */
export function exposureOf(topology: Topology, system: System): readonly FailureKind[] {
  const { nodes, sharedDisk } = machinesOf(topology, system);
  const spared = new Set<FailureKind>();
  if (sharedDisk === undefined) spared.add("storageServer");
  if (!nodes.some(({ mounts }) => mounts.includes("local"))) spared.add("disk");
  return FAILURE_KINDS.filter((kind) => !spared.has(kind));
}

function failure(kind: FailureKind): Experiment {
  return {
    rare: true,
    answersOnly: false,
    appliesTo: (topology, system) => exposureOf(topology, system).includes(kind),
    measure: (trial) => measureFailure(trial, kind),
  };
}

function* measureLatency(trial: Trial, name: string, rate: number): Procedure {
  const plan = planOf(trial, name, { rate });
  const outcome = yield plan;
  const { warmUp, measured } = trial.lengths;
  const operations = (rate * (warmUp + measured)) / 1_000_000_000;
  return { ...latencies(outcome), traffic: Math.round(sumOf(outcome, "network-bytes") / operations) };
}

function latencies(outcome: RunOutcome): SeedValues {
  const take = (metric: string, share: number): number | null => quantileOf(outcome, metric, share) ?? null;
  return {
    writeP50: take("load-write-latency", 0.5),
    writeP99: take("load-write-latency", 0.99),
    readP50: take("load-read-latency", 0.5),
    readP99: take("load-read-latency", 0.99),
  };
}

function* measureRate({ lengths, ...rest }: Trial, first?: SeedValues): Procedure {
  const trial = {
    ...rest,
    lengths: { warmUp: Math.min(lengths.warmUp, ATTEMPT_LENGTHS.warmUp), measured: ATTEMPT_LENGTHS.measured },
  };
  const limit = trial.system.needs.writeP99;
  const search = highestRate(first?.["rate"] ?? undefined);
  let step = search.next();
  while (step.done !== true) {
    const { writeP99, readP99 } = latencies(yield planOf(trial, "highest-rate", { rate: step.value }));
    step = search.next((writeP99 ?? 0) <= limit && (readP99 ?? 0) <= limit);
  }
  return { rate: step.value };
}

function* measureAge(trial: Trial): Procedure {
  const outcome = yield planOf(trial, "age-of-replica-reads", AGE_LOAD);
  const take = (share: number): number | null => quantileOf(outcome, "replica-staleness", share) ?? null;
  return { p50: take(0.5), p99: take(0.99), most: take(1) };
}
