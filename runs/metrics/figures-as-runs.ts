import type { RunsOfMode } from "./measure.ts";
import type { SeededValue } from "./metrics-tally.ts";

/** A figure with its value for each seed. */
interface SeededFigure {
  readonly id: string;
  readonly seeds: readonly SeededValue[];
}

/** Wraps figures that were computed from several runs as one run per seed, so that claims can judge them as usual. */
export function figuresAsRuns(scenario: string, topology: string, figures: readonly SeededFigure[]): RunsOfMode {
  const numbers = new Set(figures.flatMap(({ seeds }) => seeds.map(({ seed }) => seed)));
  const samples = [...numbers]
    .sort((a, b) => a - b)
    .map((seed) => ({
      seed,
      findings: [],
      metrics: figures.flatMap(({ id, seeds }) =>
        seeds
          .filter((each) => each.seed === seed)
          .map(({ value }) => ({
            name: id,
            values: { count: 1, sum: [0, value] as [number, number], min: value, max: value, buckets: "" },
          })),
      ),
    }));
  return {
    scenario,
    topology,
    case: null,
    firstSeed: samples[0]?.seed ?? 1,
    counts: {
      seeds: samples.length,
      verdicts: { holds: samples.length, violated: 0, excused: 0, unknown: 0, failed: 0 },
      findings: [],
    },
    metrics: [],
    ratios: [],
    samples,
  };
}
