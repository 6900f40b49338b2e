/** Says what can go wrong with the chosen design. */

import { doubtOf, type Choice, type Doubt } from "../../evaluation/choice/choose.ts";
import { boundsAgeByClock } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, type Candidate, type LimitJudgement } from "../../evaluation/choice/judgements.ts";
import { parseVariation } from "../../evaluation/costs.ts";
import { copiesOf, isSharded, lossBoundOf, machinesOf, storageOf } from "../../evaluation/deployment.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import { restoreTimeOf, storageServiceOf } from "../../evaluation/storage.ts";
import { consistencyOf, DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../evaluation/timeouts.ts";
import { MINUTE } from "../../host/time.ts";
import { formatDecimalBytes, roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { settingText } from "../designs/figure-text.ts";
import { listOf } from "./list-of.ts";
import { flawText, reasonText } from "./reason.ts";
import { seedsBehind } from "./recommendation.ts";

/** A rebuild of this length is shown with the answer, and a shorter one only on request. */
const LONG_REBUILD = 15 * MINUTE;

/**
 * Lists the risks of the chosen design. The answer shows only the first, so the order is: a missing test, harm that
 * is known to happen, needs that may be missed, assumptions, and the pause of a failover.
 */
export function risksOf(choice: Choice, language: Language, nameOf = (id: string): string => id): string[] {
  const [chosen] = choice.fitting;
  if (chosen === undefined) return [];
  const [loss, seeds] = [judgementOf(chosen, "lost"), seedsBehind(choice)];
  const deciding = doubtOf(choice);
  const dependence = deciding === undefined ? [] : [dependenceText(deciding, language, nameOf)];
  const fewSeeds = seeds > 0 && seeds < MIN_SEEDS ? [say(language, "choice-sure-few", { seeds })] : [];
  const usual = [...caveatsOf(chosen, choice, language), ...failoverTexts(chosen, language)];
  return [
    ...(chosen.verdict?.is === "held" ? [] : [say(language, "risk-untested")]),
    ...(loss?.is === "waived" ? [say(language, "choice-loses", { reason: flawText(loss, language) })] : []),
    ...priceTexts(chosen, language),
    ...cutOffTexts(chosen, choice.system, language),
    ...dependence,
    ...doubtsOf(chosen)
      .filter((each) => each !== deciding?.judgement && (each.isUndecided ?? each.isUntested) !== true)
      .map((each) => say(language, "standing-may-miss", { reason: reasonText(each, language) })),
    // At sites, a seed confirms the formula's answer. It must not make that answer look less sure than before.
    ...(choice.system.sites === undefined
      ? [...fewSeeds, ...usual]
      : [...usual, ...untestedCostTexts(chosen, language), ...fewSeeds]),
  ];
}

/** Names the lost writes of a design, and its outages that wait for an operator or a repair. */
function priceTexts(chosen: Candidate, language: Language): string[] {
  const [loss, outage] = [judgementOf(chosen, "lost"), judgementOf(chosen, "writesBackWithin")];
  const rto = outage?.figure;
  const mayLose = loss !== undefined && (loss.figure.value > 0 || (loss.is !== "met" && !loss.isUntested));
  const kind = hasUnboundedLoss(chosen) ? "risk-loss-unbounded" : "risk-loss";
  const [one, other] = [
    ...(mayLose ? [say(language, loss.figure.value > 0 ? kind : "risk-loss-open")] : []),
    ...(rto?.assumes === undefined
      ? []
      : [say(language, `risk-outage-${rto.assumes}`, { time: roundValue(rto.value, "ns", language) })]),
  ];
  if (one === undefined) return [];
  const price = other === undefined ? one : say(language, "risk-both", { one, other });
  const isOfSites = [...(mayLose ? [loss] : []), ...(rto?.assumes ? [outage] : [])].every((each) => each?.sites);
  return [say(language, isOfSites ? "risk-price-of-site" : "risk-price", { price })];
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
function caveatsOf(first: Candidate, { unstated }: Choice, language: Language): string[] {
  const { system, judgements, guarantees, readsFrom } = first;
  // These needs get no caveat. Data loss is a risk of its own, and of the two limits on outages, at most one is
  // mentioned.
  const unsaid = ["lost", "minutesAYear", ...(unstated.includes("minutesAYear") ? [] : ["writesBackWithin"])];
  const wanted = consistencyOf(system);
  const mustAsk = guarantees.reads !== "linearizable" && wanted !== "any";
  // A design that confirms fresh reads with the primary was judged by reads at the primary, which need not ask.
  const isConfirmed = !guarantees.assumesClocks && !boundsAgeByClock(first.topology, readsFrom);
  return [
    ...judgements
      .filter(({ is, need }) => is === "waived" && !unsaid.includes(need))
      .map((each) =>
        say(language, "choice-waived", {
          need: say(language, `choice-need-${each.need}`),
          reason: reasonText(each, language),
        }),
      ),
    ...(system.sites === undefined ? untestedCostTexts(first, language) : []),
    ...first.untested.map((need) => say(language, "choice-too-few", { need: say(language, `choice-need-${need}`) })),
    ...(system.needs.failures > 1 ? [say(language, "choice-failures-counted", { count: system.needs.failures })] : []),
    ...(mustAsk && !isConfirmed && wanted !== "linearizable" ? [say(language, `choice-ask-${wanted}`)] : []),
    ...(guarantees.assumesClocks ? [say(language, "choice-lease")] : []),
    // If one of two machines fails, the other is not a majority, so an operator must allow it to continue alone.
    ...(copiesOf(first.topology, system) === 2 && guarantees.failover === "person"
      ? [say(language, "choice-alone")]
      : []),
    ...serviceTexts(first, language),
    ...(system.machines.zones === 1 && system.machines.count > 1
      ? [say(language, system.sites ? "choice-one-site" : "choice-one-zone")]
      : []),
  ];
}

function untestedCostTexts({ judgements }: Candidate, language: Language): string[] {
  const untested = judgements.filter((each) => "figure" in each && each.robustness?.dependsOn === "untested");
  const needs = untested.map(({ need }) => say(language, `choice-need-${need}`));
  return needs.length === 0 ? [] : [say(language, "choice-untested", { needs: listOf(needs, language) })];
}

/** Says what a design relies on if a service keeps its data. */
function serviceTexts({ topology, system }: Candidate, language: Language): string[] {
  const { keeper, isAwaited } = storageOf(topology, system);
  if (keeper !== "service") return [];
  return [say(language, "choice-needs-store"), ...(isAwaited ? [] : [say(language, "choice-store-reachable")])];
}

/** Says how long it takes to rebuild a lost replica, or to restore the only node of a design from its service. */
export function describeRebuild(
  { topology, system }: Candidate,
  language: Language,
): { readonly text: string; readonly isLong: boolean } | undefined {
  const service = storageServiceOf(topology, system);
  if (service !== undefined && machinesOf(topology, system) === 1) {
    const time = restoreTimeOf(topology, system);
    const text = say(language, "choice-restore", {
      bytes: formatDecimalBytes(system.load.keys * system.load.bytes),
      bandwidth: formatDecimalBytes(service.restoreBandwidth),
      time: roundValue(time, "ns", language),
    });
    return { text, isLong: time >= LONG_REBUILD };
  }
  const rebuild = rebuildOf(topology, system);
  // If the user has left the data size at its default, the rebuild time says nothing about the user's system.
  if (rebuild === undefined || system.load.keys === DEFAULT_SYSTEM.load.keys) return undefined;
  const text = say(language, "choice-rebuild", {
    bytes: formatDecimalBytes(rebuild.bytes),
    bandwidth: formatDecimalBytes(rebuild.bandwidth),
    time: roundValue(rebuild.time, "ns", language),
    repair: roundValue(system.repair.machine, "ns", language),
    risk: roundFigure(rebuild.secondFailure, "share"),
  });
  return { text, isLong: rebuild.time >= LONG_REBUILD };
}

/** Says where the runs have their clients, if the system has another zone in which real clients could be. */
export function clientsText(chosen: Candidate, language: Language): string | undefined {
  const { machines, roundTrip, sites } = chosen.system;
  const farther = roundTrip["node-node"] - roundTrip["client-primary"];
  if (sites !== undefined || machines.zones === 1 || farther <= 0) return undefined;
  if (isSharded(chosen.topology)) return say(language, "clients-in-one-zone");
  const write = judgementOf(chosen, "writeP99");
  const exceedsLimit = write !== undefined && write.is !== "waived" && write.figure.value + farther > write.limit;
  return say(language, exceedsLimit ? "clients-beside-primary-only" : "clients-beside-primary", {
    time: roundValue(farther, "ns", language),
  });
}
