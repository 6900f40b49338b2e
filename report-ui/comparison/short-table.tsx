import { machinesOf } from "../../evaluation/deployment.ts";
import { growthOf } from "../../evaluation/figures/growth.ts";
import { designName, modeName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import type { HazardFigure, HazardId, HazardRow, HazardTable } from "../../report/hazard-table.ts";
import { hazardName, hazardSummary } from "../../report/hazard-text.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { DOCUMENT_DESIGNS } from "../../scenarios/suites/comparison-suite.ts";
import { hasScript, type ScriptedHazard } from "../film/scripts.ts";
import { usePage } from "../shell/page.ts";
import { BrokenPromises, Cell, Changes, FigureLink, Unmeasured } from "./table-cells.tsx";
import { useArrowKeys } from "./use-arrow-keys.ts";
import { isMessageId } from "../../messages/english.ts";

const FIGURES = ["highest-rate", "write-under-load", "writes-back"] as const satisfies HazardFigure[];

interface Props {
  readonly table: HazardTable;
  /** The hazard of the film. */
  readonly chosen: ScriptedHazard;
  readonly choose: (hazard: ScriptedHazard) => void;
  /** The mode for a reader who is unsure. */
  readonly defaultPick: string | undefined;
}

/** The table of the first screen, whose headings choose the film. */
export function ShortTable({ table: { hazards, rows }, chosen, choose, defaultPick }: Props) {
  const page = usePage();
  const language = page.language.value;
  // Lag has no film, but it may be the only hazard that harms a user's design.
  const hasOwn = rows.some(({ group }) => group === "own");
  const columns = hazards.map(({ id }) => id).filter((id) => hasOwn || hasScript(id));
  const sketch = DOCUMENT_DESIGNS.find(({ repaired }) => repaired === defaultPick)?.sketched;
  const isDefault = ({ topology }: HazardRow): boolean => topology === defaultPick || topology === sketch;
  return (
    <table
      class="hazards is-short"
      style={{ "--hazards": columns.length }}
      aria-label={page.say("data-title")}
      ref={useArrowKeys()}
    >
      <thead>
        <tr>
          <td class="hint">{page.say("overview-seeded")}</td>
          {columns.map((id) => (
            <th key={id} scope="col" title={hazardSummary(id, language)}>
              {hasScript(id) ? (
                <button type="button" data-hazard={id} aria-pressed={id === chosen} onClick={() => choose(id)}>
                  {hazardName(id, language)}
                </button>
              ) : (
                <span>{hazardName(id, language)}</span>
              )}
            </th>
          ))}
          <th scope="col" class="hazards-figure">
            <span>{page.say("short-table-machines")}</span>
          </th>
          {FIGURES.map((id) => (
            <th key={id} scope="col" class="hazards-figure" title={page.say(`measured-${id}`)}>
              <span>{page.say(`overview-${id}`)}</span>
            </th>
          ))}
          <th scope="col" class="hazards-purpose">
            <span>{page.say("short-table-purpose")}</span>
            {rows.some(({ version }) => version === "sketched") && (
              <small>{page.say("short-table-purpose-sketched")}</small>
            )}
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <Row key={row.topology} row={row} columns={columns} namesVersion={hasOwn} isDefault={isDefault(row)} />
        ))}
      </tbody>
    </table>
  );
}

interface RowProps {
  readonly row: HazardRow;
  readonly columns: readonly HazardId[];
  /** With a user's design, the switch between the versions stands far below the table. */
  readonly namesVersion: boolean;
  readonly isDefault: boolean;
}

function Row({ row, columns, namesVersion, isDefault }: RowProps) {
  const page = usePage();
  const { topology, base, version, cells, figures } = row;
  // On narrow screens, this title stands in for the head of the column.
  const purpose = page.say(version === "sketched" ? "short-table-purpose-later" : "short-table-purpose");
  return (
    <tr data-topology={topology} data-base={base}>
      <th scope="row">
        {base === undefined ? designName(topology, page.language.value) : <Changes topology={topology} />}{" "}
        {namesVersion && base === undefined && (
          <small>{version ? page.say(`hazard-version-${version}`) : modeName(topology, page.language.value)}</small>
        )}
        <BrokenPromises row={row} />
      </th>
      {cells.map((cell) => columns.includes(cell.hazard) && <Cell key={cell.hazard} row={row} cell={cell} isWorded />)}
      <td class="hazards-figure" data-figure="machines" data-title={page.say("short-table-machines")}>
        <span>{figures?.topology && figures.system && machinesOf(figures.topology, figures.system)}</span>
      </td>
      {figures === undefined ? (
        <Unmeasured span={FIGURES.length} />
      ) : (
        FIGURES.map((id) => (
          <FigureLink key={id} id={id} figures={figures}>
            {figureIn(figures, id)?.assumes && <small aria-hidden="true"> {page.say("overview-assumed")}</small>}
          </FigureLink>
        ))
      )}
      <td class="hazards-purpose" data-title={purpose}>
        {isDefault && (
          <span class="hazards-pick" data-default="true">
            {page.say("pick-default")}
          </span>
        )}
        {version && <Purpose family={row.family} />}
      </td>
    </tr>
  );
}

/** Says when to choose a design of the document, and what the figures beside it do not show. */
function Purpose({ family }: { readonly family: HazardRow["family"] }) {
  const page = usePage();
  const [purpose, price] = [`short-table-purpose-${family}`, `short-table-price-${family}`];
  if (!isMessageId(purpose) || !isMessageId(price)) return null;
  const sharded = family === "sharded" ? topologyNamed("sharded:read-index") : undefined;
  const largest = sharded && growthOf(sharded).at(-1);
  const growth = largest && {
    machines: largest.machines,
    rate: roundValue(largest.figure.value, "per-second", page.language.value),
  };
  return (
    <>
      <b>{page.say(purpose)}</b> <small>{page.say(price, growth)}</small>
    </>
  );
}
