/**
 * Tells a lost write from a stale final read. A node that lags, or a deposed primary, may answer the verifier without
 * a write that the cluster still has. So before a write counts as lost, the simulation goes on for a while, and the
 * verifier asks again. This is no part of the run: the trace, the history, the counters and the fingerprint end before.
 */

import type { Evidence } from "./judge/evidence.ts";
import { findDirtyReads, findLostWrites, lostChanges } from "./judge/healed-cluster.ts";
import type { RecordedOperation } from "./operation-log.ts";
import type { SimulatePlanOptions } from "./simulate-plan.ts";
import type { World } from "./world.ts";

/** A design may never let the reads end. They get as many events as the run had, and at least this many. */
const MIN_EVENTS = 200_000;

/**
 * Repeats the final reads that lack a write.
 *
 * @returns the operations of the run, with `laterValues` in those reads
 */
export async function readAgain(
  world: World,
  evidence: Evidence,
  { drain, onEvent, onEnd }: SimulatePlanOptions,
): Promise<readonly RecordedOperation[]> {
  const { operations, healing, finished } = evidence;
  // A cluster that has not recovered from the loss of its disk has already had all the time that it may take.
  if (!finished || healing === undefined || healing.hasReadRemains === true) return operations;
  const dirty = findDirtyReads(operations, healing.at).map(({ change }) => change);
  if (dirty.length === 0 && lostChanges(operations, evidence).length === 0) return operations;
  // A load has thousands of registers, whereas the other workloads have only a few keys.
  const doubted = new Set([...findLostWrites(operations, healing.at), ...dirty].map(({ key }) => key));
  const reads = operations
    .filter(({ by, readOnly, outcome }) => by === "verifier" && readOnly && outcome === "ok")
    .filter(({ workload, key }) => workload !== "register" || doubted.has(key));
  const { simulation } = world;
  const { kernel } = simulation;
  kernel.endRecording();
  const repeated = world.repeatReads(reads);
  const maxEvents = kernel.event + Math.max(kernel.event, MIN_EVENTS);
  const until = (): boolean => {
    // The design's code runs again, so a watchdog must follow it again.
    onEvent?.(kernel.event);
    return repeated.isDone;
  };
  await simulation.run({ drain, until, maxEvents });
  onEnd?.([]);
  return operations.map((each) => {
    const laterValues = repeated.laterValues.get(each.index);
    return laterValues === undefined ? each : { ...each, laterValues };
  });
}
