/** What a mode guarantees and assumes. Its guarantees are the promises that hunts test, within its fault model. */

import type { Duration } from "../../host/time.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { countTolerated } from "../../topologies/definition/fault-model.ts";
import { protocolOf } from "../../topologies/definition/protocol.ts";
import { familyOf } from "../../topologies/families.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { parseVariant } from "../../topologies/definition/variant-name.ts";
import { isSharded, placementOf } from "../deployment.ts";
import type { Figure } from "../figures/figures.ts";
import { MAIN_DESIGNS } from "../standard-systems.ts";
import type { Consistency, FailureKind, System } from "../system.ts";

/** Who answers the reads. */
export type Reader = "primary" | "replica";

/**
 * What reads can rely on, the weakest first.
 *
 * - `on-request`: they may be old, unless a client asks for its own writes or for a limit on their age.
 * - `between-failovers`: they are linearizable, but a primary that has been replaced may return old values.
 */
export const READ_PROMISES = ["none", "on-request", "between-failovers", "linearizable"] as const;

export type ReadPromise = (typeof READ_PROMISES)[number];

/** What a failure may cost, the worst first: all data, the last acknowledged writes, or none. */
type Durability = "one-copy" | "loses-tail" | "keeps-writes";

/** Who replaces a lost primary, the slowest first. */
export const FAILOVERS = ["none", "person", "automatic"] as const;

export interface Guarantees {
  readonly durability: Durability;
  readonly failover: (typeof FAILOVERS)[number];
  readonly reads: ReadPromise;
  /** Whether the promises that the user needs hold only while no clock stops, as with a lease. */
  readonly assumesClocks: boolean;
}

/**
 * Returns the guarantees of a mode on a system.
 *
 * @param failures the failures that can hit the mode on that system
 * @param takeover the time until writes returned in the runs in which the primary's machine was lost. A promise is not
 *   enough: two machines have no majority without one of them, whatever the mode.
 */
export function guaranteesOf(
  topology: Topology,
  failures: readonly FailureKind[],
  takeover: Figure | undefined,
  reader: Reader,
): Guarantees {
  const tookOver = takeover !== undefined && takeover.assumes === undefined;
  const { failover } = protocolOf(topology);
  const isAutomatic = tookOver && topology.promises.some(({ property }) => property === "progress");
  const isAttended = failover === "operator" && takeover?.assumes !== "repair";
  return {
    durability: durabilityOf(topology, failures),
    failover: isAttended ? "person" : isAutomatic ? "automatic" : "none",
    reads: readPromiseOf(topology, reader),
    assumesClocks: reliesOnClocks(topology),
  };
}

/**
 * Whether a variant goes on alone where its base would wait. Short timers can hide the loss from a hunt, because the
 * lease ends first, but they do not prevent it. A witness is no such case, because it records who is alone.
 */
function givesUpQuorum(topology: Topology): boolean {
  const { base, changes } = parseVariant(topology.id);
  if (!protocolOf(topology).runsAlone || changes.some((each) => each.startsWith("witnesses="))) return false;
  return !protocolOf(topologyNamed(base) ?? topology).runsAlone;
}

/** A variant has the fault model of its base, even if it reads by a lease. */
export function reliesOnClocks(topology: Topology): boolean {
  return protocolOf(topology).reads === "lease" || !topology.faultModel.within.has("suspend");
}

export function durabilityOf(topology: Topology, failures: readonly FailureKind[]): Guarantees["durability"] {
  const { promises, faultModel } = topology;
  if (failures.includes("disk") && countTolerated(faultModel, "wipe", Infinity) === 0) return "one-copy";
  const keeps = promises.some((promise) => promise.property === "durable" && promise.except === undefined);
  return keeps && !givesUpQuorum(topology) ? "keeps-writes" : "loses-tail";
}

/**
 * Returns whose promises about reads a choice relies on, if the speed was measured with reads from `measured`.
 *
 * A mode may be linearizable only on its primary, although another mode of its design is so on the replicas too. Whoever
 * builds such a mode wants the quicker answers of its replicas, so they count even if the primary could carry the load.
 */
export function judgedReaderOf(topology: Topology, measured: Reader): Reader {
  const isLinearizable = (mode: Topology, reader: Reader): boolean => readPromiseOf(mode, reader) === "linearizable";
  const hasLinearizableReplicas = (mode: Topology): boolean =>
    mode.roles.some(({ role }) => role === "replica") && isLinearizable(mode, "replica");
  const isForReplicaReads =
    isLinearizable(topology, "primary") &&
    !isLinearizable(topology, "replica") &&
    MAIN_DESIGNS.some((other) => familyOf(other.id) === familyOf(topology.id) && hasLinearizableReplicas(other));
  return isForReplicaReads ? "replica" : measured;
}

/** Returns the strongest promise of a mode about the reads that its primary or its replicas answer. */
export function readPromiseOf({ promises }: Topology, reader: Reader): ReadPromise {
  const ranks = promises.map((promise) => {
    if (promise.property === "linearizable" && (reader === "primary" || promise.of !== "primary")) {
      return READ_PROMISES.indexOf(promise.between === undefined ? "linearizable" : "between-failovers");
    }
    const isOffered = promise.property === "session-reads" || promise.property === "fresh-as-asked";
    return READ_PROMISES.indexOf(isOffered ? "on-request" : "none");
  });
  return READ_PROMISES[Math.max(0, ...ranks)] as ReadPromise;
}

/** Whether a limit on the age of reads rests on the clock of the machine that answers them. */
export function boundsAgeByClock(topology: Topology, reader: Reader): boolean {
  const isSure = topology.promises.some((each) => each.property === "fresh-as-asked" && each.unless === undefined);
  return !isSure && readPromiseOf(topology, reader) !== "linearizable";
}

/** Whether replicas can answer reads of a consistency as quickly as measured. One without a clock must ask the primary. */
export function mayReadAtReplicas(topology: Topology, wanted: Consistency): boolean {
  return (
    wanted === "any" || readPromiseOf(topology, "replica") === "linearizable" || boundsAgeByClock(topology, "replica")
  );
}

/** Whether the promises of a mode imply a consistency for the reads that its primary or its replicas answer. */
export function promisesConsistency(topology: Topology, reader: Reader, wanted: Consistency, age: Duration): boolean {
  if (wanted === "any" || readPromiseOf(topology, reader) === "linearizable") return true;
  return topology.promises.some((promise) => {
    if (wanted === "read-your-writes") return promise.property === "session-reads";
    const isBounded = promise.property === "staleness-bounded" && promise.bound <= age;
    return wanted === "bounded" && (isBounded || promise.property === "fresh-as-asked");
  });
}

/**
 * What it takes to build and run a design, the least first: one node, replicas with a failover by hand, an automatic
 * failover, and shards. An automatic failover of WAL streaming needs a consensus group, so it is no simpler than Raft.
 */
export const EFFORT_STEPS = ["single", "manual", "automatic", "shards"] as const;

export type EffortStep = (typeof EFFORT_STEPS)[number];

export function effortStepOf(topology: Topology, system: System): EffortStep {
  if (isSharded(topology)) return "shards";
  if (placementOf(topology, system).nodes.length === 1) return "single";
  const { failover } = protocolOf(topology);
  return failover === "majority" || failover === "storage" ? "automatic" : "manual";
}
