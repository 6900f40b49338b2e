import type { Topology } from "../../topologies/topology.ts";
import { frequencyOf, isSurvivable, replicasOf } from "../deployment.ts";
import type { ExperimentId } from "../experiments.ts";
import { rtoOf, testedFailures, unverifiedFailures, type FigureId } from "../figures/definitions.ts";
import type { Figure } from "../figures/figures.ts";
import { seedsOf, type Measurements } from "../saved/measurements.ts";
import type { FailureKind } from "../system.ts";
import type { SeedValues } from "../trial.ts";
import type { KnownFigures } from "./known-figures.ts";

/** The needs of a system, the weightiest first. `rate` is that of its load. */
export const NEEDS = ["lost", "rate", "writesBackWithin", "minutesAYear", "writeP99", "readP99", "budget"] as const;

export type Need = (typeof NEEDS)[number];

/** A design must be able to carry this many times the load, which is an average. */
const HEADROOM = 1.5;

/** A run that shows something. */
export interface Witness {
  readonly experiment: ExperimentId;
  readonly seed: number;
}

/** How a design copes with a need. */
export interface Judgement {
  readonly need: Need;
  /** "unsure": the interval of the figure contains the limit, or the design does not promise to stay within it. */
  readonly is: "met" | "missed" | "unsure";
  /** The figure that was compared with the limit. */
  readonly figure: Figure;
  readonly limit: number;
  /** The failure that matters most for the figure. */
  readonly failure?: FailureKind | undefined;
  /** The run with the worst value. */
  readonly witness?: Witness | undefined;
  /** Whether that run alone proves that the need is missed. Estimates and assumed times of repair never do. */
  readonly proven: boolean;
}

/** A design with everything that a choice depends on. */
export interface Candidate {
  readonly topology: Topology;
  /** Replicas, if that meets more needs and their data is recent enough. */
  readonly readsFrom: "primary" | "replica";
  readonly judgements: readonly Judgement[];
  readonly cost: Figure;
  /** The median latencies, weighted by the load's shares of reads and writes. */
  readonly latency: number;
  /** The number of simulated failures after which the data was read again. */
  readonly failureRuns: number;
}

/** The figures of speed, by who answers the reads. */
const SPEED = {
  primary: {
    experiment: "load",
    rate: "highest-rate",
    write: "write-under-load",
    writeP99: "write-p99-under-load",
    read: "read-under-load",
    readP99: "read-p99-under-load",
  },
  replica: {
    experiment: "replicaLoad",
    rate: "replica-rate",
    write: "replica-write",
    writeP99: "replica-write-p99",
    read: "replica-read",
    readP99: "replica-read-p99",
  },
} as const;

/** Whether a design does not promise to keep acknowledged writes when a machine or a disk is lost. */
export function mayLose({ promises, faultModel }: Topology, failures: readonly FailureKind[]): boolean {
  const keeps = promises.some((promise) => promise.property === "durable" && promise.except === undefined);
  return !keeps || (failures.includes("disk") && faultModel.within.get("wipe") === undefined);
}

/** Judges a design by all needs of the measurements' system. */
export class NeedsJudge {
  private readonly topology: Topology;
  private readonly measurements: Measurements;
  private readonly known: KnownFigures;
  private readonly failures: readonly FailureKind[];

  constructor(topology: Topology, measurements: Measurements, known: KnownFigures) {
    this.topology = topology;
    this.measurements = measurements;
    this.known = known;
    this.failures = testedFailures(topology, measurements);
  }

  /** Returns undefined unless every figure that a need depends on has been measured. */
  candidate(): Candidate | undefined {
    const { topology } = this;
    const { needs } = this.measurements.system;
    const [cost, primary] = [this.figure("monthly-cost"), this.speed("primary")];
    const ofFailures = this.judgeFailures();
    if (cost === undefined || primary === undefined || ofFailures === undefined) return undefined;
    const isRecent = (this.figure("replica-age")?.value ?? Infinity) <= needs.readAge;
    const replica = isRecent ? this.speed("replica") : undefined;
    const speed = replica !== undefined && missedBy(replica).length < missedBy(primary).length ? replica : primary;
    const budget = needs.budget === 0 ? [] : [estimate("budget", cost, needs.budget)];
    const judgements = [...ofFailures, ...speed.judgements, ...budget];
    return {
      ...speed,
      topology,
      judgements: judgements.sort((a, b) => NEEDS.indexOf(a.need) - NEEDS.indexOf(b.need)),
      cost,
      failureRuns: this.figure("lost-writes")?.runs?.of ?? 0,
    };
  }

  private figure(id: FigureId): Figure | undefined {
    return this.known.figure(id, this.topology, this.measurements);
  }

