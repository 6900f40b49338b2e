import { describeValue } from "../../../checkers/support/describe-value.ts";
import { checkDurability } from "../../../checkers/durability.ts";
import { dirtyReads, lostWrites, type DirtyRead } from "../../../checkers/final-reads.ts";
import type { Operation } from "../../../checkers/history.ts";
import type { Message } from "../../../host/text/message.ts";
import { checkSet } from "../../../checkers/set.ts";
import type { Violation } from "../../../checkers/verdict.ts";
import type { Duration } from "../../../host/time.ts";
import type { SyncMode } from "../../../topologies/clients/client-interface.ts";
import { epochOf, placeOf } from "../../../topologies/operations/position.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding, FindingKind } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt, findingFrom, findingOf } from "../findings.ts";
import { lostAppends, lostIncrements, lostTransfers } from "./lost-changes.ts";
import { registerHistory } from "../consistency/registers.ts";
import { findStillMissing, hasLaterValues } from "./still-missing.ts";
import { asksForLess, withReads } from "../consistency/views.ts";
import type { WorkloadKind } from "../../plans/plan.ts";

/**
 * These checks judge the end of a run: a core of hosts has been healed, and the verifier has read everything once more.
 */

/**
 * Finds acknowledged changes that are missing at the end.
 *
 * @param covered the operations; changes that the promise does not cover have an unknown outcome
 */
export function lostChanges(covered: readonly RecordedOperation[], { operations, healing }: Evidence): Finding[] {
  // Reads of nodes that have not converged do not show the final state.
  if (healing === undefined || healing.reads?.differing !== undefined) return [];
  const violations = findStillMissing(
    withFinalReads(covered),
    (settled) => checkFinalReads(settled, healing.at),
    // A checker cites the best of several reads, so with other answers it may cite another read for the same loss.
    ({ operations: [read, change], message: { params } }) => [change ?? read, params["key"], params["account"]].join(),
  );
  return violations.map((violation) => findingFrom(violation.kind as FindingKind, violation, operations));
}

/** Compares the final reads of one workload with its changes. */
type FinalCheck = (
  operations: readonly RecordedOperation[],
  options: { readonly since: number; readonly keep: number | undefined },
) => readonly Violation[];

const FINAL_CHECKS: Readonly<Record<WorkloadKind, FinalCheck>> = {
  register: (operations, options) => checkDurability(registerHistory(operations), options).violations,
  bank: lostTransfers,
  counter: lostIncrements,
  "list-append": lostAppends,
  set: (operations, { keep }) =>
    checkSet(operations, { keep }).violations.filter(({ kind }) => kind === "lost-element"),
};

function checkFinalReads(settled: readonly RecordedOperation[], since: number): Violation[] {
  // The violations of two answers can be compared only if neither list is cut off.
  const keep = hasLaterValues(settled) ? Infinity : undefined;
  return Object.entries(FINAL_CHECKS).flatMap(([workload, check]) =>
    check(
      settled.filter((operation) => operation.workload === workload),
      { since, keep },
    ),
  );
}

/** Returns all lost changes of registers, whereas {@link lostChanges} has one finding for each register. */
export function findLostWrites(operations: readonly RecordedOperation[], since?: number): readonly Operation[] {
  const check = (settled: readonly RecordedOperation[]): Operation[] => lostWrites(registerHistory(settled), { since });
  return findStillMissing(withFinalReads(operations), check, ({ index }) => index);
}

/** Returns the elements that were added to a set and are missing at the end. */
export function findLostElements(operations: readonly RecordedOperation[]): readonly unknown[] {
  const sets = withFinalReads(operations.filter(({ workload }) => workload === "set"));
  return findStillMissing(
    sets,
    (settled) => checkSet(settled).lost,
    (element) => JSON.stringify(element),
  );
}

