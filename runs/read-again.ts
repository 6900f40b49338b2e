/**
 * Tells a lost write from a stale final read. A node that lags, or a deposed primary, may answer the verifier without
 * a write that the cluster still has. So before a write counts as lost, the simulation goes on for a while, and the
 * verifier asks again. This is no part of the run: the trace, the history, the counters and the fingerprint end before.
 */

import type { Evidence } from "./judge/evidence.ts";
import { findDirtyReads, findLostWrites, lostChanges } from "./judge/healed-cluster.ts";
import type { RecordedOperation } from "./operation-log.ts";
import type { SimulatePlanOptions } from "./simulate-plan.ts";
import type { RepeatedReads } from "./verifier.ts";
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
  options: SimulatePlanOptions,
): Promise<readonly RecordedOperation[]> {
  const { operations, healing, finished } = evidence;
  // A cluster that has not recovered from the loss of its disk has already had all the time that it may take.
  if (!finished || healing === undefined || healing.hasReadRemains === true) return operations;
  const dirty = findDirtyReads(operations, healing.at).map(({ change }) => change);
  if (dirty.length === 0 && lostChanges(operations, evidence).length === 0) return operations;
  // A load has thousands of registers, whereas the other workloads have only a few keys.
  const doubted = new Set([...findLostWrites(operations, healing.at), ...dirty].map(({ key }) => key));
  const finalReads = operations.filter(
    ({ by, readOnly, outcome }) => by === "verifier" && readOnly && outcome === "ok",
  );
  const reads = finalReads.filter(({ workload, key }) => workload !== "register" || doubted.has(key));
  world.simulation.kernel.endRecording();
  const later = await awaitAnswers(world, world.repeatReads(reads), options);
  const successor = findSuccessor(world, reads);
  if (successor === undefined || lostChanges(later, evidence).length === 0) return later;
  // The successor must have every write. If two primaries have only a part each, one of those parts will be lost.
  const ofSuccessor = await awaitAnswers(world, world.repeatReads(finalReads, successor), options);
  const hasAnswered = finalReads.every(({ index }) => ofSuccessor[index]?.laterValues !== undefined);
  return hasAnswered && lostChanges(ofSuccessor.map(withLaterValue), evidence).length === 0 ? ofSuccessor : later;
}

/** Returns the primary of the newest epoch, if a node that answered a read still acts as that of an older one. */
function findSuccessor({ cluster }: World, reads: readonly RecordedOperation[]): string | undefined {
  const primaries = [...cluster.inspect()].flatMap(([node, { role, fields }]) =>
    (role === "primary" || role === "leader") && typeof fields["epoch"] === "number"
      ? { node, epoch: fields["epoch"] }
      : [],
  );
  const [newest] = primaries.toSorted((a, b) => b.epoch - a.epoch);
  const deposed = primaries.filter(({ epoch }) => epoch !== newest?.epoch);
  return deposed.some(({ node }) => reads.some((read) => read.node === node)) ? newest?.node : undefined;
}

function withLaterValue({ laterValues = [], ...operation }: RecordedOperation): RecordedOperation {
  const [value = operation.value] = laterValues;
  return { ...operation, value };
}

/** Continues the simulation until the reads have been repeated, and returns the operations with their later values. */
async function awaitAnswers(
  { simulation, cluster, operations }: World,
  repeated: RepeatedReads,
  { drain, onEvent, onEnd }: SimulatePlanOptions,
): Promise<readonly RecordedOperation[]> {
  const { kernel } = simulation;
  const maxEvents = kernel.event + Math.max(kernel.event, MIN_EVENTS);
  const until = (): boolean => {
    // The design's code runs again, so a watchdog must follow it again.
    onEvent?.(kernel.event);
    cluster.stepped(kernel.current);
    return repeated.isDone;
  };
  await simulation.run({ drain, until, maxEvents });
  onEnd?.([]);
  return operations.map((each) => {
    const laterValues = repeated.laterValues.get(each.index);
    return laterValues === undefined ? each : { ...each, laterValues };
  });
}
