/** Judges the losses of sites by the RPO and the RTO that hold for them. */

import type { Topology } from "../../../topologies/definition/topology.ts";
import type { FigureId } from "../../figures/definitions.ts";
import type { Figure, Source } from "../../figures/figures.ts";
import { siteLossNeedsOf } from "../../sites/sites.ts";
import type { System } from "../../system.ts";
import { durabilityOf } from "../guarantees.ts";
import { judgeLoss } from "../judge-loss.ts";
import type { LimitJudgement, Need, NeedJudgement } from "../judgements.ts";
import type { LossFigures } from "./site-figures.ts";

/** Whether `needs.siteLoss` or `acknowledge` gives a need its own limit. */
export function hasSiteLimit({ needs: { siteLoss = {} }, acknowledge }: System, need: Need): boolean {
  if (need === "lost") return (siteLoss.lost ?? siteLoss.lostTime ?? acknowledge) !== undefined;
  return need === "writesBackWithin" && siteLoss.writesBackWithin !== undefined;
}

/** Returns how a loss compares with the RPO and with the RTO; nothing if the system need not survive it. */
export function judgeSiteLoss(topology: Topology, system: System, loss: LossFigures): LimitJudgement[] {
  const { sites, isRequired, recovery, outage, lost, lostTime, mayLose, source } = loss;
  if (!isRequired) return [];
  const needs = siteLossNeedsOf(system);
  const rpo = judgeLoss(
    topology,
    { ...system, needs },
    {
      writes: { ...figureWith("lost-writes", lost, source), unit: "count" },
      time: figureWith("lost-time", lostTime, source),
      durability: mayLose ? durabilityOf(topology, []) : "keeps-writes",
      inOneZone: mayLose,
    },
  );
  const assumes = recovery === "person" || recovery === "repair" ? recovery : undefined;
  const limit = needs.writesBackWithin;
  const figure: Figure = { ...figureWith("rto-zone", outage, source), assumes };
  const rto = { need: "writesBackWithin", is: outage <= limit ? "met" : "missed", figure, limit } as const;
  return [rpo, rto].map((each) => ({ ...each, sites, proven: false }));
}

function figureWith(id: FigureId, value: number, source: Source): Figure {
  const none = { interval: undefined, runs: undefined, assumes: undefined, setting: undefined };
  return { id, unit: "ns", better: "lower", value, source, seeds: [], builds: [], ...none };
}

const SEVERITIES: readonly NeedJudgement["is"][] = ["met", "unsure", "waived", "missed"];

/**
 * Keeps the worst judgement of each need. If both a machine and a site miss a need, it keeps both, because a remedy must
 * then loosen both limits. That is not necessary if they share the limit, and the site is no worse.
 */
export function keepWorst(judgements: readonly LimitJudgement[], system: System): LimitJudgement[] {
  const severityOf = ({ is }: LimitJudgement): number => SEVERITIES.indexOf(is);
  const sorted = judgements.toSorted((a, b) => severityOf(b) - severityOf(a) || b.figure.value - a.figure.value || 0);
  const covers = (worse: LimitJudgement, { need, is, sites }: LimitJudgement): boolean => {
    if (worse.need !== need) return false;
    if (is !== "missed" || (worse.sites === undefined) === (sites === undefined)) return true;
    return worse.sites === undefined && !hasSiteLimit(system, need);
  };
  return sorted.filter((each, place) => !sorted.slice(0, place).some((worse) => covers(worse, each)));
}
