import { useEffect, useMemo } from "preact/hooks";
import { isAmiss } from "../../report/document/claim-lead.ts";
import { documentClaims, type DocumentClaim } from "../../report/document/document-claims.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { STANDINGS } from "../../scenarios/claims/judge-claim.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { ClaimItem } from "./claim-item.tsx";
import "./document-screen.css";

/** Shows the claims of the evaluated document that do not hold as they stand, or those that the address asks for. */
export function DocumentScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const sections = useMemo(() => documentClaims(report ?? { claims: [] }), [report]);
  const { section, verdict, claim } = page.settings;
  useEffect(() => {
    document.getElementById(claim === undefined ? `section-${section}` : `claim-${claim}`)?.scrollIntoView();
  }, [section, claim]);
  const all = sections.flatMap(({ items }) => items);
  const count = (wanted: string): number => all.filter((item) => item.verdict === wanted).length;
  const measurable = all.length - count("assumptions") - count("judgement");
  const judged = all.filter((item) => item.judged).length;
  const isShown = (item: DocumentClaim, within: string): boolean =>
    item.claim.id === claim || (verdict === undefined ? isAmiss(item) || within === section : item.verdict === verdict);
  const shown = sections
    .map(({ id, items }) => ({ id, items: items.filter((item) => isShown(item, id)) }))
    .filter(({ items }) => items.length > 0);
  return (
    <article class="document">
      <h1>{page.say("document-title", { confirmed: count("confirmed"), all: measurable })}</h1>
      <p class="lead">{page.say("document-about")}</p>
      <nav class="links" aria-label={page.say("matrix-show")}>
        <a href="#document" aria-current={verdict === undefined}>
          {page.say("document-amiss")}
        </a>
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
      {shown.map(({ id, items }) => (
        <section key={id} id={`section-${id}`}>
          <h2>{page.say(`section-${id}`)}</h2>
          <ul>
            {items.map((item) => (
              <ClaimItem key={item.claim.id} item={item} sourced={judged > 0} />
            ))}
          </ul>
        </section>
      ))}
      <p class="hint">{page.say(judged === 0 ? "document-not-judged" : "document-judged", { judged })}</p>
    </article>
  );
}
