import { displayWidth, fit, wrap, printWrapped, type Terminal, type Paint } from "../../terminal/terminal.ts";
import { build } from "../../files/build.ts";

/** A longer name gets a line of its own, so that it does not push all descriptions to the right. */
const WIDEST_NAME = 40;

/** A name, its description, and remarks that follow on lines of their own. */
export type Row = readonly [name: string, description: string, ...remarks: string[]];

/** Prints names with their descriptions in two columns. Names are never cut, since people copy them. */
export function printRows(out: Terminal, rows: readonly Row[]): void {
  const width = nameWidth(rows.map(([name]) => name));
  const indent = " ".repeat(width + 4);
  for (const [name, description, ...remarks] of rows) {
    printRow(out, name, width, description);
    for (const remark of remarks) printWrapped(out, indent + remark, `${indent}  `, out.dim);
  }
}

/** Returns the width of the column that holds these names. */
export function nameWidth(names: readonly string[], max = WIDEST_NAME): number {
  return Math.max(0, ...names.map(displayWidth).filter((width) => width <= max));
}

export function printRow(out: Terminal, name: string, width: number, text: string, paint: Paint = String): void {
  const indent = " ".repeat(width + 4);
  const lines = wrap(indent + text, out.width, indent).map((line) => paint(line.trimStart()));
  const head = displayWidth(name) > width ? `${name}\n${indent}` : `${fit(name, width)}  `;
  out.write(`  ${head}${lines.join(`\n${indent}`)}\n`);
}

/** Prints the first line of a command. */
export function printHeading(out: Terminal, name: string, ...details: readonly string[]): void {
  out.write(`${[out.bold(name), ...details, out.say("console-build", { build })].join(" · ")}\n`);
}
