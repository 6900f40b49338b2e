import type { Signal } from "@preact/signals";
import { COLUMNS, type ColumnId } from "../../report/comparison/columns.ts";
import type { Cell, ComparedMode, Comparison } from "../../report/comparison/compare.ts";
import { brokenText } from "../../report/comparison/hunts.ts";
import { formatCell, unitOfColumn } from "../../report/comparison/format-cell.ts";
import { designOf } from "../../report/comparison/grades.ts";
import type { MessageId } from "../../report/messages/english.ts";
import { faultName } from "../../report/messages/render.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { TopologyName } from "../shell/topology-name.tsx";
import { CellPanel } from "./cell-panel.tsx";
import { formatSorting, readSorting, sortModes, type Sorting, type SortKey } from "./sort-modes.ts";

/** The column that the chart shows, and the mode whose figure is explained below its row, if any. */
export interface ChosenCell {
  readonly column: ColumnId;
  readonly topology: string | undefined;
}

/** The number of columns with other contents than a figure. */
const OTHER_COLUMNS = 3;

/** The runs of a scenario, with a row for each mode. A click on a column's head sorts by it. */
export function ScenarioTable({
  comparison: { scenario, modes },
  chosen,
}: {
  readonly comparison: Comparison;
  readonly chosen: Signal<ChosenCell>;
}) {
  const page = usePage();
  const sorting = readSorting(page.settings["sort"]);
  const sorted = sortModes(modes, sorting);
  const grouped = sorting.by === "mode";
  return (
    <div
      class="table-frame compare-frame"
      tabIndex={0}
      role="region"
      aria-label={page.say("scenario-title", { scenario })}
    >
      <table class="compare-table">
        <thead>
          <tr>
            <Head sorting={sorting} by="mode" title="column-mode" />
            <Head sorting={sorting} by="consistency" title="column-consistency" define="define-consistency" />
            <Head sorting={sorting} by="exposure" title="column-exposure" define="define-exposure" />
            {COLUMNS.map(({ id }) => (
              <Head
                key={id}
                sorting={sorting}
                by={id}
                title={`column-${id}`}
                define={`define-${id}`}
                unit={unitOfColumn(id)}
                charted={chosen.value.column === id}
                onSort={() => (chosen.value = { column: id, topology: undefined })}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {sorted.map((mode, place) => {
            const first = designOf(sorted[place - 1]?.topology ?? "") !== designOf(mode.topology);
            return (
              <Row
                key={mode.topology}
                mode={mode}
                scenario={scenario}
                chosen={chosen}
                divided={grouped && first && place > 0}
              />
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

function Head({
  sorting,
  by,
  title,
  define,
  unit = "",
  charted = false,
  onSort,
}: {
  readonly sorting: Sorting;
  readonly by: SortKey;
  readonly title: MessageId;
  readonly define?: MessageId;
  readonly unit?: string;
  readonly charted?: boolean;
  readonly onSort?: () => void;
}) {
  const page = usePage();
  const { by: now, descending } = sorting;
  const active = now === by;
  const turn = (): void => {
    page.set({ sort: formatSorting({ by, descending: active && !descending }) });
    onSort?.();
  };
  return (
    <th
      scope="col"
      class={charted ? "charted" : ""}
      aria-sort={active ? (descending ? "descending" : "ascending") : undefined}
      title={define === undefined ? undefined : page.say(define)}
    >
      <button type="button" onClick={turn}>
        {page.say(title)}
        {unit !== "" && <span class="unit">{unit}</span>}
        <span class="sort-sign" aria-hidden="true">
          {active ? (descending ? "▾" : "▴") : ""}
        </span>
      </button>
    </th>
  );
}

function Row({
  mode,
  scenario,
  chosen,
  divided,
}: {
  readonly mode: ComparedMode;
  readonly scenario: string;
  readonly chosen: Signal<ChosenCell>;
  readonly divided: boolean;
}) {
  const { topology, cells } = mode;
  const explained = chosen.value.topology === topology;
  return (
    <>
      <tr class={divided ? "divided" : ""}>
        <th scope="row">
          <TopologyName topology={topology} />
        </th>
        <td class="words">
          <Consistency mode={mode} scenario={scenario} />
        </td>
        <td>
          <Faced mode={mode} />
        </td>
        {cells.map((cell) => (
          <Figure key={cell.column.id} topology={topology} cell={cell} chosen={chosen} />
        ))}
      </tr>
      {explained && (
        <tr class="explained">
          <td colSpan={OTHER_COLUMNS + COLUMNS.length}>
            <CellPanel
              scenario={scenario}
              mode={mode}
              column={chosen.value.column}
              onClose={() => (chosen.value = { ...chosen.peek(), topology: undefined })}
            />
          </td>
        </tr>
      )}
    </>
  );
}

/** Shows the kept promise, or what was violated, with a link to the smallest seed that shows it. */
function Consistency({ mode, scenario }: { readonly mode: ComparedMode; readonly scenario: string }) {
  const page = usePage();
  const { topology, consistency } = mode;
  if (consistency.held) {
    return (
      <span class="ok">
        <span aria-hidden="true">✔</span> {page.words(consistency.promised)}
      </span>
    );
  }
  const { broken } = consistency;
  if (broken === undefined) {
    return <span class="warn">? {page.say("matrix-undecided")}</span>;
  }
  return (
    <SeedLink of={{ scenario, topology, seed: broken.seed }} finding={broken.kind} class="broken">
      <span aria-hidden="true">✘</span> {brokenText(broken, page.language.value)}{" "}
      <span class="figures">#{broken.seed}</span>
    </SeedLink>
  );
}

/** Shows how many kinds of faults the runs contained, and marks modes that were spared some that most others faced. */
function Faced({ mode: { exposure } }: { readonly mode: ComparedMode }) {
  const page = usePage();
  const { faced, spared } = exposure;
  if (spared.length === 0) return <span class="figures">{faced.length}</span>;
  const names = spared.map((kind) => faultName(kind, page.language.value)).join(page.say("list-comma"));
  return (
    <details class="spared">
      <summary>
        <span class="figures">{faced.length}</span> <span class="warn">△ {page.say("exposure-easier")}</span>
      </summary>
      <span class="spared-names">{page.say("exposure-spared", { names })}</span>
    </details>
  );
}

function Figure({
  topology,
  cell: { column, value },
  chosen,
}: {
  readonly topology: string;
  readonly cell: Cell;
  readonly chosen: Signal<ChosenCell>;
}) {
  const { id } = column;
  const lost = id === "lost-writes" && value !== undefined && value > 0;
  const charted = chosen.value.column === id;
  const explained = charted && chosen.value.topology === topology;
  return (
    <td class={charted ? "charted" : ""}>
      <button
        type="button"
        class={`figure ${lost ? "bad" : value === undefined ? "faint" : ""}`}
        aria-expanded={explained}
        onClick={() => (chosen.value = { column: id, topology: explained ? undefined : topology })}
      >
        {lost && <span aria-hidden="true">✘ </span>}
        {value === undefined ? "–" : formatCell(value, id)}
      </button>
    </td>
  );
}
