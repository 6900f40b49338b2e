import type { RunsOfMode } from "../../../runs/metrics/measure.ts";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import type { RunMetrics } from "../../../runs/metrics/measure-run.ts";
import { MetricsTally } from "../../../runs/metrics/metrics-tally.ts";
import { Tally, type CountedRun } from "../../../runs/results/tally.ts";

/** The metrics of a run, from values by name. */
export function metricsOf(values: Readonly<Record<string, readonly number[]>>): RunMetrics {
  return Object.entries(values)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, numbers]) => {
      const distribution = new Distribution();
      for (const each of numbers) distribution.add(each);
      return { name, values: distribution.data };
    });
}

/** The combined results of a scenario's runs on a topology. */
export function runsOfMode(
  scenario: string,
  topology: string,
  runs: readonly (CountedRun & { readonly metrics?: RunMetrics })[],
): RunsOfMode {
  const tally = new Tally();
  const metrics = new MetricsTally();
  for (const run of runs) {
    tally.add(run);
    metrics.add(run.seed, run.metrics ?? []);
  }
  const firstSeed = Math.min(...runs.map(({ seed }) => seed));
  const { metrics: summaries, ratios } = metrics;
  const samples = runs.map(({ seed, findings, metrics: measured = [] }) => ({
    seed,
    findings: findings.map(({ kind }) => kind),
    metrics: measured,
  }));
  return { scenario, topology, case: null, firstSeed, counts: tally.counts, metrics: summaries, ratios, samples };
}
