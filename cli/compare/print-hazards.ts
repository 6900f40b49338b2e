import { paintOfSeverity } from "../../terminal/print-data.ts";
import { DATA_MARKS } from "../../explain/describe-data.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import { settingText } from "../../report/designs/figure-text.ts";
import {
  CELL_RESULTS,
  HAZARD_FIGURES,
  type HazardCell,
  type HazardRow,
  type HazardTable,
  type Severity,
} from "../../report/hazard-table.ts";
import {
  brokenText,
  cellWords,
  columnGroups,
  elsewhereText,
  figureHead,
  groupName,
  groupRemark,
  hazardName,
  legendOf,
  recordedNote,
  rowFigure,
  rowName,
  SEVERITY_MARKS,
} from "../../report/hazard-text.ts";
import { displayWidth, fit, wrap, type Terminal } from "../../terminal/terminal.ts";

interface Column {
  /** The two lines of the column's heading. */
  readonly head: readonly string[];
  /** One for each row. */
  readonly texts: readonly string[];
  /** The severities of a hazard's cells. A column of figures has none, and is aligned to the right. */
  readonly severities?: readonly Severity[];
  readonly minWidth?: number;
}

/** How many seeds each cell will have in the end, by the cell's address. */
type PlannedSeeds = ReadonlyMap<string, number>;

/**
 * Prints the table of hazards with its legend. Figures that do not fit into the window are left out.
 *
 * @param rate the load under which the figures were measured, in operations per second; undefined for no figures
 */
export function printHazards(out: Terminal, table: HazardTable, rate?: number): void {
  const { lines, showsFigures } = drawGrid(out, table, rate !== undefined);
  for (const line of lines) out.write(`${line}\n`);
  printLegend(out, table);
  const notes = [
    ...(rate !== undefined && showsFigures ? [out.say("hazard-figures", { rate }), ...timeoutNote(out, table)] : []),
    recordedNote(table, out.language) ?? [],
  ].flat();
  for (const line of notes.flatMap((note) => wrap(note, out.width, ""))) out.write(`${out.dim(line)}\n`);
}

/** Returns the lines of a table whose seeds are still running. In a low window, it has no headings between its rows. */
export function drawUnfinishedHazards(
  out: Terminal,
  table: HazardTable,
  planned: PlannedSeeds,
  hasFigures: boolean,
): string[] {
  return drawGrid(out, table, hasFigures, planned).lines;
}

function drawGrid(
  out: Terminal,
  table: HazardTable,
  hasFigures: boolean,
  planned?: PlannedSeeds,
): { lines: string[]; showsFigures: boolean } {
  const { rows } = table;
  const lines: string[] = [];
  const labels = rows.map((row) => `${String(row.number).padStart(2)} ${rowName(row, out.language)}`);
  // A long path gets a line of its own, rather than pushing the figures out of the window.
  const ours = labels.filter((_, at) => rows[at]?.group !== "own");
  const fitting = ours.length > 0 ? ours : labels.filter((label) => displayWidth(label) <= out.width / 4);
  const labelWidth = Math.max(...[out.say("hazard-simulated"), ...fitting].map(displayWidth));
  let columns = [...hazardColumns(out, table, " ", planned), ...(hasFigures ? figureColumns(out, table) : [])];
  const spare = (): number => columns.reduce((rest, column) => rest - 1 - widthOf(column), out.width - labelWidth);
  while (spare() < 0 && columns.length > table.hazards.length) columns.pop();
  if (spare() < 0) columns = hazardColumns(out, table, "", planned);
  // Columns are two spaces apart if the window allows, and otherwise one. The figures, on the right, get the wider gaps
  // first.
  const gaps = columns.map((_, at) => (columns.length - at <= spare() ? "  " : " "));
  const addLine = (label: string, textIn: (column: Column) => string): void => {
    const texts = columns.map((column, at) => (gaps[at] ?? "") + textIn(column));
    lines.push((fit(label, labelWidth) + texts.join("")).trimEnd());
  };

  const widths = columns.map((column, at) => widthOf(column) + (gaps[at + 1]?.length ?? 1));
  const titles = columnGroups(table, out.language).map(({ title, span }) => {
    const width = widths.splice(0, span).reduce((sum, each) => sum + each);
    return `${title} ${"─".repeat(Math.max(0, width - displayWidth(title) - 2))} `;
  });
  lines.push(out.bold(fit(out.say("hazard-simulated"), labelWidth) + (gaps[0] ?? "") + titles.join("").trimEnd()));
  for (const line of [0, 1]) addLine("", (column) => aligned(column, column.head[line] ?? "", out.bold));
  const height = lines.length + new Set(rows.map(({ group }) => group)).size + rows.length;
  // An unfinished table also needs an empty line above it, and a line for the progress below it.
  const hasHeadings = planned === undefined || height + 2 <= out.height;
  for (const [at, row] of rows.entries()) {
    if (hasHeadings && row.group !== rows[at - 1]?.group) lines.push(groupHeading(out, row));
    const label = labels[at] ?? "";
    const isWide = displayWidth(label) > labelWidth;
    if (isWide) lines.push(label);
    addLine(isWide ? "" : label, (column) => {
      const severity = column.severities?.[at];
      return aligned(column, column.texts[at] ?? "", severity && paintOfSeverity(out, severity));
    });
    for (const broken of [brokenText(row, out.language), elsewhereText(row, out.language)]) {
      if (broken !== undefined)
        lines.push(`${fit("", labelWidth)}${gaps[0] ?? ""}${out.red(`${DATA_MARKS.broken} ${broken}`)}`);
    }
  }
  return { lines, showsFigures: columns.length > table.hazards.length };
}

