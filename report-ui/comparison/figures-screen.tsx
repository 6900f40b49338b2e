import { Fragment, type ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { FigureId } from "../../evaluation/figures/definitions.ts";
import type { System } from "../../evaluation/system.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import type { MessageId } from "../../messages/english.ts";
import type { MeasuredSystem } from "../../report/charts/latency.ts";
import { figuresCsv, figuresMarkdown } from "../../report/designs/copy-figures.ts";
import { FACT_GROUPS, factText, type FactId } from "../../report/designs/design-facts.ts";
import { bestIn, designRows, figureIn, tablesOf, type DesignRow } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/figure-text.ts";
import { BEST, methodOf, notesOf, systemText } from "../../report/designs/notes.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { Charts } from "../charts/charts.tsx";
import { SYSTEM_FILE } from "../decision/how-to-measure.tsx";
import { isInDollars } from "../decision/question.ts";
import { useChoice, usePicks } from "../decision/use-choice.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { Fold } from "../shell/fold.tsx";
import { usePage } from "../shell/page.ts";
import { DesignWords } from "../shell/topology-name.tsx";
import { FigureRuns } from "./figure-runs.tsx";

const OWN_SYSTEM = ["--template", "--system"].map((flag) => formatCommand("compare", flag, SYSTEM_FILE)).join("\n");

/** Shows the charts and, folded away below them, the tables of `faultline compare`. */
export function FiguresScreen({ report }: { readonly report: SuiteReport | undefined }) {
  const page = usePage();
  const { systems, system, measured: measurements, own } = useChoice(report);
  const source = { system, measurements };
  const picked = usePicks(measurements, own).map(({ chosen }) => chosen.topology.id);
  const { figure, design } = page.settings;
  return (
    <article class="comparison designs">
      <Charts entries={report?.entries ?? []} systems={systems} source={source} picked={picked} />
      <Fold name="figures" title={page.say("chart-fold-tables")} opensFor={figure && `${figure} ${design}`}>
        {() => <AllFigures {...source} />}
      </Fold>
      <Fold name="method" title={page.say("chart-fold-method")}>
        {() => (
          <>
            <ul class="compare-note designs-notes">
              {[...methodOf(measurements, page.language.value), page.say("chart-own-system")].map((note) => (
                <li key={note}>{note}</li>
              ))}
            </ul>
            <pre class="command" tabIndex={0}>
              {OWN_SYSTEM}
            </pre>
          </>
        )}
      </Fold>
    </article>
  );
}

function AllFigures({ system, measurements }: MeasuredSystem) {
  const page = usePage();
  const rows = useMemo(() => designRows(measurements), [measurements]);
  const language = page.language.value;
  const runsOf = (id: FigureId, design: string): ComponentChildren => {
    const topology = rows.find((row) => row.design === design)?.topology;
    return topology && <FigureRuns id={id} topology={topology} system={system} measurements={measurements} />;
  };
  return (
    <>
      <p class="compare-note">
        {systemText(
          measurements.system,
          language,
          rows.map(({ topology }) => topology),
        )}
        <span class="screen-only"> · {page.say("runs-how")}</span>
      </p>
      {tablesOf(rows).map(({ group, ids }) => (
        <FigureTable
          key={group}
          title={page.say(`figures-${group}`)}
          facts={{ ids: FACT_GROUPS[group], system: measurements.system }}
          ids={ids}
          rows={rows}
          runsOf={runsOf}
        />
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
    </>
  );
}

/** Shows some figures of some designs, and marks the best of these. */
function FigureTable({
  title,
  facts,
  ids,
  rows,
  runsOf,
}: {
  readonly title: string;
  /** The columns that stand before the figures. */
  readonly facts: { readonly ids: readonly FactId[]; readonly system: System };
  readonly ids: readonly FigureId[];
  readonly rows: readonly DesignRow[];
  /** Shows the runs of the figure that the address names. */
  readonly runsOf: (id: FigureId, design: string) => ComponentChildren;
}) {
  const page = usePage();
  const columns = useMemo(() => ids.map((id) => ({ id, best: bestIn(id, rows) })), [rows]);
  const heads = [...facts.ids, ...ids];
  const headOf = (id: FactId | FigureId): MessageId =>
    id === "monthly-cost" && isInDollars(facts.system) ? "needs-cost-dollars" : `head-measured-${id}`;
  const { figure, design } = page.settings;
  const asked = ids.find((id) => id === figure);
  return (
    <div class="figure-table">
      <h3>{title}</h3>
      <div class="table-frame" tabIndex={0} role="region" aria-label={title}>
        <table class="compare-table">
          <thead>
            <tr>
              <th scope="col">{page.say("column-mode")}</th>
              {heads.map((id) => (
                <th key={id} scope="col" title={page.say(`measured-${id}`)}>
                  {page.say(headOf(id)).replace("|", "\n")}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <Fragment key={row.design}>
                <tr>
                  <th scope="row">
                    <DesignWords topology={row.design} />
                  </th>
                  {facts.ids.map((id) => {
                    const { value, below } = factText(id, row.topology, facts.system, page.language.value);
                    return (
                      <td key={id}>
                        {value}
                        {below !== "" && <span class="interval">{below}</span>}
                      </td>
                    );
                  })}
                  {columns.map(({ id, best }) => {
                    const { value, below } = cellText(row, id, page.language.value);
                    const text = best.has(row.design) ? `${BEST}${value}` : value;
                    const isOpen = id === asked && row.design === design;
                    const toggle = (): void =>
                      page.set(
                        isOpen
                          ? { figure: undefined, design: undefined }
                          : { figure: id, design: row.design, mark: undefined },
                      );
                    return (
                      <td key={id} class={best.has(row.design) ? "best" : ""}>
                        {figureIn(row, id) === undefined ? (
                          text
                        ) : (
                          <button type="button" class="figure" aria-expanded={isOpen} onClick={toggle}>
                            {text}
                          </button>
                        )}
                        {below !== "" && <span class="interval">{below}</span>}
                      </td>
                    );
                  })}
                </tr>
                {asked !== undefined && row.design === design && (
                  <tr>
                    <td colSpan={heads.length + 1}>{runsOf(asked, design)}</td>
                  </tr>
                )}
              </Fragment>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}
