/** Waits for the nodes of the healed cluster to hold the same data. */
import type { Host } from "../../host/host.ts";
import { SECOND } from "../../host/time.ts";
import type { ClusterClient, ReadTarget } from "../../topologies/clients/client-interface.ts";
import type { ReplicaReport } from "../../topologies/definition/topology.ts";
import { performRead } from "./final-reads.ts";
import type { RecordedOperation } from "./operation-log.ts";
import { compareByReads, type ReplicaComparisonOptions } from "./replica-reads.ts";
import { traceSilence } from "./silent-nodes.ts";
import { RETRY, type ReplicaReads, type Verification, type VerifierSurroundings } from "./verification.ts";
import { readsOf, type FinalRead } from "./verifier-operations.ts";

/** How long nodes get to converge after the loss of a vital disk, when no promise says that they ever will. */
const UNPROMISED_WAIT = 5 * SECOND;
/** A replica that has stalled lacks the latest changes, so their keys show it. */
const LATEST_KEYS = 3;

/**
 * Compares the nodes before the verifier's first change, which may wake a replica that would otherwise lag for ever.
 * Returns undefined if a correct cluster might differ until that change. A Raft leader, for example, cannot commit
 * what it has inherited before it has committed a change of its own.
 */
export async function compareBeforeChange(
  host: Host,
  client: ClusterClient,
  core: readonly string[],
  surroundings: VerifierSurroundings,
): Promise<ReplicaReads | undefined> {
  const { convergence: within, survey, size, log } = surroundings;
  if (within === undefined || survey !== undefined || core.length < size || surroundings.hasLostVitalDisk())
    return undefined;
  const changes = log.operations.filter(({ readOnly, outcome }) => !readOnly && outcome === "ok");
  const isDue = (): boolean => surroundings.hasLedSince(changes.at(-1)?.invoked ?? -Infinity);
  if (changes.length === 0 || !isDue()) return undefined;
  const latest = new Map(changes.toReversed().map(({ workload, key }) => [`${workload} ${key}`, { workload, key }]));
  const reads = [...latest.values()]
    .flatMap(({ workload, key }) => (key === undefined ? [] : readsOf(workload, [key], surroundings)))
    .slice(0, LATEST_KEYS);
  surroundings.reconnect();
  return compareNodes(host, client, { reads, core, within, isDue }, surroundings);
}

function compareNodes(
  host: Host,
  client: ClusterClient,
  comparison: Pick<ReplicaComparisonOptions<FinalRead>, "reads" | "core" | "within" | "isDue">,
  surroundings: VerifierSurroundings,
): Promise<ReplicaReads> {
  const { size, running } = surroundings;
  const record = (read: FinalRead, target: ReadTarget): Promise<RecordedOperation> =>
    performRead(host, client, read, target, surroundings);
  return compareByReads(host, client, { ...comparison, size, running, pause: RETRY, record });
}

/**
 * Waits until all nodes of a core hold the same data at the same position. Then waits up to the same time for the other
 * running nodes: if one that still lags answered a read, data would look lost that is there.
 *
 * @param result has the `reads` of {@link compareBeforeChange}, if that has compared the nodes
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
  const { survey, reconnect, running } = surroundings;
  const { differing, silent } = result.reads ?? {};
  if (differing !== undefined) return false;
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
    // Record "not compared" first, in case the run reaches its limit during the comparison.
    result.reads = { compared: false };
    const compared = await compareNodes(host, client, { reads, core, within: convergence }, surroundings);
    result.reads = { ...(silent && { silent }), ...compared };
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
