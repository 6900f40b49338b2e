import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { keysOf } from "../../topologies/operation.ts";
import type { ClusterClient, NodeBuilds, ReadTarget, ReplicaReport } from "../../topologies/topology.ts";
import { awaitBuilds, type UnstartedBuild } from "./await-builds.ts";
import { performerOf, carryOut, type OperationRecorder } from "./client.ts";
import type { RepeatedAnswer } from "../judge/repeated-answers.ts";
import { OperationLog, type Caller, type RecordedOperation } from "./operation-log.ts";
import type { ClientPlan, ClientStep, PlannedOperation, ClientWorkload } from "../plans/plan.ts";
import { compareByReads, type ReplicaReads } from "./replica-reads.ts";
import { type WorkloadEntry, WORKLOADS } from "../plans/workload-table.ts";
import { accessesOf } from "../plans/operation-table.ts";
import type { WorkloadRun } from "../workloads/workload-run.ts";

const RETRY = 200 * MILLISECOND;
/** How long nodes get to converge after the loss of a vital disk, when no promise says that they ever will. */
const UNPROMISED_WAIT = 5 * SECOND;
/** How long nodes get to catch up, or to learn that they are deposed, before a final read is repeated. */
const CATCH_UP = 3 * SECOND;
/** The refusal of a design that cannot read several shards at once. */
const CROSS_SHARD = "cross-shard";
/** The refusal of an operation that a design does not have, if it has not declared its operations. */
const UNSUPPORTED = "unsupported";

export interface VerifierSurroundings extends OperationRecorder {
  /** Returns the process number under which operations of a workload are recorded. */
  readonly processOf: (workload: ClientWorkload) => number;
  /** The workload whose change shows that the cluster works again. */
  readonly probed: ClientWorkload;
  /** The workload of the design, if it has one. */
  readonly custom: WorkloadRun | undefined;
  readonly clientsFinished: () => boolean;
  /** The nodes that can be upgraded. */
  readonly builds: ReadonlyMap<string, NodeBuilds> | undefined;
  /** The healed core; undefined before the healing. */
  readonly healed: () => readonly string[] | undefined;
  readonly untilHealed: () => Promise<void>;
  /** How long a change may take to succeed again, and then each read, on the host's clock. */
  readonly within: () => Duration;
  /** Whether a disk was destroyed that the design cannot do without, so that it may never work again. */
  readonly hasLostVitalDisk: () => boolean;
  /** Whether data that cannot be read is as good as lost, although the design promises no progress. */
  readonly mustBeReadable: () => boolean;
  /** Names the running nodes, inside and outside the core: any of them may answer a read. */
  readonly running: () => readonly string[];
  /** Ends all network partitions, inside and outside the core. */
  readonly reconnect: () => void;
  /**
   * How long after that all nodes of the core may take to hold the same data; undefined when the mode promises no
   * bound.
   */
  readonly convergence: Duration | undefined;
  /** Returns the keys to read at the end. */
  readonly used: () => UsedKeys;
  /** Asks the nodes what they hold; undefined if only reads can tell. */
  readonly survey: (() => Promise<readonly ReplicaReport[]>) | undefined;
  /** Whether every node speaks for the cluster, and not only a primary. */
  readonly isLeaderless: boolean;
  /** How many nodes the cluster has. */
  readonly size: number;
  /** How the cluster cleans up at the end; undefined if it need not. */
  readonly cleanup:
    | {
        readonly within: Duration;
        /** Returns what has not been cleaned up yet; undefined if it is too early to tell. */
        readonly leftovers: () => readonly TraceEvent[] | undefined;
      }
    | undefined;
}

