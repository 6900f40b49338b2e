/** Judges the promise "loss-bounded", and keeps the losses that it allows from breaking other promises. */

import type { Duration } from "../../../host/time.ts";
import type { FaultKind } from "../../../topologies/definition/fault-model.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import { definitionOf, listKinds } from "../../faults/fault-table.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { lostChanges } from "./healed-cluster.ts";
import { uncertain } from "../consistency/views.ts";
import { itemAt } from "../../../checkers/support/lookup.ts";

type LossBound = Extract<ModePromise, { readonly property: "loss-bounded" }>;

/** A fault that may take the latest changes with it, at some moment between `from` and `to`. */
interface Rollback {
  readonly kind: FaultKind;
  readonly from: number;
  readonly to: number;
  readonly bound: Duration;
}

/** Lists the kinds of faults that may lose changes under a promise. */
function listLosingKinds({ faults }: LossBound): readonly FaultKind[] {
  return faults ?? listKinds(({ losesRecentChanges }) => losesRecentChanges);
}

function rollbacksOf(promise: LossBound, { injections = [] }: Evidence): Rollback[] {
  const { bound, unless } = promise;
  const faults = listLosingKinds(promise);
  return injections
    .filter(({ kind }) => faults.includes(kind))
    .map(({ kind, from, to, stoppedAt = from }) => {
      const delay = unless === undefined ? 0 : from - delayedSince(from, bound, injections);
      // A crash can lose data only until the process has ended, however long the machine then stays down.
      return { kind, from, to: definitionOf(kind).crash === true ? stoppedAt : to, bound: bound + delay };
    })
    .sort((a, b) => a.from - b.from);
}

/** Returns the end of the last stretch up to `time` that was free of faults for as long as `bound`. */
function delayedSince(time: number, bound: Duration, injections: readonly { from: number; to: number }[]): number {
  const earlier = injections.find(({ from, to }) => from < time && to > time - bound);
  return earlier === undefined ? time : delayedSince(earlier.from, bound, injections);
}

/** Returns the faults of a run after which its design may lack changes, in order of time. */
export function allowedRollbacks(evidence: Evidence): Rollback[] {
  const { promises } = evidence.topology;
  return promises
    .flatMap((promise) => (promise.property === "loss-bounded" ? rollbacksOf(promise, evidence) : []))
    .sort((a, b) => a.from - b.from);
}

function isAcknowledged({ outcome, readOnly }: RecordedOperation): boolean {
  return outcome === "ok" && !readOnly;
}

function mayBeLost(change: RecordedOperation, rollbacks: readonly Rollback[]): boolean {
  // A prepared key stands for data that is older than every bound.
  if (!isAcknowledged(change) || change.by === "preparation") return false;
  return rollbacks.some(({ from, to, bound }) => change.invoked <= to && change.completed >= from - bound);
}

/** Finds changes that are missing at the end, although no fault that may cost data hit soon after them. */
export function lossesBeyondBound(promise: LossBound, evidence: Evidence): Finding[] {
  const { operations } = evidence;
  const rollbacks = rollbacksOf(promise, evidence);
  const covered = operations.map((each) => (mayBeLost(each, rollbacks) ? uncertain(each) : each));
  return lostChanges(covered, evidence).map((finding) => {
    const { id, params } = finding.message;
    const own = { ...params, loss: id, bound: promise.bound };
    const acknowledged = itemAt(operations, finding.related?.[0])?.completed ?? Infinity;
    const next = rollbacks.find(({ from }) => from > acknowledged);
    const message =
      next === undefined
        ? { id: "finding-loss-unexcused", params: { ...own, faults: listLosingKinds(promise).join(", ") } }
        : { id: "finding-loss-beyond-bound", params: { ...own, fault: next.kind, before: next.from - acknowledged } };
    return { ...finding, message };
  });
}

/**
 * Whether a loss beyond the bound could have been noticed: a fault that may lose data hit after a change that had to
 * survive it. A write to a register does not count if it was overwritten after the last such fault.
 */
export function testsLossBound(promise: LossBound, evidence: Evidence): boolean {
  const rollbacks = rollbacksOf(promise, evidence);
  const last = rollbacks.at(-1)?.from ?? -Infinity;
  const kept = evidence.operations.filter(
    (each) => each.by === "client" && isAcknowledged(each) && !mayBeLost(each, rollbacks),
  );
  const replaced = new Set(
    kept.flatMap(({ workload, key, completed }) => (workload === "register" && completed >= last ? [key] : [])),
  );
  return kept.some(
    ({ workload, key, completed }) => completed < last && !(workload === "register" && replaced.has(key)),
  );
}

/**
 * Splits a run at the faults that may cost data, for the promises about what reads return. Each part has the operations
 * that began and ended between two such faults. Earlier changes stay, with an unknown outcome if they may have been
 * lost. Other operations count as failed, because a finding names an operation by its place in the list.
 */
export function betweenRollbacks(evidence: Evidence): Evidence[] {
  const rollbacks = allowedRollbacks(evidence);
  if (rollbacks.length === 0) return [evidence];
  return [...rollbacks, undefined].map((next, at) => {
    const past = rollbacks.slice(0, at);
    const [begin, end] = [Math.max(-Infinity, ...past.map(({ to }) => to)), next?.from ?? Infinity];
    const operations = evidence.operations.map((each): RecordedOperation => {
      const { invoked, returned, outcome, readOnly } = each;
      const ended = returned?.time ?? invoked;
      if (invoked > begin && ended < end) return each;
      // Remove the error code, or a checker would take a refusal as evidence about the data in this part.
      if (readOnly || invoked >= end || outcome === "fail") return { ...each, outcome: "fail", error: undefined };
      return ended >= end || mayBeLost(each, past) ? uncertain(each) : each;
    });
    return { ...evidence, operations };
  });
}
