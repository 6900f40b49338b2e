import { FIGURE_IDS, type FigureId } from "../../evaluation/figures/definitions.ts";
import { compareFigures } from "../../evaluation/figures/figures.ts";
import { figureIn, bestIn, tablesOf, type DesignRow } from "../../report/designs/design-rows.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { displayWidth, fit, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { FACT_GROUPS, factText } from "../../report/designs/design-facts.ts";
import { cellText } from "../../report/designs/figure-text.ts";
import { BEST, notesOf, systemText } from "../../report/designs/notes.ts";

/** The space between two columns. */
const GAP = 2;

interface Column {
  readonly width: number;
  /** The two lines of the column's heading. */
  readonly head: readonly string[];
  /** For each row its value, and how sure that is. */
  readonly cells: readonly (readonly [string, string])[];
}

/** Prints all figures of designs, each with its interval, and says what they rest on. */
export function printDesigns(out: Terminal, rows: readonly DesignRow[], measurements: Measurements): void {
  const heading = systemText(
    measurements.system,
    out.language,
    rows.map(({ topology }) => topology),
  );
  printWrapped(out, heading, "  ");
  for (const { group, ids } of tablesOf(rows)) {
    out.write(`\n${out.bold(out.say(`figures-${group}`))}\n`);
    const facts = FACT_GROUPS[group].map((id) => {
      const texts = rows.map(({ topology }) => factText(id, topology, measurements.system, out.language));
      return columnOf(
        out.say(`head-measured-${id}`),
        texts.map(({ value, below }) => [value, below]),
      );
    });
    printTable(out, rows, [...facts, ...ids.map((id) => detailedColumn(out, id, rows))]);
  }
  out.write("\n");
  for (const note of notesOf(rows, measurements, out.language)) {
    printWrapped(out, note, "  ", out.dim);
  }
}

function detailedColumn(out: Terminal, id: FigureId, rows: readonly DesignRow[]): Column {
  const best = bestIn(id, rows);
  const cells = rows.map((row): [string, string] => {
    const { value, below } = cellText(row, id, out.language);
    return [best.has(row.design) ? `${BEST}${value}` : value, below];
  });
  return columnOf(out.say(`head-measured-${id}`), cells);
}

/** @param title two lines, separated by a bar */
function columnOf(title: string, cells: Column["cells"]): Column {
  const head = title.split("|");
  return { width: GAP + Math.max(...[...head, ...cells.flat()].map(displayWidth)), head, cells };
}

/** Columns that do not fit into the window continue below. */
function printTable(out: Terminal, rows: readonly DesignRow[], columns: readonly Column[]): void {
  const nameWidth = Math.min(out.width >> 1, Math.max(...rows.map(({ design }) => displayWidth(design))));
  const blocks: Column[][] = [];
  let room = 0;
  for (const column of columns) {
    if (room < column.width) {
      blocks.push([]);
      room = out.width - nameWidth;
    }
    blocks.at(-1)?.push(column);
    room -= column.width;
  }
  for (const [at, block] of blocks.entries()) {
    if (at > 0) out.write("\n");
    const line = (name: string, textIn: (column: Column) => string | undefined): string =>
      `${fit(name, nameWidth)}${block.map((column) => right(textIn(column) ?? "", column.width)).join("")}`.trimEnd();
    for (const place of [0, 1]) out.write(`${out.dim(line("", ({ head }) => head[place]))}\n`);
    for (const [place, { design }] of rows.entries()) {
      const isWide = displayWidth(design) > nameWidth;
      if (isWide) out.write(`${design}\n`);
      out.write(`${line(isWide ? "" : design, ({ cells }) => cells[place]?.[0])}\n`);
      const below = line("", ({ cells }) => cells[place]?.[1]);
      if (below !== "") out.write(`${out.dim(below)}\n`);
    }
  }
}

function right(text: string, width: number): string {
  return " ".repeat(Math.max(0, width - displayWidth(text))) + text;
}

/** Prints how the first of several designs compares with each of the others, on the same seeds. */
export function printPairs(out: Terminal, [first, ...others]: readonly DesignRow[]): void {
  if (first === undefined) return;
  for (const other of others) {
    out.write(`\n${out.say("designs-pair", { one: first.design, other: other.design })}\n`);
    for (const line of pairLines(out, first, other)) printWrapped(out, line, "    ");
  }
}

function pairLines(out: Terminal, one: DesignRow, other: DesignRow): string[] {
  const open: string[] = [];
  const lines = FIGURE_IDS.flatMap((id) => {
    const [a, b] = [figureIn(one, id), figureIn(other, id)];
    if (a === undefined || b === undefined) return [];
    const { is, ratio } = compareFigures(a, b);
    const title = out.say(`measured-${id}`);
    if (is === "open") {
      open.push(title);
      return [];
    }
    // Losses are ranked only as none, some or all, so two of the same rank may differ greatly.
    if (is === "same" && a.runs !== undefined && a.value > 0) return [out.say("versus-both-lose", { title })];
    if (ratio === undefined) return [out.say(`versus-${is}`, { title })];
    const [low, high] = [roundValue(ratio.low, "count"), roundValue(ratio.high, "count")];
    const factor = low === high ? low : out.say("versus-range", { low, high });
    // A difference may be certain, and still too small to prefer a design for it.
    const small = is === "same" && (ratio.low > 1 || ratio.high < 1);
    return [out.say(small ? "versus-close-ratio" : `versus-${is}-ratio`, { title, factor })];
  });
  return open.length === 0 ? lines : [...lines, out.say("versus-open", { count: open.length })];
}
