import { displayWidth, fit, printable, wrap, type Terminal } from "../../terminal/terminal.ts";

const GAP = "  ";
const MIN_COLUMN_WIDTH = 8;

interface Table {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** While the table is too wide for the terminal, its widest column becomes narrower, and wraps its cells. */
export function printTable(out: Terminal, { head, rows }: Table): void {
  const cells = [head, ...rows].map((row) => row.map(printable));
  const widths = head.map((_, column) => Math.max(...cells.map((row) => displayWidth(row[column] ?? ""))));
  const totalWidth = (): number => widths.reduce((sum, width) => sum + GAP.length + width, 0);
  while (totalWidth() > out.width && Math.max(...widths) > MIN_COLUMN_WIDTH) {
    const widest = Math.max(...widths);
    widths[widths.indexOf(widest)] = widest - 1;
  }
  const wrapped = cells.map((row) => row.map((cell, column) => wrap(cell, widths[column] ?? 0, "")));
  // A long name cannot wrap, and must not be cut.
  const needed = head.map((_, column) => Math.max(...wrapped.flatMap((row) => row[column] ?? []).map(displayWidth)));
  for (const [place, row] of wrapped.entries()) {
    for (let line = 0; row.some(({ length }) => line < length); line++) {
      const text = row.map((lines, column) => GAP + fit(lines[line] ?? "", needed[column] ?? 0)).join("");
      out.write(`${place === 0 ? out.dim(text.trimEnd()) : text.trimEnd()}\n`);
    }
  }
}
