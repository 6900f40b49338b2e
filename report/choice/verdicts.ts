/** Describes the recommended design, and how a user's design ranks against it. All text is derived from a `Choice`. */

import { summarizeExhausted } from "../designs/budget-notes.ts";
import { isClearlyBetter, type Choice } from "../../evaluation/choice/choose.ts";
import { effortStepOf } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, missedBy, type Candidate } from "../../evaluation/choice/judgements.ts";
import { settingText } from "../designs/figure-text.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { designName, fullName } from "../../messages/design-names.ts";
import { say, type Language } from "../../messages/render.ts";
import { familyOf, isOwnDesign, type Family } from "../../topologies/family.ts";
import type { OwnDesign } from "./own-designs.ts";
import { reasonText } from "./reason.ts";
import { dependenceOf, gainsOf } from "./recommendation.ts";

/** Says how a user's design stands in a choice. */
export function ownStandingText(choice: Choice, design: OwnDesign, language: Language): string {
  const missing = design.exhausted === undefined ? [] : [summarizeExhausted(design.exhausted, language)];
  const sentence = [...standingOf(choice, design, language), ...missing].join(language === "zh-CN" ? "" : " ");
  return say(language, "own-standing", { design: design.id, sentence });
}

function standingOf(choice: Choice, { id, is }: OwnDesign, language: Language): string[] {
  if (is === "broken" || is === "untested") return [say(language, `standing-${is}`)];
  if (choice.tooLarge.some((topology) => topology.id === id))
    return [say(language, "standing-misses", { reason: say(language, "standing-too-large") })];
  const own = [...choice.fitting, ...choice.others].find(({ topology }) => topology.id === id);
  if (own === undefined) return [say(language, "standing-no-figures")];
  const [[chosen], [missed], [unsure]] = [choice.fitting, missedBy(own), doubtsOf(own)];
  if (missed !== undefined) return [say(language, "standing-misses", { reason: reasonText(missed, language) })];
  if (unsure !== undefined) return [say(language, "standing-may-miss", { reason: reasonText(unsure, language) })];
  if (chosen === undefined || own === chosen)
    return [say(language, "standing-kept"), say(language, "standing-achieves")];
  return [say(language, "standing-kept"), ...differences(own, chosen, choice, language)];
}

/** Names the recommended design and its mode, and says what a failure costs with it. */
export function headlineOf(choice: Choice, language: Language): string {
  const [chosen] = choice.fitting;
  if (chosen === undefined) return say(language, "choice-none");
  const design = fullName(chosen.topology.id, language);
  const constant = dependenceOf(choice, language);
  const sentence = promiseOf(chosen, design, language);
  return constant === undefined
    ? sentence
    : sentence + (language === "zh-CN" ? "。" : " ") + say(language, "headline-depends", { constant });
}

function promiseOf(chosen: Candidate, design: string, language: Language): string {
  const [loss, rto] = [judgementOf(chosen, "lost"), judgementOf(chosen, "writesBackWithin")];
  if (loss === undefined || rto === undefined) return say(language, "headline-plain", { design });
  const time = roundValue(rto.figure.value, "ns", language);
  const [one, other] = [
    ...(loss.figure.value > 0
      ? [say(language, "headline-loss")]
      : loss.is === "met"
        ? []
        : [say(language, "headline-loss-open")]),
    // If recovery has to wait for an operator or a repair, the headline lists the outage as a drawback.
    ...(rto.figure.assumes === undefined ? [] : [say(language, `headline-outage-${rto.figure.assumes}`, { time })]),
  ];
  if (one !== undefined) {
    return say(language, "headline-price", {
      design,
      price: other === undefined ? one : say(language, "headline-both", { one, other }),
    });
  }
  const cause = settingText(rto.figure, language);
  return say(language, "headline", {
    design,
    time,
    setting: cause === undefined ? "" : say(language, "choice-setting", { setting: cause }),
  });
}

/**
 * Says why the chosen design is preferred to each other family of designs that meets the needs with the same effort.
 * The simpler designs and the next step have sentences of their own.
 */
export function alternativeTexts(choice: Choice, language: Language, nameOf = (id: string): string => id): string[] {
  const { fitting, standings, system } = choice;
  const [chosen] = fitting;
  if (chosen === undefined) return [];
  const equals = fitting.filter(
    ({ topology }) =>
      !isOwnDesign(topology.id) && effortStepOf(topology, system) === effortStepOf(chosen.topology, system),
  );
  const familyIn = ({ topology }: Candidate): Family => familyOf(topology.id);
  return equals
    .filter((each) => each !== chosen && each === equals.find((other) => familyIn(other) === familyIn(each)))
    .filter((each) => standings.find(({ candidate }) => candidate === each)?.flaws.length === 0)
    .map((other) =>
      [
        say(language, "standing-also", { design: nameOf(other.topology.id) }),
        ...differences(other, chosen, choice, language),
      ].join(language === "zh-CN" ? "" : " "),
    );
}

/** Says why another design that meets the needs ranks below the chosen design, and which advantages it has. */
function differences(other: Candidate, chosen: Candidate, { system }: Choice, language: Language): string[] {
  const than = designName(chosen.topology.id, language);
  const isSameStep = effortStepOf(other.topology, system) === effortStepOf(chosen.topology, system);
  const addsClocks = other.guarantees.assumesClocks && !chosen.guarantees.assumesClocks;
  const times = roundValue(other.cost.value / chosen.cost.value, "count");
  const [own, theirs] = [other, chosen].map((each) => judgementOf(each, "writeP99")?.figure);
  const slower = own &&
    theirs &&
    isClearlyBetter(theirs, own) && {
      own: roundValue(own.value, "ns", language),
      theirs: roundValue(theirs.value, "ns", language),
    };
  const gains = gainsOf(other, chosen, language).join(say(language, "list-comma"));
  return [
    say(language, `standing-behind-${isSameStep ? (addsClocks ? "assumptions" : "tie") : "step"}`, { than }),
    ...(isClearlyBetter(chosen.cost, other.cost) ? [say(language, "standing-dearer", { than, times })] : []),
    ...(slower ? [say(language, "standing-slower", { than, ...slower })] : []),
    ...(gains === "" ? [] : [say(language, "standing-gains", { gains })]),
  ];
}
