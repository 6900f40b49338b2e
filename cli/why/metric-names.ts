import { FIGURE_IDS, type FigureId } from "../../evaluation/figures/definitions.ts";
import { COLUMN_IDS, type ColumnId } from "../../report/comparison/columns.ts";

/** The chance of losing an acknowledged write in a year. It is an estimate from the runs of all failures. */
export const YEARLY_LOSS = "loss-a-year";

export type ExplainedFigure = FigureId | typeof YEARLY_LOSS;

/** The measured figures by the names that people know them under. */
const DEFAULT_FIGURES: ReadonlyMap<string, ExplainedFigure> = new Map([
  ["rto", "writes-back"],
  ["rpo", "lost-time"],
  ["throughput", "highest-rate"],
  ["latency", "write-under-load"],
  ["write-p50", "write-under-load"],
  ["write-p99", "write-p99-under-load"],
  ["read-p50", "read-under-load"],
  ["read-p99", "read-p99-under-load"],
  ["downtime", "minutes-a-year"],
  ["cost", "monthly-cost"],
  [YEARLY_LOSS, YEARLY_LOSS],
]);

/** All names of measured figures, including their ids. */
export const FIGURE_NAMES: ReadonlyMap<string, ExplainedFigure> = new Map([
  ...DEFAULT_FIGURES,
  ...FIGURE_IDS.map((id) => [id, id] as const),
]);

/** A figure of the runs of a scenario. */
export type MetricName = ColumnId | "consistency";

export const SCENARIO_METRICS: ReadonlyMap<string, MetricName> = new Map(
  (["consistency", ...COLUMN_IDS] as const).map((id) => [id, id]),
);

/** The names that help and completion offer. */
export const METRIC_NAMES: readonly string[] = [...new Set([...DEFAULT_FIGURES.keys(), ...SCENARIO_METRICS.keys()])];
