import { controlsLines, testedLines, type TestedCounts } from "../explain/describe-tested.ts";
import { limitText, type Limit } from "../explain/describe-limits.ts";
import { describeUpgrades } from "../explain/describe-upgrades.ts";
import { summarizeTested } from "../explain/summarize-tested.ts";
import type { MessageId } from "../messages/english.ts";
import { DEFAULT_WIDTH, displayWidth, fit, printWrapped, wrap, type Paint, type Terminal } from "./terminal.ts";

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

/** Prints which promises were judged, how many operations succeeded and which faults hit. */
export function printTested(out: Terminal, counts: TestedCounts, indent: string): void {
  const hanging = indent + " ".repeat(LABEL_WIDTH + 1 + COUNT_WIDTH) + GAP;
  for (const { title, count, text } of testedLines(counts, out.language)) {
    printWrapped(out, indent + countRow(title, count) + GAP + text, hanging, out.dim);
  }
}

/** Prints only the totals of {@link printTested}. */
export function printTestedSummary(out: Terminal, counts: TestedCounts): void {
  printWrapped(out, `  ${summarizeTested(counts, out.language)}`, "    ", out.dim);
  for (const { text } of counts.tested ? controlsLines(counts.tested, out.language) : [])
    printWrapped(out, `  ${out.say("controls-summary", { text })}`, "    ", out.dim);
  const builds = counts.tested?.builds;
  if (builds === undefined) return;
  printWrapped(
    out,
    `  ${out.say("upgrades-summary", { text: describeUpgrades(builds, out.language) })}`,
    "    ",
    out.dim,
  );
}

export function printLimits(out: Terminal, limits: readonly Limit[]): void {
  for (const limit of limits) printWrapped(out, `  ! ${limitText(limit, out.language)}`, "    ", out.yellow);
}

/**
 * Prints a message with as many of the `names` as fit into a line, and nothing if there are none. The line has the
 * default width, so that what is said does not depend on the user's window.
 */
export function printShortList(
  out: Terminal,
  id: MessageId,
  names: readonly string[],
  paint: Paint = out.dim,
  params: Readonly<Record<string, number>> = {},
): void {
  if (names.length === 0) return;
  const format = (count: number): string =>
    `  ${out.say(id, { ...params, names: out.list(count < names.length ? [...names.slice(0, count), "…"] : names) })}`;
  let count = names.length;
  while (count > 1 && displayWidth(format(count)) > DEFAULT_WIDTH) count--;
  printWrapped(out, format(count), "    ", paint);
}
