import { SECOND, type Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { FaultReport } from "../../faults/fault-report.ts";
import { definitionOf } from "../../faults/fault-table.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Plan } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingOf } from "../findings.ts";
import { tracedKeys } from "../operation-trace.ts";
import { IMPOSSIBLE } from "./service.ts";

/** An outage before this time is not judged, because a new cluster may need all its nodes to form. */
const FOUNDING: Duration = SECOND;

/** A time in which one node was out, and before which nothing had happened to the cluster. */
export interface LoneOutage {
  readonly host: string;
  /** True times. It ends with its fault, or when the next one hits. */
  readonly from: number;
  readonly to: number;
  /** See `Topology.takeover`. */
  readonly within: Duration;
}

/** Returns the outage with which the faults of a run began, if the design promises to go on in spite of it. */
export function loneOutage(topology: Topology, plan: Plan, faults: readonly FaultReport[]): LoneOutage | undefined {
  const within = topology.takeover?.(plan.cluster);
  if (within === undefined || plan.priorities === true) return undefined;
  const nodes = topology.place(plan.cluster).nodes.map(({ name }) => name);
  if ((topology.copies?.(plan.cluster) ?? nodes.length) < 3) return undefined;
  const [first, next] = faults
    .flatMap(({ planned, injection }) => (injection === undefined ? [] : [{ ...injection, kind: planned.fault.kind }]))
    .sort((a, b) => a.from - b.from);
  if (first === undefined || definitionOf(first.kind).disablesNode !== true || first.from < FOUNDING) return undefined;
  const [host = "", other] = first.hosts;
  if (other !== undefined || !nodes.includes(host)) return undefined;
  return { host, from: first.from, to: Math.min(first.to, next?.from ?? Infinity), within };
}

/**
 * Returns the changes that the other nodes must serve. Clients that give up early, or wait for all replicas, may fail.
 */
export function attemptsAfterTakeover({ outage, excuse, operations, patience = [] }: Evidence): RecordedOperation[] {
  if (outage === undefined || excuse !== "nothing") return [];
  return operations.filter(({ by, request, readOnly, sync, process, invoked, returned }) => {
    if (by !== "client" || request !== undefined || readOnly || sync === "full") return false;
    const isWithin = invoked >= outage.from + outage.within && (returned?.time ?? Infinity) < outage.to;
    return isWithin && patience[process] === undefined;
  });
}

/**
 * Finds a client whose changes of the same keys fail twice after the other nodes should have taken over. One failure is
 * allowed, because it may be how the client learns of the takeover.
 */
export function missingTakeover(evidence: Evidence): Finding[] {
  const { outage, operations } = evidence;
  const failed = new Set<string>();
  const again = attemptsAfterTakeover(evidence).find((operation) => {
    if (operation.outcome === "ok" || IMPOSSIBLE.has(operation.error)) return false;
    const attempt = `${operation.process} ${tracedKeys(operation)}`;
    if (failed.has(attempt)) return true;
    failed.add(attempt);
    return false;
  });
  if (outage === undefined || again === undefined) return [];
  const { invoked, returned, error: code = "" } = again;
  const params = { other: outage.host, age: invoked - outage.from, within: outage.within, code };
  const found = findingOf("no-recovery", again, operations, params);
  return [{ ...found, time: returned?.time ?? invoked, message: { ...found.message, id: "finding-no-takeover" } }];
}
