/** Lays out the table of hazards in aligned columns, with as much detail as the window has room for. */

import { DATA_MARKS } from "../../explain/describe-data.ts";
import { designName } from "../../messages/design-names.ts";
import { isMessageId } from "../../messages/english.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import {
  withSeverity,
  type HazardCell,
  type HazardFigure,
  type HazardRow,
  type HazardTable,
} from "../../report/hazard-table.ts";
import {
  brokenText,
  cellWords,
  columnGroups,
  elsewhereText,
  groupName,
  groupRemark,
  rowFigure,
  rowName,
  SEVERITY_MARKS,
} from "../../report/hazard-text.ts";
import { paintOfSeverity } from "../../terminal/print-data.ts";
import { displayWidth, fit, type Paint, type Terminal } from "../../terminal/terminal.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";

/** Throughput is left to the picks, which name the machines that it was measured on. */
const FIGURES = ["writes-back", "write-under-load"] as const satisfies HazardFigure[];

export type GridFigure = (typeof FIGURES)[number];

/** How a cell is written: "~ stale", "~stale" or "~". */
type CellStyle = "spaced" | "tight" | "marks";

type Layout = readonly [style: CellStyle, figures: number];

/** The layouts with words, from the widest to the narrowest. Words matter more than figures, which the picks repeat in part. */
const LAYOUTS: readonly Layout[] = [
  ["spaced", 2],
  ["tight", 2],
  ["spaced", 1],
  ["tight", 1],
  ["spaced", 0],
  ["tight", 0],
];

/** Follows a cell of a variant that differs from the cell of its base. */
export const DIFFERS_MARK = "*";
export const NOTE_MARKS = { "also-stale": "¹", "second-failure": "²" } as const;
/** Follows a figure that rests on an assumed time. */
export const ASSUMED_MARK = "†";

const ONLY_MARKS: Layout = ["marks", 2];

export interface GridOptions {
  readonly hasFigures: boolean;
  /** Whether each design has a heading above its rows. Without one, its first row bears its name. Default true. */
  readonly hasHeadings?: boolean;
  /** The addresses of the cells that have no result yet. */
  readonly pending?: ReadonlySet<string>;
  /** The results to leave room for, so that the columns stay in place while the cells are filled. */
  readonly expected?: HazardTable;
}

export interface Grid {
  readonly lines: readonly string[];
  /** The figures for which there was room. */
  readonly figures: readonly GridFigure[];
  /** False if cells have only their marks, and columns only their letters. */
  readonly hasWords: boolean;
}

interface Column {
  /** The lines above the cells. */
  readonly head: readonly string[];
  /** One for each row. */
  readonly texts: readonly string[];
  /** The colours of a hazard's cells. A column of figures has none, and is aligned to the right. */
  readonly paints?: readonly Paint[];
  readonly width: number;
}

/** Whether rows have numbers and columns letters. A newcomer's table, which has only the eight main rows, needs neither. */
export function hasAddresses({ rows }: HazardTable): boolean {
  return rows.some(({ version }) => version === undefined);
}

/** A newcomer's table calls every stale read stale, without saying whether lag alone explains it. */
export function simplify(table: HazardTable): HazardTable {
  const show = (cell: HazardCell): HazardCell =>
    cell.result === "no-added-harm" ? { ...cell, ...withSeverity("stale-reads") } : cell;
  return hasAddresses(table)
    ? table
    : { ...table, rows: table.rows.map((row) => ({ ...row, cells: row.cells.map(show) })) };
}

