import { metricOf, ratios } from "./catalogue.ts";
import type { Ratio, Unit } from "./metric.ts";
import type { MetricSummary, RatioSummary } from "./metrics-tally.ts";
import type { SeedSample } from "./resampling.ts";
import type { FindingKind } from "../scenario.ts";
import type { Counts } from "../results/tally.ts";

/**
 * How the values of a metric in all runs become one figure: their mean, a quantile, the least, the greatest, their sum,
 * or the share of runs that have a value above 0.
 */
export const TAKES = ["mean", "p50", "p90", "p99", "least", "greatest", "total", "shown"] as const;

export type Take = (typeof TAKES)[number];

/** The figures of `faultline compare` that claims can rest on. Only reports of earlier versions have `mechanisms`. */
export const COMPARED_FIGURES = {
  "highest-rate": { unit: "per-second" },
  "replica-rate": { unit: "per-second" },
  "write-under-load": { unit: "ns" },
  "write-p99-under-load": { unit: "ns" },
  "read-under-load": { unit: "ns" },
  "minutes-a-year": { unit: "minutes" },
  "writes-back": { unit: "ns" },
  "replica-age": { unit: "ns" },
  "monthly-cost": { unit: "count" },
  mechanisms: { unit: "count" },
} as const;

export type ComparedFigure = keyof typeof COMPARED_FIGURES;

/** Says how to compute a figure from the runs of a scenario on a topology. Plain data. */
export type Measure =
  /** The mean of such a figure. */
  | { readonly of: "comparison"; readonly figure: ComparedFigure }
  /** The share of runs with a finding of this kind. */
  | { readonly of: "finding"; readonly finding: FindingKind }
  | { readonly of: "metric"; readonly metric: string; readonly take: Take }
  | { readonly of: "ratio"; readonly ratio: string };

export type FigureUnit = Unit | Ratio["unit"] | "minutes";

/** A figure, and a seed whose run shows it. */
export interface Figure {
  readonly value: number;
  /**
   * For a finding, a sum or a share of runs: the smallest seed whose run has any. For other figures: the smallest seed
   * whose run has the extreme value; a claim takes a typical run for a mean, a quantile or a ratio. If no run shows
   * anything, the first seed.
   */
  readonly seed: number;
}

/** The results of the runs of a scenario on a topology. */
export interface RunsOfMode {
  readonly scenario: string;
  readonly topology: string;
  /** The file of a case; null for seeds. */
  readonly case: string | null;
  readonly firstSeed: number;
  readonly counts: Pick<Counts, "seeds" | "verdicts" | "findings">;
  readonly metrics: readonly MetricSummary[];
  readonly ratios: readonly RatioSummary[];
  /** The values of each run. Without them, figures have no confidence interval. */
  readonly samples?: readonly SeedSample[];
  /** The build that measured them and the day, if they are not part of the report. */
  readonly source?: Source;
}

export interface Source {
  readonly build: string;
  /** "2026-12-23" */
  readonly date: string;
}

/** Returns the names of the metrics from which a measure's figure is calculated. */
export function metricsBehind(measure: Measure): readonly string[] {
  switch (measure.of) {
    case "comparison":
    case "finding":
      return [];
    case "metric":
      return [measure.metric];
    case "ratio": {
      const ratio = ratios.get(measure.ratio);
      return ratio === undefined ? [] : [ratio.of, ratio.to];
    }
  }
}

/** Returns the unit of a measure's figures. */
export function unitOf(measure: Measure): FigureUnit {
  switch (measure.of) {
    case "comparison":
      return COMPARED_FIGURES[measure.figure].unit;
    case "finding":
      return "share";
    case "metric":
      return measure.take === "shown" ? "share" : (metricOf(measure.metric)?.unit ?? "count");
    case "ratio":
      return ratios.get(measure.ratio)?.unit ?? "count";
  }
}

/** Computes the figure of some runs; undefined when no run has a value. */
export function figureOf(measure: Measure, runs: RunsOfMode): Figure | undefined {
  const { counts, firstSeed } = runs;
  if (counts.seeds === 0) return undefined;
  switch (measure.of) {
    case "comparison": {
      const { figure } = measure;
      const values = (runs.samples ?? []).flatMap(
        ({ metrics }) => metrics.find(({ name }) => name === figure)?.values.sum[1] ?? [],
      );
      if (values.length === 0) return undefined;
      return { value: rounded(values.reduce((sum, value) => sum + value, 0) / values.length), seed: firstSeed };
    }
    case "finding": {
      // The counts have an entry for each claim, so a kind of finding may have several.
      const found = counts.findings.filter(({ kind }) => kind === measure.finding);
      const seeds = found.reduce((sum, finding) => sum + finding.seeds, 0);
      const smallest = Math.min(...found.map(({ smallestSeed }) => smallestSeed));
      return { value: rounded(seeds / counts.seeds), seed: found.length === 0 ? firstSeed : smallest };
    }
    case "metric": {
      const metric = runs.metrics.find(({ name }) => name === measure.metric);
      if (metric !== undefined) return figureOfMetric(metric, measure.take, runs);
      // A metric with a label, such as "reads-refused/timeout", is recorded only when it occurs, so missing means 0.
      return measure.metric.includes("/") ? { value: 0, seed: firstSeed } : undefined;
    }
    case "ratio": {
      const ratio = runs.ratios.find(({ name }) => name === measure.ratio);
      if (ratio === undefined) return undefined;
      const of = runs.metrics.find(({ name }) => name === ratios.get(measure.ratio)?.of);
      return { value: ratio.value, seed: of?.greatest.seed ?? firstSeed };
    }
  }
}

function figureOfMetric(metric: MetricSummary, take: Take, { counts, firstSeed }: RunsOfMode): Figure {
  const { least: min, greatest, shown, shownBy, sum } = metric;
  switch (take) {
    case "total":
      return { value: sum[0] * 2 ** 50 + sum[1], seed: shownBy ?? firstSeed };
    case "shown":
      return { value: rounded(shown / counts.seeds), seed: shownBy ?? firstSeed };
    case "least":
      return min;
    case "greatest":
      return greatest;
    default:
      return { value: metric[take], seed: greatest.value === 0 ? firstSeed : greatest.seed };
  }
}

function rounded(share: number): number {
  return Math.round(share * 1_000_000) / 1_000_000;
}