/** Returns a footnote with the timeouts that determine the failover times, because the cells have no room for them. */
function timeoutNote(out: Terminal, { rows }: HazardTable): string[] {
  const figures = rows.flatMap(({ figures: own }) => (own && figureIn(own, "writes-back")) ?? []);
  const settings = new Set(figures.flatMap((figure) => settingText(figure, out.language) ?? []));
  return settings.size === 0 ? [] : [out.say("overview-settings", { settings: out.list([...settings]) })];
}

function groupHeading(out: Terminal, row: HazardRow): string {
  const remark = groupRemark(row, out.language);
  return out.bold(groupName(row, out.language)) + (remark === undefined ? "" : out.dim(out.colon + remark));
}

/** @param space stands between a mark and its words */
function hazardColumns(out: Terminal, { hazards, rows }: HazardTable, space: string, planned?: PlannedSeeds): Column[] {
  const { language } = out;
  const widest = Math.max(...CELL_RESULTS.map((result) => displayWidth(`?${space}${cellWords({ result }, language)}`)));
  return hazards.map(({ id, letter }, at) => {
    const cells = rows.flatMap((row) => row.cells[at] ?? []);
    const shown = cells.map((cell) => describeCell(out, cell, space, planned?.get(cell.address)));
    const [first, ...rest] = hazardName(id, language).split(" ");
    return {
      head: [`${letter} ${first}`, `  ${rest.join(" ")}`],
      texts: shown.map(({ text }) => text),
      severities: shown.map(({ severity }) => severity),
      // The columns of an unfinished table would otherwise move whenever a longer result appears.
      minWidth: planned === undefined ? 0 : widest,
    };
  });
}

/** One run proves a harm, but a cell without harm only counts its seeds until the last one has run. */
function describeCell(
  out: Terminal,
  cell: HazardCell,
  space: string,
  planned = 0,
): { text: string; severity: Severity } {
  const { runs, harm, isBroken, severity } = cell;
  if (runs < planned && harm === undefined && !isBroken)
    return { text: runs === 0 ? "·" : `·${space}${runs}/${planned}`, severity: "unknown" };
  return { text: SEVERITY_MARKS[severity] + space + cellWords(cell, out.language), severity };
}

function figureColumns({ language }: Terminal, { rows }: HazardTable): Column[] {
  return HAZARD_FIGURES.map((id) => ({
    head: figureHead(id, language).split("|"),
    texts: rows.map((row) => rowFigure(row, id, language)),
  }));
}

function widthOf({ head, texts, minWidth = 0 }: Column): number {
  return Math.max(minWidth, ...[...head, ...texts].map(displayWidth));
}

/** Only the text is painted, so that the spaces at the end of a line can be removed. */
function aligned(column: Column, text: string, paint: Terminal["dim"] | undefined): string {
  const space = " ".repeat(widthOf(column) - displayWidth(text));
  const painted = paint === undefined || text.trim() === "" ? text : paint(text);
  return column.severities === undefined ? space + painted : painted + space;
}

function printLegend(out: Terminal, table: HazardTable): void {
  let used = 0;
  for (const { severity, text } of legendOf(table, out.language)) {
    const part = `${SEVERITY_MARKS[severity]} ${text}`;
    const gap = used === 0 ? "" : used + 3 + displayWidth(part) > out.width ? "\n" : "   ";
    used = (gap === "\n" ? 0 : used + gap.length) + displayWidth(part);
    out.write(gap + paintOfSeverity(out, severity)(part));
  }
  out.write("\n");
}
