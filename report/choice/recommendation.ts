/**
 * Describes a choice in words: which design to choose, what a design that takes more effort to build would add, which
 * assumptions the choice depends on, and what to change if no design fits.
 */

import {
  carriesMore,
  doubtOf,
  isBeyond,
  isRuledOut,
  nextStepOf,
  rivalOf,
  shortfallAtRealCosts,
  type Choice,
} from "../../evaluation/choice/choose.ts";
import { boundsAgeByClock, effortStepOf, FAILOVERS, READ_PROMISES } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, type Candidate, type LimitJudgement } from "../../evaluation/choice/judgements.ts";
import { obstaclesOf, type Obstacle } from "../../evaluation/choice/obstacles.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import { valueText } from "../../evaluation/choice/system-fields.ts";
import { parseVariation, REAL_COST_FACTOR } from "../../evaluation/costs.ts";
import { copiesOf, machinesOf } from "../../evaluation/deployment.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import { restoreBandwidthOf, restoreTimeOf } from "../../evaluation/object-store.ts";
import { consistencyOf, DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { familyOf, isOwnDesign } from "../../topologies/family.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import type { MessageId } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import { usesObjectStore } from "../../topologies/uses-object-store.ts";
import { flawText, reasonText } from "./reason.ts";

function listOf(items: readonly string[], language: Language): string {
  const [some, last = ""] = [items.slice(0, -1).join(say(language, "list-comma")), items.at(-1)];
  return items.length < 2 ? last : say(language, "choice-and", { some, last });
}

/** Says which design to choose, and why. */
export function recommendationText(choice: Choice, language: Language): string {
  const [first] = choice.fitting;
  if (first === undefined) return say(language, choice.standings.every(isRuledOut) ? "choice-none" : "choice-nothing");
  return say(language, "choice-choose", { design: first.topology.id, because: becauseText(choice, language) });
}

/** Says why the recommended design was chosen over simpler designs. Returns "" if no design fits. */
export function becauseText(choice: Choice, language: Language, nameOf = (id: string): string => id): string {
  const [[first], rival] = [choice.fitting, rivalOf(choice)];
  if (first === undefined) return "";
  const doubts = doubtsOf(first);
  const withinLimits = doubts.length > 0 ? "choice-because-unsure" : "choice-because";
  const because = say(language, doubts.some(isBeyond) ? "choice-because-may" : withinLimits);
  if (rival?.flaws[0] === undefined) return because;
  return say(language, "choice-rival", {
    because,
    design: nameOf(rival.topology.id),
    reason: flawText(rival.flaws[0], language),
  });
}

/**
 * Says what the design at the next level of implementation effort would add to the recommended design, and what it
 * costs. Returns "" if there is no such design.
 */
export function nextStepText(choice: Choice, language: Language, nameOf = (id: string): string => id): string {
  const [[chosen], next] = [choice.fitting, nextStepOf(choice)];
  if (chosen === undefined || next === undefined) return "";
  const {
    topology,
    candidate,
    flaws: [flaw],
  } = next;
  const params = { design: nameOf(topology.id), work: say(language, `work-${effortStepOf(topology, choice.system)}`) };
  if (flaw !== undefined && flaw.is !== "unsure")
    return say(language, "next-misses", { ...params, reason: flawText(flaw, language) });
  if (candidate === undefined) return say(language, "next-unmeasured", params);
  const gains = gainsOf(candidate, chosen, language);
  const [cost, own] = [roundValue(candidate.cost.value, "money"), roundValue(chosen.cost.value, "money")];
  const price = cost === own ? params.work : say(language, "next-price", { ...params, cost, own });
  const bought = { ...params, gains: listOf(gains, language), price };
  const stepOf = (each: Candidate): string => effortStepOf(each.topology, choice.system);
  const isRelated = (each: Candidate): boolean => familyOf(each.topology.id) === familyOf(chosen.topology.id);
  // Another mode may reach a similar throughput without the extra effort. Prefer a mode of the recommended design,
  // because switching to it is the smallest change.
  const [other] = choice.fitting
    .filter(
      (each) => stepOf(each) === stepOf(chosen) && carriesMore(candidate, chosen) && !carriesMore(candidate, each),
    )
    .sort((a, b) => Number(isRelated(b)) - Number(isRelated(a)) || rateOf(b) - rateOf(a));
  return other === undefined
    ? say(language, gains.length === 0 ? "next-nothing" : "next-buys", bought)
    : say(language, "next-buys-matched", {
        ...bought,
        other: nameOf(other.topology.id),
        times: rateRatioText(other, chosen),
      });
}

function rateOf(candidate: Candidate): number {
  return judgementOf(candidate, "rate")?.figure.value ?? NaN;
}

/**
 * Formats the lowest and highest throughput of a design's seeds as multiples of the chosen design's throughput. A mean
 * could mislead, because all seeds may be far from it.
 */
function rateRatioText(other: Candidate, chosen: Candidate): string {
  const ratios = judgementOf(other, "rate")?.figure.seeds.map(({ value }) => value / rateOf(chosen)) ?? [];
  return [...new Set([Math.min(...ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(1)))].join("–");
}

/**
 * Lists the guarantees that a design has beyond those of the chosen one, and its throughput if that is clearly higher.
 */
export function gainsOf(other: Candidate, chosen: Candidate, language: Language): string[] {
  const gain = <Level extends string>(
    levels: readonly Level[],
    of: (candidate: Candidate) => Level,
    idOf: (level: Level) => MessageId,
  ): string[] => (levels.indexOf(of(other)) > levels.indexOf(of(chosen)) ? [say(language, idOf(of(other)))] : []);
  return [
    ...gain(SHOWN_DURABILITIES, durabilityIn, (level) => `has-durability-${level}`),
    ...gain(
      FAILOVERS,
      ({ guarantees }) => guarantees.failover,
      (level) => `has-failover-${level}`,
    ),
    ...gain(
      READ_PROMISES,
      ({ guarantees }) => guarantees.reads,
      (level) => `has-consistency-${level}`,
    ),
    ...(carriesMore(other, chosen) ? [say(language, "has-throughput", { times: rateRatioText(other, chosen) })] : []),
  ];
}

/** Ordered from worst to best. "unverified" ranks lowest, so that it never counts as a gain over another design. */
const SHOWN_DURABILITIES = ["unverified", "one-copy", "loses-tail", "keeps-writes"] as const;

/**
 * Returns the durability to report. A promise to keep writes counts only if the runs confirm it, and not if the failure
 * of one zone could destroy all copies of a write.
 */
function durabilityIn(candidate: Candidate): (typeof SHOWN_DURABILITIES)[number] {
  const [loss, promised] = [judgementOf(candidate, "lost"), candidate.guarantees.durability];
  if (loss === undefined || promised !== "keeps-writes") return promised;
  if (loss.inOneZone === true || loss.figure.value > 0) return "loses-tail";
  return loss.is === "met" ? promised : "unverified";
}

/** Names the cost constant or setting that decides whether a figure is within its limit. */
function constantText({ robustness, estimated }: LimitJudgement, language: Language): string {
  if (robustness !== undefined && estimated !== undefined) return say(language, "constant-load");
  if (robustness?.variation !== undefined)
    return say(language, `constant-${parseVariation(robustness.variation).constant}`);
  return say(language, robustness === undefined ? "constant-lag" : "constant-chance");
}

/** Says on what the choice depends; undefined if it is robust. */
export function dependenceOf(choice: Choice, language: Language): string | undefined {
  const doubt = doubtOf(choice);
  // An answer for a load that was not measured is marked as an estimate as a whole.
  if (doubt?.judgement.estimated !== undefined) return undefined;
  if (doubt !== undefined) return constantText(doubt.judgement, language);
  return shortfallAtRealCosts(choice) === undefined ? undefined : say(language, "constant-request");
}

/**
 * Lists the warnings to show with the recommendation: uncertain figures, a data loss that the user has not explicitly
 * accepted, or needs that conflict.
 */
export function warningsOf(choice: Choice, language: Language, nameOf = (id: string): string => id): string[] {
  const {
    fitting: [first],
    system,
    unstated,
  } = choice;
  if (first === undefined) {
    const obstacles = choice.standings.flatMap(({ topology }) => obstaclesOf(topology, system, unstated));
    const has = (wanted: Obstacle["kind"]): boolean =>
      obstacles.some(({ kind, is }) => kind === wanted && is === "missed");
    return has("distance") && has("loses-tail") ? [say(language, "choice-too-far")] : [];
  }
  const [least, loss] = [shortfallAtRealCosts(choice), judgementOf(first, "lost")];
  return [
    loss?.is === "waived" ? say(language, "choice-loses", { reason: flawText(loss, language) }) : [],
    dependenceText(choice, language, nameOf) ?? [],
    least === undefined
      ? []
      : say(language, "choice-real-costs", { factor: REAL_COST_FACTOR, least: roundValue(least, "per-second") }),
  ].flat();
}

/** Says on what the choice depends, and what to choose if that turns out otherwise; undefined if it is robust. */
function dependenceText(choice: Choice, language: Language, nameOf: (id: string) => string): string | undefined {
  const doubt = doubtOf(choice);
  if (doubt === undefined) return undefined;
  const { about, judgement, instead } = doubt;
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

/** Says that a larger system may let a design fit, and that no run has shown it. */
export function untestedText({ kind, changes }: Remedy, design: string, language: Language): string {
  if (kind === "looser-needs") return "";
  const copies = changes.find(({ field }) => field.path === "machines.copies")?.value ?? 0;
  return say(language, "remedy-untested", { change: say(language, `remedy-change-${kind}`, { copies }), design });
}

export function remedyText(proposed: Remedy, language: Language): string {
  const { kind, changes, design, timeout, isUntested } = proposed;
  const values = changes.map(({ field, value }) =>
    say(language, "remedy-value", { name: field.path, value: valueText(field, value) }),
  );
  if (isUntested === true) {
    const remedy = untestedText(proposed, design.id, language);
    return say(language, "remedy-how-to-test", { remedy, changes: listOf(values, language) });
  }
  const remedy = say(language, `remedy-${kind}`, {
    changes: values.join(say(language, "list-comma")),
    design: design.id,
  });
  return timeout === undefined ? remedy : say(language, "remedy-timeout", { remedy, timeout });
}

/** Lists what the reader must know before following a recommendation. */
export function caveatsOf(choice: Choice, language: Language): string[] {
  const {
    fitting: [first],
    system,
    unstated,
  } = choice;
  if (first === undefined) return [];
  const { judgements, guarantees, readsFrom } = first;
  // These needs get no caveat. `warningsOf` already reports data loss, and of the two limits on outages, at most one is
  // mentioned.
  const unsaid = ["lost", "minutesAYear", ...(unstated.includes("minutesAYear") ? [] : ["writesBackWithin"])];
  const told = doubtOf(choice)?.judgement;
  const untested = judgements.filter((each) => "figure" in each && each.robustness?.dependsOn === "untested");
  const [used, count] = [machinesOf(first.topology, system), system.machines.count];
  const wanted = consistencyOf(system);
  const mustAsk = guarantees.reads !== "linearizable" && wanted !== "any";
  // Without a clock, a replica can prove that its data is fresh only by asking the primary. The measured reads do not
  // include that round trip.
  const isConfirmed = !guarantees.assumesClocks && !boundsAgeByClock(first.topology, readsFrom);
  const ask = isConfirmed ? "confirmed" : wanted;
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
    ...doubtsOf(first)
      .filter((each) => each !== told)
      .map((each) => say(language, "choice-unsure", { reason: reasonText(each, language) })),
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
    ...(mustAsk && ask !== "any" && ask !== "linearizable" ? [say(language, `choice-ask-${ask}`)] : []),
    ...(guarantees.assumesClocks ? [say(language, "choice-lease")] : []),
    ...(used < count ? [say(language, "choice-some-machines", { used, count })] : []),
    // If one of two machines fails, the other is not a majority, so an operator must allow it to continue alone.
    ...(copiesOf(first.topology, system) === 2 && guarantees.failover === "person"
      ? [say(language, "choice-alone")]
      : []),
    ...objectStoreTexts(first, choice, language),
    ...rebuildText(first, system, language),
    ...(system.machines.zones === 1 && count > 1 ? [say(language, "choice-one-zone")] : []),
  ];
}

/**
 * Returns how many seeds the recommended design was measured with, or the max over all designs if none fits. Designs
 * that cannot change the answer may have fewer seeds.
 */
export function seedsBehind({ fitting: [first], others }: Choice): number {
  const seedsOf = ({ judgements }: Candidate): number =>
    Math.max(...judgements.map((each) => ("figure" in each ? each.figure.seeds.length : 0)));
  return Math.max(0, ...(first === undefined ? others : [first]).map(seedsOf));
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
