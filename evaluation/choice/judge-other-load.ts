/** Judges figures that may have been measured with another load than the system's. */

import type { Figure, Source } from "../figures/figures.ts";
import type { Factor } from "../saved/measurements.ts";
import { judgeLimit, type JudgedDesign } from "./judge-limit.ts";
import type { LimitJudgement } from "./judgements.ts";
import { around, isHeavier, isSameLoad, type Load, type RateExperiment } from "./load-ratios.ts";

/** Nearer to its throughput, a design lacks the room for peaks anyway, and its queues grow without a bound. */
const MAX_UTILIZATION = 0.9;

/** Returns the load of a design's runs. */
export function findMeasuredLoad({ topology, measurements }: JudgedDesign): Load {
  return measurements.estimates?.get(topology.id)?.measuredLoad ?? measurements.system.load;
}

function findRateFactor({ topology, measurements }: JudgedDesign, { id }: Figure): Factor {
  const experiment: RateExperiment = id === "replica-rate" ? "replicaRate" : "rate";
  return measurements.estimates?.get(topology.id)?.[experiment] ?? { value: 1, low: 1, high: 1 };
}

/** Judges a throughput, which is an estimate if it was measured with another share of reads. */
export function judgeThroughput(design: JudgedDesign, rate: Figure, limit: number): LimitJudgement {
  const { load } = design.measurements.system;
  const judgeTimes = (factor: number): LimitJudgement =>
    // A throughput below the average load always counts as missed. Only the headroom for peaks may be in doubt.
    factor * rate.value < load.rate
      ? { need: "rate", is: "missed", figure: rate, limit, proven: false }
      : { ...judgeLimit(design, "rate", rate, limit / factor), limit };
  if (load.reads === findMeasuredLoad(design).reads) return judgeTimes(1);
  const { value, low, high } = findRateFactor(design, rate);
  // The error of an estimate does not excuse a design that probably carries less than the load itself.
  const best = value * rate.value < load.rate ? value : high;
  const judgement = judgeRange(judgeTimes(value), judgeTimes(best), judgeTimes(low));
  return { ...judgement, figure: multiplied(rate, value) };
}

/**
 * Judges a latency. With another load, it is only known to lie in a range: waits in a queue grow in inverse proportion
 * to the share of the throughput that is left. That ratio counts twice, because compactions also become more frequent.
 *
 * @param rate the measured throughput with the same routing of reads
 * @param atRest the median of the same requests at rest, if it is known
 */
export function judgeLatency(
  design: JudgedDesign,
  need: "writeP99" | "readP99",
  { latency, rate, atRest }: { readonly latency: Figure; readonly rate: Figure; readonly atRest: Figure | undefined },
  limit: number,
): LimitJudgement {
  const judgeTimes = (factor: number): LimitJudgement => ({
    ...judgeLimit(design, need, latency, limit / factor),
    limit,
  });
  const [{ load }, measuredLoad] = [design.measurements.system, findMeasuredLoad(design)];
  if (isSameLoad(load, measuredLoad)) return judgeTimes(1);
  const idleShare = (used: number): number => 1 - Math.min(MAX_UTILIZATION, used / rate.value);
  const growth = (idleShare(measuredLoad.rate) / idleShare(load.rate / findRateFactor(design, rate).value)) ** 2;
  // More of the same load never shortens a latency, so it must not excuse a design that misses its limit as measured.
  const shrunk = growth >= 1 && load.reads === measuredLoad.reads ? 1 : around(Math.min(1, growth)).low;
  // A lighter load shortens the queues, but not the round trips that a request needs even at rest.
  const best = Math.max(shrunk, Math.min(1, (atRest?.value ?? 0) / latency.value));
  const worst = around(Math.max(1, growth)).high;
  return withSource(judgeRange(judgeTimes(1), judgeTimes(best), judgeTimes(worst)), "other-load");
}

/** Marks a cost that grows with the load, if another load was measured. A heavier one may exceed the budget. */
export function qualifyCost(design: JudgedDesign, judgement: LimitJudgement): LimitJudgement {
  const [{ load }, measuredLoad] = [design.measurements.system, findMeasuredLoad(design)];
  if (isSameLoad(load, measuredLoad)) return judgement;
  const isOpen = judgement.is === "met" && isHeavier(load, measuredLoad);
  return withSource(isOpen ? { ...judgement, is: "unsure", isUndecided: true } : judgement, "scaled");
}

export function withSource(judgement: LimitJudgement, source: Source): LimitJudgement {
  return { ...judgement, figure: { ...judgement.figure, source } };
}

/**
 * Judges an estimate by the ends of its range. If only one of them misses the limit, the better end counts. Otherwise
 * the error of an estimate could make a more complex design the choice.
 */
function judgeRange(likely: LimitJudgement, best: LimitJudgement, worst: LimitJudgement): LimitJudgement {
  return best.is !== "missed" && worst.is === "missed" ? { ...best, is: "unsure", isUndecided: true } : likely;
}

function multiplied(figure: Figure, factor: number): Figure {
  const seeds = figure.seeds.map(({ seed, value }) => ({ seed, value: value * factor }));
  return { ...figure, value: figure.value * factor, source: "scaled", seeds, interval: undefined };
}
