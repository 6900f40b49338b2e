import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { Plan } from "../../runs/plan.ts";
import type { Topology } from "../../topologies/topology.ts";
import { EXPERIMENTS, type ExperimentId } from "../experiments.ts";
import { DEFAULT_SYSTEM, type System } from "../system.ts";
import type { Lengths, SeedValues } from "../trial.ts";
import type { Witness } from "./judge-needs.ts";

/** Preparing more keys takes longer than the measurement itself. */
export const MAX_KEYS = 2_000;

/** Short runs, because a reader waits for them. */
export const LIVE: Lengths = { warmUp: 50 * MILLISECOND, measured: 400 * MILLISECOND };

/** What a choice depends on. The highest rate is not among it: the load of the system file is what counts. */
export const NEEDED_EXPERIMENTS: readonly ExperimentId[] = [
  "load",
  "age",
  "process",
  "machine",
  "disk",
  "link",
  "storageServer",
];

/**
 * Returns the system with which to run, without what only the judgement depends on. So other needs, prices or frequencies
 * of failures require no new runs.
 */
export function measuredPart(system: System): System {
  const { needs, failuresAYear, prices } = DEFAULT_SYSTEM;
  const keys = Math.min(system.load.keys, MAX_KEYS);
  return { ...system, load: { ...system.load, keys }, needs, failuresAYear, prices };
}

/** Returns the plan of the run in which a seed shows its value. */
export function planOfWitness(
  { experiment, seed: { seed, values } }: Witness,
  topology: Topology,
  system: System,
): Plan | undefined {
  const run = EXPERIMENTS[experiment].measure({ system, topology, lengths: LIVE, seed });
  const first = run.next();
  if (first.done === true) return undefined;
  if (backSoon(values)) return first.value;
  // A failure that lasts is measured in a second, longer run.
  const second = run.next({ verdict: "holds", metrics: [] });
  return second.done === true ? first.value : second.value;
}

function backSoon({ down, person }: SeedValues): boolean {
  return down === undefined || down === null || person === 1 || down < 3 * SECOND;
}
