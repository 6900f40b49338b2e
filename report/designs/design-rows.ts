import { durabilityOf } from "../../evaluation/choice/guarantees.ts";
import { canInject, exposureOf } from "../../evaluation/deployment.ts";
import {
  DEFINITIONS,
  FIGURE_IDS,
  rtoOf,
  testedFailures,
  unverifiedFailures,
  type Definition,
  type FigureId,
} from "../../evaluation/figures/definitions.ts";
import { figureOf, MIN_SEEDS, type Figure } from "../../evaluation/figures/figures.ts";
import { designsIn, findExhausted, type Measurements } from "../../evaluation/saved/measurements.ts";
import { outlinedDesign } from "../../evaluation/saved/outline.ts";
import { FAILURE_KINDS, type FailureKind, type System } from "../../evaluation/system.ts";
import { lacksThroughput } from "../../evaluation/wanted-runs.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { primaryCrash } from "../../scenarios/hazards/primary-reads.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

const LATENCIES = {
  "highest-rate": ["write-under-load", "write-p99-under-load", "read-under-load", "read-p99-under-load"],
  "replica-rate": ["replica-write", "replica-write-p99", "replica-read", "replica-read-p99"],
} as const;

/** The figures in the order of tables. Titles are the messages `figures-ID`. */
export const FIGURE_GROUPS = {
  primary: ["highest-rate", "write-at-rest", ...LATENCIES["highest-rate"]],
  replicas: ["replica-rate", ...LATENCIES["replica-rate"], "replica-age"],
  rto: FAILURE_KINDS.map(rtoOf),
  totals: ["lost-time", "lost-writes", "minutes-a-year", "monthly-cost"],
} as const satisfies Readonly<Record<string, readonly FigureId[]>>;

type FigureGroup = keyof typeof FIGURE_GROUPS;

/**
 * Why a figure is missing: it does not apply to the design, the design cannot sustain the load, a run has
 * exhausted its budget, or no run measured it.
 */
export type Gap = "inapplicable" | "overloaded" | "over-budget" | "untested";

/** A design with its figures, for a table. */
export interface DesignRow {
  readonly design: string;
  /** Undefined if the design has not been measured. */
  readonly topology?: Topology;
  /** The system that it was measured on. */
  readonly system?: System;
  readonly cells: ReadonlyMap<FigureId, Figure | Gap>;
  /** True unless the design promises to keep acknowledged writes. */
  readonly mayLose: boolean;
  /** The kinds of failure that apply to the design, but that no run has tested. */
  readonly untested: readonly FailureKind[];
  /** The kinds of failure for which the runs could not determine how much data the design lost. */
  readonly unverified: readonly FailureKind[];
}

/**
 * Returns a row for each design that has been measured, in the order of the catalogue.
 *
 * @param ids the figures needed
 */
export function designRows(measurements: Measurements, ids = FIGURE_IDS): DesignRow[] {
  const measured = designsIn(measurements);
  const designs = new Set([...[...topologies.keys()].filter((design) => measured.has(design)), ...measured]);
  return [...designs].flatMap((design) => {
    const outline = measurements.designs?.find(({ id }) => id === design);
    const topology = outline === undefined ? known(design) : outlinedDesign(outline);
    return topology === undefined ? [] : [rowOf(topology, measurements, ids, outline?.isRealProgram)];
  });
}

/**
 * Returns the rows of the given designs. A design without measurements gets an empty row, which is shown as untested.
 */
export function rowsFor(designs: readonly string[], measured: readonly DesignRow[]): DesignRow[] {
  const empty = { cells: new Map<FigureId, Gap>(), mayLose: true, untested: [], unverified: [] };
  return designs.map((design) => measured.find((row) => row.design === design) ?? { design, ...empty });
}

