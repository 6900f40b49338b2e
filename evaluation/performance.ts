/** The experiments without a failure: latency, throughput, and the age of what replicas return. */

import { DEFAULT_OPTIONS } from "../engine/base/options.ts";
import { MICROSECOND, MILLISECOND, MINUTE, SECOND, type Duration } from "../host/time.ts";
import { linkProfile } from "../runs/plans/hardware.ts";
import { expectedOperations, LOAD_CLIENTS, type Load } from "../runs/load/load.ts";
import type { RunMetrics } from "../runs/metrics/measure-run.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { requestCostOf } from "./costs.ts";
import { MAX_SIMULATED_MACHINES, multipleOf, primariesOf, replicasOf, shardsOf } from "./deployment.ts";
import { hardwareOf, linkOf, UNREDUCED, type Reduction } from "./hardware.ts";
import { measuredSharesOf } from "./placed-load.ts";
import { scaleOf } from "./scale.ts";
import { longestRoundTripOf } from "./sites/sites.ts";
import type { System } from "./system.ts";
import {
  latencyOf,
  P99_VALUES,
  p99Of,
  planOf,
  quantileOf,
  retryOf,
  slowRequestOf,
  sumOf,
  type Experiment,
  type Runs,
  type SeedValues,
  type TimedLoad,
  type Conditions,
} from "./experiment.ts";
import { storageServiceOf, storageTimeOf } from "./storage.ts";
import { withoutSystemSettings } from "./variants/deployed.ts";

/** A rate at which requests hardly ever overlap, and enough requests for a median. */
const REST = { rate: 200, operations: 120 } as const;

/** Few keys, so that many reads ask for a value that has just changed. */
const AGE = { rate: 2_000, keys: 20 } as const;

/** The reads or writes to plan for a p99. They arrive at random, so there may be fewer. */
const TAIL_OPERATIONS = 1.15 * P99_VALUES;
/** An experiment that needs more operations than this runs with only a few seeds. */
const LONG_RUN = 12_000;
/** If reads or writes are so rare that their p99 would take more operations, it is not tested. */
const MAX_OPERATIONS = 60_000;

/**
 * Above this rate, the load and the machines are scaled down together, or a measurement would span only milliseconds.
 */
const MAX_SIMULATED_RATE = 20_000;

/**
 * A TCP window doubles in each round trip until it suits the load, and the requests that have queued meanwhile must
 * drain. So the load runs at its full rate for this many round trips before latencies count.
 */
const WARM_UP_ROUND_TRIPS = 10;

/** Requests in progress that saturate one machine that accepts writes. */
const IN_FLIGHT = 128;
/**
 * The longest time that requests may queue for the CPU. Heartbeats queue too, so a longer wait would start elections.
 */
const MAX_QUEUE: Duration = 100 * MILLISECOND;
/**
 * Slower processors give the small write buffer of a scale model time to be flushed. Otherwise the fixed time of a
 * flush would limit the throughput, which it does not at full size.
 */
const QUICK_REQUEST_COST: Duration = 400 * MICROSECOND;
/** The slowest processors that a plan may have. */
const MAX_REQUEST_COST: Duration = 25 * MILLISECOND;
/** The highest rate and the longest client timeout that a plan may have. */
const [MAX_RATE, MAX_RETRY] = [1_000_000, 60 * MINUTE];

/**
 * The runs of checkAtFullSpeed. `times` multiplies the default number of requests in flight. If the throughput does not
 * exceed that of the previous run by the factor `minGrowth`, the design has reached its limit. In the last run, the
 * throughput must grow almost as much as the requests do.
 */
const CHECKS = [
  { times: 1, minGrowth: 0 },
  { times: 4, minGrowth: 1.1 },
  { times: 16, minGrowth: 3 },
] as const;
/**
 * A run confirms an estimated throughput if it reaches this share of it. The remainder is about the variation between
 * seeds.
 */
const CONFIRMING_SHARE = 0.9;
/**
 * A run at full speed spans about a tenth of a second, so the seeds of one design differ by a fifth. If a rate reaches
 * this `share` of the estimate, a run with more operations, by the factor `length`, decides whether it is really lower.
 */
const DOUBTFUL = { share: 0.75, length: 4 } as const;

/** The timeouts with which throughput is measured. */
const PATIENT: System["timeouts"] = { detection: 3 * SECOND, election: 0, lease: 30 * SECOND };

/**
 * Returns by how much the load and the machines are scaled down. Two cores remain, so that a compaction leaves one
 * free.
 */
