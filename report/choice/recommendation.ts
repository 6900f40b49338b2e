/** Says what a design that takes more effort to build would add to the chosen one, and what to change if none fits. */

import { carriesMore, nextStepOf, type Choice } from "../../evaluation/choice/choose.ts";
import { effortStepOf, FAILOVERS, READ_PROMISES } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, type Candidate } from "../../evaluation/choice/judgements.ts";
import type { FittingSystem } from "../../evaluation/choice/larger-standard-system.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import { valueText } from "../../evaluation/choice/system-fields.ts";
import { samplesOf } from "../../evaluation/figures/figures.ts";
import { STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { familyOf } from "../../topologies/families.ts";
import { roundValue } from "../../messages/format-figure.ts";
import type { MessageId } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import { listOf } from "./list-of.ts";
import { flawText, nameWithCopies } from "./reason.ts";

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
  const rate = judgementOf(other, "rate")?.figure;
  const ratios = rate === undefined ? [] : samplesOf(rate).map((value) => value / rateOf(chosen));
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

/** Says that a larger system may let a design fit, and that no run has shown it. */
export function untestedText({ kind, changes }: Remedy, design: string, language: Language): string {
  if (kind === "looser-needs" || kind === "old-reads") return "";
  const valueOf = (path: string): number => changes.find(({ field }) => field.path === path)?.value ?? 0;
  const params = { copies: valueOf("machines.copies"), count: valueOf("machines.count") };
  return say(language, "remedy-untested", { change: say(language, `remedy-change-${kind}`, params), design });
}

/** Says that a design fits on a larger standard system. */
export function standardSystemText(
  { name, chosen }: FittingSystem,
  language: Language,
  nameOf = (id: string): string => id,
): string {
  return say(language, doubtsOf(chosen).length === 0 ? "remedy-standard" : "remedy-standard-unsure", {
    system: say(language, `needs-system-${name}`),
    design: nameWithCopies(nameOf(chosen.topology.id), chosen, STANDARD_SYSTEMS[name], language),
  });
}

export function remedyText(proposed: Remedy, language: Language, nameOf = (id: string): string => id): string {
  const { kind, changes, design, timeout, isUntested } = proposed;
  const values = changes.map(({ field, value }) =>
    say(language, "remedy-value", { name: field.path, value: valueText(field, value) }),
  );
  if (isUntested === true) {
    const remedy = untestedText(proposed, nameOf(design.id), language);
    return say(language, "remedy-how-to-test", { remedy, changes: listOf(values, language) });
  }
  const remedy = say(language, `remedy-${kind}`, {
    changes: values.join(say(language, "list-comma")),
    design: nameOf(design.id),
  });
  return timeout === undefined ? remedy : say(language, "remedy-timeout", { remedy, timeout });
}

/**
 * Returns how many seeds the recommended design was measured with, or the max over all designs if none fits. Designs
 * that cannot change the answer may have fewer seeds, and an estimate has none.
 */
export function seedsBehind({ fitting: [first], others }: Choice): number {
  const seedsOf = ({ judgements }: Candidate): number =>
    Math.max(...judgements.map((each) => ("figure" in each ? each.figure.seeds.length : 0)));
  return Math.max(0, ...(first === undefined ? others : [first]).map(seedsOf));
}
