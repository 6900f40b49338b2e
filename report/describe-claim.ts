import type { Message } from "../host/text/message.ts";
import { MICROSECOND } from "../host/time.ts";
import { baselineOf, isCompared, type Claim, type Observation } from "../scenarios/claims/claim.ts";
import { hasTable } from "../scenarios/claims/compared.ts";
import { standingOf, type JudgedClaim, type JudgedObservation } from "../scenarios/claims/judge-claim.ts";
import { unitOf, type Measure } from "../runs/metrics/measure.ts";
import type { Harm } from "../runs/judge/data-outcome.ts";
import type { FindingKind } from "../runs/scenario.ts";
import { hasFlipped } from "./judge-suite.ts";
import { quoting } from "./document/quoted-figures.ts";
import { besideSetting } from "./document/shipped-figures.ts";
import { roundFigure, roundValue } from "../messages/format-figure.ts";
import { checkedMessage, isMessageId } from "../messages/english.ts";
import { render, say, wordFor, type Language } from "../messages/render.ts";

/** The mark before an observation, by what it says about its claim. */
export const OUTCOME_MARKS = { supports: "✔", contradicts: "✘", open: "?" } as const;

/** The mark before an observation that is only shown beside the verdict. */
export const ASIDE_MARK = "·";

/** Returns a claim's statement in the reader's language. */
export function claimStatement({ id }: Pick<Claim, "id">, language: Language): string {
  return wordFor("claim", id, language);
}

/** Names what a measure counts: "failed reads, total". */
export function measureTitle(measure: Measure, language: Language): string {
  switch (measure.of) {
    case "comparison":
      return say(language, `measured-${measure.figure}`);
    case "finding":
      return say(language, "take-finding", { what: say(language, `title-${measure.finding}`) });
    case "ratio":
      return wordFor("metric", measure.ratio, language);
    case "metric": {
      const { metric, take } = measure;
      const slash = metric.indexOf("/") + 1;
      const what =
        slash === 0
          ? wordFor("metric", metric, language)
          : wordFor("metric", metric.slice(0, slash), language, { label: metric.slice(slash) });
      return say(language, `take-${take}`, { what });
    }
  }
}

/** Says what an observation measures, and which result would support the claim. */
export function describeNeed(observation: Observation, language: Language): string {
  const { condition, scenario, topology, awaits, seeds, measure, threshold, aside } = observation;
  const { than } = threshold;
  const baseline = baselineName(observation);
  const bound =
    "value" in than
      ? roundFigure(than.value, unitOf(measure))
      : than.times === 1
        ? say(language, "bound-same-to-come", { baseline })
        : say(language, "bound-times-to-come", { times: than.times, baseline });
  const measured = say(language, isCompared(observation) ? "claim-rests-on-comparison" : "claim-rests", {
    condition: render(condition, language),
    what: measureTitle(measure, language),
    scenario,
    topology,
    seeds,
  });
  const params = { measured, than: thanText(observation, bound, language) };
  const need = say(language, aside === true ? "claim-not-counted" : "claim-supported-by", params);
  return awaits === undefined ? need : `${need} · ${say(language, "open-awaited", { awaits })}`;
}

/** Describes a result: "...: runs with “...” 32 % (21 % to 44 %); more than the 0 % on single supports it". */
export function describeObservation(observation: JudgedObservation, language: Language): string {
  const { condition, measure, source, expected, aside, baselineFigure, unit } = observation;
  const measured = say(language, "claim-observed", {
    condition: render(condition, language),
    what: measureTitle(measure, language),
    figure: besideSetting(figureText(observation, language), observation.setting, language),
  });
  const than = thanText(observation, boundText(observation, language), language);
  const beside = { bound: measured, figure: baselineFigure === null ? "" : roundFigure(baselineFigure.value, unit) };
  const text =
    aside !== true
      ? say(language, "claim-supported-by", { measured, than })
      : baselineFigure === null
        ? measured
        : say(language, "bound-beside", { ...beside, baseline: baselineName(observation) });
  // An observation marked `aside` does not affect the verdict, so being near its threshold needs no note.
  const isOpen = observation.reason !== null && !(aside === true && observation.reason === "near-threshold");
  const notes = [
    ...(source === undefined ? [] : [say(language, "figure-source", { ...source })]),
    ...(isOpen ? [openText(observation, language)] : []),
    ...costNotes(observation, language),
    ...(expected !== undefined && expected !== "open" && hasFlipped(observation)
      ? [say(language, `recorded-${expected}`)]
      : []),
  ];
  return [text, ...notes].join(" · ");
}

