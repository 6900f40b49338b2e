/** Answers the two questions of the evaluated document that ask for a choice. */

import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { missedBy } from "../../evaluation/choice/judgements.ts";
import { sharesStorage } from "../../evaluation/deployment.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { SECOND } from "../../host/time.ts";
import { designName, fullName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { conditionalPicks, lossText, outageText, withNeeds, type ConditionalPick } from "../choice/picks.ts";
import { reasonText } from "../choice/reason.ts";

export interface DocumentAnswer {
  readonly id: "first-step" | "shared-storage";
  readonly question: string;
  readonly answer: string;
}

/** The mode that the document advises to build first. */
const FIRST_STEP = "wal-stream:async";

export function documentAnswers(measurements: Measurements, language: Language): DocumentAnswer[] {
  const picks = conditionalPicks(measurements);
  const [manual, automatic] = (["manual", "automatic"] as const).map((id) => picks.find((pick) => pick.id === id));
  const answers = [
    ["first-step", firstStepText(manual, automatic, language)],
    ["shared-storage", sharedStorageText(automatic, language)],
  ] as const;
  return answers.map(([id, sentences]) => ({
    id,
    question: say(language, `answer-question-${id}`),
    answer: sentences.join(language === "zh-CN" ? "" : " ") || say(language, "choice-none"),
  }));
}

function firstStepText(
  manual: ConditionalPick | undefined,
  automatic: ConditionalPick | undefined,
  language: Language,
): string[] {
  const [first, second] = [manual, automatic].flatMap((pick) => pick ?? []);
  if (first === undefined) return [];
  const nameOf = ({ chosen }: ConditionalPick): string => fullName(chosen.topology.id, language);
  const advised = first.choice.others.find(({ topology }) => topology.id === FIRST_STEP);
  const choice =
    second === undefined
      ? say(language, "headline-plain", { design: nameOf(first) })
      : say(language, "answer-either", { manual: nameOf(first), automatic: nameOf(second) });
  const warnings = advised?.guarantees.durability === "loses-tail" ? [say(language, "answer-loses-tail")] : [];
  return [choice, ...warnings];
}

/** Chooses among the designs on shared storage, with the needs of an automatic failover but with slower writes. */
function sharedStorageText(automatic: ConditionalPick | undefined, language: Language): string[] {
  if (automatic === undefined) return [];
  const measurements = withNeeds(automatic.measurements, { writeP99: SECOND });
  const designs = MAIN_DESIGNS.filter((topology) => sharesStorage(topology, measurements.system));
  const { fitting, others } = chooseDesign(designs, measurements);
  const latencyOf = (topology: Topology): string => {
    const figure = figureOf("write-under-load", topology, measurements);
    return figure === undefined ? say(language, "measured-untested") : roundValue(figure.value, "ns", language);
  };
  const advice = fitting.slice(0, 1).map((chosen) =>
    say(language, "answer-shared", {
      design: fullName(chosen.topology.id, language),
      loss: lossText(chosen, language),
      outage: outageText(chosen, measurements, language),
      latency: latencyOf(chosen.topology),
      other: designName(automatic.chosen.topology.id, language),
      otherLatency: latencyOf(automatic.chosen.topology),
    }),
  );
  const rejected = others.flatMap((candidate) =>
    missedBy(candidate)
      .slice(0, 1)
      .map((missed) =>
        say(language, "answer-rejected", {
          design: designName(candidate.topology.id, language),
          reason: reasonText(missed, language),
        }),
      ),
  );
  return [...advice, ...rejected];
}