function rowOf(
  topology: Topology,
  measurements: Measurements,
  ids: readonly FigureId[],
  isRealProgram = false,
): DesignRow {
  const { system } = measurements;
  const cells = new Map<FigureId, Figure | Gap>(
    ids.map((id) => [id, figureOf(id, topology, measurements) ?? gapOf(id, topology, measurements)]),
  );
  if (isRealProgram) for (const id of ids) if (id !== "writes-back") cells.set(id, "inapplicable");
  for (const kind of FAILURE_KINDS) if (!canInject(kind, topology, system)) cells.set(rtoOf(kind), "inapplicable");
  if (!canInject("replica", topology, system)) for (const id of FIGURE_GROUPS.replicas) cells.set(id, "inapplicable");
  for (const [rate, latencies] of Object.entries(LATENCIES)) {
    const carried = cells.get(rate as FigureId);
    if (typeof carried !== "object" || carried.value >= system.load.rate) continue;
    for (const id of latencies) cells.set(id, "overloaded");
  }
  const [expected, tested] = [exposureOf(topology, system), testedFailures(topology, measurements)];
  const untested = expected.filter((kind) => !tested.includes(kind));
  return {
    design: topology.id,
    topology,
    system,
    cells,
    mayLose: durabilityOf(topology, expected) !== "keeps-writes",
    untested,
    unverified: unverifiedFailures(topology, measurements),
  };
}

function gapOf(id: FigureId, topology: Topology, measurements: Measurements): Gap {
  const { from }: Definition = DEFINITIONS[id];
  const isOverBudget = from(topology, measurements)
    .map((experiment) => ({ design: topology.id, experiment }))
    .some(
      (series) => findExhausted(measurements, series) !== undefined || lacksThroughput(series, topology, measurements),
    );
  return isOverBudget ? "over-budget" : "untested";
}

/** Measurements may come from another build, with modes that this one does not know. */
function known(design: string): Topology | undefined {
  try {
    return topologyNamed(design);
  } catch {
    return undefined;
  }
}

/** Returns the designs of the rows that have been measured. */
export function designsOf(rows: readonly Pick<DesignRow, "topology">[]): Topology[] {
  return rows.flatMap(({ topology }) => topology ?? []);
}

export function figureIn({ cells }: DesignRow, id: FigureId): Figure | undefined {
  const cell = cells.get(id);
  return typeof cell === "object" ? cell : undefined;
}

/** Returns the tables to show: each group with those of its figures that some design has, or lacks for want of budget. */
export function tablesOf(rows: readonly DesignRow[]): { readonly group: FigureGroup; readonly ids: FigureId[] }[] {
  return (Object.keys(FIGURE_GROUPS) as FigureGroup[]).flatMap((group) => {
    const ids = FIGURE_GROUPS[group].filter((id: FigureId) =>
      rows.some((row) => figureIn(row, id) !== undefined || row.cells.get(id) === "over-budget"),
    );
    return ids.length === 0 ? [] : [{ group, ids }];
  });
}

/** Whether a built-in mode promises linearizable reads, and is known to break that promise. */
export function breaksLinearizability(design: string): boolean {
  const expected = primaryCrash.expectations.get(design);
  return expected?.kind === "violates" && expected.finding === "nonlinearizable";
}

/**
 * A figure within this share of the best one is marked too. A test of significance would not do: if the best design's
 * seeds scatter widely, it cannot be told apart from designs that are far behind.
 */
export const NEAR_BEST = 0.05;

/** Returns the designs that are best in a figure, or within {@link NEAR_BEST} of it. */
export function bestIn(id: FigureId, rows: readonly DesignRow[]): ReadonlySet<string> {
  const all = rows.flatMap((row) => {
    const figure = figureIn(row, id);
    return figure === undefined ? [] : [{ row, figure }];
  });
  // In a column of losses, only a design that promises to lose nothing can be marked as the best. A mode that breaks
  // its promise is never marked, because it saves the work of keeping it.
  const candidates = all.filter(
    ({ row, figure }) => (figure.runs === undefined || !row.mayLose) && !breaksLinearizability(row.design),
  );
  const [first, ...others] = candidates;
  if (first === undefined || all.length === 1) return new Set();
  const sign = first.figure.better === "lower" ? 1 : -1;
  const best = others.reduce((a, b) => (sign * b.figure.value < sign * a.figure.value ? b : a), first);
  // With too few seeds, the differences between designs are not significant.
  if (all.some(({ figure }) => figure.seeds.length < MIN_SEEDS)) return new Set();
  return new Set(
    candidates
      .filter(({ figure }) => Math.abs(figure.value - best.figure.value) <= NEAR_BEST * best.figure.value)
      .map(({ row }) => row.design),
  );
}