/** Says at which cost constants an observation's outcome would flip, or else which variations left it unchanged. */
function costNotes({ costs }: JudgedObservation, language: Language): string[] {
  if (costs === undefined) return [];
  if (costs.flips.length === 0) return [say(language, `costs-varied-${costs.varied}`)];
  const points = costs.flips.map(({ constant, assumed = 0, breakEven }) =>
    wordFor("costs-even", constant, language, {
      times: roundValue(breakEven, "count"),
      cost: roundValue((breakEven * assumed) / MICROSECOND, "count"),
      assumed: roundValue(assumed / MICROSECOND, "count"),
    }),
  );
  return [say(language, "costs-break-even", { points: points.join(say(language, "costs-or")) })];
}

/**
 * Returns the command that shows where a figure comes from, without the program's name. The command has no `--build`,
 * because the seed is meant to run on the user's own build.
 */
export function evidenceCommand(observation: JudgedObservation): string | undefined {
  const { scenario, topology, figure } = observation;
  if (figure === null) return undefined;
  if (isCompared(observation)) return hasTable(scenario) ? `compare --system ${scenario}` : undefined;
  const topic = evidenceTopic(observation);
  if (topic === undefined) return `run ${scenario} --design ${topology} --seeds ${observation.seeds}`;
  return `replay ${scenario} --design ${topology} --seed ${figure.seed} --finding ${topic}`;
}

/**
 * Returns the finding, the harm or the metric whose story is the evidence for a figure. Returns undefined if no single
 * run shows the figure, as when something never happened. A ratio of 0 is an outage, which every run shows.
 */
export function evidenceTopic(observation: JudgedObservation): string | undefined {
  const { measure, figure } = observation;
  if (figure === null) return undefined;
  const ofMetric = measure.of === "metric" && figure.value !== 0 ? measure.metric : undefined;
  return evidenceShows(observation) ?? (measure.of === "ratio" ? measure.ratio : ofMetric);
}

/** The metrics and ratios that are above 0 only in a run with a harm. */
const HARM_OF_FIGURE: ReadonlyMap<string, Harm> = new Map([
  ["lost-writes", "lost-writes"],
  ["dirty-reads", "wrong-answers"],
  ["mixed-scans", "wrong-answers"],
  ["partial-scans", "wrong-answers"],
  ["opens-after-deletion-failed", "failed-reads"],
  ["stale-reads", "stale-reads"],
  ["stale-scans", "stale-reads"],
  ["replica-staleness", "stale-reads"],
  ["stale-replica-read-share", "stale-reads"],
]);

/** Returns the finding or harm that a figure counts. Returns undefined for any other figure, such as a latency. */
export function evidenceShows({ measure, figure, threshold }: JudgedObservation): FindingKind | Harm | undefined {
  if (figure === null || figure.value === 0 || measure.of === "comparison") return undefined;
  if (measure.of === "finding") return measure.finding;
  // If low values support the claim, older records and reports store the seed of the best run, which may have no harm
  // at all.
  const isSum = measure.of === "metric" && (measure.take === "total" || measure.take === "shown");
  if (!isSum && (threshold.is === "below" || threshold.is === "at-most")) return undefined;
  return harmCountedBy(measure);
}

function harmCountedBy(measure: JudgedObservation["measure"]): Harm | undefined {
  if (measure.of !== "metric" && measure.of !== "ratio") return undefined;
  // A metric such as "lost-writes/semi" counts a subset of the metric that is named before the slash.
  const [name = ""] = (measure.of === "metric" ? measure.metric : measure.ratio).split("/");
  return HARM_OF_FIGURE.get(name);
}

/** Names what the run behind a figure shows; undefined if no single run shows it. */
export function evidenceTitle(observation: JudgedObservation, language: Language): string | undefined {
  const { measure } = observation;
  if (evidenceShows(observation) === undefined) return evidenceTopic(observation) && measureTitle(measure, language);
  if (measure.of === "finding") return say(language, `title-${measure.finding}`);
  const harm = harmCountedBy(measure);
  // The figures for stale reads include the reads of the final check. If only those reads missed a write, the story is
  // about a lost write, so the title must fit both cases.
  return harm && say(language, harm === "stale-reads" ? "claim-proof-missed-write" : `story-harm-${harm}`);
}

/** Says with what a figure was compared: "at least 22 ms", or "at least ..., and less than ...". */
function thanText({ threshold }: Observation, bound: string, language: Language): string {
  const than = say(language, `than-${threshold.is}`, { bound });
  const { belowTimes: times } = threshold;
  return times === undefined ? than : say(language, "than-in-range", { than, times });
}

/** Formats a figure with its interval: "32 % (21 % to 44 %)". */
function figureText(observation: JudgedObservation, language: Language): string {
  const { figure, interval, unit, seeds } = observation;
  if (figure === null) return "–";
  const value = roundFigure(figure.value, unit);
  // `faultline compare` already shows an interval for this figure. A second, different interval would confuse.
  if (isCompared(observation)) return value;
  if (figure.value === 0 && unit !== "ns") return say(language, "figure-none", { figure: value, seeds });
  if (interval === undefined) return value;
  // The interval includes the baseline's uncertainty, so its lower end can be negative, which no figure can be.
  const [low, high] = [interval.low, interval.high].map((end) => roundFigure(Math.max(0, end), unit));
  return low === high ? value : say(language, "figure-interval", { figure: value, low: low ?? "", high: high ?? "" });
}