  private speed(
    readsFrom: Candidate["readsFrom"],
  ): Pick<Candidate, "readsFrom" | "judgements" | "latency"> | undefined {
    const { load, needs } = this.measurements.system;
    const ids = SPEED[readsFrom];
    const rate = this.figure(ids.rate);
    if (rate === undefined) return undefined;
    // If a replica is lost, the others must answer its reads too.
    const replicas = replicasOf(this.topology, this.measurements.system);
    if (readsFrom === "replica" && replicas < 2) return undefined;
    const spare = readsFrom === "replica" ? replicas / (replicas - 1) : 1;
    const judgements = [estimate("rate", rate, HEADROOM * spare * load.rate)];
    let latency = 0;
    for (const [need, median, share] of [
      ["writeP99", ids.write, 1 - load.reads],
      ["readP99", ids.read, load.reads],
    ] as const) {
      if (share === 0) continue;
      const [usual, slow] = [this.figure(median), this.figure(ids[need])];
      // Measurements of a load with hardly any reads or writes may have none.
      if (usual === undefined || slow === undefined) {
        if (this.runsOf([ids.experiment]).length === 0) return undefined;
        continue;
      }
      latency += share * usual.value;
      const witness = this.worst([ids.experiment], (values) => values[need] ?? 0);
      judgements.push({ ...estimate(need, slow, needs[need] === 0 ? Infinity : needs[need]), witness });
    }
    // Latencies of a cluster that cannot keep up grow for as long as the run lasts, and mean nothing.
    return { readsFrom, judgements: rate.value < load.rate ? judgements.slice(0, 1) : judgements, latency };
  }

  private judgeFailures(): Judgement[] | undefined {
    const { topology, failures } = this;
    const { system } = this.measurements;
    if (failures.length === 0) return [];
    const [minutes, writes, time] = (["minutes-a-year", "lost-writes", "lost-time"] as const).map((id) =>
      this.figure(id),
    );
    if (minutes === undefined || writes === undefined || time === undefined) return undefined;
    const costly = this.worst(failures, ({ down }, kind) => frequencyOf(kind, topology, system) * (down ?? 0));
    const downtime = estimate("minutesAYear", minutes, system.needs.minutesAYear);
    return [this.judgeLosses(writes, time), ...this.judgeReturn(), { ...downtime, failure: costly?.experiment }];
  }

  private judgeLosses(writes: Figure, time: Figure): Judgement {
    const { lost, lostTime } = this.measurements.system.needs;
    const byTime = lostTime > 0 && (lost === 0 || time.value > lostTime);
    const [figure, limit] = byTime ? [time, lostTime] : [writes, lost];
    const witness = this.worst(this.failures, (values) =>
      values["everything"] === 1 ? Infinity : (values[byTime ? "lostTime" : "lost"] ?? 0),
    );
    const shown = figure.value === 0 ? {} : { failure: witness?.experiment, witness };
    const common = { need: "lost", figure, limit, ...shown } as const;
    // A number of writes is calculated for the system's rate, so the run itself may have lost fewer than allowed.
    const proven = byTime || limit === 0 || figure.value === Infinity;
    if (figure.value > limit) return { ...common, is: "missed", proven };
    if (!mayLose(this.topology, this.failures)) {
      const [unverified] = unverifiedFailures(this.topology, this.measurements);
      return { ...common, is: unverified === undefined ? "met" : "unsure", failure: unverified, proven: false };
    }
    // Luck in a few runs is no promise.
    return { ...common, is: limit === 0 ? "missed" : "unsure", proven: false };
  }

  /** Judges the longest outage, among the failures that some design could survive. */
  private judgeReturn(): Judgement[] {
    const { system } = this.measurements;
    const [longest] = this.failures
      .filter((kind) => isSurvivable(kind, system))
      .map((failure) => ({ failure, figure: this.figure(rtoOf(failure)) as Figure }))
      .sort((a, b) => b.figure.value - a.figure.value);
    if (longest === undefined) return [];
    const { failure, figure } = longest;
    const found = estimate("writesBackWithin", figure, system.needs.writesBackWithin);
    const witness = this.worst([failure], ({ down }) => down ?? 0);
    return [{ ...found, failure, witness, proven: found.is === "missed" && figure.assumes === undefined }];
  }

  private runsOf<Id extends ExperimentId>(
    experiments: readonly Id[],
  ): { readonly experiment: Id; readonly seed: number; readonly values: SeedValues }[] {
    return experiments.flatMap((experiment) =>
      seedsOf(this.measurements, { design: this.topology.id, experiment }).map((run) => ({ ...run, experiment })),
    );
  }

  private worst<Id extends ExperimentId>(
    experiments: readonly Id[],
    valueOf: (values: SeedValues, experiment: Id) => number,
  ): (Witness & { readonly experiment: Id }) | undefined {
    const runs = this.runsOf(experiments);
    const values = runs.map((run) => valueOf(run.values, run.experiment));
    const run = runs[values.indexOf(Math.max(...values))];
    return run && { experiment: run.experiment, seed: run.seed };
  }
}

export function missedBy({ judgements }: Pick<Candidate, "judgements">): Judgement[] {
  return judgements.filter(({ is }) => is === "missed");
}

/** Compares a figure with a limit. Without an interval, the range of its seeds stands in for one. */
function estimate(need: Need, figure: Figure, limit: number): Judgement {
  const isWorst = figure.assumes === "repair";
  const values = isWorst ? [figure.value] : figure.seeds.map(({ value }) => value);
  const { low, high } = (isWorst ? undefined : figure.interval) ?? {
    low: Math.min(...values),
    high: Math.max(...values),
  };
  const misses = [low, high].filter((end) => (figure.better === "lower" ? end > limit : end < limit)).length;
  return { need, is: misses === 2 ? "missed" : misses === 1 ? "unsure" : "met", figure, limit, proven: false };
}