/** What the verifier found besides its recorded operations. */
export interface Verification {
  /** Time from the healing until a change succeeded, on the verifier's clock; undefined until then. */
  recovered: Duration | undefined;
  /** Time from then until all nodes of the core held the same data; undefined until then. */
  converged: Duration | undefined;
  /** What the nodes of the core held when last asked. */
  replicas: readonly ReplicaReport[];
  /** What reads from all nodes have shown, if the design has no survey. */
  reads?: ReplicaReads;
  /** A node that did not serve in time after its upgrade or rollback. */
  unstarted?: UnstartedBuild | undefined;
  /**
   * The final read that has not succeeded, for how long it was tried, and its last error; undefined if there is none.
   */
  unread: { readonly keys: string; readonly tried: Duration; readonly code: string } | undefined;
  /** Whether that read was given up, although the data `mustBeReadable`. Default false. */
  isUnreadable?: boolean;
  /** Whether the final reads were made in a cluster that has not recovered from the loss of a disk. Default false. */
  hasReadRemains?: boolean;
  /** The keys for which the `finish` of a user's workload has come to its end. Default none. */
  finishedKeys?: readonly string[];
  /** The index of the first call of that `finish`; undefined before it begins. */
  firstFinal?: number;
  /** Whether the cluster has been left alone to clean up. Default false. */
  rested?: boolean;
  /** What had not been cleaned up when the verifier last looked. */
  leftovers: readonly TraceEvent[];
  /** How long the cluster has been left alone by then. */
  restedFor: Duration;
}

/**
 * Waits until a core is healed, tries a change until that succeeds, and reads what clients wrote. These
 * operations are recorded like those of any client.
 */
export async function verify(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  const { clock } = host;
  await surroundings.untilHealed();
  const core = surroundings.healed() ?? [];
  const since = clock.monotonic();
  for (let probe = 1; ; probe++) {
    const step = { wait: 0, operation: probeOf(surroundings, probe) };
    const refusal = await carryOut(host, client, step, callerOf(surroundings.probed, surroundings), surroundings);
    if (refusal === undefined) break;
    if (clock.monotonic() - since > surroundings.within()) {
      const read = surroundings.mustBeReadable() && !surroundings.hasLostVitalDisk() ? readEverything : readRemains;
      return read(host, client, surroundings, result);
    }
    await clock.sleep(RETRY);
  }
  result.recovered = clock.monotonic() - since;
  // Wait before reading: a node that missed a failover must hear of it first.
  if (!(await converge(host, client, core, surroundings, result)))
    return readRemains(host, client, surroundings, result);
  await readEverything(host, client, surroundings, result);
  if (result.unread === undefined) await awaitCleanup(host, surroundings, result);
  const { builds, running, within } = surroundings;
  if (builds === undefined || builds.size === 0) return;
  const isAwaited = (node: string): boolean => core.includes(node) && running().includes(node);
  result.unstarted = await awaitBuilds(host, builds, isAwaited, within());
}

