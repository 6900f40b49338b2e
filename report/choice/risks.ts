/** Says what can go wrong with the chosen design. */

import { doubtOf, shortfallAtRealCosts, type Choice, type Doubt } from "../../evaluation/choice/choose.ts";
import { boundsAgeByClock } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, type Candidate, type LimitJudgement } from "../../evaluation/choice/judgements.ts";
import { parseVariation, REAL_COST_FACTOR } from "../../evaluation/costs.ts";
import { copiesOf, lossBoundOf, machinesOf } from "../../evaluation/deployment.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import { restoreBandwidthOf, restoreTimeOf } from "../../evaluation/object-store.ts";
import { consistencyOf, DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../evaluation/timeouts.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { usesObjectStore } from "../../topologies/definition/uses-object-store.ts";
import { settingText } from "../designs/figure-text.ts";
import { flawText, reasonText } from "./reason.ts";
import { listOf, seedsBehind } from "./recommendation.ts";

/**
 * Lists the risks of the chosen design. The answer shows only the first, so the order is: harm that is known to
 * happen, needs that may be missed, assumptions, and the pause of a failover.
 */
export function risksOf(choice: Choice, language: Language, nameOf = (id: string): string => id): string[] {
  const [chosen] = choice.fitting;
  if (chosen === undefined) return [];
  const [loss, least, seeds] = [judgementOf(chosen, "lost"), shortfallAtRealCosts(choice), seedsBehind(choice)];
  const deciding = doubtOf(choice);
  const dependence = deciding === undefined ? [] : [dependenceText(deciding, language, nameOf)];
  const realCosts =
    least === undefined
      ? []
      : [say(language, "choice-real-costs", { factor: REAL_COST_FACTOR, least: roundValue(least, "per-second") })];
  // Real servers more than double the costs, so that is the graver form of a doubt about doubled costs.
  const { dependsOn, side } = deciding?.judgement.robustness ?? {};
  const isOfHigherCosts = dependsOn === "costs" && side === "within";
  return [
    ...(loss?.is === "waived" ? [say(language, "choice-loses", { reason: flawText(loss, language) })] : []),
    ...priceTexts(chosen, language),
    ...cutOffTexts(chosen, choice.system, language),
    ...(isOfHigherCosts ? [...realCosts, ...dependence] : [...dependence, ...realCosts]),
    ...doubtsOf(chosen)
      .filter((each) => each !== deciding?.judgement && each.isUndecided !== true)
      .map((each) => say(language, "standing-may-miss", { reason: reasonText(each, language) })),
    ...(seeds < MIN_SEEDS ? [say(language, "choice-sure-few", { seeds })] : []),
    ...caveatsOf(chosen, choice, language),
    ...failoverTexts(chosen, language),
  ];
}

/** Names the lost writes of a design, and its outages that wait for an operator or a repair. */
function priceTexts(chosen: Candidate, language: Language): string[] {
  const [loss, rto] = [judgementOf(chosen, "lost"), judgementOf(chosen, "writesBackWithin")?.figure];
  const mayLose = loss !== undefined && (loss.figure.value > 0 || loss.is !== "met");
  const kind = hasUnboundedLoss(chosen) ? "risk-loss-unbounded" : "risk-loss";
  const [one, other] = [
    ...(mayLose ? [say(language, loss.figure.value > 0 ? kind : "risk-loss-open")] : []),
    ...(rto?.assumes === undefined
      ? []
      : [say(language, `risk-outage-${rto.assumes}`, { time: roundValue(rto.value, "ns", language) })]),
  ];
  if (one === undefined) return [];
  return [
    say(language, "risk-price", { price: other === undefined ? one : say(language, "risk-both", { one, other }) }),
  ];
}

function hasUnboundedLoss({ topology, guarantees }: Candidate): boolean {
  return guarantees.durability === "loses-tail" && lossBoundOf(topology) === undefined;
}

/** No measured failure shows this loss, because the failure `link` cuts the primary off from its clients too. */
function cutOffTexts(chosen: Candidate, system: System, language: Language): string[] {
  const timeout = failoverTimeoutOf(chosen.topology, system);
  if (timeout === undefined || chosen.guarantees.failover !== "automatic" || !hasUnboundedLoss(chosen)) return [];
  return [say(language, "risk-cut-off", { time: roundValue(timeout.value, "ns", language) })];
}

function failoverTexts(chosen: Candidate, language: Language): string[] {
  const rto = judgementOf(chosen, "writesBackWithin")?.figure;
  if (rto === undefined || rto.assumes !== undefined) return [];
  const cause = settingText(rto, language);
  const setting = cause === undefined ? "" : say(language, "choice-setting", { setting: cause });
  return [say(language, "risk-failover", { time: roundValue(rto.value, "ns", language), setting })];
}

/** Says on what the choice depends, and what to choose if that turns out otherwise. */
function dependenceText(
  { about, judgement, instead }: Doubt,
  language: Language,
  nameOf: (id: string) => string,
): string {
  const params = {
    constant: constantText(judgement, language),
    design: nameOf(about.topology.id),
    reason: reasonText(judgement, language),
    instead: instead === undefined ? "" : nameOf(instead.topology.id),
  };
  const then =
    instead === about ? "choice-depends-better" : instead === undefined ? "choice-depends-none" : "choice-depends";
  return say(language, then, params);
}

/** Names the cost constant or setting that decides whether a figure is within its limit. */
function constantText({ robustness }: LimitJudgement, language: Language): string {
  if (robustness?.variation !== undefined)
    return say(language, `constant-${parseVariation(robustness.variation).constant}`);
  return say(language, robustness === undefined ? "constant-lag" : "constant-chance");
}

/** Lists what the choice assumes, and what no run has tested. */
function caveatsOf(first: Candidate, choice: Choice, language: Language): string[] {
  const { system, unstated } = choice;
  const { judgements, guarantees, readsFrom } = first;
  // These needs get no caveat. Data loss is a risk of its own, and of the two limits on outages, at most one is
  // mentioned.
  const unsaid = ["lost", "minutesAYear", ...(unstated.includes("minutesAYear") ? [] : ["writesBackWithin"])];
  const untested = judgements.filter((each) => "figure" in each && each.robustness?.dependsOn === "untested");
  const wanted = consistencyOf(system);
  const mustAsk = guarantees.reads !== "linearizable" && wanted !== "any";
  // A design that confirms fresh reads with the primary was judged by reads at the primary, which need not ask.
  const isConfirmed = !guarantees.assumesClocks && !boundsAgeByClock(first.topology, readsFrom);
  return [
    ...(isOwnDesign(first.topology.id) ? [say(language, "own-promises-trusted", { design: first.topology.id })] : []),
    ...judgements
      .filter(({ is, need }) => is === "waived" && !unsaid.includes(need))
      .map((each) =>
        say(language, "choice-waived", {
          need: say(language, `choice-need-${each.need}`),
          reason: reasonText(each, language),
        }),
      ),
    ...(untested.length === 0
      ? []
      : [
          say(language, "choice-untested", {
            needs: listOf(
              untested.map(({ need }) => say(language, `choice-need-${need}`)),
              language,
            ),
          }),
        ]),
    ...first.untested.map((need) => say(language, "choice-too-few", { need: say(language, `choice-need-${need}`) })),
    ...(system.needs.failures > 1 ? [say(language, "choice-failures-counted", { count: system.needs.failures })] : []),
    ...(mustAsk && !isConfirmed && wanted !== "linearizable" ? [say(language, `choice-ask-${wanted}`)] : []),
    ...(guarantees.assumesClocks ? [say(language, "choice-lease")] : []),
    // If one of two machines fails, the other is not a majority, so an operator must allow it to continue alone.
    ...(copiesOf(first.topology, system) === 2 && guarantees.failover === "person"
      ? [say(language, "choice-alone")]
      : []),
    ...objectStoreTexts(first, choice, language),
    ...rebuildText(first, system, language),
    ...(system.machines.zones === 1 && system.machines.count > 1 ? [say(language, "choice-one-zone")] : []),
  ];
}

/** Formats a size in decimal units (kB, MB), in which vendors specify disks and links. */
function decimalBytes(bytes: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = units.findLastIndex((_, each) => each === 0 || bytes >= 1_000 ** each);
  return `${roundValue(bytes / 1_000 ** power, "count")} ${units[power]}`;
}

/** Says what a design on an object store relies on, and how long it takes to restore the only node of a design. */
function objectStoreTexts({ topology, guarantees }: Candidate, { system }: Choice, language: Language): string[] {
  if (!usesObjectStore(topology)) return [];
  const restore = {
    bytes: decimalBytes(system.load.keys * system.load.bytes),
    bandwidth: decimalBytes(restoreBandwidthOf(topology, system)),
    time: roundValue(restoreTimeOf(topology, system), "ns", language),
  };
  return [
    say(language, "choice-needs-store"),
    ...(guarantees.durability === "keeps-writes" ? [] : [say(language, "choice-store-reachable")]),
    ...(machinesOf(topology, system) === 1 ? [say(language, "choice-restore", restore)] : []),
  ];
}

function rebuildText({ topology }: Candidate, system: System, language: Language): string[] {
  const rebuild = rebuildOf(topology, system);
  // If the user has left the data size at its default, the rebuild time says nothing about the user's system.
  if (rebuild === undefined || system.load.keys === DEFAULT_SYSTEM.load.keys) return [];
  const params = {
    bytes: decimalBytes(rebuild.bytes),
    bandwidth: decimalBytes(rebuild.bandwidth),
    time: roundValue(rebuild.time, "ns"),
    repair: roundValue(system.repair.machine, "ns"),
    risk: roundFigure(rebuild.secondFailure, "share"),
  };
  return [say(language, "choice-rebuild", params)];
}
