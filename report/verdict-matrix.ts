import { isGap } from "../runs/gaps.ts";
import { selectFinding } from "../runs/scenario.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

/** The verdict that a cell shows: the worst of its runs, or "unknown" if they tested nothing. */
export type MatrixVerdict = "holds" | "violated" | "unknown" | "failed" | "excused" | "not-run";

/** One scenario, or one case, on one topology. */
export interface MatrixCell {
  readonly entry: SuiteReportEntry;
  readonly verdict: MatrixVerdict;
  /** The number of runs with this verdict. */
  readonly count: number;
  /** The seed to replay: the smallest one with the most important finding, or else the first. */
  readonly seed: number;
  /** Whether that seed shows something. */
  readonly shows: boolean;
}

/** A row: a scenario, or a case by the path of its file. */
export interface MatrixRow {
  readonly name: string;
  readonly scenario: string;
  readonly isCase: boolean;
  readonly cells: ReadonlyMap<string, MatrixCell>;
}

export interface VerdictMatrix {
  readonly topologies: readonly string[];
  readonly rows: readonly MatrixRow[];
}

/** Builds the matrix of scenarios and topologies in the order of the report, with cases after the scenarios. */
export function buildMatrix({ entries }: Pick<SuiteReport, "entries">): VerdictMatrix {
  const topologies = new Set<string>();
  const rows = new Map<string, { scenario: string; isCase: boolean; cells: Map<string, MatrixCell> }>();
  const ordered = [...entries].sort((a, b) => Number(a.case !== null) - Number(b.case !== null));
  for (const entry of ordered) {
    topologies.add(entry.topology);
    const name = entry.case ?? entry.scenario;
    let row = rows.get(name);
    if (row === undefined)
      rows.set(name, (row = { scenario: entry.scenario, isCase: entry.case !== null, cells: new Map() }));
    row.cells.set(entry.topology, cellOf(entry));
  }
  return { topologies: [...topologies], rows: [...rows].map(([name, row]) => ({ name, ...row })) };
}

function cellOf(entry: SuiteReportEntry): MatrixCell {
  const { counts, expectation, firstSeed, unexpected, nondeterministic } = entry;
  const worst =
    counts.seeds === 0
      ? "not-run"
      : ((["failed", "violated", "unknown", "excused"] as const).find((each) => counts.verdicts[each] > 0) ?? "holds");
  const count = worst === "not-run" ? 0 : counts.verdicts[worst];
  const verdict = worst === "holds" && entry.problems.some(isGap) ? "unknown" : worst;
  const failed = unexpected.find((run) => run.verdict === "failed");
  const shown = nondeterministic[0]?.seed ?? failed?.seed ?? selectFinding(counts.findings, expectation)?.smallestSeed;
  return { entry, verdict, count, seed: shown ?? firstSeed, shows: shown !== undefined };
}

/** Filters for the cells of the matrix. */
export const MATRIX_FILTERS = ["all", "violated", "not-foreseen", "open"] as const;

export type MatrixFilter = (typeof MATRIX_FILTERS)[number];

/** Returns the matrix with only the cells that pass the filter. Rows and columns without such a cell are left out. */
export function filterMatrix(matrix: VerdictMatrix, filter: MatrixFilter, text: string): VerdictMatrix {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const rows = matrix.rows
    .map((row) => ({
      ...row,
      cells: new Map(
        [...row.cells].filter(
          ([topology, cell]) =>
            passes(cell, filter) && words.every((word) => `${row.name} ${topology}`.toLowerCase().includes(word)),
        ),
      ),
    }))
    .filter(({ cells }) => cells.size > 0);
  return { topologies: matrix.topologies.filter((topology) => rows.some(({ cells }) => cells.has(topology))), rows };
}

function passes({ verdict, entry }: MatrixCell, filter: MatrixFilter): boolean {
  switch (filter) {
    case "all":
      return true;
    case "violated":
      return verdict === "violated";
    case "not-foreseen":
      return entry.agreement === "missed" || entry.nondeterministic.length > 0;
    case "open":
      return entry.agreement === "undecided";
  }
}
