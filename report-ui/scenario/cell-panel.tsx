import type { ColumnId } from "../../report/comparison/columns.ts";
import type { Cell, ComparedMode } from "../../report/comparison/compare.ts";
import { describeFormula } from "../../report/comparison/describe-formula.ts";
import { formatCellWithUnit } from "../../report/comparison/format-cell.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";

/** The maximum number of seeds to list. */
const WORST = 6;

/** Shows the runs behind a value of the table, like `faultline why`. */
export function CellPanel({
  scenario,
  mode,
  column,
  onClose,
}: {
  readonly scenario: string;
  readonly mode: ComparedMode;
  readonly column: ColumnId;
  readonly onClose: () => void;
}) {
  const page = usePage();
  const { topology, entry } = mode;
  const cell = mode.cells.find((each) => each.column.id === column);
  if (cell === undefined) return null;
  const text = (value: number): string => formatCellWithUnit(value, column);
  const { spread } = cell;
  const worst = worstSeeds(cell);
  const last = entry.firstSeed + entry.counts.seeds - 1;
  const command = `npx faultline why ${topology} ${column} --scenario ${scenario}`;
  return (
    <aside class="cell-panel" aria-live="polite" aria-label={page.say("why-title")}>
      <h3>
        {topology} · {page.say(`column-${column}`)}{" "}
        <span class="figures">{cell.value === undefined ? "–" : text(cell.value)}</span>
      </h3>
      <dl>
        <dt>{page.say("why-rests-on")}</dt>
        <dd>{page.say("why-runs", { runs: entry.counts.seeds, first: entry.firstSeed, last })}</dd>
        <dt>{page.say("why-worked-out")}</dt>
        <dd class="formula">{page.words(describeFormula(cell.column.formula))}</dd>
        {spread?.interval !== undefined && (
          <>
            <dt>{page.say("why-median-seed")}</dt>
            <dd>
              {`${text(spread.median)} ${page.say("why-interval", { from: text(spread.interval[0]), to: text(spread.interval[1]) })}`}
            </dd>
          </>
        )}
        {worst.length > 0 && (
          <>
            <dt>{page.say("why-worst")}</dt>
            <dd class="cell-seeds">
              {worst.map(({ seed, value }) => (
                <SeedLink key={seed} of={{ scenario, topology, seed }}>
                  #{seed} {text(value)}
                </SeedLink>
              ))}
            </dd>
          </>
        )}
      </dl>
      <div class="cell-buttons">
        <CopyButton label={page.say("run-copy-command")} text={() => command} />
        <button type="button" onClick={onClose}>
          {page.say("why-close")}
        </button>
      </div>
    </aside>
  );
}

function worstSeeds({ column, seeds }: Cell): Cell["seeds"] {
  const sign = column.better === "lower" ? 1 : -1;
  return [...seeds].sort((a, b) => sign * (b.value - a.value) || a.seed - b.seed).slice(0, WORST);
}