export function drawGrid(out: Terminal, given: HazardTable, options: GridOptions): Grid {
  const isNumbered = hasAddresses(given);
  const table = isNumbered ? sortByNumber(given) : simplify(given);
  const { rows } = table;
  const { hasHeadings = true } = options;
  const labels = rows.map((row) => {
    const name = hasHeadings || row.version !== "sketched" ? nameRow(out, row, isNumbered) : undefined;
    const number = isNumbered ? String(row.number).padStart(2) : " ";
    return name === undefined ? designName(row.topology, out.language) : `${number} ${name}`;
  });
  // A long path gets a line of its own, rather than pushing the figures out of the window.
  const isShort = (label: string): boolean => displayWidth(label) <= out.width / 5;
  const ours = labels.filter(
    (label, at) => rows[at]?.group !== "own" || (rows[at].base !== undefined && isShort(label)),
  );
  const fitting = rows.some(({ group }) => group !== "own") ? ours : labels.filter(isShort);
  const labelWidth = Math.max(0, ...fitting.map(displayWidth));
  const { columns, figures, hasWords } = chooseColumns(out, table, options, out.width - labelWidth);
  // Columns are two spaces apart if the window allows, and otherwise one. The figures, on the right, get the wider gaps
  // first.
  const spare = out.width - labelWidth - widthOf(columns);
  const gaps = columns.map((_, at) => (columns.length - at <= spare ? "  " : " "));
  const drawLine = (label: string, textIn: (column: Column) => string): string =>
    (fit(label, labelWidth) + columns.map((column, at) => (gaps[at] ?? "") + textIn(column)).join("")).trimEnd();

  const indent = fit("", labelWidth) + (gaps[0] ?? "");
  const widths = columns.map(({ width }, at) => width + (gaps[at + 1]?.length ?? 0));
  const heads = Array.from({ length: Math.max(...columns.map(({ head }) => head.length)) }, (_, at) =>
    drawLine("", (column) => align(column, column.head[at] ?? "", out.bold)),
  );
  const lines = [...(hasWords ? [indent + out.bold(drawTitles(out, table, widths))] : []), ...heads];
  for (const [at, row] of rows.entries()) {
    const above = rows.slice(0, at).findLast(({ base }) => base === undefined);
    const startsGroup = isNumbered ? row.group !== above?.group : row.family !== above?.family;
    if (hasHeadings && startsGroup && row.base === undefined) lines.push(drawHeading(out, row, isNumbered));
    const label = labels[at] ?? "";
    const isWide = displayWidth(label) > labelWidth;
    if (isWide) lines.push(label);
    lines.push(drawLine(isWide ? "" : label, (column) => align(column, column.texts[at] ?? "", column.paints?.[at])));
    for (const broken of [brokenText(row, out.language), elsewhereText(row, out.language)]) {
      if (broken !== undefined) lines.push(indent + out.red(`${DATA_MARKS.broken} ${broken}`));
    }
  }
  return { lines, figures, hasWords };
}

/** Returns the columns of the first layout that fits, or else columns of marks. */
function chooseColumns(
  out: Terminal,
  table: HazardTable,
  options: GridOptions,
  room: number,
): Omit<Grid, "lines"> & { columns: Column[] } {
  const layOut = ([style, count]: Layout) => {
    const figures = options.hasFigures ? FIGURES.slice(0, count) : [];
    const columns = [...hazardColumns(out, table, style, options), ...figureColumns(out, table, figures)];
    return { columns, figures, hasWords: style !== "marks" };
  };
  for (const layout of LAYOUTS) {
    const laidOut = layOut(layout);
    if (widthOf(laidOut.columns) <= room) return laidOut;
  }
  return layOut(ONLY_MARKS);
}

/** The user's designs stay first, and a variant stays below its base. */
function sortByNumber(table: HazardTable): HazardTable {
  const placeOf = (row: HazardRow): number => {
    const base = table.rows.find(({ topology }) => topology === row.base) ?? row;
    return base.group === "own" ? 0 : base.number;
  };
  return { ...table, rows: table.rows.toSorted((one, other) => placeOf(one) - placeOf(other)) };
}

/** In a numbered table, a heading already says "asynchronous" or the like, and a row may have a text that adds to it. */
export function nameRow(out: Terminal, row: HazardRow, isNumbered: boolean): string {
  if (row.base !== undefined) return row.topology.slice(row.base.length);
  const label = `hazard-label-${row.topology}`;
  const addsToHeading = isNumbered && isMessageId(`hazard-row-${row.topology}`);
  return isMessageId(label) && !addsToHeading ? out.say(label) : rowName(row, out.language);
}

function drawHeading(out: Terminal, row: HazardRow, isNumbered: boolean): string {
  const name = isNumbered ? groupName(row, out.language) : designName(row.topology, out.language);
  const remark = groupRemark(row, out.language);
  const whole = remark === undefined ? undefined : out.bold(name) + out.dim(out.colon + remark);
  return whole === undefined || displayWidth(whole) > out.width ? out.bold(name) : whole;
}

