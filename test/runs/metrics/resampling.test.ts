import { describe, expect, test } from "vitest";
import { resampledInterval, type SeedSample } from "../../../runs/metrics/resampling.ts";
import type { Measure, Take } from "../../../runs/metrics/measure.ts";
import { NamedStream } from "../../../sim/random.ts";
import { metricsOf } from "../support/runs-of-mode.ts";

const latency = (take: Take): Measure => ({ of: "metric", metric: "write-latency", take });

/** One run for each list of latencies. */
function samplesOf(runs: readonly (readonly number[])[]): SeedSample[] {
  return runs.map((values, at) => ({
    seed: at + 1,
    findings: values.some((value) => value > 900) ? ["lost-write"] : [],
    metrics: metricsOf({ "write-latency": values, "lost-writes": [values.length % 2], "writes-ok": [values.length] }),
  }));
}

/** Runs with skewed latencies that also differ from run to run, like real ones. */
function drawn(name: string, runs: number): number[][] {
  const random = new NamedStream(name);
  return Array.from({ length: runs }, () => {
    const slow = random.between(1, 40) ** 2;
    return Array.from({ length: 20 }, () => 1000 + slow + random.between(0, 200));
  });
}

describe("the confidence interval of a figure", () => {
  test("contains the true value in about 95 % of all experiments, even with few seeds", { tags: ["slow"] }, () => {
    // The mean of 1..40 squared is 553.5, and that of 0..200 is 100.
    const truth = 1000 + 553.5 + 100;
    for (const seeds of [6, 12, 40]) {
      const hits = Array.from({ length: 200 }, (_, at) => {
        const interval = resampledInterval(latency("mean"), samplesOf(drawn(`${seeds}/${at}`, seeds)));
        return interval !== undefined && interval.low <= truth && truth <= interval.high;
      }).filter(Boolean).length;
      expect(hits / 200, `${seeds} seeds`).toBeGreaterThan(0.88);
      expect(hits / 200, `${seeds} seeds`).toBeLessThan(1);
    }
  });

  test("is reproducible, and narrower with more seeds", () => {
    const width = (seeds: number, take: Take): number => {
      const samples = samplesOf(drawn("width", seeds));
      const interval = resampledInterval(latency(take), samples);
      expect(resampledInterval(latency(take), samples)).toEqual(interval);
      return (interval?.high ?? 0) - (interval?.low ?? 0);
    };
    for (const take of ["mean", "p50"] as const) expect(width(160, take)).toBeLessThan(width(10, take) * 0.6);
  });

  test("is narrow if the baseline ran the same seeds", () => {
    const runs = drawn("paired", 20);
    const slower = runs.map((values) => values.map((value) => value + 50));
    const [baseline, samples] = [samplesOf(runs), samplesOf(slower)];
    const difference = resampledInterval(latency("mean"), samples, { samples: baseline, times: 1 });
    expect(difference?.low).toBeCloseTo(50, 6);
    expect(difference?.high).toBeCloseTo(50, 6);
    // A seed that only one of the two ran must not count.
    const more = [...samples, { ...(samples[0] as SeedSample), seed: 999 }];
    expect(resampledInterval(latency("mean"), more, { samples: baseline, times: 1 })).toEqual(difference);
  });

  test("exists for shares, totals and ratios, but not for extremes or a single run", () => {
    const samples = samplesOf([[100], [1000, 1], [1000], [5, 5]]);
    const of = (measure: Measure) => resampledInterval(measure, samples);
    expect(of({ of: "finding", finding: "lost-write" })).toEqual({ low: 0, high: 1 });
    expect(of({ of: "metric", metric: "lost-writes", take: "total" })).toEqual({ low: 0, high: 4 });
    expect(of({ of: "metric", metric: "lost-writes", take: "shown" })).toEqual({ low: 0, high: 1 });
    expect(of({ of: "ratio", ratio: "network-bytes-per-write" })).toEqual({ low: 0, high: 0 });
    expect(of(latency("greatest"))).toBeUndefined();
    expect(resampledInterval(latency("mean"), samples.slice(0, 1))).toBeUndefined();
  });
});
