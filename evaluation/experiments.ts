/**
 * The experiments that all figures come from. Most are one run of one design on a system. `figures/` turns the values of
 * many seeds into figures with intervals, and `choice/` recommends a design by them.
 *
 *     const conditions = { system: DEFAULT_SYSTEM, topology, size: "quick", seed: 1 };
 *     const { metrics } = await runPlan(EXPERIMENTS.load.plan(conditions), { drain, databases, answersOnly: true });
 *     EXPERIMENTS.load.values(metrics, conditions); // { writeP50: 212_000, ... }
 */

import { disturbances } from "./disturbances.ts";
import { failureExperiment } from "./failures.ts";
import { atRest, replicaAge, throughput, underLoad } from "./performance.ts";
import { withRealPrograms } from "./real-outage.ts";
import { siteLoss } from "./site-loss.ts";
import { FAILURE_KINDS, type FailureKind } from "./system.ts";
import type { Experiment, Runs, Conditions } from "./experiment.ts";

/** The experiments of a whole measurement. */
export const EXPERIMENT_IDS = [
  "rest",
  "load",
  "rate",
  "replicaLoad",
  "replicaRate",
  "age",
  ...FAILURE_KINDS,
  "siteLoss",
] as const;

/** No need depends on the disturbances, so they run only where settings are compared. */
export const ALL_EXPERIMENT_IDS = [...EXPERIMENT_IDS, "disturbances"] as const;

export type ExperimentId = (typeof ALL_EXPERIMENT_IDS)[number];

export function isFailure(experiment: ExperimentId): experiment is FailureKind {
  return FAILURE_KINDS.some((kind) => kind === experiment);
}

const FAILURES = Object.fromEntries(FAILURE_KINDS.map((kind) => [kind, failureExperiment(kind)]));

export const EXPERIMENTS: Readonly<Record<ExperimentId, Experiment>> = {
  rest: atRest,
  load: underLoad("primary"),
  rate: throughput("primary"),
  replicaLoad: underLoad("replica"),
  replicaRate: throughput("replica"),
  age: replicaAge,
  ...(FAILURES as Record<FailureKind, Experiment>),
  machine: withRealPrograms(failureExperiment("machine")),
  siteLoss,
  disturbances,
};

/**
 * Returns the runs of one seed. `isChecked` adds the runs of the experiment's `check`. They take several times as long,
 * so built-in designs get them only in tests.
 */
export function* runsOf(
  id: ExperimentId,
  conditions: Conditions,
  { isChecked }: { readonly isChecked: boolean },
): Runs {
  const experiment = EXPERIMENTS[id];
  const first = experiment.values(yield experiment.plan(conditions), conditions);
  const values = experiment.proceed === undefined ? first : yield* experiment.proceed(first, conditions);
  return isChecked && experiment.check !== undefined ? yield* experiment.check(values, conditions) : values;
}

/** The experiments whose values the cost constants can change. Microseconds do not matter beside a timeout or a lag. */
export const SPEED_EXPERIMENTS: readonly ExperimentId[] = ["rate", "load", "replicaRate", "replicaLoad"];