/** Draws the titles that span several columns. @param widths of the columns, each with the gap after it */
function drawTitles(out: Terminal, table: HazardTable, widths: readonly number[]): string {
  // A user's design may have no primary.
  const hasOwn = table.rows.some(({ topology }) => isOwnDesign(topology));
  const figures = widths.length - table.hazards.length;
  const writes = figures === 0 ? [] : [{ title: out.say("hazard-title-writes"), span: figures }];
  const groups = columnGroups(table, out.language).map(({ reads, span }) => ({
    title: out.say(reads === "primary" && hasOwn ? "hazard-title-node" : `hazard-title-${reads}`),
    span,
  }));
  const rest = [...widths];
  const titles = [...groups, ...writes].map(({ title, span }) => {
    const width = rest.splice(0, span).reduce((sum, each) => sum + each) - Number(rest.length > 0);
    return `${title} ${"─".repeat(Math.max(0, width - displayWidth(title) - 1))}`;
  });
  return titles.join(" ").trimEnd();
}

function hazardColumns(out: Terminal, table: HazardTable, style: CellStyle, options: GridOptions): Column[] {
  const { pending, expected = table } = options;
  const isPending = ({ address }: HazardCell): boolean => pending?.has(address) === true;
  return table.hazards.map(({ id, letter }, at) => {
    const cellsIn = ({ rows }: HazardTable): HazardCell[] => rows.flatMap((row) => row.cells[at] ?? []);
    const words = style === "marks" ? [] : out.say(`hazard-head-${id}`).split("\n");
    const head = style === "marks" || hasAddresses(table) ? [letter, ...words] : words;
    const texts = cellsIn(table).map((cell) => (isPending(cell) ? "·" : writeCell(out, cell, style)));
    const paints = cellsIn(table).map((cell) => (isPending(cell) ? out.dim : paintOfSeverity(out, cell.severity)));
    const later = cellsIn(simplify(expected)).map((cell) => writeCell(out, cell, style));
    return { head, texts, paints, width: Math.max(...[...head, ...texts, ...later].map(displayWidth)) };
  });
}

function writeCell(out: Terminal, cell: HazardCell, style: CellStyle): string {
  const mark = SEVERITY_MARKS[cell.severity];
  const suffix = (cell.note === undefined ? "" : NOTE_MARKS[cell.note]) + (cell.differs === true ? DIFFERS_MARK : "");
  return style === "marks" ? mark + suffix : `${mark}${style === "spaced" ? " " : ""}${nameResult(out, cell)}${suffix}`;
}

/** Some results have a shorter name than in the page, so that the table fits into 100 columns. */
export function nameResult(out: Terminal, cell: Pick<HazardCell, "result">): string {
  const short = `hazard-short-${cell.result}`;
  return isMessageId(short) ? out.say(short) : cellWords(cell, out.language);
}

/** Whether a figure of a row rests on an assumed time, such as that of an operator. */
export function isAssumed({ figures }: HazardRow, id: GridFigure): boolean {
  return figures !== undefined && figureIn(figures, id)?.assumes !== undefined;
}

function figureColumns(out: Terminal, table: HazardTable, figures: readonly GridFigure[]): Column[] {
  return figures.map((id) => {
    const head = [...(hasAddresses(table) ? [""] : []), ...out.say(`hazard-head-${id}`).split("\n")];
    const texts = table.rows.map((row) => rowFigure(row, id, out.language) + (isAssumed(row, id) ? ASSUMED_MARK : ""));
    return { head, texts, width: Math.max(...[...head, ...texts].map(displayWidth)) };
  });
}

/** Returns the width of some columns with one space before each. */
function widthOf(columns: readonly Column[]): number {
  return columns.reduce((sum, { width }) => sum + 1 + width, 0);
}

/** Only the text is painted, so that the spaces at the end of a line can be removed. */
function align({ width, paints }: Column, text: string, paint: Paint | undefined): string {
  const space = " ".repeat(width - displayWidth(text));
  const painted = paint === undefined || text.trim() === "" ? text : paint(text);
  return paints === undefined ? space + painted : painted + space;
}
