import { scenarioSummary } from "../../messages/catalogue.ts";
import { countUndecided, sumChecklist } from "../../report/hunt/checklist-result.ts";
import type { ChecklistCounts, ChecklistResult } from "../../report/hunt/checklist-result.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { usePage } from "../shell/page.ts";
import { Bar } from "./result-bar.tsx";
import "./hunt-checklist.css";

const COLUMNS = ["tried", "passed", "alone", "failed", "not-reached"] as const;
type Column = (typeof COLUMNS)[number];

/** Shows for each kind of item how far the hunt got. */
export function HuntChecklist({ checklist }: { readonly checklist: ChecklistResult }) {
  const page = usePage();
  const all = sumChecklist(checklist);
  const columns = COLUMNS.filter(
    (column) => (column !== "failed" || all.failed > 0) && (column !== "alone" || all.passedAlone !== undefined),
  );
  // A report of another version may have a kind that this one does not know.
  const describe = (kind: string): string =>
    scenarioSummary(kind, scenarios.get(kind)?.summary ?? "", page.language.value);
  return (
    <section class="hunt-checklist">
      <h2>{page.say("hunt-page-checklist")}</h2>
      <table>
        <thead>
          <tr>
            <th scope="col">{page.say("hunt-page-checklist-kind")}</th>
            {columns.map((column) => (
              <th key={column} scope="col">
                {page.say(`hunt-page-checklist-${column}`)}
              </th>
            ))}
            <td />
          </tr>
        </thead>
        <tbody>
          {checklist.kinds.map((counts) => (
            <tr key={counts.kind}>
              <th scope="row">
                <span>{counts.kind}</span> <small>{describe(counts.kind)}</small>
              </th>
              <Figures counts={counts} columns={columns} />
            </tr>
          ))}
        </tbody>
        <tfoot>
          <tr>
            <th scope="row">
              {page.say(checklist.isPartial ? "hunt-page-checklist-counted" : "hunt-page-checklist-all")}
            </th>
            <Figures counts={all} columns={columns} />
          </tr>
        </tfoot>
      </table>
      {checklist.isPartial && <p class="hint">{page.say("hunt-page-checklist-partial")}</p>}
      {countUndecided(all) > 0 && <p class="hint">{page.say("hunt-page-checklist-undecided")}</p>}
    </section>
  );
}

function Figures({ counts, columns }: { readonly counts: ChecklistCounts; readonly columns: readonly Column[] }) {
  const { tried, passed, passedAlone: alone = 0, failed, notReached } = counts;
  const figures = { tried, passed, alone, failed, "not-reached": notReached };
  const items = Math.max(1, tried + notReached);
  return (
    <>
      {columns.map((column) => (
        <td key={column} class="hunt-checklist-figure" data-column={column} data-empty={figures[column] === 0}>
          {figures[column]}
        </td>
      ))}
      <td aria-hidden="true">
        <span class="hunt-bar">
          <Bar kind="failed" share={failed / items} />
          <Bar kind="passed" share={passed / items} />
          <Bar kind="open" share={countUndecided(counts) / items} />
        </span>
      </td>
    </>
  );
}
