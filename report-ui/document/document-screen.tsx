import { useEffect, useMemo } from "preact/hooks";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { documentAnswers } from "../../report/document/answers.ts";
import { documentClaims, type DocumentClaim } from "../../report/document/document-claims.ts";
import { CONCLUSIONS } from "../../report/document/conclusions.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { STANDINGS } from "../../scenarios/claims/judge-claim.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { ClaimItem } from "./claim-item.tsx";
import { ConclusionItem } from "./conclusion-item.tsx";
import "./document-screen.css";

/** Answers the questions of the evaluated document, and shows the conclusions and the claims that the address names. */
export function DocumentScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const sections = useMemo(() => documentClaims(report ?? { claims: [] }), [report]);
  const language = page.language.value;
  const answers = useMemo(() => documentAnswers(comparedBy(report ?? {}), language), [report, language]);
  const { section, verdict, claim } = page.settings;
  useEffect(() => {
    if (claim !== undefined) document.querySelector(".claim.asked")?.scrollIntoView();
    else if ((section ?? verdict) !== undefined) document.querySelector(".all-claims")?.scrollIntoView();
  }, [section, verdict, claim]);
  const all = sections.flatMap(({ items }) => items);
  const count = (wanted: string): number => all.filter((item) => item.verdict === wanted).length;
  const measurable = all.length - count("assumptions") - count("judgement");
  const judged = all.filter((item) => item.judged).length;
  const isOfConclusion = CONCLUSIONS.some(({ claims }) => claims.includes(claim ?? ""));
  const isListed = (item: DocumentClaim, within: string): boolean =>
    (item.claim.id === claim && !isOfConclusion) ||
    (verdict === undefined ? within === section : item.verdict === verdict);
  const listed = sections
    .map(({ id, items }) => ({ id, items: items.filter((item) => isListed(item, id)) }))
    .filter(({ items }) => items.length > 0);
  return (
    <article class="document">
      <h1>{page.say("document-title")}</h1>
      <p class="lead">{page.say("document-about", { confirmed: count("confirmed"), all: measurable })}</p>
      {answers.map(({ id, question, answer }) => (
        <section key={id} class="document-answer">
          <h2>{question}</h2>
          <p>{answer}</p>
        </section>
      ))}
      <h2>{page.say("review-heading")}</h2>
      <p class="hint">{page.say(judged === 0 ? "document-not-judged" : "document-judged", { judged })}</p>
      {CONCLUSIONS.map((conclusion, place) => (
        <ConclusionItem key={conclusion.id} conclusion={conclusion} number={place + 1} all={all} asked={claim} />
      ))}
      <section class="all-claims">
        <h2>{page.say("review-all-claims", { all: all.length })}</h2>
        <nav class="links" aria-label={page.say("matrix-show")}>
          {STANDINGS.filter((each) => count(each) > 0).map((each) => (
            <a
              key={each}
              href={formatRoute({ at: "document", settings: { verdict: each } })}
              aria-current={each === verdict}
            >
              {page.say(`verdict-${each}`)} ({count(each)})
            </a>
          ))}
        </nav>
        {listed.map(({ id, items }) => (
          <section key={id}>
            <h2>{page.say(`section-${id}`)}</h2>
            <ul>
              {items.map((item) => (
                <ClaimItem key={item.claim.id} item={item} sourced={judged > 0} />
              ))}
            </ul>
          </section>
        ))}
      </section>
    </article>
  );
}
