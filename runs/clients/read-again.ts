/**
 * Tells a lost write from a stale final read. A node that lags, or a deposed primary, may answer the verifier without
 * a write that the cluster still has. So before a write counts as lost, the simulation goes on for a while, and the
 * verifier asks again. This is no part of the run: the trace, the history, the counters and the fingerprint end before.
 */

import type { Evidence } from "../judge/evidence.ts";
import { findDirtyReads, findLostWrites, lostChanges } from "../judge/durability/healed-cluster.ts";
import { classifyAnswer } from "../judge/durability/repeated-answers.ts";
import type { RecordedOperation } from "./operation-log.ts";
import type { SimulatePlanOptions } from "../simulate-plan.ts";
import { runAfterEnd } from "./after-run.ts";
import { findLeaders } from "./healed-nodes.ts";
import { repeatReads, type RepeatedReads } from "./repeat-reads.ts";
import type { World } from "../world.ts";

/** What the repetition of the final reads has shown. */
interface RepeatedOperations {
  /** The operations of the run, with `laterValues` in the reads that were answered again. */
  readonly operations: readonly RecordedOperation[];
  /** The reads whose later values leave open whether a write was lost. */
  readonly ambiguous: readonly RecordedOperation[];
}

/** Repeats the final reads that lack a write. */
export async function readAgain(
  world: World,
  evidence: Evidence,
  options: SimulatePlanOptions,
): Promise<RepeatedOperations> {
  const { operations, healing, finished } = evidence;
  const unchanged = { operations, ambiguous: [] };
  // A cluster that has not recovered from the loss of its disk has already had all the time that it may take.
  if (!finished || healing === undefined || healing.hasReadRemains === true) return unchanged;
  const dirty = findDirtyReads(operations, healing.at).map(({ change }) => change);
  if (dirty.length === 0 && lostChanges(operations, evidence).length === 0) return unchanged;
  // A load has thousands of registers, whereas the other workloads have only a few keys.
  const doubted = new Set([...findLostWrites(operations, healing.at), ...dirty].map(({ key }) => key));
  const finalReads = operations.filter(
    ({ by, readOnly, outcome }) => by === "verifier" && readOnly && outcome === "ok",
  );
  const reads = finalReads.filter(({ workload, key }) => workload !== "register" || doubted.has(key));
  const later = await awaitAnswers(world, options, reads);
  const successor = findSuccessor(world, reads);
  if (successor === undefined || lostChanges(later.operations, evidence).length === 0) return later;
  // The successor must have every write. If two primaries have only a part each, one of those parts will be lost.
  const ofSuccessor = await awaitAnswers(world, options, finalReads, successor);
  const hasAnswered = finalReads.every(({ index }) => ofSuccessor.operations[index]?.laterValues !== undefined);
  const isComplete = hasAnswered && lostChanges(ofSuccessor.operations.map(withLaterValue), evidence).length === 0;
  return isComplete ? ofSuccessor : later;
}

/** Returns the primary of the newest epoch, if a node that answered a read still acts as that of an older one. */
function findSuccessor({ cluster }: World, reads: readonly RecordedOperation[]): string | undefined {
  const { newest, deposed = [] } = findLeaders(cluster) ?? {};
  return deposed.some((node) => reads.some((read) => read.node === node)) ? newest : undefined;
}

function withLaterValue({ laterValues = [], ...operation }: RecordedOperation): RecordedOperation {
  const [value = operation.value] = laterValues;
  return { ...operation, value };
}

/** Continues the simulation until the reads have been repeated, and returns the operations with their later values. */
async function awaitAnswers(
  world: World,
  options: SimulatePlanOptions,
  reads: readonly RecordedOperation[],
  primary?: string,
): Promise<RepeatedOperations> {
  const answers: RepeatedReads = new Map();
  await runAfterEnd(world, options, (...verifier) => repeatReads(...verifier, reads, answers, primary));
  return addLaterValues(world, answers);
}

function addLaterValues({ cluster, operations }: World, answers: RepeatedReads): RepeatedOperations {
  const isAlone = cluster.machines.size === 1;
  // Peers without a leader learn of writes in any order, so each of them may lag behind a late write too.
  const isOrdered = isAlone || cluster.topology.leaderless !== true;
  const ambiguous: RecordedOperation[] = [];
  const withLaterValues = (read: RecordedOperation): RecordedOperation => {
    const others = answers.get(read.index);
    if (others === undefined) return read;
    const kinds = others.map((answer) => (isOrdered ? classifyAnswer(answer, read, operations) : "usable"));
    // In a cluster, a node that lags is so common that it is the accepted explanation.
    if (isAlone && kinds.includes("ambiguous")) ambiguous.push(read);
    const laterValues = others.filter((_, at) => kinds[at] !== "late").map(({ value }) => value);
    // An empty list would say that the read got its first answer again.
    return laterValues.length === 0 && others.length > 0 ? read : { ...read, laterValues };
  };
  return { operations: operations.map(withLaterValues), ambiguous };
}