/** Explains why an observation is open. Returns "" if it is not. */
export function openText(observation: JudgedObservation, language: Language): string {
  return observation.reason === null ? "" : render(openMessage(observation), language);
}

/** Explains why an observation is open. */
export function openMessage(observation: JudgedObservation): Message {
  const { reason, seeds, awaits = "" } = observation;
  const needed = reason === "near-threshold" ? seedsToDecide(observation) : seeds;
  if (reason === null || needed === undefined) return checkedMessage("open-at-threshold");
  return checkedMessage(`open-${reason}`, { seeds: needed, awaits });
}

/** The largest number of seeds worth suggesting for one observation. */
const TOO_MANY_SEEDS = 10_000;

/**
 * Estimates how many seeds an observation near its threshold needs. Four times the seeds halve the interval.
 *
 * @returns undefined if the figure is so close to the threshold that more than TOO_MANY_SEEDS would be needed
 */
function seedsToDecide({ measure, figure, bound, interval, seeds }: JudgedObservation): number | undefined {
  // A claim cannot change the number of seeds in the shipped measurements, so no number is suggested for them.
  if (measure.of === "comparison" || figure === null || bound === null || interval === undefined) return undefined;
  const times = (interval.high - interval.low) / 2 / Math.abs(figure.value - bound);
  const needed = Math.ceil((seeds * Math.max(2, times * times)) / 10) * 10;
  return needed > TOO_MANY_SEEDS ? undefined : needed;
}

/** Returns the verdict as one word, "qualified", or says why the claim gets none. */
export function verdictWord(claim: Pick<JudgedClaim, "kind" | "verdict">, language: Language): string {
  return say(language, `verdict-${standingOf(claim)}`);
}

/** Describes the expected verdict and whether the runs disagree with it. Returns undefined if nothing was expected. */
export function expectedText(claim: JudgedClaim, language: Language): string | undefined {
  const { verdict, literature, expected } = claim;
  if (expected !== undefined) return say(language, "claim-expected", { verdict: say(language, `verdict-${expected}`) });
  // A disagreement with the literature must be examined. Once it has been, the recorded outcome takes the literature's
  // place.
  if (literature === undefined || verdict === literature || verdict === "undecided") {
    return literatureText(claim, language);
  }
  return say(language, "claim-examine", { verdict: say(language, `verdict-${literature}`) });
}

/** Says which verdict published work suggests. Returns undefined if there is none. */
export function literatureText({ literature }: Claim, language: Language): string | undefined {
  if (literature === undefined) return undefined;
  return say(language, "claim-literature", { verdict: say(language, `verdict-${literature}`) });
}

/** The sentences that may follow a claim's verdict, in this order. */
const SENTENCES = ["correction", "facts", "remedy"] as const;

/**
 * A sentence about a claim: what the document should have said, what the measurements say, or what a remedy achieves.
 */
export interface ClaimSentence {
  readonly kind: (typeof SENTENCES)[number];
  readonly text: string;
}

/** Returns the sentences about a claim, with the figures of the shipped measurements filled in. */
export function claimSentences({ id, repeats = id }: Claim, language: Language): ClaimSentence[] {
  const ids = { correction: `correction-${repeats}`, facts: `facts-${repeats}`, remedy: `remedy-${repeats}` };
  return SENTENCES.flatMap((kind) => (isMessageId(ids[kind]) ? [{ kind, text: quoting(ids[kind], language) }] : []));
}

/** Returns a sentence with the label that tells its kind. */
export function labelledSentence({ kind, text }: ClaimSentence, language: Language): string {
  return wordFor("claim", kind, language, { text });
}

function boundText(observation: JudgedObservation, language: Language): string {
  const { threshold, bound, baseline, baselineFigure, unit } = observation;
  const format = (value: number | undefined): string => (value === undefined ? "–" : roundFigure(value, unit));
  const params = {
    bound: format(bound ?? undefined),
    figure: format(baselineFigure?.value),
    baseline: baselineName(observation),
  };
  if (baseline === undefined) return params.bound;
  const { than } = threshold;
  if ("value" in than) return say(language, "bound-beside", params);
  return than.times === 1
    ? say(language, "bound-same", params)
    : say(language, "bound-times", { ...params, times: than.times });
}

function baselineName(observation: Observation): string {
  const baseline = baselineOf(observation);
  if (baseline === undefined) return "";
  return baseline.scenario === observation.scenario ? baseline.topology : `${baseline.topology} (${baseline.scenario})`;
}
