/** Tells the reads that a working node failed from those that a node had a reason to refuse. */

import { MISSING_DATA } from "../../../checkers/register-flaws.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import { realProgramOf } from "../../../topologies/definition/real-program.ts";
import { CLIENT_ERROR, CLIENT_EXITED, NOT_SERVING } from "../../clients/no-answer.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { definitionOf } from "../../faults/fault-table.ts";
import type { Evidence } from "../evidence.ts";
import { IMPOSSIBLE } from "./service.ts";

/** Besides {@link NOT_SERVING}, these codes of built-in designs and client programs say nothing against a node's ability to read. */
const DECLINED: ReadonlySet<string | undefined> = new Set([
  ...IMPOSSIBLE,
  "timeout",
  "not-owner",
  "not-fresh",
  "too-stale",
  "behind",
  "not-consistent",
  CLIENT_ERROR,
  CLIENT_EXITED,
]);

/** We assume that no timeout of a design is shorter, so that a shorter delay explains no error. */
const SHORTEST_TIMEOUT: Duration = 100 * MILLISECOND;
/** How long an election may go on before a new primary reports itself, or after the fault that caused it. */
const ELECTION: Duration = 5 * SECOND;

interface Period {
  readonly from: number;
  readonly to: number;
}

/**
 * Finds the failed reads that are harm. Missing or damaged files always are. The meaning of a design's own error code
 * is unknown, so such a read counts only if its node was known to be up, and nothing has happened to the cluster since.
 */
export function findFailedReads(evidence: Evidence): RecordedOperation[] {
  const unanswered = evidence.operations.filter(({ readOnly, error }) => readOnly && error !== undefined);
  // A read that asks for a certain freshness must be refused by a node that lags.
  const suspects = unanswered.filter(
    ({ node, error, fresh }) =>
      node !== undefined && fresh === undefined && !NOT_SERVING.has(error) && !DECLINED.has(error),
  );
  const unexplained = new Set(suspects.length === 0 ? [] : keepUnexplained(suspects, evidence));
  return unanswered.filter((read) => MISSING_DATA.has(read.error ?? "") || unexplained.has(read));
}

/** @param reads in order of invocation */
function keepUnexplained(reads: readonly RecordedOperation[], evidence: Evidence): RecordedOperation[] {
  const { topology, operations, injections = [], isSlowed = false, time } = evidence;
  const disturbances = listDisturbances(evidence);
  const successes = operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => b.completed - a.completed);
  // A design that never answers with null may report a missing key as an error.
  const answersNull = successes.some(({ op, value }) => op === "read" && value === null);
  const deleted = new Set(operations.filter(({ op }) => op === "delete").map(({ key }) => key));
  const longestRead = successes
    .filter(({ readOnly, invoked, completed }) => readOnly && !overlaps(disturbances, invoked, completed))
    .reduce((longest, { invoked, completed }) => Math.max(longest, completed - invoked), 0);
  const services = new Set(successes.map(nameService));
  const lastServed = new Map<string, number>();
  const keysOnNodes = new Set<string>();
  return reads.filter((read) => {
    const { node, key, outcome, invoked, returned, request } = read;
    while ((successes.at(-1)?.completed ?? Infinity) <= invoked) {
      const success = successes.pop() as RecordedOperation;
      lastServed.set(nameService(success), success.invoked);
      keysOnNodes.add(`${success.node} ${success.key}`);
    }
    const ended = returned?.time ?? time;
    const hasWaited = ended - invoked >= SHORTEST_TIMEOUT;
    // A definite failure is not taken for a timeout if an undisturbed read took longer and still succeeded.
    const mayBeTimeout = hasWaited && (outcome !== "fail" || ended - invoked >= longestRead);
    // A measuring load may ask more than any cluster can do.
    if (mayBeTimeout && (isSlowed || request !== undefined || overlaps(injections, invoked, ended))) return false;
    // A node that is starting refuses at once, so one that has worked on a read for long is past its start.
    const hasStarted = hasWaited && !mayBeTimeout && !mayElect(topology) && services.has(nameService(read));
    const upSince = lastServed.get(nameService(read)) ?? (hasStarted ? 0 : undefined);
    if (upSince === undefined || overlaps(disturbances, upSince, ended)) return false;
    return answersNull || key === undefined || (keysOnNodes.has(`${node} ${key}`) && !deleted.has(key));
  });
}

/** A real program without a fixed primary may hold elections without saying so. */
function mayElect(design: Evidence["topology"]): boolean {
  return design.failover === true || (design.leaderless === true && realProgramOf(design) !== undefined);
}

/** Names a node together with the role that was asked for, since a working replica may refuse to act as primary. */
function nameService({ node, readOnly, role }: RecordedOperation): string {
  return `${node} ${readOnly ? role : "primary"}`;
}

/** Lists the periods after which any node may have to recover, or may have another role. */
function listDisturbances({ topology, injections = [], crashes, observed, damageFrom }: Evidence): Period[] {
  const impact = mayElect(topology) ? ELECTION : 0;
  const faults = injections.filter(({ kind, from, to }) => {
    const { delay } = definitionOf(kind);
    return delay === undefined || (delay === "stalls" && to - from >= SHORTEST_TIMEOUT);
  });
  const failovers = observed.filter(({ data }) => data.kind === "epoch-began").slice(1);
  return [
    ...faults.map(({ from, to }) => ({ from, to: to + impact })),
    ...crashes.map(({ time }) => ({ from: time, to: Infinity })),
    ...failovers.map(({ time }) => ({ from: time - impact, to: time + impact })),
    { from: damageFrom, to: Infinity },
  ];
}

function overlaps(periods: readonly Period[], from: number, to: number): boolean {
  return periods.some((period) => period.from <= to && period.to >= from);
}
