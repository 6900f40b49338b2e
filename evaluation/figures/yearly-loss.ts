/**
 * Estimates the chance of losing an acknowledged write in a year. Runs say which single failures lose writes, and
 * arithmetic adds the failures that overlap. Failures count as independent, and a repair always takes its stated time.
 */

import { MINUTE, type Duration } from "../../host/time.ts";
import { countTolerated } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { durabilityOf } from "../choice/guarantees.ts";
import { copiesOf, exposureOf, frequencyOf, machinesOf, nodesOf, protocolOn, storageOf } from "../deployment.ts";
import { valuesOf, type Measurements } from "../saved/measurements.ts";
import { isVoter } from "../sites/sites.ts";
import { MINUTES_A_YEAR, type FailureKind, type System } from "../system.ts";
import { rebuildOf } from "./rebuild.ts";

const YEAR: Duration = MINUTES_A_YEAR * MINUTE;

/** A way to lose acknowledged writes, and how often a year it is expected. */
export type LossCause = { readonly rate: number } & (
  | {
      /** One failure. It lost writes in `showing` of its `runs`, or the design does not promise to survive it. */
      readonly kind: "single";
      readonly failure: FailureKind;
      readonly showing: number;
      readonly runs: number;
    }
  /** More disks than the design promises to survive are lost before the first has been replaced and filled. */
  | { readonly kind: "disks"; readonly count: number; readonly within: Duration }
  /** The primary loses its disk while it runs alone, because all its replicas are down. */
  | { readonly kind: "alone"; readonly count: number }
);

export interface YearlyLoss {
  /** From 0 to 1. */
  readonly chance: number;
  /** The most frequent first. */
  readonly causes: readonly LossCause[];
}

export function estimateYearlyLoss(topology: Topology, measurements: Measurements): YearlyLoss {
  const { system } = measurements;
  const causes = [...listSingles(topology, measurements), ...listOverlaps(topology, system)]
    .filter(({ rate }) => rate > 0)
    .sort((a, b) => b.rate - a.rate);
  return { chance: chanceOf(causes.reduce((sum, { rate }) => sum + rate, 0)), causes };
}

function listSingles(topology: Topology, measurements: Measurements): LossCause[] {
  const { system } = measurements;
  return exposureOf(topology, system).map((failure) => {
    const runs = valuesOf(measurements, { design: topology.id, experiment: failure }).filter(
      ({ lost }) => lost !== null,
    );
    const showing = runs.filter(({ everything, lost }) => everything === 1 || (lost ?? 0) > 0).length;
    // A few lucky runs do not make up for a missing promise.
    const isUnpromised = failure === "disk" && durabilityOf(topology, [failure]) !== "keeps-writes";
    const share = isUnpromised ? 1 : showing / Math.max(1, runs.length);
    return {
      kind: "single",
      failure,
      showing,
      runs: runs.length,
      rate: share * frequencyOf(failure, topology, system),
    };
  });
}

function listOverlaps(topology: Topology, system: System): LossCause[] {
  const rebuild = rebuildOf(topology, system);
  if (rebuild === undefined || storageOf(topology, system).keeper !== "nodes") return [];
  const { failuresAYear, repair, machines } = system;
  const [copies, within] = [copiesOf(topology, system), rebuild.degraded];
  const count = Math.max(2, Math.min(copies, countTolerated(topology.faultModel, "wipe", copies) + 1));
  // The copies of a shard are on consecutive machines, so not every set of machines shares data.
  const used = machinesOf(topology, system);
  const sets = Math.min(countSubsets(used, count), used * countSubsets(copies - 1, count - 1));
  const lostShare = (failuresAYear.disk * within) / YEAR;
  const disks: LossCause = {
    kind: "disks",
    count,
    within,
    rate: sets * count * failuresAYear.disk * power(lostShare, count - 1),
  };
  if (!protocolOn(topology, system).runsAlone) return [disks];
  const ofZone = machines.zones > 1 ? failuresAYear.zone * repair.zone : 0;
  const downShare = Math.min(
    1,
    (failuresAYear.machine * repair.machine + failuresAYear.link * repair.link + ofZone) / YEAR,
  );
  const replicas = nodesOf(topology, system).filter(isVoter).length - 1;
  return [disks, { kind: "alone", count: replicas, rate: failuresAYear.disk * power(downShare, replicas) }];
}

function countSubsets(of: number, size: number): number {
  return size === 0 ? 1 : (of / size) * countSubsets(of - 1, size - 1);
}

function power(base: number, exponent: number): number {
  return exponent === 0 ? 1 : base * power(base, exponent - 1);
}

/** Returns 1 − e^−rate, the chance of at least one event. `Math.exp` may round differently in each JavaScript engine. */
function chanceOf(rate: number): number {
  const doublings = 40;
  let chance = rate / power(2, doublings);
  for (let done = 0; done < doublings; done++) chance *= 2 - chance;
  return chance;
}