/** Returns the reads of a value that was not acknowledged yet, and is missing at the end. */
export function findDirtyReads(operations: readonly RecordedOperation[], since: number): readonly DirtyRead[] {
  const check = (all: readonly RecordedOperation[]): DirtyRead[] => dirtyReads(registerHistory(all), { since });
  const confirmed = withReads(operations, ({ isUnconfirmed }) => isUnconfirmed !== true);
  return findStillMissing(confirmed, check, ({ read, change }) => `${read.index} ${change.index}`);
}

/** Whether final reads lack a change, but prove no loss, because no leader has confirmed them. */
export function hasUnprovenLoss(operations: readonly RecordedOperation[], since: number): boolean {
  const confirmed = withFinalReads(operations).filter(({ readOnly, outcome }) => readOnly && outcome === "ok");
  const isRepeated = ({ op, key, index }: RecordedOperation): boolean =>
    confirmed.some((later) => later.index > index && later.op === op && later.key === key);
  const unconfirmed = withReads(operations, (read) => read.isUnconfirmed === true && !isRepeated(read));
  return unconfirmed.some(({ isUnconfirmed }) => isUnconfirmed) && checkFinalReads(unconfirmed, since).length > 0;
}

/** Only the verifier reads the final state: a client may still be reading from a replica that lags. */
function withFinalReads(operations: readonly RecordedOperation[]): RecordedOperation[] {
  return withReads(operations, ({ by, isUnconfirmed }) => by === "verifier" && isUnconfirmed !== true);
}

/**
 * Finds reads of registers that returned a value whose write was never acknowledged and is missing at the end.
 *
 * @param sync ignores changes that asked for less acknowledgement
 */
export function undoneReads(sync: SyncMode, { operations, healing }: Evidence): Finding[] {
  if (healing === undefined || healing.reads?.differing !== undefined) return [];
  return findDirtyReads(operations, healing.at)
    .filter(({ change }) => !asksForLess(operations[change.index] as RecordedOperation, sync))
    .map(({ read, change }) => ({
      ...findingOf("dirty-read", read, operations, { value: describeValue(read.value) }),
      related: [change.index],
    }));
}

/** Finds two nodes that hold different data at the same position, or whose answers never came to agree. */
export function divergedReplicas({ healing, operations, time }: Evidence): Finding[] {
  if (healing === undefined || healing.converged !== undefined) return [];
  const { replicas, reads } = healing;
  const [one, other] = reads?.differing?.map((index) => operations[index]) ?? [];
  if (one !== undefined && other !== undefined) {
    const { message, ...finding } = findingOf("no-convergence", one, operations, {
      value: describeValue(one.value),
      other: other.node ?? "",
      otherValue: describeValue(other.value),
      after: other.invoked - healing.at,
    });
    // If both answers name the same node, that node is a proxy for the nodes that differ.
    const id = one.node === other.node ? "finding-proxied-reads-differ" : "finding-reads-differ";
    return [{ ...finding, related: [other.index], message: { ...message, id } }];
  }
  for (const { node: host, position, digest } of replicas) {
    const other = replicas.find((each) => each.position === position && each.digest !== digest);
    if (other === undefined) continue;
    const params = { host, other: other.node, epoch: epochOf(position), place: placeOf(position) };
    return [findingAt("divergence", host, time, params)];
  }
  return [];
}

/** Finds nodes that hold different data at the same position, or did not converge in time. */
export function divergence(within: Duration, evidence: Evidence, undecided: Message[]): Finding[] {
  const { healing, time, finished } = evidence;
  if (healing?.recovered === undefined || healing.converged !== undefined) return [];
  const diverged = divergedReplicas(evidence);
  if (diverged.length > 0) return diverged;
  const { replicas } = healing;
  const since = time - healing.at - healing.recovered;
  if (!finished && since < within) {
    undecided.push({ id: "unknown-cut-short", params: { time: since, within } });
    return [];
  }
  if (healing.reads !== undefined) {
    undecided.push({ id: "unknown-not-compared", params: {} });
    return [];
  }
  const held = replicas.map(({ node, position }) => `${node}: ${epochOf(position)}.${placeOf(position)}`).join(", ");
  return [findingAt("no-convergence", "", time, { within, held })];
}
