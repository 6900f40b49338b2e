/** The experiments without a failure: latency, throughput, and the age of what replicas return. */

import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import { expectedOperations, LOAD_CLIENTS, type Load } from "../runs/load/load.ts";
import type { RunMetrics } from "../runs/metrics/measure-run.ts";
import { multipleOf, replicasOf, shardsOf } from "./deployment.ts";
import type { Reduction } from "./hardware.ts";
import { scaleOf } from "./scale.ts";
import type { System } from "./system.ts";
import {
  planOf,
  quantileOf,
  retryOf,
  slowRequestOf,
  sumOf,
  type Experiment,
  type SeedValues,
  type TimedLoad,
  type Trial,
} from "./trial.ts";

/** A rate at which requests hardly ever meet, and enough of them for a median. */
const REST = { rate: 200, operations: 120 } as const;

/** Few keys, so that many reads ask for a value that has just changed. */
const AGE = { rate: 2_000, operations: 600, keys: 20 } as const;

/** Above this rate, the load and the machines are scaled down together, or a measurement would span only milliseconds. */
const MAX_SIMULATED_RATE = 20_000;

/** Requests in progress that saturate a cluster, for every three shards. */
const IN_FLIGHT = 128;
/** If they waited longer for a processor, so would heartbeats, and followers would begin elections. */
const MAX_QUEUE: Duration = 100 * MILLISECOND;
/**
 * Slower processors give the small write buffer of a scale model time to be flushed. Otherwise the fixed time of a flush
 * would limit the throughput, which it does not at full size.
 */
const QUICK_REQUEST_COST: Duration = 400 * MICROSECOND;
/** The slowest processors that a plan may have. */
const MAX_REQUEST_COST: Duration = 25 * MILLISECOND;

/** Returns by how much the load and the machines are scaled down. Two cores remain, so that a compaction leaves one free. */
export function loadReductionOf({ load, machines }: System): Reduction {
  const wanted = Math.round((machines.cores * MAX_SIMULATED_RATE) / load.rate);
  return { cores: machines.cores / Math.min(machines.cores, Math.max(2, wanted)), speed: 1 };
}

/** Latency with hardly any requests. Values: writeP50, writeP99, readP50, readP99. */
export const atRest: Experiment = {
  seeds: "all",
  appliesTo: () => true,
  plan: (trial) => planOf(trial, "latency-at-rest", steadyLoad(trial, REST.rate, REST.operations)),
  values: latencies,
};

type ReadFrom = NonNullable<Load["readFrom"]>;

/** Latency at the system's rate. Values: those at rest, and `traffic`, the bytes sent for each operation. */
export function underLoad(readFrom: ReadFrom): Experiment {
  const loadOf = (trial: Trial): TimedLoad => {
    const { system, topology, size } = trial;
    const rate = Math.ceil(system.load.rate / loadReductionOf(system).cores / multipleOf(topology, system));
    return { ...steadyLoad(trial, rate, scaleOf(system, size).operations), readFrom };
  };
  return {
    ...readingFrom(readFrom),
    plan: (trial) => planOf(trial, `latency-reading-${readFrom}`, loadOf(trial), loadReductionOf(trial.system)),
    values: (metrics, trial) => ({
      ...latencies(metrics),
      traffic: Math.round(sumOf(metrics, "network-bytes") / expectedOperations(loadOf(trial))),
    }),
  };
}

/** Operations per second of a saturated cluster. Value: rate. */
export function throughput(readFrom: ReadFrom): Experiment {
  return {
    ...readingFrom(readFrom),
    plan(trial) {
      const { system, topology, size } = trial;
      const inFlight = inFlightOf(system) * Math.ceil(shardsOf(topology, system) / 3);
      const operations = Math.max(scaleOf(system, size).operations, 8 * inFlight);
      // All operations are due at once, and wait for their turn. None may time out.
      const load = { ...steadyLoad(trial, 1_000_000, operations), readFrom, inFlight, retry: 20 * retryOf(system) };
      return planOf(trial, `throughput-reading-${readFrom}`, load, saturationOf(trial));
    },
    values(metrics, trial) {
      const { cores, speed } = saturationOf(trial);
      const gap = quantileOf(metrics, "load-answer-gap", 1) ?? Infinity;
      return { rate: Math.round((multipleOf(trial.topology, trial.system) * cores * speed * SECOND) / gap) };
    },
  };
}

function readingFrom(readFrom: ReadFrom): Pick<Experiment, "seeds" | "appliesTo"> {
  if (readFrom === "primary") return { seeds: "all", appliesTo: () => true };
  return { seeds: "few", appliesTo: (topology, system) => replicasOf(topology, system) > 0 && system.load.reads > 0 };
}

function inFlightOf({ machines }: System): number {
  return Math.max(LOAD_CLIENTS.length, Math.min(IN_FLIGHT, Math.floor((2 * MAX_QUEUE) / machines.requestCost)));
}

/**
 * Returns how much weaker the machines are on which throughput is measured. Real ones would need thousands of requests in
 * progress to be busy while others wait for a slow disk or a distant replica.
 */
function saturationOf({ system, size }: Trial): Reduction {
  const { machines, roundTrip, disk, sharedDisk } = system;
  const cores = Math.min(2, machines.cores);
  const diskTime = Math.max(...[disk, sharedDisk].map(({ sync, read }) => 2 * sync.p50 + read.p50));
  const waiting = roundTrip["client-primary"] + roundTrip["node-node"] + diskTime;
  // By Little's law, half of the requests in progress then wait for a processor.
  const busy = (2 * cores * waiting) / inFlightOf(system);
  const requestCost = Math.min(MAX_REQUEST_COST, Math.max(busy, size === "quick" ? QUICK_REQUEST_COST : 0));
  return { cores: machines.cores / cores, speed: Math.max(1, requestCost / machines.requestCost) };
}

/** How old the data is that replicas return. Values: p50, p99, most. */
export const replicaAge: Experiment = {
  seeds: "all",
  appliesTo: (topology, system) => replicasOf(topology, system) > 0,
  plan: (trial) =>
    planOf(trial, "age-of-replica-reads", {
      ...steadyLoad(trial, AGE.rate, AGE.operations),
      reads: 0.5,
      keys: AGE.keys,
      readFrom: "replica",
    }),
  values(metrics) {
    const take = (share: number): number | null => quantileOf(metrics, "replica-staleness", share) ?? null;
    return { p50: take(0.5), p99: take(0.99), most: take(1) };
  },
};

/**
 * Returns a load with a number of measured operations. It begins thinly, until each client has its connections and
 * sessions, and then takes a moment at its full rate to fill the queues.
 */
function steadyLoad({ system, topology }: Trial, rate: number, operations: number): TimedLoad {
  const requests = LOAD_CLIENTS.length * 8 * shardsOf(topology, system);
  const connecting: Duration = Math.max(6 * slowRequestOf(system), Math.round((requests * SECOND) / rate));
  const duration = Math.max(MILLISECOND, Math.round((operations * SECOND) / rate));
  return {
    rate: Math.ceil((requests * SECOND) / connecting),
    changes: [{ from: connecting, rate }],
    warmUp: connecting + Math.round(duration / 10),
    duration,
  };
}

function latencies(metrics: RunMetrics): SeedValues {
  const take = (metric: string, share: number): number | null => quantileOf(metrics, metric, share) ?? null;
  return {
    writeP50: take("load-write-latency", 0.5),
    writeP99: take("load-write-latency", 0.99),
    readP50: take("load-read-latency", 0.5),
    readP99: take("load-read-latency", 0.99),
  };
}
