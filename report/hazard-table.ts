/** What happened to the data of each design under each hazard. The terminal, the page and the README all show this model. */

import type { FigureId } from "../evaluation/figures/definitions.ts";
import type { Measurements } from "../evaluation/saved/measurements.ts";
import type { DataSummary } from "../runs/data-tally.ts";
import { DATA_STATES, HARMS, type DataState, type Harm } from "../runs/judge/data-outcome.ts";
import { COMPARED_MODES } from "../scenarios/comparison-suite.ts";
import { HAZARDS, type Hazard, type HazardId } from "../scenarios/hazards/all.ts";
import { hazardsOfCase } from "../scenarios/hazards/of-case.ts";
import { keptCases } from "../scenarios/kept-cases.ts";
import { designRows, figureIn, type DesignRow } from "./designs/design-rows.ts";
import { familyOf, ownDesignsOf, type Family } from "./designs/family.ts";
import recordedHazards from "./recorded-hazards.json" with { type: "json" };

export type { HazardId };

/** The figures in each row, the most important first. */
export const HAZARD_FIGURES = ["write-under-load", "writes-back", "highest-rate"] as const satisfies FigureId[];

export type HazardFigure = (typeof HAZARD_FIGURES)[number];

/** The part of a report's entry that the table needs. */
export interface HazardEntry {
  readonly scenario: string;
  readonly topology: string;
  /** The file of a saved case; null for seeds. */
  readonly case: string | null;
  readonly counts: { readonly seeds: number };
  readonly data?: Pick<DataSummary, "state" | "harm" | "runs" | "smallestSeed">;
}

/** A seed of a scenario, or a saved case. */
export interface CellRun extends Pick<HazardEntry, "scenario" | "topology" | "case"> {
  readonly seed: number;
}

/** The worst outcome of a mode's runs under a hazard, and of its saved violations that count for this hazard. */
export interface HazardCell {
  readonly hazard: HazardId;
  /** The letter of its column and the number of its row, such as "D5". */
  readonly address: string;
  readonly state: DataState;
  /** Undefined without harm, and if the broken promise is not about data. */
  readonly harm: Harm | undefined;
  /** The number of seeds that ran. */
  readonly runs: number;
  /** How many of them had this outcome; 0 if only a saved case has it. */
  readonly showing: number;
  /** Whether the outcome comes from the runs recorded with the product, because the report has none. */
  readonly recorded: boolean;
  /** The run that shows the outcome. Undefined if there is none. */
  readonly run: CellRun | undefined;
}

type Outcome = Omit<HazardCell, "hazard" | "address">;

export interface HazardRow {
  readonly topology: string;
  readonly family: Family;
  /** Neighbouring rows of a group share a heading. */
  readonly group: keyof typeof COMPARED_MODES | "own";
  /** Counted from 1. */
  readonly number: number;
  readonly cells: readonly HazardCell[];
  /** Undefined if the mode has not been measured. */
  readonly figures: DesignRow | undefined;
  /** Whether one failure of the trial lost data from before the run. No cell shows that: no hazard destroys a disk. */
  readonly losesOldData: boolean;
  /** For a user's design: its worst broken promise in the report's other scenarios, if that is worse than every cell. */
  readonly elsewhere: Outcome | undefined;
}

export interface HazardTable {
  readonly hazards: readonly HazardId[];
  readonly rows: readonly HazardRow[];
  /** Whether this is true of any cell. */
  readonly recorded: boolean;
}

/** The entries of `faultline start`, as `npm run renew` has saved them. A test repeats their runs. */
export const RECORDED_ENTRIES = recordedHazards as readonly HazardEntry[];

/** Returns the letter of a column in the address of a cell. */
export function columnLetter(column: number): string {
  return String.fromCodePoint("A".charCodeAt(0) + column);
}

