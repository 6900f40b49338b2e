import { DATA_MARKS } from "../../report/describe-data.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import { settingText } from "../../report/designs/figure-text.ts";
import { columnLetter, HAZARD_FIGURES, type HazardRow, type HazardTable } from "../../report/hazard-table.ts";
import {
  cellWords,
  elsewhereText,
  figureHead,
  groupName,
  hazardName,
  legendOf,
  lossWarning,
  recordedNote,
  rowFigure,
  rowName,
} from "../../report/hazard-text.ts";
import type { DataState } from "../../runs/judge/data-outcome.ts";
import { paintOf } from "../reporters/print-data.ts";
import { displayWidth, fit, wrap, type Terminal } from "../terminal/terminal.ts";

interface Column {
  /** Two lines. */
  readonly head: readonly string[];
  /** One for each row. */
  readonly texts: readonly string[];
  /** The states of a hazard's cells. A column of figures has none, and is aligned to the right. */
  readonly states?: readonly DataState[];
}

/**
 * Prints the table of hazards with its legend. Figures that do not fit into the window are left out.
 *
 * @param rate the load under which the figures were measured, in operations per second
 */
export function printHazards(out: Terminal, table: HazardTable, rate: number): void {
  const { rows } = table;
  const labels = rows.map((row) => `${String(row.number).padStart(2)} ${rowName(row, out.language)}`);
  // A long path gets a line of its own, rather than pushing the figures out of the window.
  const labelWidth = Math.max(...labels.filter((_, at) => rows[at]?.group !== "own").map(displayWidth));
  const columns = [...hazardColumns(out, table), ...figureColumns(out, table)];
  const spare = (): number => columns.reduce((rest, column) => rest - 1 - widthOf(column), out.width - labelWidth);
  while (spare() < 0 && columns.length > table.hazards.length) columns.pop();
  // Columns are one space apart, and two as far as the window allows.
  const gaps = columns.map((_, at) => (at < spare() ? "  " : " "));
  const printLine = (label: string, textIn: (column: Column) => string): void => {
    out.write(
      `${(fit(label, labelWidth) + columns.map((column, at) => (gaps[at] ?? "") + textIn(column)).join("")).trimEnd()}\n`,
    );
  };

  out.write(`${out.bold(out.say("data-title"))}\n`);
  for (const line of [0, 1]) printLine("", (column) => aligned(column, column.head[line] ?? "", out.bold));
  for (const [at, row] of rows.entries()) {
    if (row.group !== rows[at - 1]?.group) printHeading(out, table, row);
    const label = labels[at] ?? "";
    const isWide = displayWidth(label) > labelWidth;
    if (isWide) out.write(`${label}\n`);
    printLine(isWide ? "" : label, (column) => {
      const state = column.states?.[at];
      return aligned(column, column.texts[at] ?? "", state && paintOf(out, state));
    });
    const elsewhere = elsewhereText(row, out.language);
    if (elsewhere !== undefined)
      out.write(
        `${fit("", labelWidth)}${gaps[0] ?? ""}${paintOf(out, "broken")(`${DATA_MARKS.broken} ${elsewhere}`)}\n`,
      );
  }
  printLegend(out, table);
  const notes = [
    out.say("hazard-as-proposed"),
    ...(columns.length > table.hazards.length ? [out.say("hazard-figures", { rate }), ...timeoutNote(out, table)] : []),
    recordedNote(table, out.language) ?? [],
  ].flat();
  for (const line of notes.flatMap((note) => wrap(note, out.width, ""))) out.write(`${out.dim(line)}\n`);
}

/** The cells have no room for the timeouts that cause their times. */
function timeoutNote(out: Terminal, { rows }: HazardTable): string[] {
  const figures = rows.flatMap(({ figures: own }) => (own && figureIn(own, "writes-back")) ?? []);
  const settings = new Set(figures.flatMap((figure) => settingText(figure, out.language) ?? []));
  return settings.size === 0 ? [] : [out.say("overview-settings", { settings: out.list([...settings]) })];
}

function printHeading(out: Terminal, table: HazardTable, row: HazardRow): void {
  const kind = lossWarning(table, row);
  const warning = kind && out.say(`hazard-${kind}`) + out.colon + out.say(`hazard-${kind}-means`);
  out.write(`${out.bold(groupName(row, out.language))}${warning === undefined ? "" : `  ${out.yellow(warning)}`}\n`);
}

function hazardColumns({ language }: Terminal, { hazards, rows }: HazardTable): Column[] {
  return hazards.map((hazard, at) => {
    const cells = rows.flatMap((row) => row.cells[at] ?? []);
    const [first, ...rest] = hazardName(hazard, language).split(" ");
    return {
      head: [`${columnLetter(at)} ${first}`, `  ${rest.join(" ")}`],
      texts: cells.map((cell) => `${DATA_MARKS[cell.state]} ${cellWords(cell, language)}`),
      states: cells.map(({ state }) => state),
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
  return column.states === undefined ? space + painted : painted + space;
}

function printLegend(out: Terminal, table: HazardTable): void {
  let used = 0;
  for (const { state, text } of legendOf(table, out.language)) {
    const part = `${DATA_MARKS[state]} ${text}`;
    const gap = used === 0 ? "" : used + 3 + displayWidth(part) > out.width ? "\n" : "   ";
    used = (gap === "\n" ? 0 : used + gap.length) + displayWidth(part);
    out.write(gap + paintOf(out, state)(part));
  }
  out.write("\n");
}
