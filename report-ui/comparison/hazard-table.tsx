import { groups, scaleLinear, scaleLog } from "d3";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { readsAtAnyNode } from "../../evaluation/deployment.ts";
import { topologySummary } from "../../messages/catalogue.ts";
import { isMessageId } from "../../messages/english.ts";
import { rowLabel } from "../../report/charts/charted-designs.ts";
import { machinesText } from "../../report/designs/conditions.ts";
import { figureIn, type DesignRow } from "../../report/designs/design-rows.ts";
import {
  HAZARD_FIGURES,
  type HazardFigure,
  type HazardRow,
  type HazardTable as Table,
} from "../../report/hazard-table.ts";
import { columnGroups, hazardSummary } from "../../report/hazard-text.ts";
import { topologies } from "../../topologies/families.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";
import type { SystemName } from "../decision/question.ts";
import { usePage, type Page } from "../shell/page.ts";
import { CurveCharts } from "./curve-charts.tsx";
import { BrokenPromises, Cell, Changes, FigureLink, PendingCell, Unmeasured } from "./table-cells.tsx";
import { useArrowKeys } from "./use-arrow-keys.ts";
import type { WhatIf } from "./use-what-if.ts";
import { WhatIfButton, WhatIfForm } from "./what-if-form.tsx";
import { SimulationNote } from "./what-if-notes.tsx";
import "./hazard-table.css";
import "./what-if.css";

/** The lengths of the shortest and the longest bar of a column, in percent. */
const BAR_LENGTHS = [4, 100];

const RATES: readonly HazardFigure[] = ["highest-rate", "replica-rate"];

interface Props {
  /** Its rows are drawn in their order. */
  readonly table: Table;
  /** The system that the figures were measured on. */
  readonly system: SystemName;
  readonly picked: readonly string[];
  /** The pick for a reader who is unsure. */
  readonly defaultPick: string | undefined;
  readonly whatIf: Pick<WhatIf, "variants" | "add" | "remove" | "curve" | "vary" | "system">;
}

/** Shows what happened to the data of each design under each hazard, and its main figures. */
export function HazardTable({ table, system, picked, defaultPick, whatIf }: Props) {
  const page = usePage();
  const language = page.language.value;
  const reference = useArrowKeys();
  const [opened, setOpened] = useState<Topology>();
  const columns = HAZARD_FIGURES.map((id) => ({ id, lengthOf: scaleOfBars(table.rows, id) }));
  const isSimulated = ({ topology }: HazardRow): boolean => whatIf.variants.includes(topology);
  // The button that closes a form or removes a row disappears with it, so the focus returns to the base.
  const focusBase = ({ base, topology }: HazardRow): void =>
    reference.current?.querySelector<HTMLElement>(`[data-topology="${base ?? topology}"] .what-if-open`)?.focus();
  /** Returns what stands below a row, across all columns. A form follows the last variant of its design. */
  const partsBelow = (row: HazardRow): VNode[] => {
    const remove = (): void => {
      focusBase(row);
      whatIf.remove(row.topology);
    };
    const close = (): void => {
      focusBase(row);
      setOpened(undefined);
    };
    const isLastOf = ({ id }: Topology): boolean =>
      row === table.rows.findLast(({ base, topology }) => (base ?? topology) === withoutChanges(id));
    const { curve, add, vary } = whatIf;
    const hasCurve = curve !== undefined && "points" in curve && isLastOf(curve.design);
    return [
      ...(isSimulated(row) ? [<SimulationNote key={`note ${row.topology}`} row={row} remove={remove} />] : []),
      ...(opened && isLastOf(opened)
        ? [<WhatIfForm key={`form ${opened.id}`} design={opened} add={add} vary={vary} close={close} />]
        : []),
      ...(hasCurve ? [<CurveCharts key="curve" curve={curve} system={whatIf.system} systemName={system} />] : []),
    ];
  };
  return (
    <table
      class="hazards"
      style={{ "--hazards": table.hazards.length }}
      aria-label={page.say("data-title")}
      ref={reference}
    >
      <TableHead table={table} system={system} />
      {groups(table.rows, (row) => rowLabel(row.topology, language).name).map(([name, rows]) => (
        <tbody key={name}>
          {rows.flatMap((row, place) => [
            <tr key={row.topology} data-topology={row.topology} data-base={row.base}>
              {place === 0 && (
                <th scope="rowgroup" rowSpan={rows.length + rows.flatMap(partsBelow).length}>
                  {name} <small>{remarkOn(`overview-plan-${row.family}`, page)}</small>
                </th>
              )}
              <RowHead row={row} isPicked={picked.includes(row.topology)} isDefault={row.topology === defaultPick} />
              {row.cells.map((cell) =>
                isSimulated(row) && cell.runs === 0 ? (
                  <PendingCell key={cell.hazard} />
                ) : (
                  <Cell key={cell.hazard} row={row} cell={cell} />
                ),
              )}
              {columns.map((column) => row.figures && <Figure key={column.id} figures={row.figures} {...column} />)}
              {row.figures === undefined && <Unmeasured span={columns.length} />}
              <td class="what-if-cell">
                <WhatIfButton row={row} opened={opened} setOpened={setOpened} />
              </td>
            </tr>,
            ...partsBelow(row).map((part) => (
              <tr key={part.key as string} class="what-if-row">
                <td colSpan={2 + row.cells.length + columns.length}>{part}</td>
              </tr>
            )),
          ])}
        </tbody>
      ))}
    </table>
  );
}

