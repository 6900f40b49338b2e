import { COSTS } from "../../crash/engine/costs.ts";
import type { ExploredModel } from "../../crash/engine/explore.ts";
import type { CrashJob } from "./crash-messages.ts";

/** The disk models that an exploration covers by default. */
export const CRASH_MODELS: ReadonlyMap<string, ExploredModel> = new Map([
  ["strict", "strict"],
  ["ordered", "ordered"],
  ["lossy", "lossy"],
]);

/** The default maximum number of disk states to try at each crash point. */
export const DEFAULT_BOUND = 40;

/** The number of random workloads that a short exploration runs after those of the library. */
const DRAWN = 12;

/** The number of random workloads that run without a crash. */
const RUNS = 400;
const RUNS_OF_JOB = 100;
/** The number of large random workloads that run without a crash. */
const LARGE_RUNS = 10;

/** What a crash exploration covers. */
export interface CrashScope {
  readonly workloads: readonly string[];
  /** Whether random workloads follow those of the library. */
  readonly drawn: boolean;
  readonly models: readonly ExploredModel[];
  readonly seed: number;
  readonly bound: number;
  /** Stop after this many distinct states; undefined for a single pass. */
  readonly states: number | undefined;
  /** The bug to plant in the engine. */
  readonly bug: string | undefined;
}

/** Yields the jobs: first the library's workloads, then random ones, which never end if there is a goal to reach. */
export function* crashJobs({ workloads, models, seed, bound, drawn, states, bug }: CrashScope): Generator<CrashJob> {
  const planted = bug === undefined ? {} : { bug };
  const nested = { nestedEvery: 40, nestedBound: 4 };
  for (const workload of workloads) {
    if (workload === COSTS) {
      yield { kind: "costs", workload, seed, ...planted };
      continue;
    }
    const common = { workload, seed, ...planted };
    for (const model of models) yield { kind: "states", ...common, model, bound, ...nested };
    yield { kind: "errors", ...common, model: models[0] ?? "strict", every: 4, bound: 5 };
    yield { kind: "rot", ...common, moments: 4, bits: 16 };
  }
  if (!drawn) return;
  // Random workloads are long. A short exploration tries fewer states of each, so that it can try more workloads.
  const drawnScope =
    states === undefined
      ? { bound: Math.ceil(bound / 4), nestedEvery: nested.nestedEvery * 8, nestedBound: 2 }
      : { bound, ...nested };
  yield { kind: "costs", workload: COSTS, seed, ...planted };
  for (let first = 1; first < RUNS; first += RUNS_OF_JOB) {
    yield { kind: "runs", workload: `random-${first}`, seed, ...planted, size: "random", first, count: RUNS_OF_JOB };
  }
  yield { kind: "runs", workload: "large-1", seed, ...planted, size: "large", first: 1, count: LARGE_RUNS };
  for (let number = 1; states !== undefined || number <= DRAWN; number++) {
    const common = { workload: `random-${number}`, seed, ...planted };
    const model = models[number % 8 === 0 ? (number / 8) % models.length : 0] ?? "strict";
    yield { kind: "states", ...common, model, ...drawnScope };
    if (number % 4 === 0) yield { kind: "errors", ...common, model, every: 16, bound: 5 };
    if (number % 4 === 2) yield { kind: "rot", ...common, moments: 3, bits: 12 };
  }
}

/** The random workloads of a suite that are crashed, and how many states of each crash point are tried. */
const BRIEF_DRAWN = 4;
const BRIEF_BOUND = 4;

/** Yields the few seconds of random workloads that a suite runs. */
export function* briefCrashJobs(seed: number, bug?: string): Generator<CrashJob> {
  const planted = bug === undefined ? {} : { bug };
  yield { kind: "costs", workload: COSTS, seed, ...planted };
  yield { kind: "runs", workload: "random-1", seed, ...planted, size: "random", first: 1, count: RUNS_OF_JOB };
  for (let number = 1; number <= BRIEF_DRAWN; number++) {
    const common = { workload: `random-${number}`, seed, ...planted };
    yield { kind: "states", ...common, model: "strict", bound: BRIEF_BOUND, nestedEvery: 320, nestedBound: 2 };
    if (number % 2 === 0) yield { kind: "errors", ...common, model: "strict", every: 16, bound: 3 };
    else yield { kind: "rot", ...common, moments: 3, bits: 12 };
  }
}
