import { paintOfSeverity } from "../../terminal/print-data.ts";
import { DATA_MARKS } from "../../explain/describe-data.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import { settingText } from "../../report/designs/figure-text.ts";
import {
  columnLetter,
  HAZARD_FIGURES,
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
}

/**
 * Prints the table of hazards with its legend. Figures that do not fit into the window are left out.
 *
 * @param rate the load under which the figures were measured, in operations per second; undefined for no figures
 */
export function printHazards(out: Terminal, table: HazardTable, rate?: number): void {
  const { rows } = table;
  const labels = rows.map((row) => `${String(row.number).padStart(2)} ${rowName(row, out.language)}`);
  // A long path gets a line of its own, rather than pushing the figures out of the window.
  const ours = labels.filter((_, at) => rows[at]?.group !== "own");
  const fitting = ours.length > 0 ? ours : labels.filter((label) => displayWidth(label) <= out.width / 4);
  const labelWidth = Math.max(...[out.say("hazard-simulated"), ...fitting].map(displayWidth));
  let columns = [...hazardColumns(out, table, " "), ...(rate === undefined ? [] : figureColumns(out, table))];
  const spare = (): number => columns.reduce((rest, column) => rest - 1 - widthOf(column), out.width - labelWidth);
  while (spare() < 0 && columns.length > table.hazards.length) columns.pop();
  if (spare() < 0) columns = hazardColumns(out, table, "");
  // Columns are two spaces apart if the window allows, and otherwise one. The figures, on the right, get the wider gaps
  // first.
  const gaps = columns.map((_, at) => (columns.length - at <= spare() ? "  " : " "));
  const printLine = (label: string, textIn: (column: Column) => string): void => {
    out.write(
      `${(fit(label, labelWidth) + columns.map((column, at) => (gaps[at] ?? "") + textIn(column)).join("")).trimEnd()}\n`,
    );
  };

  const widths = columns.map((column, at) => widthOf(column) + (gaps[at + 1]?.length ?? 1));
  const titles = columnGroups(table, out.language).map(({ title, span }) => {
    const width = widths.splice(0, span).reduce((sum, each) => sum + each);
    return `${title} ${"─".repeat(Math.max(0, width - displayWidth(title) - 2))} `;
  });
  out.write(
    `${out.bold(fit(out.say("hazard-simulated"), labelWidth) + (gaps[0] ?? "") + titles.join("").trimEnd())}\n`,
  );
  for (const line of [0, 1]) printLine("", (column) => aligned(column, column.head[line] ?? "", out.bold));
  for (const [at, row] of rows.entries()) {
    if (row.group !== rows[at - 1]?.group) printHeading(out, row);
    const label = labels[at] ?? "";
    const isWide = displayWidth(label) > labelWidth;
    if (isWide) out.write(`${label}\n`);
    printLine(isWide ? "" : label, (column) => {
      const severity = column.severities?.[at];
      return aligned(column, column.texts[at] ?? "", severity && paintOfSeverity(out, severity));
    });
    for (const broken of [brokenText(row, out.language), elsewhereText(row, out.language)]) {
      if (broken !== undefined)
        out.write(`${fit("", labelWidth)}${gaps[0] ?? ""}${out.red(`${DATA_MARKS.broken} ${broken}`)}\n`);
    }
  }
  printLegend(out, table);
  const notes = [
    ...(rate !== undefined && columns.length > table.hazards.length
      ? [out.say("hazard-figures", { rate }), ...timeoutNote(out, table)]
      : []),
    recordedNote(table, out.language) ?? [],
  ].flat();
  for (const line of notes.flatMap((note) => wrap(note, out.width, ""))) out.write(`${out.dim(line)}\n`);
}

/** Returns a footnote with the timeouts that determine the failover times, because the cells have no room for them. */
function timeoutNote(out: Terminal, { rows }: HazardTable): string[] {
  const figures = rows.flatMap(({ figures: own }) => (own && figureIn(own, "writes-back")) ?? []);
  const settings = new Set(figures.flatMap((figure) => settingText(figure, out.language) ?? []));
  return settings.size === 0 ? [] : [out.say("overview-settings", { settings: out.list([...settings]) })];
}

function printHeading(out: Terminal, row: HazardRow): void {
  const remark = groupRemark(row, out.language);
  out.write(`${out.bold(groupName(row, out.language))}${remark === undefined ? "" : out.dim(out.colon + remark)}\n`);
}

/** @param space stands between a mark and its words */
function hazardColumns({ language }: Terminal, { hazards, rows }: HazardTable, space: string): Column[] {
  return hazards.map(({ id }, at) => {
    const cells = rows.flatMap((row) => row.cells[at] ?? []);
    const [first, ...rest] = hazardName(id, language).split(" ");
    return {
      head: [`${columnLetter(at)} ${first}`, `  ${rest.join(" ")}`],
      texts: cells.map((cell) => SEVERITY_MARKS[cell.severity] + space + cellWords(cell, language)),
      severities: cells.map(({ severity }) => severity),
    };
  });
}

function figureColumns({ language }: Terminal, { rows }: HazardTable): Column[] {
  return HAZARD_FIGURES.map((id) => ({
    head: figureHead(id, language).split("|"),
    texts: rows.map((row) => rowFigure(row, id, language)),
  }));
}

function widthOf({ head, texts }: Column): number {
  return Math.max(...[...head, ...texts].map(displayWidth));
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
