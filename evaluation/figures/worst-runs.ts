/** The worst runs among those that have been measured. They need no complete measurement, so searches and curves use them. */

import type { Duration } from "../../host/time.ts";
import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { exposureOf, isSurvivable } from "../deployment.ts";
import { quantileOf, type SeedValues } from "../experiment.ts";
import { seedsOf, type Measurements } from "../saved/measurements.ts";
import type { FailureKind, System } from "../system.ts";

export interface WorstRun {
  readonly experiment: FailureKind;
  readonly seed: number;
  /** Infinity for the loss of all data. */
  readonly value: number;
}

/** Lists the failures to which the RTO applies. That of the primary's machine comes first. */
export function listOutages(topology: Topology, system: System): FailureKind[] {
  return exposureOf(topology, system)
    .filter((kind) => isSurvivable(kind, system))
    .sort((a, b) => Number(b === "machine") - Number(a === "machine"));
}

export function findLongestOutage(topology: Topology, measurements: Measurements): WorstRun | undefined {
  return findWorst(topology, measurements, ({ down }) => down);
}

export function findMostLost(topology: Topology, measurements: Measurements): WorstRun | undefined {
  return findWorst(topology, measurements, ({ everything, lost }) => (everything === 1 ? Infinity : lost));
}

function findWorst(
  topology: Topology,
  measurements: Measurements,
  valueOf: (values: SeedValues) => number | null | undefined,
): WorstRun | undefined {
  const runs = listOutages(topology, measurements.system).flatMap((experiment) =>
    seedsOf(measurements, { design: topology.id, experiment }).flatMap(({ seed, values }) => {
      const value = valueOf(values) ?? undefined;
      return value === undefined ? [] : { experiment, seed, value };
    }),
  );
  return runs.find(({ value }) => runs.every((other) => other.value <= value));
}

/** What an automatic failover spends its time on. The parts add up to the outage. */
export interface OutageParts {
  /** Undefined if the design does not trace when a failover begins. The election then includes it. */
  readonly detection: Duration | undefined;
  readonly election: Duration;
  /** From the takeover until the clients' writes succeed. */
  readonly retries: Duration;
}

/** Divides the outage of a run with a failure. Returns undefined unless a takeover has ended it. */
export function splitOutage(metrics: RunMetrics): OutageParts | undefined {
  const [detection, takeover, back] = ["detection-time", "takeover-time", "write-return-time"].map((name) =>
    quantileOf(metrics, name, 1),
  );
  if (takeover === undefined || back === undefined || takeover > back) return undefined;
  return { detection, election: takeover - (detection ?? 0), retries: back - takeover };
}