/** Makes the final reads, and gives up at the first that does not succeed in time. */
async function readEverything(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  if (surroundings.custom !== undefined) return finishKeys(host, client, surroundings.custom, surroundings, result);
  const { clock } = host;
  const carry = (workload: ClientWorkload, operation: PlannedOperation): Promise<string | undefined> =>
    carryOut(host, client, { wait: 0, operation }, callerOf(workload, surroundings), surroundings);
  const waiting = finalReads(surroundings);
  for (let read = waiting.shift(); read !== undefined; read = waiting.shift()) {
    const { workload, operation } = read;
    const asked = clock.monotonic();
    // Retry a refused read: the network may still be recovering, and the probe has reached only one shard.
    let refusal: string | undefined;
    while ((refusal = await carry(workload, operation)) !== undefined && refusal !== CROSS_SHARD) {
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
  const perform = performerOf(host, client, { wait: 0 }, callerOf("custom", surroundings), surroundings);
  for (const key of [...(surroundings.used().get("custom") ?? [])].sort()) {
    let failingSince: number | undefined;
    const isFinished = await custom.finish(host, key, async (operation) => {
      const asked = clock.monotonic();
      const recorded = await perform(operation);
      failingSince = recorded.error === undefined ? undefined : (failingSince ?? asked);
      const tried = clock.monotonic() - (failingSince ?? asked);
      result.unread = recorded.error === undefined ? undefined : { keys: key, tried, code: recorded.error };
      if (recorded.error === undefined) return recorded;
      if (tried > surroundings.within()) return undefined;
      await clock.sleep(RETRY);
      return recorded;
    });
    if (isFinished === undefined) return;
    result.unread = undefined;
    if (isFinished) result.finishedKeys = [...(result.finishedKeys ?? []), key];
  }
}

/**
 * Reads what is left in a cluster that has not recovered from the loss of a disk, from a replica if no primary answers.
 * After other faults, the data may be on a node that does not answer, so these reads would prove no loss.
 */
async function readRemains(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<void> {
  if (!surroundings.hasLostVitalDisk()) return;
  result.hasReadRemains = true;
  for (const { workload, operation } of finalReads(surroundings)) {
    const asked = host.clock.monotonic();
    const readFrom = (role: ReadTarget["role"]): Promise<string | undefined> =>
      carryOut(
        host,
        client,
        { wait: 0, operation, target: { role, choice: 0 } },
        callerOf(workload, surroundings),
        surroundings,
      );
    const code = (await readFrom("primary")) && (await readFrom("replica"));
    if (code === undefined) continue;
    result.unread = { keys: keysOf(operation).join(", "), tried: host.clock.monotonic() - asked, code };
  }
}

/** The answers to final reads that are being repeated. */
export interface RepeatedReads {
  isDone: boolean;
  /** For each read that was answered again, by its index: the answers that differ from its first one. */
  readonly answers: Map<number, RepeatedAnswer[]>;
}

/**
 * Starts to repeat some final reads, outside the history. `read-again.ts` says why.
 *
 * @param primary the node to ask instead of the one that the client takes for the primary
 */
export function repeatReads(
  host: Host,
  client: ClusterClient,
  surroundings: VerifierSurroundings,
  reads: readonly RecordedOperation[],
  primary?: string,
): RepeatedReads {
  const { clock } = host;
  const { probed, within, isLeaderless, healed } = surroundings;
  const result: RepeatedReads = { isDone: false, answers: new Map() };
  const log = new OperationLog(() => clock.monotonic());
  const deadline = clock.monotonic() + CATCH_UP + within();
  const insist = async (workload: ClientWorkload, step: ClientStep): Promise<RecordedOperation | undefined> => {
    while (clock.monotonic() < deadline) {
      const refusal = await carryOut(host, client, step, callerOf(workload, surroundings), { ...surroundings, log });
      if (refusal === undefined) return log.operations.at(-1);
      await clock.sleep(RETRY);
    }
    return undefined;
  };
  // A copy on a replica does not count, because the primary's data will replace it.
  const peers = isLeaderless ? (healed() ?? []) : [];
  const targets: ReadTarget[] = [
    primary === undefined ? { role: "primary", choice: 0 } : { role: "replica", choice: 0, node: primary },
    ...peers.map((node, choice) => ({ role: "replica", choice, node }) as const),
  ];
  const repeat = async (): Promise<void> => {
    await clock.sleep(CATCH_UP);
    // A change leads the client away from a deposed primary. A deposit would alter the balances that are in question.
    if (probed !== "bank") await insist(probed, { wait: 0, operation: probeOf(surroundings, 0) });
    for (const target of targets) {
      for (const read of reads) {
        for (const { workload, operation } of readsOf(read.workload, keysRead(read), surroundings)) {
          const { value, lacks, node } = (await insist(workload, { wait: 0, operation, target })) ?? {};
          if (value === undefined || lacks !== undefined) continue;
          // A peer without a value may never have had the key, so its answer does not show that a deletion was kept.
          if (isLeaderless && value === null && node !== read.node) continue;
          const others = result.answers.get(read.index) ?? [];
          if (JSON.stringify(value) !== JSON.stringify(read.value)) others.push({ value, node });
          result.answers.set(read.index, others);
        }
      }
    }
  };
  // If the design's client throws, nothing has shown that the writes are still there, so they count as lost.
  const end = (): void => void (result.isDone = true);
  repeat().then(end, end);
  return result;
}

/** Returns the keys of a successful final read. */
function keysRead(read: RecordedOperation): string[] {
  return accessesOf(read).map(({ key }) => key);
}

function callerOf(workload: ClientWorkload, { processOf }: VerifierSurroundings): Caller {
  return { process: processOf(workload), by: "verifier", workload };
}

/** Returns a change that disturbs no checker. @param number tells the probes apart */
function probeOf(surroundings: VerifierSurroundings, number: number): PlannedOperation {
  const { probed, used } = surroundings;
  return definitionOf(probed, surroundings).probe(number, () => used().get(probed) ?? []);
}

function definitionOf(
  workload: ClientWorkload,
  { custom }: VerifierSurroundings,
): Pick<WorkloadEntry, "reads" | "probe"> {
  return workload === "custom" ? (custom as WorkloadRun) : WORKLOADS[workload];
}

/** Whether the design has carried out an operation of a workload. If not, it has no such data that could be missing. */
function hasSucceeded(workload: ClientWorkload, { log }: OperationRecorder): boolean {
  return log.operations.some((operation) => operation.workload === workload && operation.outcome === "ok");
}

/** Leaves the cluster alone until it has cleaned up, or time is up. */
async function awaitCleanup({ clock }: Host, { cleanup }: VerifierSurroundings, result: Verification): Promise<void> {
  if (cleanup === undefined) return;
  result.rested = true;
  const since = clock.monotonic();
  for (;;) {
    const leftovers = cleanup.leftovers();
    result.leftovers = leftovers ?? [];
    result.restedFor = clock.monotonic() - since;
    if (leftovers?.length === 0 || result.restedFor >= cleanup.within) return;
    await clock.sleep(RETRY);
  }
}

/**
 * Waits until all nodes of a core hold the same data at the same position. Then waits up to the same time for the other
 * running nodes: if one that still lags answered a read, data would look lost that is there.
 *
 * @returns whether the core converged in time
 */
async function converge(
  host: Host,
  client: ClusterClient,
  core: readonly string[],
  surroundings: VerifierSurroundings,
  result: Verification,
): Promise<boolean> {
  const { clock } = host;
  const { survey, reconnect, running, size, log } = surroundings;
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
    const record = async ({ workload, operation }: FinalRead, target: ReadTarget): Promise<RecordedOperation> => {
      const index = log.operations.length;
      await carryOut(host, client, { wait: 0, operation, target }, callerOf(workload, surroundings), surroundings);
      return log.operations[index] as RecordedOperation;
    };
    // Record "not compared" first, in case the run reaches its limit during the comparison.
    result.reads = { compared: false };
    const comparison = { reads, size, core, running, within: convergence, pause: RETRY, record };
    result.reads = await compareByReads(host, client, comparison);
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

interface FinalRead {
  readonly workload: ClientWorkload;
  readonly operation: PlannedOperation;
}

/** The keys of each workload. */
export type UsedKeys = ReadonlyMap<ClientWorkload, ReadonlySet<string>>;

/** Returns every key that the listed steps of clients use. */
export function keysOfSteps(clients: readonly ClientPlan[]): UsedKeys {
  const keys = new Map<ClientWorkload, Set<string>>();
  for (const { workload, steps } of clients) {
    const known = keys.get(workload) ?? new Set<string>();
    keys.set(workload, known);
    for (const { operation } of steps) for (const key of keysOf(operation)) known.add(key);
  }
  return keys;
}

function finalReads(surroundings: VerifierSurroundings): FinalRead[] {
  return [...surroundings.used()].flatMap(([workload, known]) => readsOf(workload, [...known].sort(), surroundings));
}

function readsOf(workload: ClientWorkload, keys: readonly string[], surroundings: VerifierSurroundings): FinalRead[] {
  // A plan may have clients of a workload that the design lacks, and they have no steps left.
  const reads = keys.length === 0 ? [] : definitionOf(workload, surroundings).reads(keys);
  return reads.map((operation) => ({ workload, operation }));
}
