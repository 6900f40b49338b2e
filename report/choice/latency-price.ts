/** Says what the chosen design costs in latency. */

import { isClearlyBetter, type Choice } from "../../evaluation/choice/choose.ts";
import { isGuarantee, judgementOf, missedBy, type Candidate } from "../../evaluation/choice/judgements.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";

type LatencyNeed = "writeP99" | "readP99";

/**
 * Names the latencies of the chosen design, each beside that of a clearly faster design if there is one. Returns "" if
 * no design fits, or if no latency was measured.
 */
export function latencyPriceText(choice: Choice, language: Language, nameOf = (id: string): string => id): string {
  const [chosen] = choice.fitting;
  if (chosen === undefined) return "";
  const timeOf = (candidate: Candidate, need: LatencyNeed): string =>
    roundValue(latencyOf(candidate, need), "ns", language);
  const sentences = (["writeP99", "readP99"] as const)
    .filter((need) => judgementOf(chosen, need) !== undefined)
    .map((need) => {
      const own = say(language, `latency-${need}`, { time: timeOf(chosen, need) });
      const faster = findFaster(choice, chosen, need);
      if (faster === undefined) return say(language, "latency-alone", { own });
      const id = missedBy(faster).length === 0 ? "latency-instead" : "latency-instead-of-unfit";
      return say(language, id, { own, time: timeOf(faster, need), design: nameOf(faster.topology.id) });
    });
  if (sentences.length === 0) return "";
  const { measuredLoad } = chosen;
  const origin =
    measuredLoad === undefined
      ? []
      : [say(language, "latency-other-load", { rate: measuredLoad.rate, reads: measuredLoad.reads })];
  return [...sentences, ...origin].join(language === "zh-CN" ? "" : " ");
}

/**
 * Returns the fastest of the clearly faster designs. A design that keeps the needed guarantees comes first, because
 * giving them up is the larger step.
 */
function findFaster({ fitting, others }: Choice, chosen: Candidate, need: LatencyNeed): Candidate | undefined {
  const openGuarantees = ({ judgements }: Candidate): number =>
    judgements.filter((each) => isGuarantee(each) && each.is !== "met").length;
  return [...fitting, ...others]
    .filter((each) => each.measuredLoad?.rate === chosen.measuredLoad?.rate)
    .filter((each) => isClearlyBetter(judgementOf(each, need)?.figure, judgementOf(chosen, need)?.figure))
    .sort((a, b) => openGuarantees(a) - openGuarantees(b) || latencyOf(a, need) - latencyOf(b, need))[0];
}

function latencyOf(candidate: Candidate, need: LatencyNeed): number {
  return judgementOf(candidate, need)?.figure.value ?? NaN;
}
