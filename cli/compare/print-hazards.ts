import { isMessageId } from "../../messages/english.ts";
import { figureIn } from "../../report/designs/design-rows.ts";
import { settingText } from "../../report/designs/figure-text.ts";
import { CELL_RESULTS, type CellResult, type HazardTable, type Severity } from "../../report/hazard-table.ts";
import { hazardName, legendOf, recordedNote, SEVERITY_MARKS } from "../../report/hazard-text.ts";
import { paintOfSeverity } from "../../terminal/print-data.ts";
import { displayWidth, fit, wrap, type Terminal } from "../../terminal/terminal.ts";
import {
  ASSUMED_MARK,
  DIFFERS_MARK,
  drawGrid,
  isAssumed,
  nameResult,
  NOTE_MARKS,
  simplify,
  type Grid,
} from "./hazard-grid.ts";

/**
 * Prints the table of hazards with its legend. Figures that do not fit into the window are left out.
 *
 * @param rate the load under which the figures were measured, in operations per second; undefined for no figures
 */
export function printHazards(out: Terminal, table: HazardTable, rate?: number): void {
  const grid = drawGrid(out, table, { hasFigures: rate !== undefined });
  const settings = out.list(listTimeouts(out, table));
  const meanings = grid.figures.map((id) => out.say(`hazard-explain-${id}`, { rate: rate ?? 0 }));
  const isAnyAssumed = table.rows.some((row) => grid.figures.some((id) => isAssumed(row, id)));
  const notes = [
    [out.say("hazard-explain-primary")],
    [...meanings, ...(meanings.length > 0 && settings !== "" ? [out.say("hazard-explain-stored", { settings })] : [])],
    isAnyAssumed ? [`${ASSUMED_MARK} ${out.say("hazard-explain-assumed")}`] : [],
    [recordedNote(table, out.language) ?? ""],
  ].map((sentences) => sentences.join(out.language === "zh-CN" ? "" : " "));
  const footnotes = notes.flatMap((note) => (note === "" ? [] : wrap(note, out.width, ""))).map(out.dim);
  for (const line of [...grid.lines, "", ...drawLegend(out, table, grid), ...footnotes]) out.write(`${line}\n`);
}

/** Explains every symbol in the table. */
export function drawLegend(out: Terminal, given: HazardTable, { hasWords }: Grid): string[] {
  const table = simplify(given);
  const cells = table.rows.flatMap((row) => row.cells);
  const names = table.hazards.map(({ id, letter }) => `${letter} ${hazardName(id, out.language)}`);
  const severities = legendOf(table, out.language);
  const explainResult = (result: CellResult): { severity: Severity; text: string }[] => {
    const { severity } = cells.find((cell) => cell.result === result) ?? {};
    const general = severities.find((each) => each.severity === severity);
    const id = `hazard-means-${result}`;
    const meaning = isMessageId(id) ? out.say(id) : (general?.text ?? "");
    return general === undefined ? [] : [{ ...general, text: nameResult(out, { result }) + out.colon + meaning }];
  };
  const marks = (hasWords ? CELL_RESULTS.toReversed().flatMap(explainResult) : severities).map(({ severity, text }) =>
    paintOfSeverity(out, severity)(`${SEVERITY_MARKS[severity]} ${text}`),
  );
  for (const note of ["also-stale", "second-failure"] as const)
    if (cells.some((cell) => cell.note === note)) marks.push(`${NOTE_MARKS[note]} ${out.say(`hazard-means-${note}`)}`);
  if (cells.some(({ differs }) => differs)) marks.push(`${DIFFERS_MARK} ${out.say("variant-differs")}`);
  return [...pairUp(hasWords ? [] : names, out.width), ...pairUp(marks, out.width)];
}

/** Lays out parts in two columns. A part that is wider than a column gets lines of its own. */
function pairUp(parts: readonly string[], width: number): string[] {
  const half = Math.floor(width / 2);
  const lines: string[] = [];
  let isOpen = false;
  for (const part of parts) {
    const isShort = displayWidth(part) < half - 1;
    if (isOpen && displayWidth(part) <= half) lines.push(fit(lines.pop() ?? "", half) + part);
    else lines.push(...wrap(part, width, "  "));
    isOpen = isShort && !isOpen;
  }
  return lines;
}

/** Lists the timeouts that determine the failover times. */
function listTimeouts(out: Terminal, { rows }: HazardTable): string[] {
  const figures = rows.flatMap(({ figures: own }) => (own && figureIn(own, "writes-back")) ?? []);
  return [...new Set(figures.flatMap((figure) => settingText(figure, out.language) ?? []))];
}

/** Returns a footnote with the timeouts, because the cells have no room for them. */
export function timeoutNote(out: Terminal, table: HazardTable): string[] {
  const settings = listTimeouts(out, table);
  return settings.length === 0 ? [] : [out.say("overview-settings", { settings: out.list(settings) })];
}
