import { useMemo } from "preact/hooks";
import type { FigureId } from "../../evaluation/figures/definitions.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { figuresCsv, figuresMarkdown } from "../../report/designs/copy-figures.ts";
import { bestIn, designRows, tablesOf, type DesignRow } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/format-figure.ts";
import { BEST, notesOf, systemText } from "../../report/designs/notes.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";

/** Shows the figures of designs on the same system, like `faultline compare`. */
export function FigureTables({ measurements }: { readonly measurements: Measurements }) {
  const page = usePage();
  const rows = useMemo(() => designRows(measurements), [measurements]);
  if (rows.length === 0) return null;
  const language = page.language.value;
  return (
    <section class="designs">
      <h2>{page.say("designs-title")}</h2>
      <p class="compare-note">{systemText(measurements.system, language)}</p>
      {tablesOf(rows).map(({ group, ids }) => (
        <FigureTable key={group} title={page.say(`figures-${group}`)} ids={ids} rows={rows} />
      ))}
      <ul class="compare-note designs-notes">
        {notesOf(rows, measurements, language).map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
      <p class="compare-copy">
        <CopyButton
          label={page.say("compare-copy-markdown")}
          text={() => figuresMarkdown(rows, measurements, language)}
        />
        <CopyButton label={page.say("compare-copy-csv")} text={() => figuresCsv(rows)} />
      </p>
    </section>
  );
}

/** Shows some figures of some designs, and marks the best of these. */
export function FigureTable({
  title,
  ids,
  rows,
  inWords = false,
}: {
  readonly title: string;
  readonly ids: readonly FigureId[];
  readonly rows: readonly DesignRow[];
  /** Whether columns have their full titles. The short ones rely on the title of their group. */
  readonly inWords?: boolean;
}) {
  const page = usePage();
  const columns = useMemo(() => ids.map((id) => ({ id, best: bestIn(id, rows) })), [rows]);
  return (
    <>
      <h3>{title}</h3>
      <div class="table-frame" tabIndex={0} role="region" aria-label={title}>
        <table class="compare-table designs-table">
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {ids.map((id) => (
                <th key={id} scope="col" title={page.say(`measured-${id}`)}>
                  {inWords ? page.say(`measured-${id}`) : page.say(`head-measured-${id}`).replace("|", "\n")}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.design}>
                <th scope="row">{row.design}</th>
                {columns.map(({ id, best }) => {
                  const { value, below } = cellText(row, id, page.language.value);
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
    </>
  );
}
