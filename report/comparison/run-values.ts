import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import { COLUMNS, evaluate, type ColumnId } from "./columns.ts";

/** The values of one run by column. Columns without a value are missing. */
export type RunValues = Partial<Record<ColumnId, number>>;

/** Returns the values of one run, from which `faultline why` names the worst seeds. */
export function runValues(metrics: RunMetrics): RunValues {
  const byName = new Map(metrics.map(({ name, values }) => [name, values]));
  const source = { runs: 1, distributionOf: (name: string) => byName.get(name) };
  const values: RunValues = {};
  for (const { id, formula } of COLUMNS) {
    const value = evaluate(formula, source);
    if (value !== undefined) values[id] = Math.round(value * 1_000_000) / 1_000_000;
  }
  return values;
}
