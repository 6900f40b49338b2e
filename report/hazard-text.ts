/** The words of the table of hazards, for the terminal and the page. */

import type { Message } from "../checkers/message.ts";
import type { DataState } from "../runs/judge/data-outcome.ts";
import { dataLabel } from "./describe-data.ts";
import { cellText } from "./designs/figure-text.ts";
import type { HazardCell, HazardFigure, HazardId, HazardRow, HazardTable } from "./hazard-table.ts";
import { render, type Language } from "./messages/render.ts";

function say(id: string, language: Language, params: Message["params"] = {}): string {
  return render({ id, params }, language);
}

/** Names a hazard: "compaction race". */
export function hazardName(hazard: HazardId, language: Language): string {
  return say(`hazard-name-${hazard}`, language);
}

/** Says in a sentence what happens in a hazard. */
export function hazardSummary(hazard: HazardId, language: Language): string {
  return say(`hazard-summary-${hazard}`, language);
}

/** Returns the heading above a row: "WAL streaming, asynchronous". */
export function groupName({ group }: HazardRow, language: Language): string {
  return say(`hazard-group-${group}`, language);
}

/**
 * Returns the warning in the heading above a row, if a failure has taken old data. Our designs then have one copy, and one measured
 * mode is enough. A user's design may as well have several and fail to read them, so its warning says only what the run showed.
 */
export function lossWarning({ rows }: HazardTable, { group }: HazardRow): "one-copy" | "old-data" | undefined {
  const members = rows.filter((row) => row.group === group);
  // The user's designs have nothing in common, so the warning must be true of each.
  if (group === "own") return members.every(({ losesOldData }) => losesOldData) ? "old-data" : undefined;
  return members.some(({ losesOldData }) => losesOldData) ? "one-copy" : undefined;
}

/** Says which rows were not run for this report; undefined if all were. */
export function recordedNote({ rows, recorded }: HazardTable, language: Language): string | undefined {
  const ours = rows.filter(({ group }) => group !== "own");
  const isBeside = ours.length < rows.length && ours.every(({ cells }) => cells.every((cell) => cell.recorded));
  return recorded ? say(isBeside ? "hazard-recorded-ours" : "hazard-recorded", language) : undefined;
}

/** Names a row below its heading: "as proposed". */
export function rowName({ topology, group }: HazardRow, language: Language): string {
  if (group === "own") return topology;
  return say(topology.endsWith(":as-written") ? "hazard-row-as-written" : `hazard-row-${topology}`, language);
}

/** Names the outcome of a cell: "loses writes". */
export function cellWords({ state, harm }: Pick<HazardCell, "state" | "harm">, language: Language): string {
  return say(dataLabel({ state, harms: harm === undefined ? [] : [{ harm, allowed: state !== "broken" }] }), language);
}

/** Says which promise a user's design broke outside the hazards: "loses writes in another scenario: blackouts". */
export function elsewhereText({ elsewhere }: HazardRow, language: Language): string | undefined {
  if (elsewhere?.run === undefined) return undefined;
  return say("hazard-elsewhere", language, {
    outcome: cellWords(elsewhere, language),
    scenario: elsewhere.run.scenario,
  });
}

/** Says what the outcome of a cell rests on: "in 8 of 10 runs". */
export function cellRuns({ run, runs, showing }: HazardCell, language: Language): string {
  if (run !== undefined && run.case !== null) return say("hazard-in-case", language);
  return say(runs === 1 ? "hazard-in-one-run" : "hazard-in-runs", language, { showing, runs });
}

/** Returns the title of a column of figures, as two lines that a bar separates. */
export function figureHead(id: HazardFigure, language: Language): string {
  return say(`hazard-figure-${id}`, language);
}

/** Formats a figure of a row; "" if the mode has not been measured. */
export function rowFigure({ figures }: HazardRow, id: HazardFigure, language: Language): string {
  return figures === undefined ? "" : cellText(figures, id, language).value;
}

/** Explains the states that occur in the table. For "safe", it names the fewest runs that stand behind such a cell. */
export function legendOf({ rows }: HazardTable, language: Language): { state: DataState; text: string }[] {
  const cells = rows.flatMap((row) => row.cells);
  return (["safe", "allowed", "broken", "untested"] as const).flatMap((state) => {
    const counts = cells.filter((cell) => cell.state === state).map(({ showing }) => showing);
    if (counts.length === 0) return [];
    const runs = Math.min(...counts);
    const id = state === "safe" && runs === 1 ? "hazard-legend-safe-once" : `hazard-legend-${state}`;
    return [{ state, text: say(id, language, { runs }) }];
  });
}
