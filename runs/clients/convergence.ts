/** Waits for the nodes of the healed cluster to hold the same data. */
import type { Host } from "../../host/host.ts";
import { SECOND } from "../../host/time.ts";
import type { ClusterClient, ReadTarget } from "../../topologies/clients/client-interface.ts";
import type { ReplicaReport } from "../../topologies/definition/topology.ts";
import { performRead } from "./final-reads.ts";
import type { RecordedOperation } from "./operation-log.ts";
import { compareByReads } from "./replica-reads.ts";
import { traceSilence } from "./silent-nodes.ts";
import { RETRY, type Verification, type VerifierSurroundings } from "./verification.ts";
import { readsOf, type FinalRead } from "./verifier-operations.ts";

/** How long nodes get to converge after the loss of a vital disk, when no promise says that they ever will. */
const UNPROMISED_WAIT = 5 * SECOND;

/**
 * Waits until all nodes of a core hold the same data at the same position. Then waits up to the same time for the other
 * running nodes: if one that still lags answered a read, data would look lost that is there.
 *
 * @returns whether the core converged in time
 */
export async function converge(
  host: Host,
  client: ClusterClient,
  core: readonly string[],
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<boolean> {
  const { clock } = host;
  const { survey, reconnect, running, size } = surroundings;
  if (surroundings.convergence === undefined) return true;
  const convergence = Math.min(surroundings.convergence, surroundings.hasLostVitalDisk() ? UNPROMISED_WAIT : Infinity);
  // The core can serve alone. But nodes receive data from the leader, which may be outside the core and, during a
  // partition, reach only some of its nodes.
  reconnect();
  const since = clock.monotonic();
  if (survey === undefined) {
    const reads = [...surroundings.used()].flatMap(([workload, keys]) =>
      [...keys].sort().flatMap((key) => readsOf(workload, [key], surroundings)),
    );
    const record = (read: FinalRead, target: ReadTarget): Promise<RecordedOperation> =>
      performRead(host, client, read, target, surroundings);
    // Record "not compared" first, in case the run reaches its limit during the comparison.
    result.reads = { compared: false };
    const comparison = { reads, size, core, running, within: convergence, pause: RETRY, record };
    result.reads = await compareByReads(host, client, comparison);
    if (result.reads.silent !== undefined) traceSilence(host, result.reads.silent);
    if (result.reads.differing === undefined) result.converged = clock.monotonic() - since;
    return result.converged !== undefined;
  }
  for (;;) {
    const all = await survey();
    const passed = clock.monotonic() - since;
    // A node that currently belongs to no cluster holds no data, and does not have to.
    const outside = new Set(all.flatMap((report) => (report.outside === true ? [report.node] : [])));
    const inside = all.filter(({ node }) => !outside.has(node));
    const isAwaited = (node: string): boolean => !outside.has(node);
    const backups = all.filter(({ backup }) => backup === true).length;
    result.replicas = inside.filter(({ node, backup }) => backup === true || core.includes(node));
    if (haveSameData(result.replicas, core.filter(isAwaited).length + backups)) {
      result.converged ??= passed;
      if (haveSameData(inside, running().filter(isAwaited).length + backups) || passed - result.converged > convergence)
        return true;
    } else if (result.converged === undefined && passed > convergence) {
      return false;
    }
    await clock.sleep(RETRY);
  }
}

function haveSameData(replicas: readonly ReplicaReport[], count: number): boolean {
  const [first] = replicas;
  return (
    replicas.length === count &&
    replicas.every(({ position, digest }) => position === first?.position && digest === first.digest)
  );
}
