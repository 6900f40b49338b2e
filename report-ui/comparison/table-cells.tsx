/** The cells that the short and the full table of hazards have in common. */

import type { ComponentChildren } from "preact";
import { rowLabel } from "../../report/charts/charted-designs.ts";
import { figureIn, type DesignRow } from "../../report/designs/design-rows.ts";
import { cellText, settingText } from "../../report/designs/figure-text.ts";
import type { CellResult, HazardCell, HazardFigure, HazardRow } from "../../report/hazard-table.ts";
import { brokenText, cellNote, cellRuns, cellWords, elsewhereText, hazardName } from "../../report/hazard-text.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { parseVariant } from "../../topologies/definition/variant-name.ts";
import { figureAddress, linkTo, planAddress, seedAddress } from "../shell/links.ts";
import { usePage, type Page } from "../shell/page.ts";

/** These results are drawn without words, so that the harms stand out. */
const SIGNS: Readonly<Partial<Record<CellResult, string>>> = { safe: "✓", "no-replica": "–" };

interface CellProps {
  readonly row: HazardRow;
  readonly cell: HazardCell;
  /** Below a film, a cell has the same word as the film's badge. */
  readonly isWorded?: boolean;
}

export function Cell({ row, cell, isWorded = false }: CellProps) {
  const page = usePage();
  const language = page.language.value;
  const { severity, harm, hazard, result, differs } = cell;
  const sign = isWorded ? undefined : SIGNS[result];
  // The first screen must stay short, and nobody chooses a sketch, so its worst result is enough there.
  const note = isWorded && row.version === "sketched" ? undefined : cellNote(cell, language);
  const runs = cellRuns(cell, language);
  const { name, mode } = rowLabel(row.topology, language);
  const place = { design: name, mode, hazard: hazardName(hazard, language) };
  const title = page.say("overview-labelled", { label: cell.address, text: runs });
  return (
    <td>
      <a
        class="hazard-cell"
        data-severity={severity}
        data-harm={harm}
        data-differs={differs}
        data-address={cell.address}
        title={title}
        {...linkTo(addressOf(cell, page))}
      >
        {sign !== undefined && <span aria-hidden="true">{sign}</span>}
        <span class={sign === undefined ? "" : "hidden-text"}>{cellWords(cell, language)}</span>
        {note !== undefined && <small> {note}</small>}
        <span class="hidden-text">{page.say("table-cell", { ...place, runs })}</span>
        {differs === true && <span class="hidden-text"> {page.say("what-if-differs")}</span>}
      </a>
    </td>
  );
}

/** Stands in for a cell while its seeds are being simulated. */
export function PendingCell() {
  return (
    <td>
      <span class="hazard-cell is-pending" data-severity="unknown">
        <span aria-hidden="true">…</span>
        <span class="hidden-text">{usePage().say("what-if-pending")}</span>
      </span>
    </td>
  );
}

/** Names a variant below its base by its changes alone. */
export function Changes({ topology }: Pick<HazardRow, "topology">) {
  return parseVariant(topology).changes.map((change, at) => (
    <code key={at} class="hazards-change">
      +{change}
    </code>
  ));
}

/** Returns the address of a cell's story. It names the cell's topic, because the run may show other things too. */
export function addressOf(
  { run, topic }: Pick<HazardCell, "run" | "topic">,
  { build, savedRuns }: Page,
): string | undefined {
  if (run === undefined) return undefined;
  if (run.case === null) return seedAddress(run, build, topic);
  const kept = savedRuns.find((saved) => saved.case?.file === run.case)?.case ?? keptCases().get(run.case);
  return kept && planAddress(kept.plan, run.case, topic);
}

/** Names the promises that a design broke, which its cells do not show. */
export function BrokenPromises({ row }: { readonly row: HazardRow }) {
  const page = usePage();
  const language = page.language.value;
  const { elsewhere } = row;
  return (
    <>
      <small class="bad">{brokenText(row, language)}</small>
      {elsewhere !== undefined && (
        <small>
          <a class="hazard-cell bad" data-harm={elsewhere.harm} {...linkTo(addressOf(elsewhere, page))}>
            {elsewhereText(row, language)}
          </a>
        </small>
      )}
    </>
  );
}

/** A figure, which leads to its runs. */
export function FigureLink({
  id,
  figures,
  children,
}: {
  readonly id: HazardFigure;
  readonly figures: DesignRow;
  readonly children: ComponentChildren;
}) {
  const page = usePage();
  const figure = figureIn(figures, id);
  const { value, below } = cellText(figures, id, page.language.value);
  const cause = figure && settingText(figure, page.language.value);
  const address = figure && figureAddress({ id, design: figures.design }, {});
  // On narrow screens, this title stands in for the head of the column, and two columns have the same first line.
  const title = [
    page.say(`overview-${id}`),
    ...(figure?.unit === "per-second" ? [page.say(`overview-brief-${id}`)] : []),
  ];
  return (
    <td class="hazards-figure" data-figure={id} data-title={title.join(page.say("list-comma"))}>
      <a {...linkTo(address)} title={cause ?? below}>
        {value}
        {figure?.assumes && <span class="hidden-text"> {page.say(`overview-assumes-${figure.assumes}`)}</span>}
        {children}
      </a>
    </td>
  );
}

export function Unmeasured({ span }: { readonly span: number }) {
  return (
    <td colSpan={span} class="hazards-figure faint">
      {usePage().say("overview-unmeasured")}
    </td>
  );
}
