import { MINUTE } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { frequencyOf, isSurvivable, replicasOf } from "../deployment.ts";
import type { ExperimentId } from "../experiments.ts";
import { costDependsOnLoad } from "../figures/cost.ts";
import { rtoOf, testedFailures, unverifiedFailures, type FigureId } from "../figures/definitions.ts";
import { samplesOf, type Figure } from "../figures/figures.ts";
import { estimateYearlyLoss } from "../figures/yearly-loss.ts";
import { seedsOf, type Measurements, valuesOf } from "../saved/measurements.ts";
import { consistencyOf, type FailureKind } from "../system.ts";
import type { SeedValues } from "../experiment.ts";
import { restoreTimeOf } from "../storage.ts";
import {
  boundsAgeByClock,
  durabilityOf,
  mayReadAtReplicas,
  guaranteesOf,
  judgedReaderOf,
  promisesConsistency,
  readPromiseOf,
  type Reader,
} from "./guarantees.ts";
import { HEADROOM, judgeLimit, type JudgedDesign } from "./judge-limit.ts";
import { judgeLoss } from "./judge-loss.ts";
import { findMeasuredLoad, judgeLatency, judgeThroughput, qualifyCost, withSource } from "./judge-other-load.ts";
import { applyVerdict, findVerdict } from "./judge-verdict.ts";
import {
  doubtsOf,
  missedBy,
  NEEDS,
  shortfallOf,
  type Candidate,
  type FailuresJudgement,
  type LimitJudgement,
  type Need,
  type NeedJudgement,
  type RiskJudgement,
  type Witness,
} from "./judgements.ts";
import type { KnownFigures } from "./known-figures.ts";
import { isSameLoad } from "./load-ratios.ts";
import { judgeStorage } from "./obstacles.ts";
import { harmOfFailures } from "./several-failures.ts";
import { hasSiteLimit, judgeSiteLoss, keepWorst } from "./sites/judge-sites.ts";
import { acknowledgesInOneZone } from "./sites/losses.ts";
import { describeService, listLosses } from "./sites/site-figures.ts";

type Route = Pick<Candidate, "readsFrom" | "judgements" | "untested">;

/** The figures of speed, by who answers the reads. */
const SPEED = {
  primary: {
    experiment: "load",
    rate: "highest-rate",
    writeP99: "write-p99-under-load",
    readP99: "read-p99-under-load",
    medians: { writeP99: "write-under-load", readP99: "read-under-load" },
  },
  replica: {
    experiment: "replicaLoad",
    rate: "replica-rate",
    writeP99: "replica-write-p99",
    readP99: "replica-read-p99",
    medians: { writeP99: "replica-write", readP99: "replica-read" },
  },
} as const;

/** Judges a design by all needs of the measurements' system. */
export class NeedsJudge implements JudgedDesign {
  readonly topology: Topology;
  readonly measurements: Measurements;
  readonly unstated: readonly Need[];
  private readonly known: KnownFigures;
  /** The measurements without the failure `zone` if the system has sites, because each site is then judged by itself. */
  private readonly ofMachines: Measurements;
  private readonly failures: readonly FailureKind[];

  constructor(topology: Topology, measurements: Measurements, known: KnownFigures, unstated: readonly Need[]) {
    this.unstated = unstated;
    this.topology = topology;
    this.measurements = measurements;
    this.known = known;
    const { system } = measurements;
    const failuresAYear = { ...system.failuresAYear, zone: 0 };
    this.ofMachines = system.sites ? { ...measurements, system: { ...system, failuresAYear } } : measurements;
    this.failures = testedFailures(topology, this.ofMachines);
  }

