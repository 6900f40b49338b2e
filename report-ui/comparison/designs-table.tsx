import { useMemo } from "preact/hooks";
import { FIGURE_IDS } from "../../evaluation/figures/definitions.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { bestIn, designRows, figureIn } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/format-figure.ts";
import { BEST, notesOf } from "../../report/designs/notes.ts";
import { usePage } from "../shell/page.ts";
import { TopologyName } from "../shell/topology-name.tsx";

/** Shows the figures of designs on the same system, each with its interval. */
export function DesignsTable({ measurements }: { readonly measurements: Measurements }) {
  const page = usePage();
  const rows = useMemo(() => designRows(measurements), [measurements]);
  const columns = useMemo(
    () =>
      FIGURE_IDS.filter((id) => rows.some((row) => figureIn(row, id) !== undefined)).map((id) => ({
        id,
        best: bestIn(id, rows),
      })),
    [rows],
  );
  if (rows.length === 0) return null;
  const language = page.language.value;
  return (
    <section class="designs">
      <h2>{page.say("designs-title")}</h2>
      <div class="table-frame" tabIndex={0} role="region" aria-label={page.say("designs-title")}>
        <table class="compare-table designs-table">
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {columns.map(({ id }) => (
                <th key={id} scope="col">
                  {page.say(`measured-${id}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.design}>
                <th scope="row">
                  <TopologyName topology={row.design} />
                </th>
                {columns.map(({ id, best }) => {
                  const { value, below } = cellText(row, id, language);
                  return (
                    <td key={id} class={best.has(row.design) ? "best" : ""}>
                      {best.has(row.design) ? `${BEST}${value}` : value}
                      {below !== "" && <span class="interval">{below}</span>}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <ul class="compare-note designs-notes">
        {notesOf(rows, measurements, language).map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
    </section>
  );
}
