import type { Message } from "../../checkers/message.ts";
import type { Choice } from "../../evaluation/choice/choose.ts";
import type { Candidate, Judgement, Need } from "../../evaluation/choice/judge-needs.ts";
import { FACTOR_THAT_MATTERS } from "../../evaluation/figures/figures.ts";
import type { System } from "../../evaluation/system.ts";
import { roundValue } from "../format-figure.ts";
import { render, type Language } from "../messages/render.ts";

export function sayIn(language: Language): (id: string, params?: Message["params"]) => string {
  return (id, params = {}) => render({ id, params }, language);
}

/** Says which need a design misses or may miss, and by how much. */
export function reasonText({ need, is, figure, limit, failure }: Judgement, language: Language): string {
  const say = sayIn(language);
  const { value, unit, assumes } = figure;
  const params = {
    value: roundValue(value, unit, language),
    limit: roundValue(limit, unit, language),
    failure: say(`when-${failure ?? "machine"}`),
  };
  if (need === "writesBackWithin" && assumes !== undefined) return say(`choice-miss-${assumes}`, params);
  if (need !== "lost") return say(`choice-miss-${need}`, params);
  if (value === Infinity) return say("choice-miss-everything", params);
  if (value === 0) return say(failure === undefined ? "choice-miss-lost-promise" : "choice-unverified", params);
  const reason = say(unit === "ns" ? "choice-miss-lost-time" : "choice-miss-lost", params);
  return is === "unsure" ? say("choice-no-bound", { reason }) : reason;
}

/** Lists what a design achieves, by the figures that it was judged with. */
export function factsOf({ judgements, cost, readsFrom }: Candidate, language: Language): string[] {
  const say = sayIn(language);
  const fact = (need: Need): string[] =>
    judgements
      .filter((judgement) => judgement.need === need)
      .map(({ figure }) => say(`choice-fact-${need}`, { value: roundValue(figure.value, figure.unit) }));
  return [
    say("choice-fact-cost", { value: roundValue(cost.value, cost.unit) }),
    ...(["rate", "writeP99", "readP99", "writesBackWithin", "minutesAYear"] as const).flatMap(fact),
    ...(readsFrom === "replica" ? [say("choice-fact-replicas")] : []),
  ];
}

/** Says in one sentence which design to choose, and why it comes before the next one. */
export function recommendationText(choice: Choice, language: Language): string {
  const say = sayIn(language);
  const [first] = choice.fitting;
  if (first === undefined) return say("choice-none");
  return say("choice-choose", { design: first.topology.id, because: becauseText(choice, language) });
}

/** Says why the recommended design comes before the next one; "" if there is none. */
export function becauseText({ fitting: [first, ...others] }: Choice, language: Language): string {
  return first === undefined ? "" : sayIn(language)(`choice-because-${reasonFor(first, others)}`);
}

/**
 * Says in one sentence which design to choose, on what system, and for which needs.
 *
 * @param design what the reader knows the chosen design as
 */
export function overviewText(
  { fitting: [first] }: Choice,
  { machines, needs }: System,
  design: string,
  language: Language,
): string {
  const say = sayIn(language);
  const params = {
    where: say(machines.zones === 1 ? "where-one-zone" : "where-zones", {
      machines: machines.count,
      zones: machines.zones,
    }),
    loss: say(needs.lost + needs.lostTime === 0 ? "overview-no-loss" : "overview-some-loss"),
    rto: roundValue(needs.writesBackWithin, "ns"),
  };
  if (first === undefined) return say("overview-none", params);
  const sentence = say("overview-choose", { ...params, design });
  return usesLeases(first) ? say("overview-lease", { sentence }) : sentence;
}

function usesLeases({ topology }: Candidate): boolean {
  return topology.id.endsWith(":lease");
}

function reasonFor(first: Candidate, others: readonly Candidate[]): "only" | "cheapest" | "fastest" | "simplest" {
  if (others.length === 0) return "only";
  const rivals = others.filter(({ cost }) => cost.value <= FACTOR_THAT_MATTERS * first.cost.value);
  if (rivals.length === 0) return "cheapest";
  return rivals.every(({ latency }) => latency > FACTOR_THAT_MATTERS * first.latency) ? "fastest" : "simplest";
}

/** Lists what the reader must know before following a recommendation. */
export function caveatsOf({ fitting: [first], waived }: Choice, zones: number, language: Language): string[] {
  const say = sayIn(language);
  if (first === undefined) return [];
  const of = (needs: readonly Need[]): Judgement[] => first.judgements.filter(({ need }) => needs.includes(need));
  return [
    ...of(waived).map((judgement) =>
      say("choice-waived", { need: say(`choice-need-${judgement.need}`), reason: reasonText(judgement, language) }),
    ),
    ...first.judgements
      .filter(({ is }) => is === "unsure")
      .map((judgement) => say("choice-unsure", { reason: reasonText(judgement, language) })),
    ...(usesLeases(first) ? [say("choice-lease")] : []),
    ...(zones === 1 ? [say("choice-one-zone")] : []),
  ];
}
