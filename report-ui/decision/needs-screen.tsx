import { looserNeeds, untestedRemedies, withChanges } from "../../evaluation/choice/remedies.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import { latencyPriceText } from "../../report/choice/latency-price.ts";
import {
  becauseText,
  caveatsOf,
  nextStepText,
  seedsBehind,
  untestedText,
  warningsOf,
} from "../../report/choice/recommendation.ts";
import { alternativeTexts, headlineOf, ownStandingText } from "../../report/choice/verdicts.ts";
import { fullName } from "../../messages/design-names.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { capitalise } from "../shell/data-words.tsx";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { BrokenWarning } from "./broken-warning.tsx";
import { Candidates } from "./candidates.tsx";
import { FormNotices } from "./form-notices.tsx";
import { HowToMeasure } from "./how-to-measure.tsx";
import { MissingRow } from "./missing-row.tsx";
import { changeText, NeedsForm } from "./needs-form.tsx";
import { useChoice } from "./use-choice.ts";
import "./decision.css";

/** Answers which design to choose for the reader's needs, like `faultline compare --system`. */
export function NeedsScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const { systems, system, measured, asked, known, own, choice } = useChoice(report);
  const nameOf = (id: string): string => fullName(id, language);
  const chosen = choice.fitting[0]?.topology.id;
  const headline = headlineOf(choice, language);
  const seeds = seedsBehind(choice);
  const [larger] = untestedRemedies(choice);
  const isEstimated = asked.measuredLoads !== undefined;
  const remedies = [
    ...(larger === undefined ? [] : [untestedText(larger, nameOf(larger.design.id), language)]),
    ...looserNeeds(choice, asked, known).map(({ changes, design }) =>
      page.say("remedy-looser-needs", {
        changes: changes.map((change) => changeText(page, change)).join(page.say("list-semicolon")),
        design: nameOf(design.id),
      }),
    ),
  ];
  const sentences = [
    capitalise(becauseText(choice, language, nameOf)),
    latencyPriceText(choice, language, nameOf),
    ...alternativeTexts(choice, language, nameOf),
    nextStepText(choice, language, nameOf),
    ...(chosen === undefined && remedies.length === 0 ? [page.say("remedy-not-found")] : remedies),
    ...own.map((design) => ownStandingText(choice, design, language)),
    ...warningsOf(choice, language, nameOf),
    asked.size === "burst" ? page.say("designs-burst") : "",
    seeds < MIN_SEEDS ? page.say("choice-sure-few", { seeds }) : "",
    ...caveatsOf(choice, language),
  ];
  return (
    <article class="comparison">
      <h1>{page.say("needs-title")}</h1>
      <NeedsForm systems={systems} system={measured.system} />
      <FormNotices systems={systems} system={measured.system} />
      <section class="decision-answer" aria-live="polite">
        <h2>{choice.unmeasured.length === 0 ? headline : page.say("headline-so-far", { headline })}</h2>
        {chosen !== undefined && <BrokenWarning report={report} design={chosen} />}
        {isEstimated && <p class="decision-estimate">{page.say("needs-estimated")}</p>}
        {sentences.map((sentence) => sentence !== "" && <p key={sentence}>{sentence}</p>)}
        <MissingRow design={chosen} />
      </section>
      {(isEstimated || larger !== undefined) && (
        <HowToMeasure system={withChanges(asked.system, larger?.changes ?? [])} />
      )}
      <Candidates choice={choice} measurements={measured} />
      <a href={formatRoute({ at: "figures", settings: { system } })}>{page.say("needs-figures")}</a>
    </article>
  );
}
