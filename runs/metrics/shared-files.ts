import { isChange, leftBy } from "../../checkers/registers.ts";
import { identityOf } from "../../checkers/support/identity.ts";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isEvent, asDeclared, type TraceKind, type EventOf } from "../events.ts";
import { traceOfRead } from "../judge/operation-trace.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { MeasuredRun, MetricGroup } from "./metric.ts";

/** Events of an engine's background work that create or delete a file. */
const CHANGES: ReadonlySet<TraceKind> = new Set<TraceKind>([
  "flush-finished",
  "compaction-finished",
  "wal-created",
  "manifest-created",
  "file-deleted",
]);

/**
 * Measures what happens to files that several nodes use. Nodes that only read are recognised by their reading
 * manifests.
 */
export const sharedFiles: MetricGroup = {
  metrics: [
    { name: "file-changes", unit: "count", better: undefined },
    // During a read of a replica.
    { name: "file-changes-in-reads", unit: "count", better: "lower" },
    { name: "reader-file-changes", unit: "count", better: "lower" },
    // Between the first read and the last. Of a real program: renames and removals on nodes that have not restarted. Of a
    // model: the files that its engines deleted; no value if it has no engine.
    { name: "files-replaced", unit: "count", better: undefined },
    // Reads that found a write which was not in the replica's files yet.
    { name: "reads-before-flush", unit: "count", better: undefined },
    // How often readers opened a table that a version on the disk no longer used: before its deletion began, which is
    // the order as written, and after.
    { name: "opens-before-deletion", unit: "count", better: undefined },
    { name: "opens-before-deletion-failed", unit: "count", better: "lower" },
    { name: "opens-after-deletion-failed", unit: "count", better: "lower" },
  ],
  observes: [
    ...CHANGES,
    "manifest-read",
    "version-installed",
    "file-delete-started",
    "table-opened",
    "table-missing",
    "get-served",
  ],
  measure(run, add) {
    const readers = new Set(run.observed.flatMap(({ host, data }) => (isEvent(data, "manifest-read") ? [host] : [])));
    changesOf(run, readers, add);
    const replaced = run.realProgram?.cleanupTimes ?? listDeletions(run);
    if (replaced !== undefined) add("files-replaced", countAmongReads(replaced, run));
    add("reads-before-flush", listReadsBeforeFlush(run).length);
    if (readers.size > 0) opensOf(run.observed, readers, add);
  },
};

function changesOf({ observed, operations }: MeasuredRun, readers: ReadonlySet<string>, add: Add): void {
  const changes = observed.filter(isFileChange);
  add("file-changes", changes.length);
  add("file-changes-in-reads", listChangesInReads(changes, operations).length);
  add("reader-file-changes", changes.filter(({ host }) => readers.has(host)).length);
}

function isFileChange({ data }: TraceRecord): boolean {
  return CHANGES.has(asDeclared(data).kind);
}

/** Pairs each change of a file with the first read of a replica that was under way meanwhile. */
export function listChangesInReads(
  records: readonly TraceRecord[],
  operations: readonly RecordedOperation[],
): { readonly change: TraceRecord; readonly read: RecordedOperation }[] {
  const reads = operations.filter(({ role, readOnly }) => role === "replica" && readOnly);
  return records.filter(isFileChange).flatMap((change) => {
    const read = reads.find(({ invoked, completed }) => invoked <= change.time && change.time <= completed);
    return read === undefined ? [] : { change, read };
  });
}

/** Returns when an engine deleted a file; undefined if no node opened an engine. */
function listDeletions({ observed }: MeasuredRun): number[] | undefined {
  if (!observed.some(({ data }) => isEvent(data, "wal-created", "manifest-created"))) return undefined;
  return observed.flatMap(({ time, data }) => (isEvent(data, "file-deleted") ? time : []));
}

function countAmongReads(times: readonly number[], { operations }: MeasuredRun): number {
  const reads = operations.filter(({ readOnly }) => readOnly);
  const [first = Infinity, last = 0] = [reads[0]?.invoked, reads.at(-1)?.invoked];
  return times.filter((time) => first <= time && time <= last).length;
}

/** Lists the reads that found a write which was not in the files of their version: it came from a log, or from memory. */
export function listReadsBeforeFlush({
  registers,
  observed,
  all,
}: Pick<MeasuredRun, "registers" | "observed" | "all">): Operation[] {
  if (!all.some(({ role, readOnly }) => role === "replica" && readOnly)) return [];
  const positions = new Map<string, number>();
  for (const change of registers) {
    if (!isChange(change) || change.position === undefined) continue;
    positions.set(nameOf(change.key, leftBy(change)), change.position);
  }
  const flushed = new Map<unknown, number>();
  for (const { data } of observed) {
    if (isEvent(data, "version-installed")) flushed.set(data.version, data.flushed);
  }
  return registers.filter((read) => {
    const { f, outcome, index, key, value = null } = read;
    const operation = all[index] as RecordedOperation;
    if (f !== "read" || outcome !== "ok" || value === null || operation.role !== "replica") return false;
    const position = positions.get(nameOf(key, value));
    const version = (traceOfRead({ ...operation, key }, observed)?.data as EventOf<"get-served"> | undefined)?.version;
    return position !== undefined && position > (flushed.get(version) ?? Infinity);
  });
}

function nameOf(key = "", value: HistoryValue): string {
  return `${key} ${String(identityOf(value))}`;
}

function opensOf(observed: readonly TraceRecord[], readers: ReadonlySet<string>, add: Add): void {
  const givenUp = new Map<number, number>();
  const deleted = new Map<number, number>();
  for (const { time, data } of observed) {
    if (isEvent(data, "file-delete-started")) deleted.set(numberOf(data.file), time);
    if (!isEvent(data, "version-installed")) continue;
    const added = new Set(numbersOf(data.added));
    // A table in both lists only moved to another level.
    for (const file of numbersOf(data.removed)) if (!added.has(file)) givenUp.set(file, time);
  }
  let [before, beforeFailed, afterFailed] = [0, 0, 0];
  for (const { host, time, data } of observed) {
    if (!readers.has(host) || !isEvent(data, "table-opened", "table-missing")) continue;
    const { kind, file } = data;
    if (time < (givenUp.get(numberOf(file)) ?? Infinity)) continue;
    const early = time < (deleted.get(numberOf(file)) ?? Infinity);
    if (early) before++;
    if (early && kind === "table-missing") beforeFailed++;
    if (!early && kind === "table-missing") afterFailed++;
  }
  add("opens-before-deletion", before);
  add("opens-before-deletion-failed", beforeFailed);
  add("opens-after-deletion-failed", afterFailed);
}

type Add = (metric: string, value: number) => void;

/** Returns the number in a file name such as "000012.sst". */
function numberOf(file: unknown): number {
  return Number.parseInt(String(file), 10);
}

function numbersOf(list: unknown): number[] {
  return typeof list === "string" && list !== "" ? list.split(",").map(Number) : [];
}
