import { useEffect, useMemo } from "preact/hooks";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { documentAnswers } from "../../report/document/answers.ts";
import { documentClaims, type DocumentClaim, type JudgedSection } from "../../report/document/document-claims.ts";
import { CONCLUSIONS } from "../../report/document/conclusions.ts";
import { judgePart } from "../../report/document/part-verdict.ts";
import { RECORDED_REPAIRS } from "../../report/document/recorded-variants.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { STANDINGS } from "../../scenarios/claims/judge-claim.ts";
import { RepairsTable } from "../comparison/needed-repairs.tsx";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";
import { ClaimItem } from "./claim-item.tsx";
import { ConclusionItem } from "./conclusion-item.tsx";
import { Placements } from "./placements.tsx";
import "./document-screen.css";

/** Answers the questions of the evaluated document, judges its parts in their own order, and draws conclusions. */
export function DocumentScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const sections = useMemo(() => documentClaims(report ?? { claims: [] }), [report]);
  const language = page.language.value;
  const answers = useMemo(() => documentAnswers(comparedBy(report ?? {}), language), [report, language]);
  const { section, claim } = page.settings;
  useEffect(() => {
    document.querySelector(".claim.asked, .asked-part")?.scrollIntoView();
  }, [section, claim]);
  const all = sections.flatMap(({ items }) => items);
  const count = (wanted: string): number => all.filter((item) => item.verdict === wanted).length;
  const measurable = all.length - count("assumptions") - count("judgement");
  const judged = all.filter((item) => item.judged).length;
  const isAsked = (item: DocumentClaim): boolean => item.claim.id === claim;
  return (
    <article class="document">
      <h1>{page.say("document-title")}</h1>
      <p class="lead">{page.say("document-about", { confirmed: count("confirmed"), all: measurable })}</p>
      {answers.map(({ id, question, answer }) => (
        <section key={id} class="document-answer">
          <h2>{question}</h2>
          <p>{answer}</p>
          {id === "shared-storage" && <RepairsTable needed={RECORDED_REPAIRS} />}
        </section>
      ))}
      <Placements />
      <h2>{page.say("review-all-claims")}</h2>
      <p class="hint">{page.say(judged === 0 ? "document-not-judged" : "document-judged", { judged })}</p>
      {sections.map(({ id, items }) => (
        <section key={id} class={id === section ? "document-part asked-part" : "document-part"} data-section={id}>
          <Fold
            name="part"
            title={<PartTitle id={id} items={items} />}
            opensFor={id === section || items.some(isAsked) ? [section, claim].join() : undefined}
          >
            {() => (
              <ul>
                {items.map((item) => (
                  <ClaimItem key={item.claim.id} item={item} asked={isAsked(item)} sourced={judged > 0} />
                ))}
              </ul>
            )}
          </Fold>
        </section>
      ))}
      <h2>{page.say("review-heading")}</h2>
      {CONCLUSIONS.map((conclusion, place) => (
        <ConclusionItem key={conclusion.id} conclusion={conclusion} number={place + 1} all={all} />
      ))}
    </article>
  );
}

/** Names a part of the document, counts the verdicts of its claims, and sums them up. */
function PartTitle({ id, items }: Pick<JudgedSection, "id" | "items">) {
  const page = usePage();
  const sentence = judgePart({ id, items });
  return (
    <>
      <b>{page.say(`section-${id}`)}</b>
      <span class="document-verdicts">
        {STANDINGS.map((verdict) => {
          const { length } = items.filter((item) => item.verdict === verdict);
          return (
            length > 0 && (
              <span key={verdict} class={`claim-${verdict}`}>
                {page.say("overview-labelled", { label: page.say(`verdict-${verdict}`), text: length })}{" "}
              </span>
            )
          );
        })}
      </span>
      {sentence && <span class="part-verdict">{page.words(sentence)}</span>}
    </>
  );
}
