/** The answer in words: what to choose, what that gives up, what it depends on, and what helps if nothing fits. */

import { doubtOf, type Choice } from "../../evaluation/choice/choose.ts";
import { boundsAgeByClock } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, missedBy, type Candidate, type LimitJudgement } from "../../evaluation/choice/judge-needs.ts";
import type { Preference } from "../../evaluation/choice/preferences.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import { runnerUpOf, sacrificesOf, type Sacrifice } from "../../evaluation/choice/sacrifices.ts";
import { valueText } from "../../evaluation/choice/system-fields.ts";
import { partsOf } from "../../evaluation/costs.ts";
import { copiesOf, machinesOf } from "../../evaluation/deployment.ts";
import { rebuildOf } from "../../evaluation/figures/rebuild.ts";
import { consistencyOf, type System } from "../../evaluation/system.ts";
import { isOwnDesign } from "../designs/family.ts";
import { roundFigure, roundValue } from "../format-figure.ts";
import type { Language } from "../messages/render.ts";
import { reasonText, sayIn } from "./reason.ts";

/** More differences in figures than these are left to the list of designs. */
const MAX_FIGURES = 2;

/** @param of "clauses" have a comma before their "and" */
function listOf(items: readonly string[], language: Language, of: "words" | "clauses" = "words"): string {
  const say = sayIn(language);
  const [some, last = ""] = [
    items.slice(0, -1).join(say(of === "words" ? "list-comma" : "choice-clause")),
    items.at(-1),
  ];
  return items.length < 2 ? last : say(of === "words" ? "choice-and" : "choice-last-clause", { some, last });
}

function idsOf(candidates: readonly Candidate[], language: Language): string {
  return listOf(
    candidates.map(({ topology }) => topology.id),
    language,
  );
}

/** Says which design to choose, and why. */
export function recommendationText(choice: Choice, language: Language): string {
  const say = sayIn(language);
  const [first] = choice.fitting;
  if (first === undefined) return say("choice-none");
  return say("choice-choose", { design: first.topology.id, because: becauseText(choice, language) });
}

/** Names everything that put the recommended design before others that fit, and nothing else; "" if none fits. */
export function becauseText({ fitting: [first], reasons, tied }: Choice, language: Language): string {
  const say = sayIn(language);
  if (first === undefined) return "";
  const isGuarantee = ({ by }: Preference): boolean =>
    ["durability", "failover", "consistency", "replicas"].includes(by);
  const { durability, failover, reads } = first.guarantees;
  const levels: Readonly<Record<string, string>> = {
    durability,
    failover,
    consistency: reads[first.readsFrom],
    replicas: reads.replica,
  };
  const guarantees = reasons.filter(isGuarantee).map(({ by }) => say(`has-${by}-${levels[by]}`));
  const clauses = [
    ...(guarantees.length === 0
      ? []
      : [say("choice-by-guarantees", { guarantees: guarantees.join(say("list-comma")) })]),
    ...reasons
      .filter((reason) => !isGuarantee(reason))
      .map(({ by, over }) => say(`choice-by-${by}`, { designs: idsOf(over, language) })),
  ];
  const params = { reasons: listOf(clauses, language, "clauses"), designs: idsOf(tied, language) };
  if (tied.length > 0) return say(clauses.length === 0 ? "choice-because-tie" : "choice-because-then-tie", params);
  return say(clauses.length === 0 ? "choice-because-only" : "choice-because", params);
}

/** Says what the recommended design gives up, and names the runner-up; "" if none fits. */
export function sacrificeText(choice: Choice, language: Language, nameOf = (id: string): string => id): string {
  const say = sayIn(language);
  const [first, second] = [choice.fitting[0], runnerUpOf(choice)];
  if (first === undefined) return "";
  const all = sacrificesOf(choice);
  const guarantees = all.filter((sacrifice) => !("to" in sacrifice));
  const named = guarantees.length > 0 ? guarantees : all.slice(0, MAX_FIGURES);
  const what = listOf(
    named.map((sacrifice) => detailedSacrifice(sacrifice, language, nameOf)),
    language,
  );
  const [nearest] = choice.others;
  const needs = nearest && missedBy(nearest).map(({ need }) => say(`choice-need-${need}`));
  const next =
    second !== undefined
      ? say("choice-runner-up", { design: nameOf(second.topology.id) })
      : nearest === undefined
        ? say("choice-no-runner-up")
        : say("choice-nearest", { design: nameOf(nearest.topology.id), needs: listOf(needs ?? [], language) });
  return say(named.length === 0 ? "choice-gives-nothing" : "choice-gives-up", { what, next });
}

