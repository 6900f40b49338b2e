import type { Message } from "../../host/text/message.ts";
import { worstFinding } from "../../runs/results/tally.ts";
import { judgedConsistency } from "../judged-consistency.ts";
import { checkedMessage } from "../../messages/english.ts";
import type { SuiteReport, SuiteReportEntry } from "../suite-report.ts";
import { COLUMNS, evaluate, type Column, type MetricSource } from "./columns.ts";
import { spreadOf, type Spread } from "./spread.ts";

/** The value of a seed in a column. */
export interface SeedValue {
  readonly seed: number;
  readonly value: number;
}

export interface Cell {
  readonly column: Column;
  /** The value over all runs; undefined if no run has one. */
  readonly value: number | undefined;
  /** The value of each seed that the report lists. */
  readonly seeds: readonly SeedValue[];
  readonly spread: Spread | undefined;
}

/** The consistency for which a mode was judged, and whether all runs kept it. */
export interface Consistency {
  readonly promised: Message;
  /** Whether no run broke a promise, and there were enough runs to expect a violation to show up if one is possible. */
  readonly held: boolean;
  /**
   * The violation to examine first, the share of runs that show it, and the smallest seed of these; undefined if the
   * promise held or is undecided.
   */
  readonly broken:
    | { readonly kind: string; readonly title: Message; readonly share: number; readonly seed: number }
    | undefined;
}

/** A mode in one scenario. */
export interface ComparedMode {
  readonly topology: string;
  readonly entry: SuiteReportEntry;
  readonly consistency: Consistency;
  /** The smallest seed with a violation, if any. */
  readonly smallestSeed: number | undefined;
  readonly cells: readonly Cell[];
}

export interface ModeComparison {
  readonly scenario: string;
  readonly modes: readonly ComparedMode[];
}

/**
 * Lists the modes of each scenario in the report, the scenarios with the most modes first. The figures describe runs
 * with faults, which differ from mode to mode: only those of `evaluation/` compare designs.
 */
export function comparisonsOf({ entries }: Pick<SuiteReport, "entries">): ModeComparison[] {
  const scenarios = new Map<string, SuiteReportEntry[]>();
  for (const entry of entries) {
    if (entry.case !== null || entry.counts.seeds === 0) continue;
    const known = scenarios.get(entry.scenario);
    if (known === undefined) scenarios.set(entry.scenario, [entry]);
    else known.push(entry);
  }
  return [...scenarios]
    .map(([scenario, of]) => ({ scenario, modes: of.map(compareMode) }))
    .sort((a, b) => b.modes.length - a.modes.length);
}

function compareMode(entry: SuiteReportEntry): ComparedMode {
  const { topology, counts, metrics, runs = [] } = entry;
  const byName = new Map(metrics.map((metric) => [metric.name, metric]));
  const source: MetricSource = {
    runs: counts.seeds,
    distributionOf: (name) => {
      const metric = byName.get(name);
      if (metric === undefined) return undefined;
      const { count, sum, least: min, greatest, buckets } = metric;
      return { count, sum, min: min.value, max: greatest.value, buckets };
    },
  };
  const violating = counts.findings.map(({ smallestSeed }) => smallestSeed);
  return {
    topology,
    entry,
    consistency: consistencyOf(entry),
    smallestSeed: violating.length === 0 ? undefined : Math.min(...violating),
    cells: COLUMNS.map((column) => {
      const seeds = runs.flatMap(({ seed, values }) => {
        const value = values[column.id];
        return value === undefined ? [] : [{ seed, value }];
      });
      return {
        column,
        value: evaluate(column.formula, source),
        seeds,
        spread: spreadOf(seeds.map(({ value }) => value)),
      };
    }),
  };
}

export function consistencyOf({ counts, expectation, agreement }: SuiteReportEntry): Consistency {
  const { holds, excused, violated } = counts.verdicts;
  const worst = worstFinding(counts, expectation);
  return {
    promised: judgedConsistency(counts),
    held: violated === 0 && holds + excused > 0 && agreement !== "undecided",
    broken:
      worst === undefined
        ? undefined
        : {
            kind: worst.kind,
            title: checkedMessage(`title-${worst.kind}`),
            share: worst.seeds / counts.seeds,
            seed: worst.smallestSeed,
          },
  };
}
