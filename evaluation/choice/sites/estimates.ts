/**
 * Estimates the values of experiments that have not been run on a system with sites. They have the names of measured values,
 * so that one judge serves both, and a run can replace any of them.
 */

import type { Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { requestCostOf } from "../../costs.ts";
import { isSharded, machinesOf, nodesOf, replicasOf, storageOf, copiesOf } from "../../deployment.ts";
import type { SeedValues } from "../../experiment.ts";
import { isFailure, type ExperimentId } from "../../experiments.ts";
import { repairOf } from "../../failures.ts";
import { findExhausted, seedsOf, type CalculatedSeries, type Measurements } from "../../saved/measurements.ts";
import { SHIPPED, MORE_COPIES } from "../../saved/shipped.ts";
import { leaderSitesOf, sitesOf } from "../../sites/sites.ts";
import { MAIN_DESIGNS } from "../../standard-systems.ts";
import { restoreTimeOf } from "../../storage.ts";
import type { FailureKind, System } from "../../system.ts";
import { seriesOf } from "../../wanted-runs.ts";
import type { Reader } from "../guarantees.ts";
import type { RateExperiment } from "../load-ratios.ts";
import { estimateRateFactor } from "../share-of-reads.ts";
import { arrangementOf, spreadsLeaders } from "./arrangement.ts";
import { countWritesIn, estimateLostTime, estimateOutage, timeoutOf } from "./harm.ts";
import { estimateLatencies, slowestOf } from "./latency.ts";
import { impactOf } from "./losses.ts";

/** These failures hit a disk or its server. If that disk is shared, every node suffers. */
const OF_STORAGE: ReadonlySet<FailureKind> = new Set(["disk", "sharedDisk", "diskFull", "diskStall", "storageServer"]);

/** Adds an estimate for each series that has no runs. Only the main designs have the saved figures that it needs. */
export function withEstimates(designs: readonly Topology[], measurements: Measurements): Measurements {
  const { system } = measurements;
  const estimatesFor = (topology: Topology): CalculatedSeries[] =>
    seriesOf(topology, system)
      .filter((each) => seedsOf(measurements, each).length === 0 && findExhausted(measurements, each) === undefined)
      .map((series) => ({
        ...series,
        load: SHIPPED["three-zones"].system.load,
        values: estimateValues(topology, system, series.experiment),
      }))
      .filter(({ values }) => Object.keys(values).length > 0);
  const known = designs.filter((topology) => MAIN_DESIGNS.includes(topology));
  return { ...measurements, calculated: known.flatMap(estimatesFor) };
}

function estimateValues(topology: Topology, system: System, experiment: ExperimentId): SeedValues {
  if (isFailure(experiment)) return estimateFailure(topology, system, experiment);
  if (experiment === "rate" || experiment === "replicaRate")
    return { rate: estimateRate(topology, system, experiment) };
  if (experiment === "load" || experiment === "replicaLoad")
    return estimateLoad(topology, system, experiment === "load" ? "primary" : "replica");
  return experiment === "age" ? { p99: estimateAge(topology, system) } : {};
}

/** Distance hardly changes a throughput, so it is that of the saved runs, corrected for processors and copies. */
function estimateRate(topology: Topology, system: System, experiment: RateExperiment): number {
  const saved = SHIPPED["three-zones"];
  const rate = meanOf(saved, topology, experiment, "rate") ?? 0;
  const shares = [saved.system.load.reads, system.load.reads] as const;
  const speedOf = (each: System): number => {
    const work = requestCostOf(each) + each.costs.engine;
    // The leaders of shards spread over all machines, or over those at the preferred site.
    const preferred = each.sites?.find(
      ({ name }) => name === leaderSitesOf(each)[0] && !spreadsLeaders(topology, each),
    );
    const leading = preferred?.machines ?? machinesOf(topology, each);
    const serving = experiment === "replicaRate" ? countReaders(topology, each) : isSharded(topology) ? leading : 1;
    return (serving * each.machines.cores) / work;
  };
  const factor = estimateRateFactor(topology.id, experiment, saved, shares).value;
  // Each further copy adds the same time to each write.
  const furtherCopies = Math.max(0, copiesOf(topology, system) - saved.system.machines.copies);
  const writes = (1 - system.load.reads) / (1 - saved.system.load.reads);
  const slowdown = 1 / factor + furtherCopies * writes * estimateCostOfCopy(topology, experiment);
  return Math.round((rate * speedOf(system)) / speedOf(saved.system) / slowdown);
}

/** Returns the share by which one further copy lengthens an operation, by the saved runs with the most copies. */
function estimateCostOfCopy(topology: Topology, experiment: RateExperiment): number {
  const few = SHIPPED["twelve-machines"];
  const rateIn = (saved: Measurements): number | undefined => meanOf(saved, topology, experiment, "rate");
  const many = MORE_COPIES.findLast(
    (each) => each.system.load.reads === few.system.load.reads && rateIn(each) !== undefined,
  );
  if (many === undefined) return 0;
  return (Number(rateIn(few)) / Number(rateIn(many)) - 1) / (many.system.machines.copies - few.system.machines.copies);
}

/**
 * Returns how many machines share the reads evenly. Clients read at their own site, so the site with the most clients
 * for each copy is the first to be overloaded. The saved runs had two replicas; with more, the primary is the limit.
 */
function countReaders(topology: Topology, system: System): number {
  if (system.sites === undefined) return replicasOf(topology, system);
  const copies = nodesOf(topology, system).filter(({ role }) => role !== "witness");
  const atSite = (name: string): number => Math.max(1, copies.filter(({ site }) => site === name).length);
  return Math.min(2, copies.length, ...sitesOf(system).map(({ name, clients }) => atSite(name) / clients));
}

function estimateLoad(topology: Topology, system: System, reader: Reader): SeedValues {
  const clients = estimateLatencies(topology, system, reader);
  const [write, read] = [slowestOf(clients, "write"), slowestOf(clients, "read")];
  // The saved run supplies the traffic and the requests to a storage service, which only the cost depends on.
  const [saved] = seedsOf(SHIPPED["three-zones"], { design: topology.id, experiment: "load" });
  return { ...saved?.values, writeP50: write.p50, writeP99: write.p99, readP50: read.p50, readP99: read.p99 };
}

/** A replica lags by the way from the leader, and by as much as it does nearby. */
function estimateAge(topology: Topology, system: System): Duration {
  return system.roundTrip["node-node"] / 2 + (meanOf(SHIPPED["three-zones"], topology, "age", "p99") ?? 0);
}

function estimateFailure(topology: Topology, system: System, kind: FailureKind): SeedValues {
  const arrangement = arrangementOf(topology, system);
  const [leader, replica] = arrangement.members;
  const isOfSharedDisk = storageOf(topology, system).keeper === "leader-site" && OF_STORAGE.has(kind);
  const injected = kind === "replica" ? replica : kind === "zone" || isOfSharedDisk ? leader?.site : leader;
  const impact = impactOf(topology, system, arrangement, injected === undefined ? [] : [injected]);
  const isDestroyed = kind === "disk" || kind === "sharedDisk";
  const restore = isDestroyed ? restoreTimeOf(topology, system) : 0;
  const times = { failover: estimateFailover(topology, system), repair: repairOf(kind, system) };
  const { recovery, outage } = estimateOutage(topology, system, impact, times);
  // A leader that returns with its disk has lost nothing, unless another has taken over meanwhile.
  const lostTime = isDestroyed || recovery !== "repair" ? estimateLostTime(topology, system, impact) : 0;
  const losesAll = lostTime === Infinity;
  return {
    down: outage + (recovery === "automatic" ? 0 : restore),
    person: Number(recovery === "person"),
    assumed: Number(recovery === "repair"),
    lost: losesAll ? 0 : countWritesIn(lostTime, system),
    lostTime: losesAll ? 0 : lostTime,
    everything: Number(losesAll),
  };
}

/** A failover grows with its timeout as it does between the saved runs in three zones and in three regions. */
function estimateFailover(topology: Topology, system: System): Duration {
  const [near, far] = [SHIPPED["three-zones"], SHIPPED["three-regions"]].map((saved) => {
    const timeout = timeoutOf(topology, saved.system);
    return { timeout, outage: meanOf(saved, topology, "machine", "down") ?? timeout };
  });
  const timeout = timeoutOf(topology, system);
  if (near === undefined || far === undefined || near.timeout === far.timeout) return timeout;
  const slope = Math.max(1, (far.outage - near.outage) / (far.timeout - near.timeout));
  return Math.round(Math.max(timeout, near.outage + slope * (timeout - near.timeout)));
}

/** Unlike a figure, a mean needs no interval, which is slow to compute. */
function meanOf(saved: Measurements, { id }: Topology, experiment: ExperimentId, name: string): number | undefined {
  const known = seedsOf(saved, { design: id, experiment }).flatMap(({ values }) => values[name] ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