function detailedSacrifice(sacrifice: Sacrifice, language: Language, nameOf: (id: string) => string): string {
  const say = sayIn(language);
  const what = say(`gives-${sacrifice.of}`);
  if (!("to" in sacrifice)) return what;
  const { own, theirs, to } = sacrifice;
  const [value = "", other = ""] = [own, theirs].map(({ value: each, unit }) =>
    unit === "money" ? roundValue(each, unit) : roundFigure(each, unit),
  );
  return say("gives-figure", { what, value, other, design: nameOf(to.topology.id) });
}

/** Names the constant or setting on which a figure's side of its limit depends. */
function constantText({ robustness }: LimitJudgement, language: Language): string {
  const say = sayIn(language);
  if (robustness?.variation !== undefined) return say(`constant-${partsOf(robustness.variation).constant}`);
  return say(robustness === undefined ? "constant-lag" : "constant-chance");
}

/** Says on what the choice depends; undefined if it is robust. */
export function dependenceOf(choice: Choice, language: Language): string | undefined {
  const doubt = doubtOf(choice);
  return doubt && constantText(doubt.judgement, language);
}

/** Says on what the choice depends, and what to choose if that turns out otherwise; undefined if it is robust. */
export function dependenceText(choice: Choice, language: Language): string | undefined {
  const doubt = doubtOf(choice);
  if (doubt === undefined) return undefined;
  const { about, judgement, instead } = doubt;
  const params = {
    constant: constantText(judgement, language),
    design: about.topology.id,
    reason: reasonText(judgement, language),
    instead: instead?.topology.id ?? "",
  };
  const then =
    instead === about ? "choice-depends-better" : instead === undefined ? "choice-depends-none" : "choice-depends";
  return sayIn(language)(then, params);
}

export function remedyText({ kind, changes, design, timeout }: Remedy, language: Language): string {
  const say = sayIn(language);
  const values = changes.map(({ field, value }) =>
    say("remedy-value", { name: field.path, value: valueText(field, value) }),
  );
  const remedy = say(`remedy-${kind}`, { changes: values.join(say("list-comma")), design: design.id });
  return timeout === undefined ? remedy : say("remedy-timeout", { remedy, timeout });
}

/**
 * Says briefly which design to choose on a system, what it guarantees, and what that gives up.
 *
 * @param nameOf returns what the reader knows a design as, in full or for a second mention
 */
export function overviewText(
  choice: Choice,
  { machines }: System,
  nameOf: (design: string, isFull: boolean) => string,
  language: Language,
): string {
  const say = sayIn(language);
  const [first, second] = [choice.fitting[0], runnerUpOf(choice)];
  const where = say(machines.zones === 1 ? "where-one-zone" : "where-zones", {
    machines: machines.count,
    zones: machines.zones,
  });
  if (first === undefined) return say("overview-none", { where });
  const { durability, failover, reads } = first.guarantees;
  const has = [`durability-${durability}`, `failover-${failover}`, `consistency-${reads[first.readsFrom]}`];
  const design = nameOf(first.topology.id, true);
  const guarantees = has.map((id) => say(`has-${id}`)).join(say("list-comma"));
  const sacrifices = sacrificesOf(choice)
    .slice(0, MAX_FIGURES)
    .map(({ of }) => say(`gives-${of}`));
  const constant = dependenceOf(choice, language);
  const runnerUp = second && { design: nameOf(second.topology.id, false) };
  const next =
    runnerUp === undefined
      ? say("overview-alone")
      : say(choice.tied.length > 0 ? "overview-tie" : "choice-runner-up", runnerUp);
  return [
    say("overview-choose", { design, where, guarantees }),
    say(sacrifices.length === 0 ? "choice-gives-nothing" : "choice-gives-up", {
      what: listOf(sacrifices, language),
      next,
    }),
    ...(constant === undefined ? [] : [say("headline-depends", { constant })]),
  ].join(language === "zh-CN" ? "" : " ");
}

