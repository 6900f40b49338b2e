/** The answer to "Which design suits my needs?", which the terminal and the page share. */

import {
  carriesMore,
  isBeyond,
  isRuledOut,
  rivalOf,
  shortfallAtRealCosts,
  type Choice,
  type Standing,
} from "../../evaluation/choice/choose.ts";
import { doubtsOf, judgementOf, type Candidate, type NeedJudgement } from "../../evaluation/choice/judgements.ts";
import { obstaclesOf, type Obstacle } from "../../evaluation/choice/obstacles.ts";
import { machinesOf } from "../../evaluation/deployment.ts";
import { say, type Language } from "../../messages/render.ts";
import { latencyPriceText } from "./latency-price.ts";
import { flawText } from "./reason.ts";
import { nextStepText } from "./recommendation.ts";
import { risksOf } from "./risks.ts";
import { alternativeTexts } from "./verdicts.ts";

export interface AnswerText {
  /** Names the design to choose, or says that there is none. */
  readonly headline: string;
  /** Undefined if too little has been measured for an answer. */
  readonly reason: string | undefined;
  /** The gravest risk of the chosen design. */
  readonly risk: string | undefined;
  /** The further risks and reasons, which are shown only on request. */
  readonly details: readonly string[];
}

type NameOf = (id: string) => string;

export function answerText(choice: Choice, language: Language, nameOf: NameOf = (id) => id): AnswerText {
  const { fitting, system } = choice;
  const [chosen] = fitting;
  if (chosen === undefined) return explainNoChoice(choice, language, nameOf);
  const [risk, ...furtherRisks] = risksOf(choice, language, nameOf);
  const [used, count] = [machinesOf(chosen.topology, system), system.machines.count];
  const details = [
    ...furtherRisks,
    shortfallAtRealCosts(choice) === undefined ? "" : say(language, "answer-set-costs"),
    rivalText(choice, language, nameOf),
    latencyPriceText(choice, language, nameOf),
    ...alternativeTexts(choice, language, nameOf),
    nextStepText(choice, language, nameOf),
    used < count ? say(language, "choice-some-machines", { used, count }) : "",
  ];
  return {
    headline: say(language, "headline-plain", { design: nameOf(chosen.topology.id) }),
    reason: becauseText(chosen, choice, language, nameOf),
    risk,
    details: details.filter((sentence) => sentence !== ""),
  };
}

/** Says why the design was chosen over simpler designs. */
function becauseText(chosen: Candidate, choice: Choice, language: Language, nameOf: NameOf): string {
  const [doubts, rival] = [doubtsOf(chosen), rivalOf(choice)];
  const withinLimits = doubts.length > 0 ? "choice-because-unsure" : "choice-because";
  const because = say(language, doubts.some(isBeyond) ? "choice-because-may" : withinLimits);
  if (rival?.flaws[0] === undefined) return because;
  const shortcoming = shortcomingText(rival.flaws[0], language);
  return say(language, "answer-simpler", { because, design: nameOf(rival.topology.id), shortcoming });
}

/** Names a flaw without its figures, which are among the details. */
function shortcomingText({ need, is }: NeedJudgement | Obstacle, language: Language): string {
  if (is === "unsure") return say(language, "shortcoming-unsure", { need: say(language, `choice-need-${need}`) });
  const reason = say(language, `shortcoming-${need}`);
  return is === "waived" ? say(language, "choice-by-default", { reason, need }) : reason;
}

function rivalText(choice: Choice, language: Language, nameOf: NameOf): string {
  const rival = rivalOf(choice);
  if (rival?.flaws[0] === undefined) return "";
  const reason = flawText(rival.flaws[0], language);
  return say(language, "choice-rival", { design: nameOf(rival.topology.id), reason });
}

function explainNoChoice(choice: Choice, language: Language, nameOf: NameOf): AnswerText {
  const { standings } = choice;
  const bare = { reason: undefined, risk: undefined, details: [] };
  if (!standings.every(isRuledOut)) return { ...bare, headline: say(language, "choice-nothing") };
  const none = { ...bare, headline: say(language, "choice-none") };
  if (isTooFar(choice))
    return { ...none, reason: say(language, "choice-too-far"), details: [say(language, "answer-too-far-hint")] };
  const closest = findClosest(choice);
  if (closest?.flaws[0] === undefined) return none;
  const reason = flawText(closest.flaws[0], language);
  return { ...none, reason: say(language, "answer-closest", { design: nameOf(closest.topology.id), reason }) };
}

/**
 * Returns the design that comes closest to the needs. The ranking only counts missed needs, so it may put first a design
 * that can lose all its data, or one whose throughput falls shorter than that of another.
 */
function findClosest({ standings }: Choice): Standing | undefined {
  const keeping = standings.filter(
    ({ candidate }) => candidate !== undefined && judgementOf(candidate, "lost")?.figure.value !== Infinity,
  );
  const [first = standings[0]] = keeping;
  if (first?.flaws[0]?.need !== "rate") return first;
  const missedIn = ({ flaws }: Standing): string =>
    flaws.flatMap(({ is, need }) => (is === "missed" ? need : [])).join();
  return keeping
    .filter((each) => missedIn(each) === missedIn(first))
    .reduce((best, each) => (carriesMore(each.candidate, best.candidate) ? each : best), first);
}

/** Whether writes must reach another zone, and must also be faster than the round trip to it. */
function isTooFar({ standings, system, unstated }: Choice): boolean {
  const obstacles = standings.flatMap(({ topology }) => obstaclesOf(topology, system, unstated));
  const missed = obstacles.filter(({ is }) => is === "missed").map(({ kind }) => kind);
  return missed.includes("distance") && missed.includes("loses-tail");
}
