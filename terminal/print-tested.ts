import { testedLines, type TestedCounts } from "../explain/describe-tested.ts";
import { displayWidth, fit, printWrapped, wrap, type Terminal } from "./terminal.ts";

const LABEL_WIDTH = 8;
const COUNT_WIDTH = 6;
const GAP = "   ";
/** Wide enough for the longest description of a harm, including what the mode promised about it. */
const TEXT_WIDTH = 52;

/** Formats the beginning of a row of counts, so that verdicts, findings and evidence stand in the same columns. */
export function countRow(label: string, count: number): string {
  return `${fit(label, LABEL_WIDTH)} ${String(count).padStart(COUNT_WIDTH)}`;
}

/**
 * Continues a row of counts with its text, and with the seed to replay in a column of its own if there is room.
 *
 * @param head the indented {@link countRow}, without colours
 */
export function withSeed(out: Terminal, head: string, text: string, seed: number | undefined): string[] {
  const start = head + GAP;
  const smallest = seed === undefined ? "" : ` ${out.say("run-smallest-seed", { seed })}`;
  const aligned = start + fit(text, Math.max(TEXT_WIDTH, displayWidth(text))) + smallest;
  if (seed !== undefined && displayWidth(aligned) <= out.width) return [aligned];
  return wrap(start + text + (smallest && ` ·${smallest}`), out.width, " ".repeat(displayWidth(start)));
}

/** Prints which promises were judged, how many operations succeeded and which faults struck. */
export function printTested(out: Terminal, counts: TestedCounts, indent: string): void {
  const hanging = indent + " ".repeat(LABEL_WIDTH + 1 + COUNT_WIDTH) + GAP;
  for (const { title, count, text } of testedLines(counts, out.language)) {
    printWrapped(out, indent + countRow(title, count) + GAP + text, hanging, out.dim);
  }
}
