/** Reads what clients wrote, at the end of a run. These reads are recorded like those of any client. */
import type { Host } from "../../host/host.ts";
import type { ClusterClient, ReadTarget } from "../../topologies/clients/client-interface.ts";
import { isConflict } from "../../topologies/operations/conflict.ts";
import { keysOf } from "../../topologies/operations/operation.ts";
import type { ClientWorkload } from "../plans/plan.ts";
import type { Perform, WorkloadRun } from "../workloads/workload-run.ts";
import { performerOf, performStep, type OperationRecorder } from "./client.ts";
import { hasNoResult } from "./no-answer.ts";
import type { RecordedOperation } from "./operation-log.ts";
import { RETRY, type Verification, type VerifierSurroundings } from "./verification.ts";
import { callerOf, finalReads, readsOf, type FinalRead } from "./verifier-operations.ts";

/** The refusal of a design that cannot read several shards at once. */
const CROSS_SHARD = "cross-shard";
/** The refusal of an operation that a design does not have, if it has not declared its operations. */
const UNSUPPORTED = "unsupported";

/** Makes the final reads, and gives up at the first that does not succeed in time. */
export async function readEverything(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  if (surroundings.custom !== undefined) return finishKeys(host, client, surroundings.custom, surroundings, result);
  const { clock } = host;
  const carry = async (read: FinalRead): Promise<string | undefined> => {
    const recorded = await readFromPrimary(host, client, read, surroundings);
    if (result.recovered === undefined) doubtUnlessInCharge(recorded, surroundings);
    return recorded.error;
  };
  const waiting = finalReads(surroundings);
  for (let read = waiting.shift(); read !== undefined; read = waiting.shift()) {
    const { workload, operation } = read;
    const asked = clock.monotonic();
    // Retry a refused read: the network may still be recovering, and the probe has reached only one shard.
    let refusal: string | undefined;
    while ((refusal = await carry(read)) !== undefined && refusal !== CROSS_SHARD) {
      if (refusal === UNSUPPORTED && !hasSucceeded(workload, surroundings)) break;
      const tried = clock.monotonic() - asked;
      result.unread = { keys: keysOf(operation).join(", "), tried, code: refusal };
      if (tried > surroundings.within()) {
        result.isUnreadable = surroundings.mustBeReadable();
        return;
      }
      await clock.sleep(RETRY);
    }
    result.unread = undefined;
    if (refusal === CROSS_SHARD)
      waiting.unshift(...keysOf(operation).flatMap((key) => readsOf(workload, [key], surroundings)));
  }
}

/**
 * The clients of a server spread over its nodes, so a deposed primary may answer some final reads. What it lacks is not
 * lost, and what only it has is not kept. Its answer stays in the history, and its successor is asked too.
 */
async function readFromPrimary(
  host: Host,
  client: ClusterClient,
  read: FinalRead,
  surroundings: VerifierSurroundings,
): Promise<RecordedOperation> {
  const recorded = await performRead(host, client, read, { role: "primary", choice: 0 }, surroundings);
  const leaders = surroundings.isLeaderless ? surroundings.findLeaders() : undefined;
  if (leaders?.deposed.some((node) => node === recorded.node) !== true) return recorded;
  surroundings.log.markUnconfirmed(recorded);
  return performRead(host, client, read, { role: "replica", choice: 0, node: leaders.newest }, surroundings);
}

/** Lets a user's workload make the final reads of each key, and gives up if its calls fail for too long. */
async function finishKeys(
  host: Host,
  client: ClusterClient,
  custom: WorkloadRun,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  const { clock } = host;
  // Clients may outlast the faults, and would take messages or locks from under the final reads.
  while (!surroundings.clientsFinished()) await clock.sleep(RETRY);
  result.firstFinal = surroundings.log.operations.length;
  // These calls may change data, so none can be repeated on the successor of a deposed primary that has answered it.
  const leaders = surroundings.isLeaderless ? surroundings.findLeaders() : undefined;
  const hasDeposed = leaders !== undefined && leaders.deposed.length > 0;
  const target: ReadTarget = { role: "primary", choice: 0, ...(hasDeposed && { via: leaders.place }) };
  const perform = performerOf(host, client, { wait: 0, target }, callerOf("custom", surroundings), surroundings);
  for (const key of [...(surroundings.used().get("custom") ?? [])].sort()) {
    const began = clock.monotonic();
    let failingSince: number | undefined;
    const calls: RecordedOperation[] = [];
    const insist: Perform = async (operation) => {
      const asked = clock.monotonic();
      const recorded = await perform(operation);
      calls.push(recorded);
      failingSince = recorded.error === undefined ? undefined : (failingSince ?? asked);
      const tried = clock.monotonic() - (failingSince ?? asked);
      result.unread = recorded.error === undefined ? undefined : { keys: key, tried, code: recorded.error };
      if (recorded.error === undefined) return recorded;
      if (tried > surroundings.within()) return undefined;
      await clock.sleep(RETRY);
      return recorded;
    };
    let isFinished: boolean | undefined;
    // A `finish` that ignores errors may end before any of its calls has got through, so it is begun again.
    do {
      calls.length = 0;
      isFinished = await custom.finish(host, key, insist);
    } while (isFinished !== undefined && calls.length > 0 && calls.every(mustBeRepeated));
    if (isFinished === undefined) return;
    result.unread = undefined;
    const tried = clock.monotonic() - began;
    if (isFinished) result.finishedKeys = [...(result.finishedKeys ?? []), key];
    else if (tried >= (result.unfinished?.tried ?? 0)) result.unfinished = { keys: key, tried };
    // Waiting that long for each further key would only repeat the same result.
    if (!isFinished && tried > surroundings.within()) return;
  }
}

function mustBeRepeated(call: RecordedOperation): boolean {
  return hasNoResult(call) || isConflict(call.error);
}

/**
 * Reads what is left in a cluster that has not recovered from the loss of a disk, from a replica if no primary answers.
 * After other faults, the data may be on a node that does not answer, so these reads would prove no loss.
 */
export async function readRemains(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  if (!surroundings.hasLostVitalDisk()) return;
  result.hasReadRemains = true;
  for (const read of finalReads(surroundings)) {
    const asked = host.clock.monotonic();
    const readFrom = async (role: ReadTarget["role"]): Promise<string | undefined> => {
      const recorded = await performRead(host, client, read, { role, choice: 0 }, surroundings);
      doubtUnlessInCharge(recorded, surroundings);
      return recorded.error;
    };
    const code = (await readFrom("primary")) && (await readFrom("replica"));
    if (code === undefined) continue;
    result.unread = { keys: keysOf(read.operation).join(", "), tried: host.clock.monotonic() - asked, code };
  }
}

/** Makes one recorded read of the verifier. */
export function performRead(
  host: Host,
  client: ClusterClient,
  { workload, operation }: FinalRead,
  target: ReadTarget,
  surroundings: VerifierSurroundings,
): Promise<RecordedOperation> {
  return performStep(host, client, { wait: 0, operation, target }, callerOf(workload, surroundings), surroundings);
}

/** A follower without a leader may have a write in its log, and still answer without it. */
function doubtUnlessInCharge(read: RecordedOperation, { log, speaksForCluster }: VerifierSurroundings): void {
  if (read.node !== undefined && !speaksForCluster(read.node)) log.markUnconfirmed(read);
}

/** Whether the design has carried out an operation of a workload. If not, it has no such data that could be missing. */
function hasSucceeded(workload: ClientWorkload, { log }: OperationRecorder): boolean {
  return log.operations.some((operation) => operation.workload === workload && operation.outcome === "ok");
}
