import { SINGLE_VARIATIONS, type Variation } from "../../../evaluation/costs.ts";
import { EXPERIMENT_IDS, EXPERIMENTS, type ExperimentId } from "../../../evaluation/experiments.ts";
import { noMeasurements, withSeed, type Measurements } from "../../../evaluation/saved/measurements.ts";
import type { Verdict } from "../../../evaluation/saved/verdicts.ts";
import { DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import type { SeedValues } from "../../../evaluation/experiment.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

export const named = (id: string): Topology => topologyNamed(id) as Topology;

/** Stands in for a test that has found nothing. */
export const heldBy = (design: string): Verdict => ({
  design,
  variant: design,
  is: "held",
  hazardRuns: 30,
  huntRuns: 40,
  seed: 1,
});

const GOOD: SeedValues = {
  writeP50: MILLISECOND,
  writeP99: 5 * MILLISECOND,
  readP50: MILLISECOND,
  readP99: 2 * MILLISECOND,
  rate: 50_000,
  p99: 0,
  traffic: 500,
  down: SECOND,
  lost: 0,
  lostTime: 0,
  everything: 0,
};

/** Other values of some experiments, also with a variation of the costs: "rate request-doubled". */
export type Changes = Partial<Record<ExperimentId | `${ExperimentId} ${Variation}`, SeedValues>>;

const STAMP = { build: "1234567", date: "2026-12-23" };

/** Stands in for runs: measurements in which each design does well, apart from some values. */
export function measured(
  designs: Readonly<Record<string, Changes>>,
  system: System = DEFAULT_SYSTEM,
  seeds = 6,
): Measurements {
  let all = noMeasurements(system, "quick");
  for (const [design, changes] of Object.entries(designs)) {
    for (const experiment of [
      ...EXPERIMENT_IDS,
      ...("disturbances" in changes ? ["disturbances" as const] : []),
    ].filter((id) => EXPERIMENTS[id].appliesTo(named(design), system))) {
      for (let seed = 1; seed <= seeds; seed++) {
        const values = { ...GOOD, ...changes[experiment] };
        all = withSeed(all, { design, experiment }, { ...STAMP, seed, values });
      }
      for (const variation of SINGLE_VARIATIONS) {
        const varied = changes[`${experiment} ${variation}`];
        if (varied === undefined) continue;
        const values = { ...GOOD, ...changes[experiment], ...varied };
        all = withSeed(all, { design, experiment, variation }, { ...STAMP, seed: 1, values });
      }
    }
  }
  return all;
}
