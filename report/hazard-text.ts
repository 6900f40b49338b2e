/** The words of the table of hazards, for the terminal and the page. */

import { cellText } from "./designs/figure-text.ts";
import {
  harmOf,
  type HazardCell,
  type HazardFigure,
  type HazardId,
  type HazardRow,
  type HazardTable,
  type Severity,
} from "./hazard-table.ts";
import { SECOND } from "../host/time.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { modeName } from "../messages/design-names.ts";
import { isMessageId, type MessageId } from "../messages/english.ts";
import { say, type Language } from "../messages/render.ts";
import { SEEDS_PER_CELL } from "../scenarios/suites/comparison-suite.ts";
import { HAZARDS, type Hazard } from "../scenarios/hazards/all.ts";
import { TIMERS } from "../scenarios/hazards/column.ts";

/** A mark says how bad the harm is. */
export const SEVERITY_MARKS: Readonly<Record<Severity, string>> = {
  none: "✔",
  unchanged: "=",
  mild: "~",
  serious: "!",
  severe: "✘",
  unknown: "?",
  inapplicable: " ",
};

/** Names a hazard: "compaction race". */
export function hazardName(hazard: HazardId, language: Language): string {
  return say(language, `hazard-name-${hazard}`);
}

/** Says in a sentence what happens in a hazard. */
export function hazardSummary(hazard: HazardId, language: Language): string {
  return say(language, `hazard-summary-${hazard}`);
}

/** Returns the heading above a row: "WAL streaming, asynchronous". */
export function groupName({ group }: HazardRow, language: Language): string {
  return say(language, `hazard-group-${group}`);
}

/** Says what sets a group apart; undefined if its name is enough, or if it shares the heading of another. */
export function groupRemark({ group }: HazardRow, language: Language): string | undefined {
  return group === "own" || group === "single" || group === "standby"
    ? undefined
    : say(language, `hazard-remark-${group}`);
}

/** Returns the titles above the columns, each with the number of neighbouring columns that it spans. */
export function columnGroups(
  { hazards, rows }: HazardTable,
  language: Language,
): { reads: Hazard["reads"]; title: string; span: number }[] {
  const starts = [...hazards.entries()].filter(([at, { reads }]) => reads !== hazards[at - 1]?.reads);
  // A user's design may have no leader, and a report does not always say whether it has.
  const hasOwn = rows.some(({ topology }) => isOwnDesign(topology));
  return starts.map(([at, { reads }], group) => ({
    reads,
    title: say(language, hasOwn && reads === "primary" ? "hazard-loses-node" : `hazard-reads-${reads}`),
    span: (starts[group + 1]?.[0] ?? hazards.length) - at,
  }));
}

/** Says which rows were not run for this report; undefined if all were. */
export function recordedNote({ rows, recorded }: HazardTable, language: Language): string | undefined {
  const ours = rows.filter(({ group }) => group !== "own");
  const isBeside = ours.length < rows.length && ours.every(({ cells }) => cells.every((cell) => cell.recorded));
  return recorded ? say(language, isBeside ? "hazard-recorded-ours" : "hazard-recorded") : undefined;
}

/** Names a row below its heading: "local reads". */
export function rowName({ topology, group }: HazardRow, language: Language): string {
  if (group === "own") return topology;
  // A row has a text of its own if its heading already says a part of the mode's name, such as "asynchronous".
  const own = `hazard-row-${topology}`;
  return isMessageId(own) ? say(language, own) : (modeName(topology, language) ?? topology);
}

/** Names the outcome of a cell: "loses some". */
export function cellWords({ result }: Pick<HazardCell, "result">, language: Language): string {
  return say(language, `hazard-cell-${result}`);
}

/** Says in a few words what the outcome of a cell would hide: "and stale". Undefined for most cells. */
export function cellNote({ note }: Pick<HazardCell, "note">, language: Language): string | undefined {
  return note && say(language, `hazard-note-${note}`);
}

/** Says what the design did to the data in a cell, as a part of a sentence. */
export function describeDamage(cell: HazardRow["elsewhere"], language: Language): string {
  return say(language, `overview-did-${harmOf(cell) ?? "nothing"}`);
}

/** Names the hazards under which a user's design broke a promise, because the marks do not show that. */
export function brokenText({ group, cells }: HazardRow, language: Language): string | undefined {
  const broken = cells.filter(({ isBroken }) => isBroken).map(({ hazard }) => hazardName(hazard, language));
  return group === "own" && broken.length > 0
    ? say(language, "hazard-broken", { hazards: broken.join(", ") })
    : undefined;
}

/** Says which promise a design broke outside the hazards: "loses writes in another scenario: blackouts". */
export function elsewhereText({ elsewhere }: HazardRow, language: Language): string | undefined {
  if (elsewhere?.run === undefined) return undefined;
  const harm = harmOf(elsewhere);
  return say(language, "hazard-elsewhere", {
    outcome: say(language, harm === undefined ? "data-broken" : `harm-${harm}`),
    scenario: elsewhere.run.scenario,
  });
}

/** Says what the outcome of a cell rests on: "in 8 of 10 runs". */
export function cellRuns({ runs, showing }: HazardCell, language: Language): string {
  return say(language, runs === 1 ? "hazard-in-one-run" : "hazard-in-runs", { showing, runs });
}

/** Formats a figure of a row; "" if the mode has not been measured. */
export function rowFigure({ figures }: HazardRow, id: HazardFigure, language: Language): string {
  return figures === undefined ? "" : cellText(figures, id, language).value;
}

/**
 * Explains the marks that occur in the table. The text for the tick gives the smallest number of runs of any ticked
 * cell.
 */
export function legendOf({ rows }: HazardTable, language: Language): { severity: Severity; text: string }[] {
  const cells = rows.flatMap((row) => row.cells);
  const range = { shortest: String(TIMERS.shortest / SECOND), longest: String(TIMERS.longest / SECOND) };
  return (["none", "unchanged", "mild", "serious", "severe", "unknown"] as const).flatMap((severity) => {
    const counts = cells.filter((cell) => cell.severity === severity).map(({ showing }) => showing);
    if (counts.length === 0) return [];
    const runs = Math.min(...counts);
    // Fewer seeds than a cell usually gets leave out the longest faults.
    const isPartial =
      severity === "none" && cells.some((cell) => cell.severity === severity && cell.runs < SEEDS_PER_CELL);
    const partial = runs === 1 ? "hazard-legend-none-once" : "hazard-legend-none-short";
    const id: MessageId = isPartial ? partial : `hazard-legend-${severity}`;
    return [{ severity, text: say(language, id, { runs, ...range }) }];
  });
}

/** The story of a cell without added harm is about a stale read, which a reader would otherwise blame on the hazard. */
export function describeOnlyLag({ address, hazard }: HazardCell, language: Language): string {
  const lag = `${HAZARDS.find(({ id }) => id === "lag")?.letter}${address.slice(1)}`;
  return say(language, "replay-only-lag", { address, hazard: hazardName(hazard, language), lag });
}
