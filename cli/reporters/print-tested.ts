import { testedLines, type TestedCounts } from "../../report/describe-tested.ts";
import { fit, wrap, type Terminal } from "../terminal/terminal.ts";

const LABEL_WIDTH = 8;
const COUNT_WIDTH = 6;
const GAP = "   ";

/** Formats the beginning of a row of counts, so that verdicts, findings and evidence stand in the same columns. */
export function countRow(label: string, count: number, paint = (text: string): string => text): string {
  return `${paint(fit(label, LABEL_WIDTH))} ${String(count).padStart(COUNT_WIDTH)}`;
}

/** Prints which promises were judged, how many operations succeeded and which faults struck. */
export function printTested(out: Terminal, counts: TestedCounts, indent: string, brief = false): void {
  const hanging = indent + " ".repeat(LABEL_WIDTH + 1 + COUNT_WIDTH) + GAP;
  for (const { title, count, text } of testedLines(counts, out.language, brief)) {
    const lines = wrap(indent + countRow(title, count) + GAP + text, out.width, hanging);
    for (const line of lines) out.write(`${out.dim(line)}\n`);
  }
}