  /** Returns undefined unless every figure that a need depends on has been measured. */
  candidate(): Candidate | undefined {
    const { topology, failures, unstated } = this;
    const { system } = this.measurements;
    const { load, needs } = system;
    const measuredLoad = findMeasuredLoad(this);
    const [cost, primary] = [this.figure("monthly-cost"), this.route("primary")];
    const ofFailures = this.judgeFailures();
    if (cost === undefined || primary === undefined || ofFailures === undefined) return undefined;
    const budget = needs.budget === 0 ? [] : [this.judgeCost(cost)];
    const losses = listLosses(topology, this.measurements);
    const ofSites = losses.flatMap((loss) => judgeSiteLoss(topology, system, loss));
    const ofLosses = keepWorst(
      [...ofFailures, ...ofSites].map((each) => this.waive(each)),
      system,
    );
    const yearlyLoss = estimateYearlyLoss(topology, this.measurements);
    const completed = (route: Route): Route => ({
      ...route,
      judgements: [
        ...ofLosses,
        ...this.judgeSeveralFailures(),
        ...judgeRisk(yearlyLoss.chance, needs.lossAYear),
        ...judgeStorage(topology, system),
        ...route.judgements,
        ...budget,
      ]
        .map((each) => withoutProof(this.waive(each)))
        .sort((a, b) => NEEDS.indexOf(a.need) - NEEDS.indexOf(b.need)),
    });
    // Break ties by the missing throughput. Otherwise the report could say that a design is too slow, although reading
    // from replicas would be faster. That comes before the doubts, because an overloaded primary has no latency to doubt.
    const [route] = [primary, this.route("replica")]
      .flatMap((each) => (each === undefined ? [] : [completed(each)]))
      .sort(
        (a, b) =>
          missedBy(a).length - missedBy(b).length ||
          shortfallOf(a) - shortfallOf(b) ||
          doubtsOf(a).length - doubtsOf(b).length,
      ) as [Route];
    const reader = judgedReaderOf(topology, route.readsFrom);
    const guarantees = guaranteesOf(topology, failures, this.figure(rtoOf("machine")), reader);
    const needsAge = consistencyOf(system) === "bounded" && !unstated.includes("consistency");
    const assumesClocks = guarantees.assumesClocks || (needsAge && boundsAgeByClock(topology, reader));
    const verdict = findVerdict(topology, this.measurements);
    return {
      ...route,
      judgements: applyVerdict(route.judgements, verdict),
      verdict,
      yearlyLoss,
      topology,
      system,
      guarantees: { ...guarantees, assumesClocks },
      cost,
      ...(isSameLoad(load, measuredLoad) ? {} : { measuredLoad }),
      ...(system.sites && { bySite: { ...describeService(topology, this.measurements, route.readsFrom), losses } }),
    };
  }

  private figure(id: FigureId, measurements = this.measurements): Figure | undefined {
    return this.known.figure(id, this.topology, measurements);
  }

  /** Waives a missed need whose limit is a default. */
  private waive<Judgement extends NeedJudgement>(judgement: Judgement): Judgement {
    const { is, need } = judgement;
    const isStated = "sites" in judgement && hasSiteLimit(this.measurements.system, need);
    return is === "missed" && this.unstated.includes(need) && !isStated ? { ...judgement, is: "waived" } : judgement;
  }