/** Builds the table from a report. Recorded runs stand in for those that it lacks, or whose data an older build did not judge. */
export function buildHazardTable(
  report: { readonly entries: readonly HazardEntry[] } | undefined,
  measurements: Measurements,
): HazardTable {
  const own = report?.entries.filter(({ data }) => data !== undefined) ?? [];
  const entries = [...own, ...RECORDED_ENTRIES.filter((entry) => !own.some((other) => isSameEntry(entry, other)))];
  const cases = keptCases();
  const countsFor = ({ scenario, case: file, data }: HazardEntry, hazard: Hazard): boolean =>
    file === null
      ? scenario === hazard.scenario.name
      : data?.state === "broken" && hazardsOfCase(scenario, cases.get(file)?.plan.faults ?? []).includes(hazard.id);
  const figures = designRows(measurements, [...HAZARD_FIGURES, "lost-writes"]);
  const groups = Object.keys(COMPARED_MODES) as (keyof typeof COMPARED_MODES)[];
  // The user's designs come last, so that the cells of ours keep their addresses.
  const modes = [
    ...groups.flatMap((group) => COMPARED_MODES[group].map((topology) => ({ group, topology }))),
    ...ownDesignsOf(report).map((topology) => ({ group: "own" as const, topology })),
  ];
  const rows = modes.map(({ group, topology }, at): HazardRow => {
    const cells = HAZARDS.map((hazard, column): HazardCell => {
      const counted = entries.filter((entry) => entry.topology === topology && countsFor(entry, hazard));
      return { hazard: hazard.id, address: `${columnLetter(column)}${at + 1}`, ...worstOf(counted, own) };
    });
    const measured = figures.find(({ design }) => design === topology);
    const losesOldData = measured !== undefined && figureIn(measured, "lost-writes")?.value === Infinity;
    const worst = worstOf(group === "own" ? own.filter((entry) => entry.topology === topology) : [], own);
    const elsewhere =
      worst.state === "broken" && cells.every((cell) => rankOf(worst) < rankOf(cell)) ? worst : undefined;
    return {
      topology,
      family: familyOf(topology),
      group,
      number: at + 1,
      cells,
      figures: measured,
      losesOldData,
      elsewhere,
    };
  });
  const recorded = rows.some(({ cells }) => cells.some((cell) => cell.recorded));
  return { hazards: HAZARDS.map(({ id }) => id), rows, recorded };
}

/** Returns the cell with the worst outcome, among those that have a run. */
export function worstCell(rows: readonly HazardRow[]): HazardCell | undefined {
  const cells = rows.flatMap((row) => row.cells).filter(({ run }) => run !== undefined);
  return cells.sort((a, b) => rankOf(a) - rankOf(b))[0];
}

function isSameEntry(a: HazardEntry, b: HazardEntry): boolean {
  return a.scenario === b.scenario && a.topology === b.topology && a.case === b.case;
}

function worstOf(entries: readonly HazardEntry[], own: readonly HazardEntry[]): Outcome {
  // Among equals a seed comes first, because a saved case may not contain the hazard at all.
  const [worst] = [...entries].sort(
    (a, b) => rankOf(a.data) - rankOf(b.data) || Number(a.case !== null) - Number(b.case !== null),
  );
  if (worst?.data === undefined) {
    return { state: "untested", harm: undefined, runs: 0, showing: 0, recorded: false, run: undefined };
  }
  const { scenario, topology, case: file, data } = worst;
  return {
    state: data.state,
    harm: data.harm,
    runs: entries.find((entry) => entry.case === null)?.counts.seeds ?? 0,
    showing: file === null ? data.runs : 0,
    recorded: !own.includes(worst),
    run: { scenario, topology, case: file, seed: data.smallestSeed },
  };
}

/** The worse an outcome, the lower its rank. Within a state, an outcome without harm to data comes last. */
function rankOf(data: { readonly state: DataState; readonly harm?: Harm | undefined } | undefined): number {
  const harm = data?.harm === undefined ? HARMS.length : HARMS.indexOf(data.harm);
  return DATA_STATES.indexOf(data?.state ?? "untested") * (HARMS.length + 1) + harm;
}
