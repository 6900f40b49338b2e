import type { Measurements } from "../../evaluation/saved/measurements.ts";
import type { LastWrites } from "../../report/charts/last-writes.ts";
import type { EntryRun, EntrySubject } from "../../report/entry-record.ts";
import { buildHazardTable, cellsOf, type HazardEntry, type HazardTable } from "../../report/hazard-table.ts";
import { DataTally } from "../../runs/results/data-tally.ts";
import { UNJUDGED } from "../../runs/judge/data-outcome.ts";
import { MetricsTally } from "../../runs/metrics/metrics-tally.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { displayWidth, type Terminal } from "../../terminal/terminal.ts";
import { isOwnDesign } from "../../topologies/family.ts";
import { drawUnfinishedHazards } from "./print-hazards.ts";

/** The runs of one cell so far. */
interface CellTally {
  readonly address: string;
  readonly subject: EntrySubject;
  readonly data: DataTally;
  seeds: number;
  /** Counts only the machines, because the table needs no other metric and is drawn after every run. */
  readonly machines: MetricsTally;
  lastWrites?: LastWrites;
}

/**
 * The table of hazards while its seeds run, redrawn in place. It draws nothing unless the whole table fits into the
 * window of a terminal, because lines that have wrapped or scrolled away cannot be replaced.
 */
export class LiveTable {
  private readonly out: Terminal;
  private readonly table: HazardTable;
  private readonly hasFigures: boolean;
  private readonly tallies: readonly CellTally[];
  /** The lines above the cursor that the next drawing replaces. Undefined once the table is no longer drawn. */
  private drawn: readonly string[] | undefined;

  /** @param subjects everything that will run. If there are designs of the user's, only those get rows. */
  constructor(out: Terminal, subjects: readonly EntrySubject[], measurements: Measurements) {
    const entries = subjects.map((subject) => ({ ...subject, counts: { seeds: 0 } }));
    const { hazards, rows } = buildHazardTable({ entries }, measurements);
    const own = rows.filter(({ topology }) => isOwnDesign(topology));
    this.out = out;
    this.table = { hazards, rows: own.length > 0 ? own : rows, recorded: false };
    this.hasFigures = own.length === 0;
    this.tallies = subjects.flatMap((subject) => {
      const column = HAZARDS.findIndex((hazard) => hazard.column.name === subject.scenario);
      const cell = rows.find(({ topology }) => topology === subject.topology)?.cells[column];
      if (cell === undefined || subject.case !== null) return [];
      return [{ address: cell.address, subject, data: new DataTally(), machines: new MetricsTally(), seeds: 0 }];
    });
    this.drawn = out.interactive ? [] : undefined;
  }

  add(subject: EntrySubject, { seed, fingerprint, data, metrics, lastWrites }: EntryRun): void {
    const tally = this.tallyOf(subject);
    if (tally === undefined) return;
    tally.data.add(seed, fingerprint, data ?? UNJUDGED);
    tally.seeds++;
    tally.machines.add(
      seed,
      metrics.filter(({ name }) => name === "machines"),
    );
    if (lastWrites !== undefined) tally.lastWrites = lastWrites;
    this.draw();
  }

  /** Draws the table, and leaves the cursor on the line below it, which may show the progress. */
  draw(): void {
    if (this.drawn === undefined) return;
    const entries = this.tallies.map(toEntry);
    const rows = this.table.rows.map((row) => ({ ...row, cells: cellsOf(row, entries) }));
    const planned = new Map(this.tallies.map(({ address, subject }) => [address, subject.planned ?? Infinity]));
    const lines = ["", ...drawUnfinishedHazards(this.out, { ...this.table, rows }, planned, this.hasFigures)];
    if (this.fits(this.drawn) && this.fits(lines)) {
      this.out.replaceLines(this.drawn.length, lines);
      this.drawn = lines;
    } else this.erase();
  }

  /** Removes the table for good. If the reader has made the window too small for it, it has to stay. */
  erase(): void {
    const { drawn = [] } = this;
    if (drawn.length > 0 && this.fits(drawn)) this.out.replaceLines(drawn.length, []);
    this.drawn = undefined;
  }

  private fits(lines: readonly string[]): boolean {
    const { width, height } = this.out;
    return lines.length < height && lines.every((line) => displayWidth(line) <= width);
  }

  private tallyOf({ scenario, topology, case: file }: EntrySubject): CellTally | undefined {
    if (file !== null) return undefined;
    return this.tallies.find(({ subject }) => subject.scenario === scenario && subject.topology === topology);
  }
}

function toEntry({ subject, seeds, machines: { metrics }, lastWrites, data: { summary } }: CellTally): HazardEntry {
  return {
    ...subject,
    counts: { seeds },
    metrics,
    ...(lastWrites && { lastWrites }),
    ...(summary && { data: summary }),
  };
}
