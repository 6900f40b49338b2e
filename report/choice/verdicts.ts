/** What the first screen says about each design. Every sentence follows from a choice. */

import type { Choice } from "../../evaluation/choice/choose.ts";
import { missedBy, type Candidate, type Judgement, type Need } from "../../evaluation/choice/judge-needs.ts";
import { compareFigures, FACTOR_THAT_MATTERS } from "../../evaluation/figures/figures.ts";
import { familyOf, type Family } from "../designs/family.ts";
import { roundValue } from "../format-figure.ts";
import { designName, modeName, shortName } from "../designs/names.ts";
import type { Language } from "../messages/render.ts";
import { reasonText, sayIn } from "./reason.ts";

/** The designs that replicate. The single node is only their yardstick. */
const REPLICATED = ["shared-disk", "wal-stream", "raft", "sharded"] as const satisfies readonly Family[];

export type Replicated = (typeof REPLICATED)[number];

/** How a design stands, judged by its mode that suits the needs best. */
export interface DesignVerdict {
  readonly family: Replicated;
  /** "unsure": it misses no need for certain, but may. */
  readonly standing: "chosen" | "fits" | "unsure" | "misses" | "unmeasured";
  readonly best: Candidate | undefined;
  readonly sentence: string;
}

export function verdictsOf(choice: Choice, language: Language): DesignVerdict[] {
  const say = sayIn(language);
  const [chosen] = choice.fitting;
  return REPLICATED.map((family): DesignVerdict => {
    const best = bestMode(choice, family);
    const verdict = (standing: DesignVerdict["standing"], ...sentences: string[]): DesignVerdict => ({
      family,
      standing,
      best,
      sentence: sentences.join(language === "zh-CN" ? "" : " "),
    });
    if (best === undefined) return verdict("unmeasured", say("card-no-figures"));
    const [missed] = missedBy(best);
    const mode = modeName(best.topology.id, language) ?? best.topology.id;
    if (missed !== undefined) {
      return verdict("misses", say(`card-misses-${family}`, { mode, reason: reasonText(missed, language) }));
    }
    const idea = say(`card-idea-${family}`, { mode });
    if (chosen === undefined || best === chosen) {
      return verdict("chosen", idea, say("card-achieves", { cost: roundValue(best.cost.value, "money") }));
    }
    const unsure = best.judgements.find(({ is }) => is === "unsure");
    return unsure === undefined
      ? verdict("fits", idea, ...differences(best, chosen, language))
      : verdict("unsure", say("card-may-miss", { reason: reasonText(unsure, language) }));
  });
}

/** Names the recommended design, and says what a failure costs with it. */
export function headlineOf({ fitting: [chosen] }: Choice, language: Language): string {
  const say = sayIn(language);
  if (chosen === undefined) return say("choice-none");
  const design = designName(chosen.topology.id, language);
  const [loss, rto] = [judgementOf(chosen, "lost"), judgementOf(chosen, "writesBackWithin")];
  if (loss === undefined || rto === undefined) return say("headline-plain", { design });
  const time = roundValue(rto.figure.value, "ns", language);
  const [one, other] = [
    ...(loss.figure.value > 0 ? [say("headline-loss")] : loss.is === "met" ? [] : [say("headline-loss-open")]),
    // Waiting for a person or a repair is no recovery to boast of.
    ...(rto.figure.assumes === undefined ? [] : [say("headline-outage", { time })]),
  ];
  if (one === undefined) return say("headline", { design, time });
  return say("headline-price", { design, price: other === undefined ? one : say("headline-both", { one, other }) });
}

/** Returns the mode of a design that fits best. Of those that miss equally many needs, it is the one with the least downtime. */
function bestMode({ fitting, others }: Choice, family: Family): Candidate | undefined {
  const downtime = (candidate: Candidate): number => judgementOf(candidate, "minutesAYear")?.figure.value ?? 0;
  const missing = [...others].sort((a, b) => missedBy(a).length - missedBy(b).length || downtime(a) - downtime(b));
  return [...fitting, ...missing].find(({ topology }) => familyOf(topology.id) === family);
}

/** Says what another design that fits would cost and gain, compared with the chosen one. */
function differences(other: Candidate, chosen: Candidate, language: Language): string[] {
  const say = sayIn(language);
  const than = shortName(chosen.topology.id, language);
  const times = (one: number, base: number): string => roundValue(one / base, "count");
  const exceeds = (one: number, base: number): boolean => base > 0 && one > FACTOR_THAT_MATTERS * base;
  const price = exceeds(other.cost.value, chosen.cost.value)
    ? say("card-dearer", { than, times: times(other.cost.value, chosen.cost.value) })
    : exceeds(other.latency, chosen.latency)
      ? say("card-slower", { than, times: times(other.latency, chosen.latency) })
      : say("card-no-gain", { than });
  const lead = (need: Need): readonly [own: number, theirs: number] | undefined => {
    const [own, theirs] = [judgementOf(other, need)?.figure, judgementOf(chosen, need)?.figure];
    if (own === undefined || theirs === undefined || theirs.value === 0) return undefined;
    // The longest outages may be those of different failures, and most have too few seeds for an interval.
    const isSooner = (): boolean =>
      exceeds(Math.min(...theirs.seeds.map(({ value }) => value)), Math.max(...own.seeds.map(({ value }) => value)));
    return (need === "rate" ? compareFigures(own, theirs).is === "better" : isSooner())
      ? [own.value, theirs.value]
      : undefined;
  };
  const [rate, outage] = [lead("rate"), lead("writesBackWithin")];
  if (outage !== undefined) {
    const [time = "", theirs = ""] = outage.map((value) => roundValue(value, "ns", language));
    return [price, say("card-recovers-sooner", { time, theirs })];
  }
  return rate === undefined ? [price] : [price, say("card-carries-more", { times: times(...rate) })];
}

function judgementOf({ judgements }: Candidate, need: Need): Judgement | undefined {
  return judgements.find((judgement) => judgement.need === need);
}