/** Lists what the reader must know before following a recommendation. */
export function caveatsOf(choice: Choice, system: System, language: Language): string[] {
  const say = sayIn(language);
  const [first] = choice.fitting;
  if (first === undefined) return [];
  const { judgements, guarantees, readsFrom } = first;
  const told = doubtOf(choice)?.judgement;
  const untested = judgements.filter(
    (each) => each.need !== "consistency" && each.robustness?.dependsOn === "untested",
  );
  const [used, count] = [machinesOf(first.topology, system), system.machines.count];
  const wanted = consistencyOf(system);
  const mustAsk = guarantees.reads[readsFrom] !== "linearizable" && wanted !== "any";
  // Without a clock, a replica can vouch for its data only by asking the primary, which the measured reads do not make it do.
  const isConfirmed = !guarantees.assumesClocks && !boundsAgeByClock(first.topology, readsFrom);
  return [
    ...(isOwnDesign(first.topology.id) ? [say("own-promises-trusted", { design: first.topology.id })] : []),
    ...judgements
      .filter(({ is }) => is === "waived")
      .map((each) =>
        say("choice-waived", { need: say(`choice-need-${each.need}`), reason: reasonText(each, language) }),
      ),
    ...doubtsOf(first)
      .filter((each) => each !== told)
      .map((each) => say("choice-unsure", { reason: reasonText(each, language) })),
    ...(untested.length === 0
      ? []
      : [
          say("choice-untested", {
            needs: listOf(
              untested.map(({ need }) => say(`choice-need-${need}`)),
              language,
            ),
          }),
        ]),
    ...first.untested.map((need) => say("choice-too-few", { need: say(`choice-need-${need}`) })),
    ...(mustAsk ? [say(`choice-ask-${isConfirmed ? "confirmed" : wanted}`)] : []),
    ...(guarantees.assumesClocks ? [say("choice-lease")] : []),
    ...(used < count ? [say("choice-some-machines", { used, count })] : []),
    ...rebuildText(first, system, language),
    ...(system.machines.zones === 1 ? [say("choice-one-zone")] : []),
  ];
}

/** Returns the seeds of the recommended design, or the most that any has. Designs that cannot change the answer may have fewer. */
export function seedsBehind({ fitting: [first], others }: Choice): number {
  const seedsOf = ({ judgements }: Candidate): number =>
    Math.max(...judgements.map((each) => (each.need === "consistency" ? 0 : each.figure.seeds.length)));
  return Math.max(0, ...(first === undefined ? others : [first]).map(seedsOf));
}

/** Disks and links are sold in powers of ten. */
function decimalBytes(bytes: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  const power = units.findLastIndex((_, each) => each === 0 || bytes >= 1_000 ** each);
  return `${roundValue(bytes / 1_000 ** power, "count")} ${units[power]}`;
}

function rebuildText({ topology, guarantees }: Candidate, system: System, language: Language): string[] {
  const rebuild = rebuildOf(topology, system);
  if (rebuild === undefined) return [];
  const params = {
    bytes: decimalBytes(rebuild.bytes),
    bandwidth: decimalBytes(system.replication.bandwidth),
    time: roundValue(rebuild.time, "ns"),
    repair: roundValue(system.repair.machine, "ns"),
    risk: roundFigure(rebuild.secondFailure, "share"),
  };
  // One of two machines has no majority, so only a person can let it go on.
  const runsAlone = copiesOf(topology, system) === 2 && guarantees.failover === "person";
  return [sayIn(language)(runsAlone ? "choice-rebuild-alone" : "choice-rebuild", params)];
}
