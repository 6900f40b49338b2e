import type { Duration } from "../../../host/time.ts";
import { CONFLICT_CODES } from "../../../topologies/operations/conflict.ts";
import { isEvent } from "../../events.ts";
import { CLIENT_EXITED } from "../../clients/no-answer.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingOf } from "../findings.ts";

/** Refusals that follow from the data, the request, or a concurrent request. They say nothing about the cluster. */
export const IMPOSSIBLE: ReadonlySet<string | undefined> = new Set([
  ...CONFLICT_CODES,
  "mismatch",
  "overdrawn",
  "out-of-range",
  "bad-request",
  // The design has no transactions across shards.
  "cross-shard",
]);

/**
 * What a primary traces when a replica is so slow that the log would outgrow its limit. The replica must then copy all
 * data.
 */
export const LEFT_BEHIND = "slot-dropped";

/** The errors of a replica that has waited in vain for data as recent as a read needs. */
const LAGGING: ReadonlySet<string | undefined> = new Set(["too-stale", "behind"]);

/** Whether a replica refused a read because its data was too old, after the limit of the log had left it behind. */
function isLeftBehind({ node, error, completed }: RecordedOperation, observed: Evidence["observed"]): boolean {
  if (!LAGGING.has(error)) return false;
  return observed.some(({ time, data }) => isEvent(data, LEFT_BEHIND) && data.replica === node && time <= completed);
}

/**
 * Finds the first operation that did not succeed in time although nothing had happened to the cluster yet. Operations
 * that were still open when the first fault was injected do not count. Neither do those of a measuring load: it may ask more
 * than any cluster can do, and its clients give up sooner than the promise allows. Machines that are late at every step
 * must still serve, but their speed says nothing about the design, and neither does the lag of such a replica.
 */
export function unservedWhenFaultFree(within: Duration, evidence: Evidence): Finding[] {
  const { operations, observed, faultFreeUntil, time, patience = [], isSlowed = false } = evidence;
  const unserved = operations.find((operation) => {
    const { by, process, request, invoked, outcome, error } = operation;
    const waited = waitOf(operation, time);
    if (by !== "client" || request !== undefined || invoked + Math.min(waited, within) >= faultFreeUntil) return false;
    if (error === CLIENT_EXITED) return false;
    if (isSlowed && (outcome === "ok" || LAGGING.has(error))) return false;
    if (waited > within) return true;
    // The cluster might still have answered in the promised time if the plan had let the client wait that long.
    const gaveUpEarly = error === "timeout" && waited >= (patience[process] ?? Infinity) && waited < within;
    return outcome !== "ok" && !gaveUpEarly && !IMPOSSIBLE.has(error) && !isLeftBehind(operation, observed);
  });
  if (unserved === undefined) return [];
  const { invoked, error = "" } = unserved;
  const waited = waitOf(unserved, time);
  const finding = findingOf("unserved-when-calm", unserved, operations, { waited, code: error });
  return [{ ...finding, time: invoked + waited }];
}

/**
 * Finds the first operation whose client waited longer than it may. Clients of a load choose their own timeout, and one
 * that was stopped could not end its operation.
 */
export function overdueAnswers(
  within: Duration,
  { operations, clientsPaused, patience = [], time }: Evidence,
): Finding[] {
  if (clientsPaused) return [];
  // A plan may tell a client to try for longer. The factor allows for a slow clock, as in the promise.
  const limitOf = ({ process }: RecordedOperation): Duration => Math.max(within, 2 * (patience[process] ?? 0));
  const overdue = operations.find(
    (operation) =>
      operation.by === "client" && operation.request === undefined && waitOf(operation, time) > limitOf(operation),
  );
  if (overdue === undefined) return [];
  const finding = findingOf("answer-overdue", overdue, operations, {
    waited: waitOf(overdue, time),
    within: limitOf(overdue),
  });
  return [{ ...finding, time: overdue.invoked + limitOf(overdue) }];
}

/** Returns how long a client waited for an answer. @param end when the run ended, perhaps without one */
function waitOf({ invoked, returned }: RecordedOperation, end: number): Duration {
  return (returned?.time ?? end) - invoked;
}