export function loadReductionOf({ load, machines }: System): Reduction {
  const wanted = Math.round((machines.cores * MAX_SIMULATED_RATE) / load.rate);
  return { cores: machines.cores / Math.min(machines.cores, Math.max(2, wanted)), speed: 1 };
}

/** Latency with hardly any requests. Values: writeP50, readP50. */
export const atRest: Experiment = {
  seeds: () => "all",
  appliesTo: () => true,
  plan: (conditions) => planOf(conditions, "latency-at-rest", steadyLoad(conditions, REST.rate, REST.operations)),
  values: medians,
};

type ReadFrom = NonNullable<Load["readFrom"]>;

/**
 * Latency at the system's rate. Values: those at rest, writeP99, readP99, `traffic`, the bytes sent for each
 * operation, and those of {@link serviceUsageOf}.
 */
export function underLoad(readFrom: ReadFrom): Experiment {
  const loadOf = (conditions: Conditions): TimedLoad => {
    const { system, topology, size } = conditions;
    const rate = Math.ceil(system.load.rate / loadReductionOf(system).cores / multipleOf(topology, system));
    const minTime = storageServiceOf(topology, system)?.minLoadTime ?? 0;
    const ofService = Math.min(MAX_OPERATIONS, Math.ceil((rate * minTime) / SECOND));
    const operations = Math.max(scaleOf(system, size).operations, tailOperationsOf(system), ofService);
    return { ...latencyLoad(conditions, rate, operations), readFrom };
  };
  return {
    ...readingFrom(readFrom),
    seeds: (_topology, system) => (readFrom === "primary" && tailOperationsOf(system) <= LONG_RUN ? "all" : "few"),
    plan: (conditions) =>
      planOf(conditions, `latency-reading-${readFrom}`, loadOf(conditions), loadReductionOf(conditions.system)),
    values: (metrics, conditions) => ({
      ...medians(metrics, conditions),
      ...latencyOf("writeP99", conditions.system, (site) => p99Of(metrics, `load-write-latency${site}`)),
      ...latencyOf("readP99", conditions.system, (site) => p99Of(metrics, `load-read-latency${site}`)),
      traffic: trafficOf(metrics, loadOf(conditions)),
      ...serviceUsageOf(metrics, conditions),
    }),
  };
}

/** Returns how many operations it takes to know the p99 of both reads and writes, at each site with clients. */
function tailOperationsOf(system: System): number {
  const { reads } = system.load;
  const fewest = Math.min(...measuredSharesOf(system).filter((share) => share > 0));
  const wanted = [reads, 1 - reads].map((share) => Math.ceil(TAIL_OPERATIONS / (share * fewest)));
  return Math.max(...wanted.filter((operations) => operations <= MAX_OPERATIONS));
}

function trafficOf(metrics: RunMetrics, load: Load): number {
  return Math.round(sumOf(metrics, "network-bytes") / expectedOperations(load));
}

/** Returns the requests of an hour to a design's storage service. */
function serviceUsageOf(metrics: RunMetrics, { topology, system }: Conditions): SeedValues {
  // A saturated load lasts until its operations are done, which is much longer than its planned time.
  const time = sumOf(metrics, "load-answer-gap") * sumOf(metrics, "load-answered") || sumOf(metrics, "load-time");
  const hourly = (metric: string): number => Math.round((sumOf(metrics, metric) * 60 * MINUTE) / time);
  return storageServiceOf(topology, system)?.usage(hourly) ?? {};
}

/** Operations per second of a saturated cluster. Values: rate, traffic, and those of {@link serviceUsageOf}. */
export function throughput(readFrom: ReadFrom): Experiment {
  const loadOf = (conditions: Conditions): TimedLoad => {
    const inFlight = clusterInFlightOf(conditions);
    const operations = Math.max(scaleOf(conditions.system, conditions.size).operations, 8 * inFlight);
    return { ...saturatingLoad(conditions, inFlight, operations), readFrom };
  };
  return {
    ...readingFrom(readFrom),
    seeds: () => (readFrom === "primary" ? "all" : "few"),
    plan: (conditions) => saturatingPlan(conditions, loadOf(conditions), saturationOf(conditions)),
    values: (metrics, conditions) => ({
      rate: rateOf(metrics, conditions, saturationOf(conditions)),
      traffic: trafficOf(metrics, loadOf(conditions)),
      ...serviceUsageOf(metrics, conditions),
    }),
    check: (values, conditions) => checkAtFullSpeed(values, conditions, readFrom),
  };
}

/**
 * Verifies a throughput that was extrapolated from slowed-down machines. Timers and long waits are not slowed down, so
 * the estimate is too high if requests wait for them one after another. This function runs full-speed machines with
 * more and more requests in flight, until the throughput reaches the estimate or stops growing.
 */
