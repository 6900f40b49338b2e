import { GRADED_BY, GRADED_DESIGNS, gradesOf, type Grade } from "../../report/comparison/grades.ts";
import { measureTitle } from "../../report/describe-claim.ts";
import type { DocumentClaim } from "../../report/document/document-claims.ts";
import { roundFigure } from "../../report/document/round-figure.ts";
import { usePage } from "../shell/page.ts";
import "./grades-table.css";

/** Replaces the document's emoji by characters that every system font contains. */
const MARKS: Readonly<Record<Grade["mark"], string>> = { "✅": "✔", "⚠️": "△", "❌": "✘", "⭐": "★" };

/** Shows the document's comparison of the designs: each grade with its verdict and the figure that it rests on. */
export function GradesTable({ items }: { readonly items: readonly DocumentClaim[] }) {
  const page = usePage();
  const claims = new Map(items.map((item) => [item.claim.id, item]));
  const graded = items.filter(({ claim }) => claim.id.startsWith("T-") && claim.kind === undefined);
  const agreed = graded.filter(({ verdict }) => verdict === "confirmed").length;
  const title = page.say("grades-title", { agreed, checked: graded.length });
  return (
    <section class="grades">
      <h2>{title}</h2>
      <p class="hint">{page.say("grades-how", { section: page.say("section-table") })}</p>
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
                <th scope="row">{design}</th>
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
      {page.say("grades-document")} <span aria-hidden="true">{MARKS[grade.mark]}</span> {page.say(grade.word)}
    </span>
  );
}

function Verdict({ item }: { readonly item: DocumentClaim | undefined }) {
  const page = usePage();
  if (item === undefined) return null;
  const { claim, verdict } = item;
  const main = claim.observations.find(({ aside }) => aside !== true);
  return (
    <>
      <b class={`claim-${verdict}`}>{page.say(`verdict-${verdict}`)}</b>
      {main !== undefined && main.figure !== null && (
        <span class="figures">
          {measureTitle(main.measure, page.language.value)}: {roundFigure(main.figure.value, main.unit)}
        </span>
      )}
    </>
  );
}
