import { Fragment } from "preact";
import { findLargerStandardSystem } from "../../evaluation/choice/larger-standard-system.ts";
import { looserNeeds, untestedRemedies, withChanges } from "../../evaluation/choice/remedies.ts";
import { fullName } from "../../messages/design-names.ts";
import { ANSWER_PARTS, answerText } from "../../report/choice/answer.ts";
import { estimateText } from "../../report/choice/estimate.ts";
import { standardSystemText, untestedText } from "../../report/choice/recommendation.ts";
import { ownStandingText } from "../../report/choice/verdicts.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { BrokenWarning } from "./broken-warning.tsx";
import { Candidates } from "./candidates.tsx";
import { FormNotices } from "./form-notices.tsx";
import { HowToMeasure } from "./how-to-measure.tsx";
import { MissingRow } from "./missing-row.tsx";
import { changeText, NeedsForm } from "./needs-form.tsx";
import { currentSettings, settingsOn } from "./question.ts";
import { useChoice } from "./use-choice.ts";
import "./decision.css";

/** Answers which design to choose for the reader's needs, like `faultline compare --system`. */
export function NeedsScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const language = page.language.value;
  const { systems, system, measured, asked, known, own, choice } = useChoice(report);
  const nameOf = (id: string): string => fullName(id, language);
  const chosen = choice.fitting[0]?.topology.id;
  const answer = answerText(choice, language, nameOf);
  const { headline, details } = answer;
  const standard = findLargerStandardSystem(choice);
  const [untested] = untestedRemedies(choice, standard?.chosen.system);
  const isEstimated = asked.estimates !== undefined || choice.fitting[0]?.measuredLoad !== undefined;
  const remedies = [
    ...(untested === undefined ? [] : [untestedText(untested, nameOf(untested.design.id), language)]),
    ...looserNeeds(choice, asked, known).map(({ changes, design }) =>
      page.say("remedy-looser-needs", {
        changes: changes.map((change) => changeText(page, change)).join(page.say("list-semicolon")),
        design: nameOf(design.id),
      }),
    ),
  ];
  if (remedies.length === 0 && standard === undefined) remedies.push(page.say("remedy-not-found"));
  const settings = standard && settingsOn(standard.name, measured.system, currentSettings(page.settings));
  return (
    <article class="comparison">
      <h1>{page.say("needs-title")}</h1>
      <NeedsForm systems={systems} system={measured.system} />
      <FormNotices systems={systems} system={measured.system} />
      <section class="decision-answer" aria-live="polite">
        <h2>{choice.unmeasured.length === 0 ? headline : page.say("headline-so-far", { headline })}</h2>
        {chosen !== undefined && <BrokenWarning report={report} design={chosen} />}
        <dl>
          {ANSWER_PARTS.filter((part) => answer[part] !== undefined).map((part) => (
            <Fragment key={part}>
              <dt>{page.say(`answer-${part}`)}</dt>
              <dd class={`answer-${part}`}>{answer[part]}</dd>
            </Fragment>
          ))}
          {chosen === undefined && (
            <>
              <dt>{page.say("answer-remedy")}</dt>
              {standard && settings && (
                <dd class="answer-remedy">
                  {standardSystemText(standard, language, nameOf)}{" "}
                  <a href={formatRoute({ at: "needs", settings })}>{page.say("remedy-open-system")}</a>
                </dd>
              )}
              {remedies.map((sentence) => (
                <dd key={sentence} class="answer-remedy">
                  {sentence}
                </dd>
              ))}
            </>
          )}
        </dl>
        {own.map((design) => (
          <p key={design.id}>{ownStandingText(choice, design, language)}</p>
        ))}
        {asked.size === "burst" && <p>{page.say("designs-burst")}</p>}
        {isEstimated && <p class="decision-estimate">{estimateText(choice, language, nameOf)}</p>}
        {details.length > 0 && (
          <Fold name="answer" title={page.say("answer-more")}>
            {() => (
              <>
                {details.map((sentence) => (
                  <p key={sentence}>{sentence}</p>
                ))}
                <MissingRow design={chosen} />
              </>
            )}
          </Fold>
        )}
      </section>
      {(isEstimated || untested !== undefined) && (
        <HowToMeasure system={withChanges(asked.system, untested?.changes ?? [])} />
      )}
      <Candidates choice={choice} measurements={measured} />
      <a href={formatRoute({ at: "figures", settings: { system } })}>{page.say("needs-figures")}</a>
    </article>
  );
}
