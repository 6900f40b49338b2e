/** The answer to "Which design suits my needs?", which the terminal and the page share. */

import {
  findTie,
  isRuledOut,
  rivalOf,
  type Choice,
  type PreferenceRule,
  type Standing,
} from "../../evaluation/choice/choose.ts";
import { findClosest, listMissed } from "../../evaluation/choice/closest.ts";
import { doubtsOf, judgementOf, type Candidate, type Need } from "../../evaluation/choice/judgements.ts";
import { findLargerStandardSystem } from "../../evaluation/choice/larger-standard-system.ts";
import { listUntriedCopies } from "../../evaluation/choice/other-copies.ts";
import { findPhysicalLimit, type PhysicalLimit } from "../../evaluation/choice/physical-limits.ts";
import { untestedRemedies } from "../../evaluation/choice/remedies.ts";
import { isSharded, machinesOf, readsAtAnyNode, replicasOf } from "../../evaluation/deployment.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { settingsText, verdictText, yearlyLossText } from "./evidence.ts";
import { latencyPriceText } from "./latency-price.ts";
import { flawText, nameWithCopies, shortReasonText } from "./reason.ts";
import { nextStepText } from "./recommendation.ts";
import { clientsText, describeRebuild, risksOf } from "./risks.ts";
import { alternativeTexts } from "./verdicts.ts";

/** The labelled parts of an answer, in the order in which they are shown. The message `answer-PART` is the label. */
export const ANSWER_PARTS = [
  "reason",
  "settings",
  "tested",
  "routing",
  "risk",
  "yearly",
  "rebuild",
  "clients",
  "untried",
] as const;

export interface AnswerText {
  /** Names the design to choose, or says that there is none. */
  readonly headline: string;
  /** Undefined if too little has been measured for an answer. */
  readonly reason: string | undefined;
  /** The operator's settings with which the design was measured. */
  readonly settings?: string | undefined;
  /** What the hazards and a hunt have shown. */
  readonly tested?: string;
  /** The chance of losing an acknowledged write in a year. */
  readonly yearly?: string;
  /** Where to send reads. Undefined if the design or the load leaves nothing to choose. */
  readonly routing?: string | undefined;
  /** The gravest risk of the chosen design. */
  readonly risk?: string | undefined;
  /** How long it takes to replace a lost disk, if that takes long. */
  readonly rebuild?: string | undefined;
  /** Where the clients are assumed to be, if that matters. */
  readonly clients?: string | undefined;
  /** Says that another number of copies has no runs, although it could spare the shards or let a design fit. */
  readonly untried?: string | undefined;
  /** The further risks and reasons, which are shown only on request. */
  readonly details: readonly string[];
}

type NameOf = (id: string) => string;

export function answerText(choice: Choice, language: Language, nameOf: NameOf = (id) => id): AnswerText {
  const { fitting, system } = choice;
  const [chosen] = fitting;
  if (chosen === undefined) return explainNoChoice(choice, language, nameOf);
  const [risk, ...furtherRisks] = risksOf(choice, language, nameOf);
  const [used, count] = [machinesOf(chosen.topology, chosen.system), system.machines.count];
  const rebuild = describeRebuild(chosen, language);
  const details = [
    ...furtherRisks,
    rebuild?.isLong === false ? rebuild.text : "",
    latencyPriceText(choice, language, nameOf),
    ...alternativeTexts(choice, language, nameOf),
    nextStepText(choice, language, nameOf),
    used < count ? say(language, "choice-some-machines", { used, count }) : "",
  ];
  return {
    headline: say(language, "headline-plain", {
      design: nameWithCopies(nameOf(chosen.topology.id), chosen, system, language),
    }),
    reason: withTie(becauseText(chosen, choice, language, nameOf), choice, language, nameOf),
    settings: settingsText(chosen, language),
    tested: verdictText(chosen, language),
    yearly: yearlyLossText(chosen, language),
    routing: routingText(chosen, language),
    risk,
    rebuild: rebuild?.isLong === true ? rebuild.text : undefined,
    clients: clientsText(chosen, language),
    untried: isSharded(chosen.topology) ? untriedText(choice, language, nameOf) : undefined,
    details: details.filter((sentence) => sentence !== ""),
  };
}

/** Says why the design was chosen over simpler designs, and why it has another number of copies than the system. */
function becauseText(chosen: Candidate, choice: Choice, language: Language, nameOf: NameOf): string {
  const id = findTie(choice) === undefined ? "choice-because" : "choice-because-tie";
  const simplest = say(language, doubtsOf(chosen).length > 0 ? `${id}-unsure` : id);
  const flaw = choice.standings.find(({ candidate }) => candidate === chosen)?.flawOfDefaultCopies;
  const { copies } = choice.system.machines;
  const because =
    flaw === undefined
      ? simplest
      : say(language, "answer-usual-copies", { because: simplest, copies, reason: shortReasonText(flaw, language) });
  const rival = rivalOf(choice);
  if (rival === undefined) return because;
  const { need, is } = rival.flaw;
  const shortfall = shortReasonText(rival.flaw, language);
  return say(language, is === "unsure" && need === "lost" ? "answer-simpler-may" : "answer-simpler", {
    because,
    design: nameWithCopies(nameOf(rival.topology.id), rival, choice.system, language),
    need: say(language, `choice-need-${need}`),
    reason: is === "waived" ? say(language, "choice-by-default", { reason: shortfall, need }) : shortfall,
  });
}

