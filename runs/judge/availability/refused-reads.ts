import type { TraceRecord } from "../../../sim/trace.ts";
import { isConflict } from "../../../topologies/operations/conflict.ts";
import { isEvent, type EventOf } from "../../events.ts";
import { NOT_SERVING } from "../../clients/no-answer.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findFailedReads } from "./failed-reads.ts";
import { findingOf } from "../findings.ts";
import { traceOfRead } from "../operation-trace.ts";

/**
 * Finds the reads that break the promise `reads-answered`. A read that nobody answered counts against availability
 * instead.
 *
 * @param unless with "faults", only the failed reads that are harm count
 */
export function refusedReads(unless: "faults" | undefined, evidence: Evidence): Finding[] {
  const harmed = new Set(findFailedReads(evidence));
  // A node cannot answer during an election, or without a quorum. Other designs have no such reason to refuse a read.
  const mayRefuse = evidence.topology.failover === true || evidence.topology.leaderless === true;
  const isError = ({ outcome, node, readOnly, error }: RecordedOperation): boolean =>
    readOnly &&
    outcome === "fail" &&
    node !== undefined &&
    !isConflict(error) &&
    !(mayRefuse && NOT_SERVING.has(error));
  return evidence.operations
    .filter((read) => harmed.has(read) || (unless === undefined && isError(read)))
    .map((read) => refusedRead(read, evidence));
}

/** Creates the finding for a read that ended with an error. */
export function refusedRead(read: RecordedOperation, { operations, observed }: Evidence): Finding {
  const code = read.error ?? "unknown";
  if (code !== "table-missing" && code !== "table-stale") return findingOf("read-refused", read, operations, { code });
  // The document predicts only that compaction takes tables away from readers; a table lost otherwise is another
  // finding.
  if (findCompaction(read, observed) === undefined) return findingOf("table-missing", read, operations, { code });
  return code === "table-missing"
    ? findingOf("table-vanished", read, operations, { code }, "SD-2")
    : findingOf("table-stale", read, operations, { code }, "SD-25");
}

/** Finds the version edit that had removed the missing table, so that the engine was allowed to delete its file. */
export function findCompaction(
  read: RecordedOperation | undefined,
  observed: readonly TraceRecord[],
): TraceRecord | undefined {
  const failure = read && traceOfRead(read, observed);
  const file = (failure?.data as EventOf<"get-failed"> | undefined)?.file;
  if (failure === undefined || typeof file !== "string") return undefined;
  const number = String(Number.parseInt(file, 10));
  return observed.find(
    ({ time, data }) =>
      isEvent(data, "version-installed") &&
      time <= failure.time &&
      typeof data.removed === "string" &&
      data.removed.split(",").includes(number),
  );
}