  /** Judges the needs that depend on who answers the reads. */
  private route(readsFrom: Reader): Route | undefined {
    const { load, needs } = this.measurements.system;
    const ids = SPEED[readsFrom];
    const rate = this.figure(ids.rate);
    if (rate === undefined) return undefined;
    const replicas = replicasOf(this.topology, this.measurements.system);
    if (readsFrom === "replica" && (replicas < 2 || load.reads === 0 || !this.areReplicasRecent())) return undefined;
    // If a replica is lost, the others must answer its reads too. Like a shard that has lost a machine, they then need
    // no further room for peaks.
    const spare = readsFrom === "replica" ? replicas / (replicas - 1) : 1;
    const carried = judgeThroughput(this, rate, Math.max(HEADROOM, spare) * load.rate);
    const isOverloaded = carried.is === "missed" && carried.figure.value < load.rate;
    const judgements = [this.judgeReads(judgedReaderOf(this.topology, readsFrom)), carried];
    const untested: Need[] = [];
    for (const [need, share] of [
      ["writeP99", 1 - load.reads],
      ["readP99", load.reads],
    ] as const) {
      // Latencies of a cluster that cannot keep up grow for as long as the run lasts, and mean nothing.
      if (share === 0 || isOverloaded) continue;
      const slow = this.figure(ids[need]);
      if (slow === undefined) {
        // The latency experiment is skipped if the first seed of the throughput experiment is below the load.
        const mayBeSkipped = samplesOf(rate).some((value) => value < load.rate);
        if (this.valuesOf(ids.experiment).length === 0 && !mayBeSkipped) return undefined;
        if (needs[need] === 0 || this.unstated.includes(need)) continue;
        // Too few operations for a p99 still show a limit to be missed if even their median exceeds it.
        const median = this.figure(ids.medians[need]);
        if (median === undefined || median.value <= needs[need]) untested.push(need);
        else judgements.push({ need, is: "missed", figure: median, limit: needs[need], isMedian: true, proven: false });
        continue;
      }
      const witness = this.worst(ids.experiment, (values) => values[need] ?? 0);
      const limit = needs[need] === 0 ? Infinity : needs[need];
      const atRest = need === "writeP99" ? this.figure("write-at-rest") : undefined;
      judgements.push({ ...judgeLatency(this, need, { latency: slow, rate, atRest }, limit), witness });
    }
    return { readsFrom, judgements, untested };
  }

  private judgeCost(cost: Figure): LimitJudgement {
    const { system } = this.measurements;
    const found = judgeLimit(this, "budget", cost, system.needs.budget);
    return costDependsOnLoad(this.topology, system) ? qualifyCost(this, found) : found;
  }

  private judgeSeveralFailures(): FailuresJudgement[] {
    const { system } = this.measurements;
    const wanted = system.needs.failures;
    const harm = harmOfFailures(this.topology, system, wanted);
    const is = harm === undefined ? "met" : "missed";
    return wanted === 1 ? [] : [{ need: "failures", is, wanted, harm, proven: false }];
  }

  /**
   * Whether the measured speed of the replicas holds for the reads that the user needs. The measured reads accept old
   * data, and a replica that lags too far would refuse fresher ones.
   */
  private areReplicasRecent(): boolean {
    const { system } = this.measurements;
    const wanted = consistencyOf(system);
    if (!mayReadAtReplicas(this.topology, wanted)) return false;
    if (wanted === "any" || readPromiseOf(this.topology, "replica") === "linearizable") return true;
    const limit = wanted === "read-your-writes" ? Infinity : system.needs.readAge;
    const age = this.figure("replica-age");
    return age !== undefined && samplesOf(age).every((value) => value <= limit);
  }

  private judgeReads(reader: Reader): NeedJudgement {
    const { topology } = this;
    const { system } = this.measurements;
    const wanted = consistencyOf(system);
    const is = promisesConsistency(topology, reader, wanted, system.needs.readAge) ? "met" : "missed";
    return { need: "consistency", is, wanted, promised: readPromiseOf(topology, reader), proven: false };
  }

  private judgeFailures(): LimitJudgement[] | undefined {
    const { topology, failures } = this;
    const { system } = this.measurements;
    if (failures.length === 0) return [];
    const minutes = this.figure("minutes-a-year");
    const [writes, time] = [this.figure("lost-writes", this.ofMachines), this.figure("lost-time", this.ofMachines)];
    if (minutes === undefined || writes === undefined || time === undefined) return undefined;
    const [costliest] = testedFailures(topology, this.measurements)
      .map((failure) => {
        const [runs, totals] = [this.valuesOf(failure), samplesOf(minutes)];
        // If this experiment has fewer seeds than the total downtime, cycle through them as the total does. Otherwise a
        // part could exceed the total.
        const down = totals.reduce((sum, _, at) => sum + (runs[at % runs.length]?.["down"] ?? 0), 0);
        return { failure, part: (frequencyOf(failure, topology, system) * down) / totals.length / MINUTE };
      })
      .sort((a, b) => b.part - a.part);
    const downtime = judgeLimit(this, "minutesAYear", minutes, system.needs.minutesAYear);
    const loss = this.judgeLosses(writes, time);
    const { unit, value } = loss.figure;
    const isScaled =
      !isSameLoad(system.load, findMeasuredLoad(this)) && unit === "count" && value > 0 && value < Infinity;
    return [isScaled ? withSource(loss, "scaled") : loss, ...this.judgeReturn(), { ...downtime, ...costliest }];
  }

