import { GRADED_BY, GRADED_DESIGNS, gradesOf, withPlainMarks, type Grade } from "../../report/comparison/grades.ts";
import { designName } from "../../report/designs/names.ts";
import type { DocumentClaim } from "../../report/document/document-claims.ts";
import { claimAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import "./grades-table.css";

/** Shows the document's comparison of the designs: each grade with its verdict, which leads to the claim. */
export function GradesTable({ items }: { readonly items: readonly DocumentClaim[] }) {
  const page = usePage();
  const claims = new Map(items.map((item) => [item.claim.id, item]));
  const graded = items.filter(({ claim }) => claim.id.startsWith("T-") && claim.kind === undefined);
  const agreed = graded.filter(({ verdict }) => verdict === "confirmed").length;
  const title = page.say("grades-title", { agreed, checked: graded.length });
  return (
    <section class="grades">
      <h3>{title}</h3>
      <p class="hint">{page.say("grades-how")}</p>
      <div class="table-frame" tabIndex={0} role="region" aria-label={title}>
        <table>
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {GRADED_BY.map((by) => (
                <th key={by} scope="col">
                  {page.say(`graded-${by}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {GRADED_DESIGNS.map((design) => (
              <tr key={design}>
                <th scope="row" class="design-label" data-design={design}>
                  {designName(design, page.language.value)}
                </th>
                {GRADED_BY.map((by) => (
                  <td key={by}>
                    <Document grade={gradesOf(design)?.[by]} />
                    <Verdict item={claims.get(`T-${design}-${by}`)} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Document({ grade }: { readonly grade: Grade | undefined }) {
  const page = usePage();
  if (grade === undefined) return null;
  return (
    <span class="grade">
      <span aria-hidden="true">{withPlainMarks(grade.mark)}</span> {page.say(grade.word)}
    </span>
  );
}

function Verdict({ item }: { readonly item: DocumentClaim | undefined }) {
  const page = usePage();
  if (item === undefined) return null;
  const { claim, verdict } = item;
  return (
    <a class={`claim-${verdict}`} href={claimAddress(claim.id)}>
      {page.say(`verdict-${verdict}`)}
    </a>
  );
}
