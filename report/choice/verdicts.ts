/** Says how a user's design, or another that fits, ranks against the chosen one. All text is derived from a `Choice`. */

import { summarizeExhausted } from "../designs/budget-notes.ts";
import { isClearlyBetter, type Choice } from "../../evaluation/choice/choose.ts";
import { effortStepOf } from "../../evaluation/choice/guarantees.ts";
import { doubtsOf, judgementOf, missedBy, type Candidate } from "../../evaluation/choice/judgements.ts";
import { copiesWitnesses } from "../../evaluation/choice/sites/arrangement.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { designName } from "../../messages/design-names.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import { familyOf, type Family } from "../../topologies/families.ts";
import type { OwnDesign } from "./own-designs.ts";
import { reasonText } from "./reason.ts";
import { gainsOf } from "./recommendation.ts";

/** Says how a user's design stands in a choice. */
export function ownStandingText(choice: Choice, design: OwnDesign, language: Language): string {
  const missing = design.exhausted === undefined ? [] : [summarizeExhausted(design.exhausted, language)];
  const sentence = [...standingOf(choice, design, language), ...missing].join(language === "zh-CN" ? "" : " ");
  return say(language, "own-standing", { design: design.id, sentence });
}

function standingOf(choice: Choice, { id, is }: OwnDesign, language: Language): string[] {
  if (is === "broken" || is === "untested" || is === "real") return [say(language, `standing-${is}`)];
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
      !isOwnOrVariant(topology.id) && effortStepOf(topology, system) === effortStepOf(chosen.topology, system),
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
  const addsCopies = copiesWitnesses(other.topology, system) && !copiesWitnesses(chosen.topology, system);
  const tie = other.guarantees.assumesClocks && !chosen.guarantees.assumesClocks ? "assumptions" : "tie";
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
    say(language, `standing-behind-${isSameStep ? (addsCopies ? "witness" : tie) : "step"}`, { than }),
    ...(isClearlyBetter(chosen.cost, other.cost) ? [say(language, "standing-dearer", { than, times })] : []),
    ...(slower ? [say(language, "standing-slower", { than, ...slower })] : []),
    ...(gains === "" ? [] : [say(language, "standing-gains", { gains })]),
  ];
}