function TableHead({ table, system }: Pick<Props, "table" | "system">) {
  const page = usePage();
  const language = page.language.value;
  return (
    <thead>
      <tr class="hazards-groups">
        <td rowSpan={2} colSpan={2} />
        {columnGroups(table, language).map(({ title, span, reads }) => (
          <th key={reads} scope="colgroup" colSpan={span} style={{ gridColumn: `span ${span}` }}>
            {title} {reads === "primary" && <small>{page.say("overview-replicas-first")}</small>}
          </th>
        ))}
        <th scope="colgroup" colSpan={HAZARD_FIGURES.length} class="hazards-figure">
          {page.say("overview-figures")} <small>{page.say(`needs-system-${system}`)}</small>
        </th>
        <td rowSpan={2} />
      </tr>
      <tr>
        {table.hazards.map(({ id, letter }) => (
          <th key={id} scope="col" title={hazardSummary(id, language)}>
            <span class="hazards-address">{letter}</span> {page.say(`hazard-column-${id}`)}
            <small>{page.say(`hazard-brief-${id}`)}</small>
          </th>
        ))}
        {HAZARD_FIGURES.map((id) => (
          <th key={id} scope="col" class="hazards-figure" title={page.say(`measured-${id}`)}>
            {page.say(`overview-${id}`)}
            <small>{page.say(`overview-brief-${id}`)}</small>
          </th>
        ))}
      </tr>
    </thead>
  );
}

/** Returns undefined without such a text, because the evaluated document does not discuss every design and mode. */
function remarkOn(id: string, page: Page): string | undefined {
  return isMessageId(id) ? page.say(id) : undefined;
}

function RowHead({
  row,
  isPicked,
  isDefault,
}: {
  readonly row: HazardRow;
  readonly isPicked: boolean;
  readonly isDefault: boolean;
}) {
  const page = usePage();
  const language = page.language.value;
  const { number, topology, version, figures } = row;
  const machines = figures?.topology && figures.system && machinesText(figures.topology, figures.system, language);
  const summary = topologies.get(topology)?.summary;
  const { mode } = rowLabel(topology, language);
  const name = row.base === undefined ? mode : <Changes topology={topology} />;
  const tag = remarkOn(`overview-tag-${topology}`, page);
  return (
    <th scope="row" title={summary && topologySummary(topology, summary, language)}>
      <span class="hazards-address">{number}</span>{" "}
      {version === undefined ? name : <b>{page.say(`hazard-version-${version}`)}</b>}{" "}
      {isPicked && (
        <span class="hazards-pick" data-default={isDefault}>
          {page.say(isDefault ? "pick-default" : "overview-pick")}
        </span>
      )}{" "}
      <small>{[version === undefined ? tag : mode, machines].filter(Boolean).join(page.say("list-semicolon"))}</small>
      <BrokenPromises row={row} />
    </th>
  );
}

/** Times differ by several powers of ten, so their scale is logarithmic. Both throughputs share one linear scale. */
function scaleOfBars(rows: readonly HazardRow[], id: HazardFigure): (value: number) => number {
  const valuesOf = (each: HazardFigure): number[] =>
    rows.flatMap(({ figures }) => (figures && figureIn(figures, each)?.value) ?? []).filter((value) => value > 0);
  if (RATES.includes(id)) return scaleLinear([0, Math.max(...RATES.flatMap(valuesOf))], [0, 100]);
  return scaleLog([Math.min(...valuesOf(id)), Math.max(...valuesOf(id))], BAR_LENGTHS).clamp(true);
}

function Figure({
  id,
  figures,
  lengthOf,
}: {
  readonly id: HazardFigure;
  readonly figures: DesignRow;
  readonly lengthOf: (value: number) => number;
}) {
  const page = usePage();
  const figure = figureIn(figures, id);
  const spreadsReads = RATES.includes(id) && figures.topology !== undefined && readsAtAnyNode(figures.topology);
  return (
    <FigureLink id={id} figures={figures}>
      {spreadsReads && <small> {page.say("overview-any-node")}</small>}
      {figure && (
        <span class="hazards-bar" data-assumes={figure.assumes} style={{ width: `${lengthOf(figure.value)}%` }} />
      )}
    </FigureLink>
  );
}
