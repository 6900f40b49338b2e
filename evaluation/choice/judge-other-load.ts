/** Judges figures that may have been measured with another load than the system's. */

import type { Figure } from "../figures/figures.ts";
import { judgeLimit, type JudgedDesign } from "./judge-limit.ts";
import type { LimitJudgement } from "./judgements.ts";
import { isHeavier, isSameLoad, throughputFactors, type Load } from "./load-ratios.ts";
import { fieldAt } from "./system-fields.ts";

/** Returns the load of a design's runs. */
export function findMeasuredLoad({ topology, measurements }: JudgedDesign): Load {
  return measurements.measuredLoads?.get(topology.id) ?? measurements.system.load;
}

/** Judges a throughput, of which only bounds are known if it was measured with another share of reads. */
export function judgeThroughput(design: JudgedDesign, rate: Figure, limit: number): LimitJudgement {
  const { load } = design.measurements.system;
  const measuredLoad = findMeasuredLoad(design);
  const judgeTimes = (factor: number): LimitJudgement => {
    const common = { figure: factor === 1 ? rate : multiplied(rate, factor), limit };
    // A throughput below the average load always counts as missed. Only the headroom for peaks may be in doubt.
    if (common.figure.value < load.rate) return { need: "rate", is: "missed", ...common, proven: false };
    return { ...judgeLimit(design, "rate", rate, limit / factor), ...common };
  };
  if (load.reads === measuredLoad.reads) return judgeTimes(1);
  const { low, high } = throughputFactors(load, measuredLoad);
  const [least, most] = [judgeTimes(low), judgeTimes(high)];
  if (most.is === "missed") return { ...most, estimated: "at-most" };
  if (least.is === "met") return { ...least, estimated: "at-least" };
  const side = least.figure.value < limit ? "beyond" : "within";
  return { ...least, is: "unsure", robustness: { side, dependsOn: "nothing", missing: [] }, estimated: "at-least" };
}

/** Marks a figure that grows with the load, if another load was measured. A heavier one may exceed the limit. */
export function qualifyByLoad(
  design: JudgedDesign,
  judgement: LimitJudgement,
  estimated: "other-load" | "scaled",
): LimitJudgement {
  const { load } = design.measurements.system;
  const measuredLoad = findMeasuredLoad(design);
  if (isSameLoad(load, measuredLoad)) return judgement;
  const hasLimit = judgement.limit < fieldAt(`needs.${judgement.need}`).max;
  const isOpen = judgement.is === "met" && hasLimit && isHeavier(load, measuredLoad);
  return { ...judgement, is: isOpen ? "unsure" : judgement.is, estimated };
}

function multiplied(figure: Figure, factor: number): Figure {
  const seeds = figure.seeds.map(({ seed, value }) => ({ seed, value: value * factor }));
  return { ...figure, value: figure.value * factor, seeds, interval: undefined };
}
