/** What a design achieves, and why it misses a need. */

import {
  judgementOf,
  type Candidate,
  type Deployed,
  type LimitJudgement,
  type NeedJudgement,
} from "../../evaluation/choice/judgements.ts";
import type { Obstacle } from "../../evaluation/choice/obstacles.ts";
import { parseVariation } from "../../evaluation/costs.ts";
import { copiesOf, isSharded } from "../../evaluation/deployment.ts";
import type { System } from "../../evaluation/system.ts";
import { settingText } from "../designs/figure-text.ts";
import { formatDecimalBytes, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { chanceText, findingText } from "./evidence.ts";
import { listOf } from "./list-of.ts";

/** Adds the number of copies to the name of a design if it is not the usual one, or if the design leaves machines unused. */
export function nameWithCopies(
  name: string,
  { topology, system }: Deployed,
  usual: System,
  language: Language,
): string {
  const copies = copiesOf(topology, system);
  const leavesMachines = !isSharded(topology) && copies === system.machines.copies && copies < system.machines.count;
  const isNamed = leavesMachines || system.machines.copies !== usual.machines.copies;
  return isNamed ? say(language, "choice-with-copies", { design: name, copies }) : name;
}

/** Says which need a design misses or may miss, and by how much. */
export function reasonText(judgement: NeedJudgement | Obstacle, language: Language): string {
  if ("kind" in judgement) return say(language, `obstacle-${judgement.kind}`);
  if (judgement.finding !== undefined) return findingText(judgement.finding, language);
  if (judgement.isUntested === true) return say(language, "evidence-not-reason");
  if (judgement.need === "lossAYear") {
    const { chance, limit } = judgement;
    return say(language, "yearly-miss", { chance: chanceText(chance, language), limit: chanceText(limit, language) });
  }
  if (judgement.need === "consistency") {
    const { promised, wanted } = judgement;
    return say(language, "choice-miss-consistency", {
      promised: say(language, `reads-${promised}`),
      wanted: say(language, `wanted-${wanted}`),
    });
  }
  if (judgement.need === "failures")
    return judgement.harm === undefined ? "" : say(language, `obstacle-${judgement.harm}`);
  if (judgement.need === "storage") {
    const { bytes, limit } = judgement;
    return say(language, "choice-miss-storage", { value: formatDecimalBytes(bytes), limit: formatDecimalBytes(limit) });
  }
  return qualifiedLimitText(judgement, language);
}

function qualifiedLimitText(judgement: LimitJudgement, language: Language): string {
  const reason = limitText(judgement, language);
  const { source } = judgement.figure;
  if (source !== "simulation") return say(language, `choice-estimated-${source}`, { reason });
  const { variation, varied, dependsOn } = judgement.robustness ?? {};
  if (dependsOn === "seeds") return say(language, "choice-by-seeds", { reason });
  if (dependsOn === "untested") return say(language, "choice-costs-untested", { reason });
  if (variation === undefined || varied === undefined) return reason;
  const { constant, factor } = parseVariation(variation);
  const value = roundValue(varied.value, varied.unit, language);
  return say(language, factor > 1 ? "choice-if-doubled" : "choice-if-halved", {
    reason,
    constant: say(language, `constant-${constant}`),
    value,
  });
}

/** Like {@link reasonText}, but does not say how sure a measured figure is. */
export function shortReasonText(judgement: NeedJudgement | Obstacle, language: Language): string {
  const isOfFigure = "figure" in judgement && (judgement.finding ?? judgement.isUntested) === undefined;
  return isOfFigure ? limitText(judgement, language) : reasonText(judgement, language);
}

function limitText(judgement: LimitJudgement, language: Language): string {
  const { need, is, figure, limit, failure, part = 0, bound, restore = 0 } = judgement;
  const { lacksWipe, mayKeepSome, inOneZone, isMedian } = judgement;
  const { value, unit, assumes } = figure;
  const setting = settingText(figure, language);
  const params = {
    value: roundValue(value, unit, language),
    limit: roundValue(limit, unit, language),
    part: roundValue(part, unit, language),
    failure: failureText(judgement, language),
    setting: setting === undefined ? "" : say(language, "choice-setting", { setting }),
  };
  if (restore > 0)
    return say(language, "choice-miss-restore", { ...params, restore: roundValue(restore, "ns", language) });
  if (need === "writesBackWithin" && assumes !== undefined) return say(language, `choice-miss-${assumes}`, params);
  if (isMedian === true) return say(language, "choice-miss-median", params);
  if (figure.id === "replica-rate") return say(language, "choice-miss-replica-rate", params);
  if (need !== "lost") return say(language, `choice-miss-${need}`, params);
  if (inOneZone === true) return say(language, judgement.sites ? "choice-miss-one-site" : "obstacle-one-zone", params);
  if (bound !== undefined)
    return say(language, "choice-miss-lost-bound", { ...params, bound: roundValue(bound, "ns", language) });
  if (value === Infinity)
    return say(language, mayKeepSome === true ? "choice-miss-old-data" : "choice-miss-everything", params);
  if (value === 0 && lacksWipe === true) return say(language, "choice-miss-wipe");
  if (value === 0)
    return say(language, failure === undefined ? "choice-miss-lost-promise" : "choice-unverified", params);
  const reason = say(language, unit === "ns" ? "choice-miss-lost-time" : "choice-miss-lost", params);
  return is === "unsure" ? say(language, "choice-no-bound", { reason }) : reason;
}

function failureText({ failure = "machine", sites }: LimitJudgement, language: Language): string {
  if (sites === undefined) return say(language, `when-${failure}`);
  return say(language, sites.length === 1 ? "when-site" : "when-sites", { sites: listOf(sites, language) });
}

/** Like {@link reasonText}, but also says if the need is a default that the user did not state. */
export function flawText(flaw: NeedJudgement | Obstacle, language: Language): string {
  const reason = reasonText(flaw, language);
  return flaw.is === "waived" ? say(language, "choice-by-default", { reason, need: flaw.need }) : reason;
}

/** Says what a design achieves for a need, briefly enough for the cell of a table. */
export function achievedText(judgement: NeedJudgement, language: Language): string {
  if (judgement.finding !== undefined) return say(language, "evidence-cell-broken");
  if (judgement.isUntested === true) return say(language, "measured-untested");
  if (judgement.need === "lossAYear") return chanceText(judgement.chance, language);
  if (judgement.need === "consistency")
    return say(language, `promised-${judgement.promised}`).replace("|", say(language, "list-comma"));
  if (judgement.need === "failures")
    return say(language, `failures-${judgement.harm ?? "survived"}`, { count: judgement.wanted });
  if (judgement.need === "storage") return formatDecimalBytes(judgement.bytes);
  const { need, is, figure, failure, bound, mayKeepSome } = judgement;
  if (need === "lost" && figure.value === Infinity)
    return say(language, mayKeepSome === true ? "hazard-cell-lost-writes" : "measured-everything");
  if (need === "lost" && is !== "met" && (bound ?? figure.value) === 0)
    return say(language, failure === undefined ? "measured-no-promise" : "measured-untested");
  const value = roundValue(bound ?? figure.value, figure.unit, language);
  if (figure.assumes === undefined) return value;
  return value + say(language, "choice-setting", { setting: say(language, `overview-assumes-${figure.assumes}`) });
}

/** Lists what a design promises and achieves, by the figures that it was judged with. */
export function factsOf(candidate: Candidate, language: Language): string[] {
  const { cost, readsFrom, guarantees } = candidate;
  const fact = (need: Exclude<LimitJudgement["need"], "budget" | "lost">): string[] => {
    const { figure, isMedian } = judgementOf(candidate, need) ?? {};
    if (figure === undefined || isMedian === true) return [];
    const cause =
      figure.assumes === undefined
        ? settingText(figure, language)
        : say(language, `measured-assumes-${figure.assumes}`);
    const setting = cause === undefined ? "" : say(language, "choice-setting", { setting: cause });
    return [say(language, `choice-fact-${need}`, { value: roundValue(figure.value, figure.unit), setting })];
  };
  return [
    say(language, `reads-${guarantees.reads}`),
    say(language, "choice-fact-cost", { value: roundValue(cost.value, cost.unit) }),
    ...(["rate", "writeP99", "readP99", "writesBackWithin", "minutesAYear"] as const).flatMap(fact),
    ...(readsFrom === "replica" ? [say(language, "choice-fact-replicas")] : []),
    ...(guarantees.assumesClocks ? [say(language, "choice-fact-clocks")] : []),
  ];
}
