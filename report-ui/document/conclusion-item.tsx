import type { DocumentClaim } from "../../report/document/document-claims.ts";
import { CONCLUSION_PARTS, type Conclusion } from "../../report/document/conclusions.ts";
import { claimAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";

interface Props {
  readonly conclusion: Conclusion;
  readonly number: number;
  /** All claims of the document. */
  readonly all: readonly DocumentClaim[];
}

/** Shows a conclusion: the document's statement, its correction, a run to watch, and the claims behind it. */
export function ConclusionItem({ conclusion: { id, claims, run, shows }, number, all }: Props) {
  const page = usePage();
  const quoted = all.find(({ claim }) => claim.id === claims[0]);
  return (
    <section class="conclusion">
      <h3>
        {number}. <WithCode text={page.say(`review-title-${id}`)} />
      </h3>
      <dl>
        {CONCLUSION_PARTS.map((part) => (
          <div key={part} class={`is-${part}`}>
            <dt>{page.say(`review-label-${part}`)}</dt>
            <dd>
              <WithCode text={page.say(`review-${part}-${id}`)} />{" "}
              {part === "statement" && <q lang="zh-CN">{quoted?.claim.words}</q>}
              {part === "run" && (
                <SeedLink of={run} finding={shows}>
                  <span aria-hidden="true">▶</span> {page.say("review-watch")}
                </SeedLink>
              )}
            </dd>
          </div>
        ))}
      </dl>
      <p class="links">
        {page.say("review-claims")}
        {claims.map((claim) => (
          <a key={claim} href={claimAddress(claim)}>
            {claim}
          </a>
        ))}
      </p>
    </section>
  );
}

function WithCode({ text }: { readonly text: string }) {
  return <>{text.split("`").map((piece, place) => (place % 2 === 0 ? piece : <code key={place}>{piece}</code>))}</>;
}
