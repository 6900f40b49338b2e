/**
 * Gives an anomaly of transactions its common name. Each of Adya's classes has several of these, so a default name is chosen
 * only if the steps have the pattern that defines it. Any other cycle has the name of its class.
 *
 * Berenson et al., "A Critique of ANSI SQL Isolation Levels", 1995; Adya, "Weak Consistency", 1999.
 */
import type { Relation } from "../../../checkers/cycle.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { ANOMALY_NAMES, type Finding } from "../../scenario.ts";
import { listDependencies, type Dependency } from "./dependencies.ts";

type AnomalyName = (typeof ANOMALY_NAMES)[number];

export function isNamedAnomaly({ name }: Finding): boolean {
  return ANOMALY_NAMES.some((each) => each === name);
}

/** Returns undefined for an anomaly that no dependency proves, such as an element that nobody has appended. */
export function nameAnomaly(finding: Finding, operations: readonly RecordedOperation[]): AnomalyName | undefined {
  const edges = listDependencies(finding, operations);
  const count = (...relations: Relation[]): number => edges.filter((edge) => relations.includes(edge.relation)).length;
  if (edges.length === 0) return undefined;
  if (edges.length === 1) return "uncommitted-read";
  if (finding.message.id === "anomaly-fractured-read") return "fractured-read";
  if (count("process", "realtime") > 0)
    return edges.length === 2 && count("rw") === 1 ? "stale-transaction" : "reordered-transactions";
  if (count("rw") === 0) return count("wr") === 0 ? "dirty-write" : "circular-flow";
  // From here on, the cycle begins with a read that has missed a change.
  const start = edges.findIndex(({ relation }) => relation === "rw");
  const cycle = [...edges.slice(start), ...edges.slice(0, start)] as [Dependency, Dependency, ...Dependency[]];
  const usual = cycle.length === 2 ? namePair(cycle[0], cycle[1]) : isLongFork(cycle) ? "long-fork" : undefined;
  if (usual !== undefined) return usual;
  if (count("rw") === 1) return "g-single";
  const isAdjacent = cycle.some(({ relation }, at) => relation === "rw" && cycle.at(at - 1)?.relation === "rw");
  return isAdjacent ? "g2-item" : "g-nonadjacent";
}

/** @param back leads back to the transaction that has missed the change */
function namePair(missed: Dependency, back: Dependency): AnomalyName | undefined {
  const isSameKey = missed.key === back.key;
  const [read, other] = [missed.fromStep, back.toStep];
  if (read === undefined || other === undefined || read === other) return undefined;
  const readsFirst = read < other;
  if (back.relation === "wr") return isSameKey ? "non-repeatable-read" : readsFirst ? "read-skew" : "fractured-read";
  if (isSameKey) return readsFirst ? "lost-update" : undefined;
  return back.relation === "rw" ? "write-skew" : undefined;
}

/** Whether two readers have each seen one of two changes, and missed the other. */
function isLongFork(cycle: readonly Dependency[]): boolean {
  const [one, seenOne, other, seenOther] = cycle.map(({ key }) => key);
  const hasPattern = cycle.map(({ relation }) => relation).join() === "rw,wr,rw,wr";
  return hasPattern && one === seenOne && other === seenOther && one !== other;
}
