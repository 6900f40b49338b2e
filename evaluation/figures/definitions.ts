import { MINUTE } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { exposureOf, frequencyOf } from "../deployment.ts";
import { DISTURBANCE_KINDS } from "../disturbances.ts";
import type { ExperimentId } from "../experiments.ts";
import { seedsOf, type Measurements, valuesOf } from "../saved/measurements.ts";
import type { FailureKind } from "../system.ts";
import type { SeedValues } from "../experiment.ts";
import { monthlyCost } from "./cost.ts";

export type Unit = "per-second" | "ns" | "minutes" | "count" | "money";

/** How a figure is calculated from experiments. */
export interface Definition {
  readonly unit: Unit;
  /** The experiments that it needs. */
  readonly from: (topology: Topology, measurements: Measurements) => readonly ExperimentId[];
  /**
   * @param runs the values of one seed in each of these experiments
   * @returns undefined if the seed has no value
   */
  readonly of: (
    runs: ReadonlyMap<ExperimentId, SeedValues>,
    topology: Topology,
    measurements: Measurements,
  ) => number | undefined;
  /** Whether the value is 0 in most runs. The figure is then the worst run, together with the share of runs above 0. */
  readonly rare?: true;
}

/** Returns the failures by which a design is judged. Measurements of version 1 know only some. */
export function testedFailures(topology: Topology, measurements: Measurements): FailureKind[] {
  const wasRun = (experiment: FailureKind): boolean =>
    seedsOf(measurements, { design: topology.id, experiment }).length > 0;
  return exposureOf(topology, measurements.system).filter((kind) => measurements.size !== "burst" || wasRun(kind));
}

/** Returns the failures after which some run could not read the data, so that it does not know what was lost. */
export function unverifiedFailures(topology: Topology, measurements: Measurements): FailureKind[] {
  return testedFailures(topology, measurements).filter((experiment) =>
    seedsOf(measurements, { design: topology.id, experiment }).some(({ values }) => values["lost"] === null),
  );
}

function value(experiment: ExperimentId, name: string, unit: Unit = "ns"): Definition {
  return { unit, from: () => [experiment], of: (runs) => runs.get(experiment)?.[name] ?? undefined };
}

/** Infinity if data from before the failure is gone as well; undefined if no run could tell what is lost. */
function loss(name: string, unit: Unit): Definition {
  const worst = (runs: readonly SeedValues[]): number | undefined => {
    if (runs.some(({ everything }) => everything === 1)) return Infinity;
    const known = runs.flatMap((values) => values[name] ?? []);
    return known.length === 0 ? undefined : Math.max(...known);
  };
  return { unit, from: testedFailures, of: (runs) => worst([...runs.values()]), rare: true };
}

/**
 * Runs state their lost writes for the system's rate. A design that cannot carry that rate acknowledges fewer writes,
 * and can lose only those.
 */
const lostWrites: Definition = {
  ...loss("lost", "count"),
  of(runs, topology, measurements) {
    const lost = loss("lost", "count").of(runs, topology, measurements);
    return lost && Math.ceil(lost * carriedShareOf(topology, measurements));
  },
};

/** Returns the share of the load that a design's primary carries; 1 if reads from replicas let it carry all. */
export function carriedShareOf({ id }: Topology, measurements: Measurements): number {
  const [primary = 1, replicas = 0] = (["rate", "replicaRate"] as const).map((experiment) => {
    const rates = valuesOf(measurements, { design: id, experiment }).map((values) => values["rate"] ?? 0);
    const sum = rates.reduce((total, rate) => total + rate, 0);
    return rates.length === 0 ? undefined : sum / rates.length / measurements.system.load.rate;
  });
  return replicas >= 1 ? 1 : Math.min(1, primary);
}

/** Titles are the messages `measured-ID`. */
export const DEFINITIONS = {
  "highest-rate": value("rate", "rate", "per-second"),
  "write-at-rest": value("rest", "writeP50"),
  "write-under-load": value("load", "writeP50"),
  "write-p99-under-load": value("load", "writeP99"),
  "read-under-load": value("load", "readP50"),
  "read-p99-under-load": value("load", "readP99"),

  "replica-rate": value("replicaRate", "rate", "per-second"),
  "replica-write": value("replicaLoad", "writeP50"),
  "replica-write-p99": value("replicaLoad", "writeP99"),
  "replica-read": value("replicaLoad", "readP50"),
  "replica-read-p99": value("replicaLoad", "readP99"),
  "replica-age": value("age", "p99"),

  "rto-process": value("process", "down"),
  "writes-back": value("machine", "down"),
  "rto-replica": value("replica", "down"),
  "rto-disk": value("disk", "down"),
  "rto-sharedDisk": value("sharedDisk", "down"),
  "rto-diskFull": value("diskFull", "down"),
  "rto-diskStall": value("diskStall", "down"),
  "rto-link": value("link", "down"),
  "rto-storageServer": value("storageServer", "down"),
  "rto-zone": value("zone", "down"),

  "needless-failovers": {
    unit: "count",
    from: () => ["disturbances"],
    of: (runs) => DISTURBANCE_KINDS.reduce((sum, kind) => sum + (runs.get("disturbances")?.[kind] ?? 0), 0),
  },

  "lost-time": loss("lostTime", "ns"),
  "lost-writes": lostWrites,
  "minutes-a-year": {
    unit: "minutes",
    from: testedFailures,
    of: (runs, topology, { system }) =>
      [...runs].reduce(
        (sum, [kind, { down }]) => sum + (frequencyOf(kind as FailureKind, topology, system) * (down ?? 0)) / MINUTE,
        0,
      ),
  },
  "monthly-cost": {
    unit: "money",
    // A design that is too slow for the load has no "load" run, so take its traffic from the "rate" run.
    from: ({ id }, measurements) => [
      valuesOf(measurements, { design: id, experiment: "load" }).length > 0 ? "load" : "rate",
    ],
    of(runs, topology, { system, estimates, calculated = [] }) {
      const borrowed = calculated.find(({ design, experiment }) => design === topology.id && runs.has(experiment));
      const measuredLoad = estimates?.get(topology.id)?.measuredLoad ?? borrowed?.load;
      return monthlyCost(topology, system, [...runs.values()][0], measuredLoad);
    },
  },
} as const satisfies Readonly<Record<string, Definition>>;

export type FigureId = keyof typeof DEFINITIONS;

export const FIGURE_IDS = Object.keys(DEFINITIONS) as readonly FigureId[];

/** Returns the figure that says how soon writes work again after a failure. */
export function rtoOf(kind: FailureKind): FigureId {
  return kind === "machine" ? "writes-back" : `rto-${kind}`;
}
