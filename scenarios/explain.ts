import type { RetainedTrace, TraceRecord } from "../sim/trace.ts";
import { traceOfAnswer, traceOfCall, traceOfRead } from "../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../runs/operation-log.ts";
import { namesFile } from "./shared-disk/names-file.ts";
import { explainForeignWriter } from "./shared-disk/explain-foreign-writer.ts";
import { explainLocked } from "./shared-disk/explain-locked.ts";
import { explainUnflushed } from "./shared-disk/explain-unflushed.ts";
import { printedLabels, printedSteps } from "./shared-disk/printed-steps.ts";
import { explainLastSteps } from "./explain-last-steps.ts";
import { explainBehind } from "./wal-stream/explain-behind.ts";
import { explainLeftBehind } from "./wal-stream/explain-left-behind.ts";
import type { Finding, Shown, Telling } from "../runs/scenario.ts";

/** A finding, the trace record in which it shows, and the sentence that explains it. */
export interface Explanation extends Shown {
  readonly finding: Finding;
}

/** Explains a finding from a full trace. If nothing is known about its cause, the finding's own sentence remains. */
export function explain(finding: Finding, operations: readonly RecordedOperation[], trace: RetainedTrace): Explanation {
  const isOfWholeRun = finding.host === "" && finding.operation === undefined;
  if (isOfWholeRun) return { finding, ...explainLastSteps(finding, trace.records) };
  const operation = finding.operation === undefined ? undefined : operations[finding.operation];
  const record =
    operation === undefined
      ? atHost(finding, trace.records)
      : (servedAt(operation, trace) ?? endOf(operation, trace.records));
  const others = (finding.related ?? []).flatMap((index) => operations[index] ?? []);
  const related = others.flatMap((other) => endOf(other, trace.records) ?? []);
  const telling = record === undefined ? undefined : explainWith(finding, record, trace, operation, others);
  return {
    finding,
    claim: telling?.claim ?? finding.claim,
    record,
    context: [...(telling?.context ?? []), ...related],
    message: telling?.message ?? finding.message,
    ...(telling?.alone === undefined ? {} : { alone: telling.alone }),
    ...(telling?.labels === undefined ? {} : { labels: telling.labels }),
  };
}

/** Finds the record in which the client learned the outcome; if it never did, the one in which it asked. */
function endOf(operation: RecordedOperation, records: readonly TraceRecord[]): TraceRecord | undefined {
  return traceOfAnswer(operation, records) ?? traceOfCall(operation, records);
}

function explainWith(
  finding: Finding,
  record: TraceRecord,
  trace: RetainedTrace,
  operation: RecordedOperation | undefined,
  others: readonly RecordedOperation[],
): Telling | undefined {
  switch (finding.kind) {
    case "table-vanished":
    case "table-stale":
      return explainVanished(finding, record, trace);
    case "stale-version":
      return explainStale(finding, record, trace);
    case "unflushed-read":
      return explainUnflushed(finding, record, trace.records, operation, others[0]);
    case "read-refused":
      return explainLocked(record, trace.records);
    case "lost-write":
      return explainLeftBehind(others, trace.records) ?? explainForeignWriter(trace.records, others[0]);
    case "nonlinearizable": {
      const concerned = [...(operation === undefined ? [] : [operation]), ...others];
      const until = Math.max(...concerned.map(({ completed }) => completed));
      return (
        explainLeftBehind(concerned, trace.records, until) ??
        (operation === undefined ? undefined : explainBehind(operation, others, trace.records))
      );
    }
    default:
      return undefined;
  }
}

/** Explains which newer version the reader did not see. */
function explainStale(finding: Finding, record: TraceRecord, trace: RetainedTrace): Telling | undefined {
  const held = record.data["version"];
  if (typeof held !== "number") return undefined;
  const installed = trace.records.filter(
    ({ data }) => data.kind === "version-installed" && data["version"] === finding.message.params["version"],
  );
  return { message: { id: "explain-stale-version", params: { ...finding.message.params, held } }, context: installed };
}

/** Explains which node deleted the table, when, and how long the reader had held the version that names it. */
function explainVanished(finding: Finding, record: TraceRecord, trace: RetainedTrace): Telling | undefined {
  const { file, version } = record.data;
  if (typeof file !== "string" || typeof version !== "number") return undefined;
  const before = trace.records.slice(0, trace.records.indexOf(record));
  const taken = before.findLast(
    ({ host, data }) => host === record.host && data.kind === "manifest-read" && data["version"] === version,
  );
  // Take the time from the disk's record: the deleting node traces the deletion only after the disk has confirmed it.
  const past = trace.causalPast(record.event);
  const unlinked = before.findLast(
    ({ event, data }) => data.kind === "file-unlinked" && namesFile(data["path"], file) && past.has(event),
  );
  const deleted = trace.records.find(({ data }) => data.kind === "file-deleted" && data["file"] === file);
  if (taken === undefined || unlinked === undefined || deleted === undefined) return undefined;
  const params = {
    host: record.host,
    version,
    file,
    deleter: deleted.host,
    held: record.time - taken.time,
    gap: record.time - unlinked.time,
  };
  const telling = { message: { id: `explain-${finding.kind}`, params }, context: [taken, deleted, unlinked] };
  const steps = printedSteps(trace.records, record);
  if (steps === undefined) return telling;
  const { compaction, installed, manifest } = steps;
  return {
    ...telling,
    context: [...telling.context, compaction, installed, manifest],
    labels: printedLabels(steps),
  };
}

/** Finds the record in which the answering node reported the read, among the events that led to the client's answer. */
function servedAt(operation: RecordedOperation, trace: RetainedTrace): TraceRecord | undefined {
  const answer = traceOfAnswer(operation, trace.records);
  return answer === undefined ? undefined : traceOfRead(operation, trace.records, trace.causalPast(answer.event));
}

function atHost(finding: Finding, records: readonly TraceRecord[]): TraceRecord | undefined {
  return records.findLast((record) => record.host === finding.host && record.time <= finding.time);
}
