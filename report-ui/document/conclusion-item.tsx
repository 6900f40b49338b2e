import type { DocumentClaim } from "../../report/document/document-claims.ts";
import { CONCLUSION_PARTS, type Conclusion } from "../../report/document/conclusions.ts";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { ClaimItem } from "./claim-item.tsx";

interface Props {
  readonly conclusion: Conclusion;
  readonly number: number;
  /** All claims of the document. */
  readonly all: readonly DocumentClaim[];
  /** The claim to unfold, if it belongs to this conclusion. */
  readonly asked: string | undefined;
}

/** Shows a conclusion: the document's statement, its correction, a run to watch, and on request the claims behind it. */
export function ConclusionItem({ conclusion: { id, claims, run, shows }, number, all, asked }: Props) {
  const page = usePage();
  const items = claims.flatMap((name) => all.filter(({ claim }) => claim.id === name));
  const sourced = all.some(({ judged }) => judged);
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
              {part === "statement" && <q lang="zh-CN">{items[0]?.claim.words}</q>}
              {part === "run" && (
                <SeedLink of={run} finding={shows}>
                  <span aria-hidden="true">▶</span> {page.say("review-watch")}
                </SeedLink>
              )}
            </dd>
          </div>
        ))}
      </dl>
      <Fold
        name="claims"
        title={`${page.say("review-claims")} (${items.length})`}
        opensFor={claims.find((name) => name === asked)}
      >
        {() => (
          <ul>
            {items.map((item) => (
              <ClaimItem key={item.claim.id} item={item} sourced={sourced} />
            ))}
          </ul>
        )}
      </Fold>
    </section>
  );
}

function WithCode({ text }: { readonly text: string }) {
  return <>{text.split("`").map((piece, place) => (place % 2 === 0 ? piece : <code key={place}>{piece}</code>))}</>;
}