/** Adds the rule that has decided against a design that is just as simple. */
function withTie(because: string, choice: Choice, language: Language, nameOf: NameOf): string {
  const tie = findTie(choice);
  if (tie === undefined) return because;
  const flaw = tie.flaws.find(({ is, need }) => is === "waived" && need === tie.rule);
  const rule = flaw === undefined ? say(language, `tie-${tie.rule as PreferenceRule}`) : flawText(flaw, language);
  return say(language, "answer-tie", { because, design: nameOf(tie.topology.id), rule });
}

function untriedText(choice: Choice, language: Language, nameOf: NameOf): string | undefined {
  const [untried] = listUntriedCopies(choice);
  const design = untried && nameWithCopies(nameOf(untried.topology.id), untried, choice.system, language);
  return design && say(language, "choice-untried", { design });
}

function routingText(chosen: Candidate, language: Language): string | undefined {
  const { topology: design, system, readsFrom, bySite } = chosen;
  const rate = judgementOf(chosen, "rate")?.figure;
  if (rate === undefined || system.load.reads === 0 || replicasOf(design, system) === 0 || readsAtAnyNode(design))
    return undefined;
  const age = readsFrom === "replica" ? bySite?.readAge : undefined;
  return say(language, `routing-${age === undefined ? readsFrom : "nearest"}`, {
    rate: roundValue(rate.value, rate.unit, language),
    age: roundValue(age ?? 0, "ns", language),
  });
}

function explainNoChoice(choice: Choice, language: Language, nameOf: NameOf): AnswerText {
  if (!choice.standings.every(isRuledOut))
    return { headline: say(language, "choice-nothing"), reason: undefined, details: [] };
  const [limit, closest] = [findPhysicalLimit(choice), findClosest(choice)];
  const lack = closest && findLackOfCapacity(choice, closest);
  const flaw = lack ?? closest?.flaws[0];
  const reasons = limit === undefined || lack !== undefined ? [] : [physicalLimitText(limit, language)];
  const hasZones = choice.system.machines.zones > 1 && choice.system.sites === undefined;
  if (reasons.length > 0 && limit?.kind === "round-trip" && hasZones)
    reasons.push(say(language, "answer-too-far-hint"));
  else if (closest !== undefined && flaw !== undefined) {
    const design = nameWithCopies(nameOf(closest.topology.id), closest, choice.system, language);
    reasons.push(say(language, "answer-closest", { design, reason: flawText(flaw, language) }));
  }
  const [reason, ...details] = reasons;
  const headline = closest && lack ? capacityText(choice, closest, lack, language) : say(language, "choice-none");
  return { headline, reason, untried: untriedText(choice, language, nameOf), details };
}

type Flaw = Standing["flaws"][number];

/** Returns the storage or throughput that the closest design lacks, if all designs lack it, or if it lacks nothing else. */
function findLackOfCapacity({ standings }: Choice, closest: Standing): Flaw | undefined {
  const isCause = (need: Need): boolean =>
    listMissed(closest).join() === need || standings.every((each) => listMissed(each).includes(need));
  return closest.flaws.find(({ need }) => (need === "storage" || need === "rate") && isCause(need));
}

/** Says that the load or the data is too much for the machines, and what helps. */
function capacityText(choice: Choice, closest: Standing, lack: Flaw, language: Language): string {
  if (lack.need === "storage") return say(language, "choice-no-storage");
  const carriesLoad = "figure" in lack && lack.figure.value >= choice.system.load.rate;
  // More machines do not help if another need, such as the budget, rules out the designs that could use them.
  const canGrow =
    listMissed(closest).length > 1 ||
    choice.system.sites !== undefined ||
    untestedRemedies(choice).length > 0 ||
    findLargerStandardSystem(choice) !== undefined;
  const help = say(language, canGrow ? "choice-add-machines" : "choice-lower-load");
  return say(language, carriesLoad ? "choice-no-room" : "choice-overloaded", { help });
}

function physicalLimitText({ kind, times = {}, counts = {} }: PhysicalLimit, language: Language): string {
  const format = (values: Readonly<Record<string, number>>, unit: "ns" | "count"): Record<string, string> =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, roundValue(value, unit, language)]));
  return say(language, `physical-${kind}`, { ...format(times, "ns"), ...format(counts, "count") });
}