function* checkAtFullSpeed(estimate: SeedValues, conditions: Conditions, readFrom: ReadFrom): Runs {
  const offered = MAX_RATE * multipleOf(conditions.topology, conditions.system);
  const expected = Math.min(offered, estimate["rate"] ?? 0);
  let before = 0;
  for (const { times, minGrowth } of CHECKS) {
    const inFlight = times * clusterInFlightOf(conditions);
    const rate = rateOf(yield fullSpeedPlan(conditions, readFrom, inFlight), conditions, UNREDUCED);
    if (rate >= CONFIRMING_SHARE * expected) break;
    if (rate <= minGrowth * before) {
      const best = Math.max(rate, before);
      if (best < DOUBTFUL.share * expected) return { ...estimate, rate: best };
      const longer = rateOf(
        yield fullSpeedPlan(conditions, readFrom, inFlight, DOUBTFUL.length),
        conditions,
        UNREDUCED,
      );
      return longer >= CONFIRMING_SHARE * expected ? estimate : { ...estimate, rate: Math.max(longer, best) };
    }
    before = rate;
  }
  return estimate;
}

/**
 * Returns a plan that keeps a number of requests in progress on the system's own machines.
 *
 * @param length multiplies the number of operations
 */
export function fullSpeedPlan(conditions: Conditions, readFrom: ReadFrom, inFlight: number, length = 1): Plan {
  // A run shorter than that of the estimate would have colder caches.
  const load = saturatingLoad(
    conditions,
    inFlight,
    length * (scaleOf(conditions.system, conditions.size).operations + 4 * inFlight),
  );
  const plan = saturatingPlan(conditions, { ...load, readFrom }, UNREDUCED);
  // At full speed, the flushes of a scale model's small write buffer would be the limit.
  const { writeBufferBytes, level1Bytes } = DEFAULT_OPTIONS;
  return { ...plan, cluster: { ...plan.cluster, engine: { ...plan.cluster.engine, writeBufferBytes, level1Bytes } } };
}

/** All operations are due at once, and wait for their turn. None may time out, so a longer queue gets more time. */
function saturatingLoad(conditions: Conditions, inFlight: number, operations: number): TimedLoad {
  const retry = 20 * retryOf(conditions.topology, conditions.system) * (inFlight / clusterInFlightOf(conditions));
  return { ...steadyLoad(conditions, MAX_RATE, operations), inFlight, retry: Math.min(MAX_RETRY, retry) };
}

function saturatingPlan(conditions: Conditions, load: TimedLoad, reduction: Reduction): Plan {
  // Requests queue far longer than under the system's load, and must not look like a failure.
  const system = { ...withLongerWaits(conditions.system, reduction), timeouts: PATIENT };
  const service = storageServiceOf(conditions.topology, system);
  // Uploads are slowed down with the machines, and would never end within the default timeout.
  const uploads = service?.timeouts.map(([setting]) => [setting, MAX_RETRY] as const) ?? [];
  const topology = withoutSystemSettings(conditions.topology, conditions.system);
  const slowed = { ...conditions, system, topology, settings: Object.fromEntries(uploads) };
  const plan = planOf(slowed, `throughput-reading-${load.readFrom}`, load, reduction);
  // The client that users' designs have for the store gives up after a fixed time, and would repeat a slowed upload for
  // ever. So their store keeps its bandwidth. If that makes the estimate too high, checkAtFullSpeed corrects it.
  const store = isOwnDesign(conditions.topology.id) ? service?.hardware() : undefined;
  // The bandwidth of a link follows from its real round trip, not from the longer one.
  const { bandwidth } = linkProfile(hardwareOf(conditions.system, reduction).network);
  return { ...plan, ...store, network: { ...linkOf(system.roundTrip["node-node"]), bandwidth } };
}

/**
 * Lengthens round trips and local syncs by the factor by which the machines handle fewer requests. Requests that arrive
 * during such a wait share the next message or sync. If the waits kept their length, fewer would share one, and Raft
 * would lose a quarter of its rate.
 */
function withLongerWaits(system: System, { cores, speed }: Reduction): System {
  const { machines, roundTrip, disk } = system;
  const queueTime = (inFlightOf(system) * requestCostOf(system) * speed * cores) / machines.cores;
  // A write waits for two round trips and two syncs. If they took more than half of `queueTime` together, processors
  // could idle.
  const lengthen = (wait: Duration, max = queueTime / 8): Duration =>
    Math.max(wait, Math.round(Math.min(wait * speed * cores, max)));
  return {
    ...system,
    ...(system.sites && {
      sites: system.sites.map((site) => ({ ...site, roundTrips: site.roundTrips.map((trip) => lengthen(trip)) })),
    }),
    roundTrip: {
      "client-primary": lengthen(roundTrip["client-primary"]),
      "node-node": lengthen(roundTrip["node-node"]),
      "within-zone": lengthen(roundTrip["within-zone"]),
    },
    disk: { ...disk, sync: { p50: lengthen(disk.sync.p50), p99: lengthen(disk.sync.p99, queueTime) } },
  };
}