  private judgeLosses(writes: Figure, time: Figure): LimitJudgement {
    const { topology, failures, ofMachines } = this;
    const durability = durabilityOf(topology, failures);
    const inOneZone =
      durability === "keeps-writes" &&
      ofMachines.system.sites === undefined &&
      acknowledgesInOneZone(topology, ofMachines.system);
    const [unverified] = unverifiedFailures(topology, ofMachines);
    const judgement = judgeLoss(topology, ofMachines.system, { writes, time, durability, inOneZone, unverified });
    const { value, unit } = judgement.figure;
    if (value === 0) return judgement;
    const lossOf = (values: SeedValues): number =>
      values["everything"] === 1 ? Infinity : (values[unit === "ns" ? "lostTime" : "lost"] ?? 0);
    const failure = findHighest(failures, (kind) => Math.max(...this.valuesOf(kind).map(lossOf)));
    const witness = failure && this.worst(failure, lossOf);
    const mayKeepSome = value === Infinity && ofMachines.designs?.some(({ id }) => id === topology.id) === true;
    return { failure, witness, ...judgement, ...(mayKeepSome && { mayKeepSome }) };
  }

  /** Judges the longest outage, among the failures that some design could survive. */
  private judgeReturn(): LimitJudgement[] {
    const { system } = this.measurements;
    const [longest] = this.failures
      .filter((kind) => isSurvivable(kind, system))
      .map((failure) => ({ failure, figure: this.figure(rtoOf(failure)) as Figure }))
      .sort((a, b) => b.figure.value - a.figure.value);
    if (longest === undefined) return [];
    const { failure, figure } = longest;
    const found = judgeLimit(this, "writesBackWithin", figure, system.needs.writesBackWithin);
    const witness = this.worst(failure, ({ down }) => down ?? 0);
    const restore = failure === "disk" && figure.assumes !== undefined ? restoreTimeOf(this.topology, system) : 0;
    return [{ ...found, failure, witness, restore, proven: found.is === "missed" && figure.assumes === undefined }];
  }

  private valuesOf(experiment: ExperimentId): SeedValues[] {
    return valuesOf(this.measurements, { design: this.topology.id, experiment });
  }

  private worst(experiment: ExperimentId, valueOf: (values: SeedValues) => number): Witness | undefined {
    const runs = seedsOf(this.measurements, { design: this.topology.id, experiment });
    const run = findHighest(runs, ({ values }) => valueOf(values));
    return run && { experiment, seed: run.seed };
  }
}

function judgeRisk(chance: number, limit: number): RiskJudgement[] {
  return limit === 1
    ? []
    : [{ need: "lossAYear", is: chance <= limit ? "met" : "missed", chance, limit, proven: false }];
}

function findHighest<Item>(items: readonly Item[], valueOf: (item: Item) => number): Item | undefined {
  const values = items.map(valueOf);
  return items[values.indexOf(Math.max(...values))];
}

/** No run shows a figure of the formula, so it proves nothing. */
function withoutProof(judgement: NeedJudgement): NeedJudgement {
  const isOfFormula = "figure" in judgement && judgement.figure.source === "formula";
  return isOfFormula ? { ...judgement, witness: undefined, proven: false } : judgement;
}
