import { FIGURE_IDS, type FigureId } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { designOf } from "../../report/comparison/grades.ts";
import { bestIn, type DesignRow } from "../../report/designs/design-rows.ts";
import { figureText } from "../../report/designs/format-figure.ts";
import { BEST, notesOf } from "../../report/designs/notes.ts";
import { build } from "../build.ts";
import { displayWidth, fit, wrap, type Terminal } from "../terminal/terminal.ts";

const MODE_WIDTH = 18;
/** The space between two columns. */
const GAP = 2;

interface Column {
  readonly width: number;
  /** Two lines. */
  readonly head: readonly string[];
  /** For each row two lines. */
  readonly cells: readonly (readonly [string, string])[];
}

/** Prints the figures of designs, each with its interval, and says what they were measured on and by which build. */
export function printDesigns(out: Terminal, rows: readonly DesignRow[], measurements: Measurements): void {
  const columns = FIGURE_IDS.flatMap((id) => columnOf(out, id, rows) ?? []);
  let block: Column[] = [];
  for (const column of columns) {
    const width = block.reduce((sum, each) => sum + each.width, MODE_WIDTH + column.width);
    if (width > out.width && block.length > 0) {
      printBlock(out, rows, block);
      out.write("\n");
      block = [];
    }
    block.push(column);
  }
  printBlock(out, rows, block);
  const notes = notesOf(rows, measurements, build, out.language);
  out.write("\n");
  for (const note of notes) out.write(`${wrap(note, out.width, "  ").map(out.dim).join("\n")}\n`);
}

function columnOf(out: Terminal, id: FigureId, rows: readonly DesignRow[]): Column | undefined {
  if (rows.every(({ figures }) => !figures.has(id))) return undefined;
  const best = bestIn(id, rows);
  const cells = rows.map(({ design, figures }): [string, string] => {
    const figure = figures.get(id);
    if (figure === undefined) return ["–", ""];
    const { value, below } = figureText(figure, out.language);
    return [best.has(design) ? `${BEST}${value}` : value, below];
  });
  const head = out.say(`head-measured-${id}`).split("|");
  const width = GAP + Math.max(...[...head, ...cells.flat()].map(displayWidth));
  return { width, head, cells };
}

function printBlock(out: Terminal, rows: readonly DesignRow[], columns: readonly Column[]): void {
  const line = (left: string, textIn: (column: Column) => string | undefined): string =>
    `${left}${columns.map((column) => right(textIn(column) ?? "", column.width)).join("")}`.trimEnd();
  const indent = " ".repeat(MODE_WIDTH);
  for (const at of [0, 1]) out.write(`${out.dim(line(indent, ({ head }) => head[at]))}\n`);
  let last = "";
  for (const [place, { design }] of rows.entries()) {
    const name = designOf(design);
    const mode = design.slice(name.length + 1);
    if (mode !== "" && name !== last) out.write(`${out.bold(name)}\n`);
    last = name;
    const shown = mode === "" ? name : ` ${mode}`;
    const wide = displayWidth(shown) >= MODE_WIDTH;
    if (wide) out.write(`${shown}\n`);
    const left = wide ? indent : fit(shown, MODE_WIDTH);
    out.write(`${line(left, ({ cells }) => cells[place]?.[0])}\n`);
    const below = line(indent, ({ cells }) => cells[place]?.[1]);
    if (below !== "") out.write(`${out.dim(below)}\n`);
  }
}

function right(text: string, width: number): string {
  return " ".repeat(Math.max(0, width - displayWidth(text))) + text;
}