/** Returns the operations per second of the whole system, given a saturated run on machines with this reduction. */
export function rateOf(metrics: RunMetrics, { topology, system }: Conditions, { cores, speed }: Reduction): number {
  const gap = quantileOf(metrics, "load-answer-gap", 1) ?? Infinity;
  return Math.round((multipleOf(topology, system) * cores * speed * SECOND) / gap);
}

function clusterInFlightOf({ topology, system }: Conditions): number {
  return inFlightOf(system) * Math.min(MAX_SIMULATED_MACHINES, primariesOf(topology, system));
}

function readingFrom(readFrom: ReadFrom): Pick<Experiment, "appliesTo"> {
  if (readFrom === "primary") return { appliesTo: () => true };
  return { appliesTo: (topology, system) => replicasOf(topology, system) > 0 && system.load.reads > 0 };
}

function inFlightOf(system: System): number {
  return Math.max(LOAD_CLIENTS.length, Math.min(IN_FLIGHT, Math.floor((2 * MAX_QUEUE) / requestCostOf(system))));
}

/**
 * Returns how much weaker the machines are on which throughput is measured. Real ones would need thousands of requests
 * in progress to be busy while others wait for a slow disk or a distant replica.
 */
function saturationOf({ topology, system, size }: Conditions): Reduction {
  const { machines, roundTrip } = system;
  const cores = Math.min(2, machines.cores);
  const waiting = roundTrip["client-primary"] + roundTrip["node-node"] + storageTimeOf(topology, system, "p50");
  // By Little's law, half of the requests in progress then wait for a processor.
  const busy = (2 * cores * waiting) / inFlightOf(system);
  const requestCost = Math.min(MAX_REQUEST_COST, Math.max(busy, size === "quick" ? QUICK_REQUEST_COST : 0));
  return { cores: machines.cores / cores, speed: Math.max(1, requestCost / requestCostOf(system)) };
}

/** How old the data is that replicas return. Values: p50, p99, most. */
export const replicaAge: Experiment = {
  seeds: () => "all",
  appliesTo: (topology, system) => replicasOf(topology, system) > 0,
  plan: (conditions) =>
    planOf(conditions, "age-of-replica-reads", {
      ...latencyLoad(conditions, AGE.rate, 2 * TAIL_OPERATIONS),
      reads: 0.5,
      keys: AGE.keys,
      readFrom: "replica",
    }),
  values(metrics) {
    const take = (share: number): number | null => quantileOf(metrics, "replica-staleness", share) ?? null;
    return { p50: take(0.5), p99: p99Of(metrics, "replica-staleness") ?? null, most: take(1) };
  },
};

/**
 * Returns a load with a number of measured operations. It begins at a low rate, until each client has written to and
 * read from each shard, and then takes a moment at its full rate to fill the queues.
 */
function steadyLoad({ system, topology }: Conditions, rate: number, operations: number): TimedLoad {
  const requests = LOAD_CLIENTS.length * 12 * shardsOf(topology, system);
  const connecting: Duration = Math.max(6 * slowRequestOf(topology, system), Math.round((requests * SECOND) / rate));
  const duration = Math.max(MILLISECOND, Math.round((operations * SECOND) / rate));
  return {
    rate: Math.ceil((requests * SECOND) / connecting),
    changes: [{ from: connecting, rate }],
    opening: connecting,
    warmUp: connecting + Math.round(duration / 10),
    duration,
  };
}

/** Returns a steady load whose warm-up lasts until the windows of its connections have grown. */
function latencyLoad(conditions: Conditions, rate: number, operations: number): TimedLoad {
  const load = steadyLoad(conditions, rate, operations);
  const growing = WARM_UP_ROUND_TRIPS * longestRoundTripOf(conditions.system);
  return { ...load, warmUp: Math.max(load.warmUp, (load.opening ?? 0) + growing) };
}

function medians(metrics: RunMetrics, { system }: Conditions): SeedValues {
  return {
    ...latencyOf("writeP50", system, (site) => quantileOf(metrics, `load-write-latency${site}`, 0.5)),
    ...latencyOf("readP50", system, (site) => quantileOf(metrics, `load-read-latency${site}`, 0.5)),
  };
}
