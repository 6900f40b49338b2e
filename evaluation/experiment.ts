import { MICROSECOND, MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import type { Load } from "../runs/load/load.ts";
import { Distribution } from "../runs/metrics/distribution.ts";
import type { RunMetrics } from "../runs/metrics/measure-run.ts";
import { PLAN_SCHEMA, type Plan } from "../runs/plans/plan.ts";
import { familyOf } from "../topologies/families.ts";
import type { ClusterSettings, Topology } from "../topologies/definition/topology.ts";
import { engineCostsOf, NOMINAL_COSTS, requestCostOf } from "./costs.ts";
import { clusterOf } from "./deployment.ts";
import { hardwareOf, linkOf, type Reduction } from "./hardware.ts";
import { measuredSharesOf, placeLoad } from "./placed-load.ts";
import { longestRoundTripOf, sitesOf } from "./sites/sites.ts";
import { engineOf, scaleOf, type Size } from "./scale.ts";
import { storageServiceOf, storageTimeOf } from "./storage.ts";
import type { System } from "./system.ts";

/** Everything that one measurement of a design depends on. */
export interface Conditions {
  readonly system: System;
  readonly topology: Topology;
  readonly size: Size;
  readonly seed: number;
  /** Settings that replace those of the system, but not those in the name of a variant. */
  readonly settings?: ClusterSettings | undefined;
}

/**
 * The values of one seed, by name. Times are in nanoseconds. null if the run shows that there is none, such as an age
 * without any read.
 */
export type SeedValues = Readonly<Record<string, number | null>>;

/**
 * One run, and what to take from it. The caller decides where the plan runs: on a worker thread, in a browser, in a
 * test.
 */
export interface Experiment {
  /**
   * "few" if its values hardly scatter, if they count only together with those of other experiments, or if its runs are
   * long.
   */
  seeds(topology: Topology, system: System): "all" | "few";
  /** Whether it means anything for a design. */
  appliesTo(topology: Topology, system: System): boolean;
  plan(conditions: Conditions): Plan;
  values(metrics: RunMetrics, conditions: Conditions): SeedValues;
  /** Adds the values of further runs, if one does not suffice. */
  proceed?(values: SeedValues, conditions: Conditions): Runs;
  /** Corrects values that rest on an assumption about the design, by further runs. */
  check?(values: SeedValues, conditions: Conditions): Runs;
}

/** A generator that yields plans, receives the metrics of each plan's run, and returns the values of the seed. */
export type Runs = Generator<Plan, SeedValues, RunMetrics>;

export type TimedLoad = Load & Required<Pick<Load, "warmUp" | "duration">>;

export const P99_VALUES = 1_000;

/** The server of a shared disk stands beside the primary. Its distance is part of the disk's latency. */
const STORAGE_ROUND_TRIP: Duration = 120 * MICROSECOND;

/**
 * Returns how long a slow request may take on a system without any failure: it is relayed,
 * replicated, and synced twice. All time limits follow from it, so that no design fails merely because its machines are
 * far apart.
 */
export function slowRequestOf(topology: Topology, system: System): Duration {
  const { roundTrip } = system;
  const storageTime = storageTimeOf(topology, system, "p99");
  // At sites, the leader may move away from the clients.
  const toLeader = system.sites === undefined ? roundTrip["client-primary"] : longestRoundTripOf(system);
  return toLeader + 2 * roundTrip["node-node"] + storageTime + 4 * requestCostOf(system);
}

/** Returns how long a client tries to carry out one operation. It spends a quarter of that on each attempt. */
export function retryOf(topology: Topology, system: System): Duration {
  return Math.max(SECOND, Math.ceil((12 * slowRequestOf(topology, system)) / MILLISECOND) * MILLISECOND);
}

/** Returns a plan with a load under the given conditions, without faults. */
export function planOf(
  { system, topology, size, seed, settings }: Conditions,
  name: string,
  load: TimedLoad,
  reduction?: Reduction,
): Plan {
  const scale = scaleOf(system, size);
  const cluster = clusterOf(topology, system);
  // The processor would apply `costs.engine` also to the times that a user's design states with `host.cpu`. So such a
  // design gets that cost through the options of its engine.
  const isBuiltIn = familyOf(topology.id) !== "other";
  const costs = isBuiltIn ? system.costs : { ...system.costs, engine: NOMINAL_COSTS.engine };
  const hardware = hardwareOf({ ...system, costs }, reduction);
  const engine = { ...engineOf(topology, system, scale), ...(!isBuiltIn && { cpuCosts: engineCostsOf(system) }) };
  // In a saturated cluster, the true shares decide which copies the reads keep busy.
  const shares = load.inFlight === undefined ? measuredSharesOf(system) : sitesOf(system).map(({ clients }) => clients);
  const whole = {
    reads: system.load.reads,
    bytes: system.load.bytes,
    keys: scale.keys,
    retry: retryOf(topology, system),
    network: linkOf(system.roundTrip["client-primary"]),
    storageNetwork: linkOf(STORAGE_ROUND_TRIP),
    ...placeLoad(topology, system, shares, reduction),
    ...load,
  };
  return {
    schema: PLAN_SCHEMA,
    scenario: name,
    topology: topology.id,
    seed,
    cluster: { ...cluster, engine, settings: { ...cluster.settings, ...settings } },
    ...hardware,
    ...storageServiceOf(topology, system)?.hardware(reduction),
    // The server has as much memory as a node.
    disks: { ...hardware.disks, serverMemory: scale.cacheBytes },
    clients: [],
    load: whole,
    faults: [],
    limit: whole.warmUp + whole.duration + 600 * whole.retry,
  };
}

/** Returns a quantile of a metric; undefined if the run has no value of it. */
export function quantileOf(metrics: RunMetrics, name: string, share: number): number | undefined {
  const data = metrics.find((metric) => metric.name === name)?.values;
  return data === undefined ? undefined : Distribution.of(data).interpolatedQuantile(share);
}

/** Returns the 99th percentile of a metric; undefined unless ten of its values lie beyond it. */
export function p99Of(metrics: RunMetrics, name: string): number | undefined {
  const data = metrics.find((metric) => metric.name === name)?.values;
  return data === undefined || Distribution.of(data).count < P99_VALUES ? undefined : quantileOf(metrics, name, 0.99);
}

/**
 * Returns a latency of a load as the value `name`. On a system with sites, that is the latency of the slowest site with
 * clients, and each of them adds `name/INDEX`.
 *
 * @param take returns the latency from the metric whose name ends in the given suffix
 */
export function latencyOf(name: string, system: System, take: (suffix: string) => number | undefined): SeedValues {
  if (system.sites === undefined) return { [name]: take("") ?? null };
  const bySite = sitesOf(system).flatMap(({ clients }, site) =>
    clients === 0 ? [] : [[`${name}/${site}`, take(`/${site}`) ?? null] as const],
  );
  const known = bySite.flatMap(([, latency]) => latency ?? []);
  return { [name]: known.length < bySite.length ? null : Math.max(...known), ...Object.fromEntries(bySite) };
}

/** Returns the sum of a metric's values; 0 if the run has none. */
export function sumOf(metrics: RunMetrics, name: string): number {
  const data = metrics.find((metric) => metric.name === name)?.values;
  return data === undefined ? 0 : Distribution.of(data).sum;
}
