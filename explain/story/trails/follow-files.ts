import { traceOfRead, traceOfCall, traceOfClient } from "../../../runs/judge/operation-trace.ts";
import type { Finding, Shown } from "../../../runs/scenario.ts";
import { namesFile } from "../../../scenarios/shared-disk/names-file.ts";
import { findStepsAsWritten } from "../../../scenarios/shared-disk/steps-as-written.ts";
import { because, clueAt, endOf, tellFiles, Weight, type Telling, type Trail } from "../clues.ts";
import { dropsTable, recordsIn, tablesIn, isFromCache, type StoryRecord, type StoryTrace } from "../../facts/events.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import { baseName } from "../../contents/formats/files.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { describeValue } from "../../../checkers/support/describe-value.ts";

/** Follows a failed or outdated read on a shared disk to the file that it needed, and to the node that changed the file. */
export function followFiles(run: ToldRun, finding: Finding): Trail | undefined {
  if (run.machines.disks.length === 0) return undefined;
  const { mayBeFileError } = propertiesOf(finding.kind);
  return followRead(run, finding) ?? (mayBeFileError ? followFailedCall(run, finding) : undefined);
}

function followRead(run: ToldRun, finding: Finding): Trail | undefined {
  const { trace, operations } = run;
  const read = operations[finding.operation ?? -1];
  const answer = read && endOf(run, read);
  if (read === undefined || answer === undefined) return undefined;
  const served = traceOfRead(read, trace.records, trace.causalPast(answer.event)) ?? answer;
  const telling = tellingOf(run, finding, served);
  if (telling === undefined) return undefined;
  // Mark a failed read at the node, whose record names the file, and a wrong read at the client, which has the value.
  const record = read.outcome === "ok" ? answer : served;
  const trail = trailOf({ ...telling, claim: telling.claim, record }, true);
  return {
    ...trail,
    cause: telling.cause,
    clues: [...trail.clues, ...clueAt(answer, Weight.IMPORTANT)],
    keys: read.key === undefined ? [] : [read.key],
  };
}

function tellingOf({ trace, operations }: ToldRun, finding: Finding, served: StoryRecord): Telling | undefined {
  const [read, other] = [finding.operation, finding.related?.[0]].map((index) => operations[index ?? -1]);
  switch (finding.kind) {
    case "table-vanished":
    case "table-stale":
      return explainVanished(finding.kind, served, trace);
    case "stale-version":
      return explainStale(finding, served, trace);
    case "unflushed-read":
      return explainUnflushed(finding, served, trace.records, read, other);
    case "read-refused":
      return explainLocked(served, trace.records);
    case "lost-write":
      return explainForeignWriter(trace.records, other);
    default:
      return undefined;
  }
}

/** @param isWrong whether its record shows a finding, and not just what a scenario is about */
export function trailOf({ record, context, message, claim }: Shown, isWrong: boolean): Trail {
  const clues = [...(record === undefined ? [] : [record]), ...context].map((each) => {
    return { record: each as StoryRecord, weight: Weight.ESSENTIAL, wrong: isWrong && each === record };
  });
  return { clues, why: message, claim };
}

/** A call that failed longer ago than this many nanoseconds is not why a node has crashed. */
const BEFORE_CRASH = 1_000_000;

/** Follows an error on a shared disk from the node's last failed call to the deletion of the file. */
function followFailedCall(run: ToldRun, { host, time, operation, message }: Finding): Trail | undefined {
  const from = run.operations[operation ?? -1]?.invoked ?? time - BEFORE_CRASH;
  const call = recordsIn(run, from, time).findLast((record) => record.host === host && fileOf(record) !== undefined);
  const file = call && fileOf(call);
  if (call === undefined || file === undefined) return undefined;
  const past = recordsIn(run, 0, call.time);
  const number = String(Number.parseInt(file, 10));
  const deleted = past.findLast(({ data }) => data.kind === "file-delete-started" && data.file === file);
  const dropped = past.findLast(({ data }) => data.kind === "version-installed" && dropsTable(data, number));
  const unlinked = past.findLast(({ data }) => data.kind === "file-unlinked" && namesFile(data.path, file));
  const loaded = past.findLast(
    (each) => each.host === host && each.data.kind === "manifest-read" && tablesIn(each.data.files).includes(number),
  );
  const gone = deleted ?? dropped;
  if (gone === undefined) return undefined;
  const params = {
    host,
    file,
    deleter: gone.host,
    gap: call.time - gone.time,
    goneRecord: gone.index,
    callRecord: call.index,
  };
  return {
    clues: [
      ...clueAt(lastRecord(run, time, [host]), Weight.ESSENTIAL, message).map((clue) => ({ ...clue, wrong: true })),
      ...[call, deleted, dropped].flatMap((record) => clueAt(record, Weight.ESSENTIAL)),
      ...[loaded, unlinked].flatMap((record) => clueAt(record, Weight.HELPFUL)),
    ],
    ...because(deleted === undefined ? "file-dropped" : "file-deleted", params),
  };
}

/** Returns the name of the file that a call has not found, or that a replica has asked too late to keep. */
function fileOf({ data: { kind, code, path, tables } }: StoryRecord): string | undefined {
  if (kind === "lease-too-late") return `${(tablesIn(tables)[0] ?? "").padStart(6, "0")}.sst`;
  const isGone = kind.endsWith("-failed") && (code === "ESTALE" || code === "ENOENT") && typeof path === "string";
  return isGone ? baseName(path) : undefined;
}

/**
 * Explains that a replica refused a read because another node had locked the database.
 *
 * @param refused the record in which the replica reported the read
 * @param records a full trace
 */
function explainLocked(refused: StoryRecord, records: readonly StoryRecord[]): Telling | undefined {
  if (refused.data.code !== "DatabaseLockedError") return undefined;
  const past = records.slice(0, refused.index);
  const taken = past.findLast(({ data }) => data.kind === "lock-taken");
  const began = past.findLast(({ host, data }) => host === refused.host && data.kind === "flock-failed");
  if (taken === undefined) return undefined;
  const params = { host: refused.host, holder: taken.host, held: refused.time - taken.time };
  return { ...tellFiles("locked", params, began === undefined ? [taken] : [taken, began]), claim: "SD-10" };
}

/** Explains which newer version the reader did not see. */
function explainStale(finding: Finding, record: StoryRecord, trace: StoryTrace): Telling | undefined {
  const held = record.data.version;
  if (typeof held !== "number") return undefined;
  const installed = trace.records.filter(
    ({ data }) => data.kind === "version-installed" && data.version === finding.message.params["version"],
  );
  const params = { ...finding.message.params, held, serveRecord: record.index };
  return tellFiles("stale-version", params, installed);
}

/** Explains which node deleted the table, when, and how long the reader had held the version that names it. */
function explainVanished(
  kind: "table-vanished" | "table-stale",
  record: StoryRecord,
  trace: StoryTrace,
): Telling | undefined {
  const { file, version } = record.data;
  if (typeof file !== "string" || typeof version !== "number") return undefined;
  const before = trace.records.slice(0, trace.records.indexOf(record));
  const taken = before.findLast(
    ({ host, data }) => host === record.host && data.kind === "manifest-read" && data.version === version,
  );
  // Take the time from the disk's record: the deleting node traces the deletion only after the disk has confirmed it.
  const past = trace.causalPast(record.event);
  const unlinked = before.findLast(
    ({ event, data }) => data.kind === "file-unlinked" && namesFile(data.path, file) && past.has(event),
  );
  const deleted = trace.records.find(({ data }) => data.kind === "file-deleted" && data.file === file);
  if (taken === undefined || unlinked === undefined || deleted === undefined) return undefined;
  const params = {
    host: record.host,
    version,
    file,
    deleter: deleted.host,
    held: record.time - taken.time,
    gap: record.time - unlinked.time,
  };
  const telling = tellFiles(kind, params, [taken, unlinked]);
  const steps = findStepsAsWritten(trace.records, record);
  if (steps === undefined) {
    const table = String(Number.parseInt(file, 10));
    const compaction = before.findLast(
      ({ data }) => data.kind === "compaction-started" && tablesIn(data.inputs).includes(table),
    );
    return compaction === undefined ? telling : { ...telling, context: [...telling.context, compaction] };
  }
  const { compaction, installed, manifest } = steps;
  return { ...telling, context: [...telling.context, compaction, installed, manifest] };
}

/**
 * Explains why a replica's read missed an acknowledged write that no table held. Either the replica does not read the
 * log. Or it does, but its machine had cached an older log, the primary's machine had not written the log back, or the
 * log did not show yet that the write is durable.
 *
 * @param record the record in which the replica reported the read
 * @param records a full trace
 */
function explainUnflushed(
  finding: Finding,
  record: StoryRecord,
  records: readonly StoryRecord[],
  read: RecordedOperation | undefined,
  missed: RecordedOperation | undefined,
): Telling | undefined {
  const held = record.data.version;
  if (typeof held !== "number" || read === undefined || missed?.position === undefined) return undefined;
  const { position } = missed;
  const installed = records.filter(({ data }) => data.kind === "version-installed");
  const served = installed.findLast(({ data }) => data.version === held);
  const asked = traceOfCall(missed, records);
  const began = records.findLast(
    ({ host, time, data }) =>
      host === record.host && time <= record.time && data.kind === "get-began" && data.key === record.data.key,
  );
  const context = [served, asked, began].flatMap((each) => each ?? []);
  const params = { ...finding.message.params, position, serveRecord: record.index, callRecord: asked?.index ?? -1 };
  // Only a replica that reads the log reports a position.
  if (read.position === undefined) {
    const later = installed.find(({ time, data }) => time > record.time && Number(data.flushed) >= position);
    const files = { ...params, held, flushed: served?.data.flushed ?? 0 };
    return later === undefined
      ? tellFiles("unflushed-read", files, context)
      : tellFiles("flushed-later", { ...files, wait: later.time - record.time }, context);
  }
  const remembered = records
    .filter(isFromCache)
    .filter(({ host, time }) => host === record.host && time >= (began?.time ?? 0) && time <= record.time);
  const log = remembered.findLast(({ data }) => String(data.path).endsWith(".log")) ?? remembered.at(-1);
  if (log !== undefined) {
    const cached = { ...params, file: String(log.data.path), old: Number(log.data.age) };
    return { ...tellFiles("cached-log", cached, [...context, log]), claim: "SD-9" };
  }
  const synced = records.find(
    ({ time, data }) =>
      time >= missed.invoked && time <= record.time && data.kind === "file-synced" && data.path.endsWith(".log"),
  );
  if (synced === undefined) return { ...tellFiles("unwritten-log", params, context), claim: "SD-9" };
  return { ...tellFiles("unproven-log", params, [...context, synced]), claim: "SD-7" };
}

/**
 * Explains that another node destroyed a write: it had opened the same database for writing, and deleted the log that
 * held the write, or installed a manifest without it.
 *
 * @param records a full trace
 * @param lost the write
 * @returns undefined when the write was lost otherwise
 */
function explainForeignWriter(
  records: readonly StoryRecord[],
  lost: RecordedOperation | undefined,
): Telling | undefined {
  if (lost?.node === undefined) return undefined;
  const { node, completed } = lost;
  const begun = records.findLast(
    ({ host, time, data }) =>
      host === node && time <= completed && (data.kind === "wal-created" || data.kind === "version-installed"),
  );
  if (begun === undefined) return undefined;
  const clientRecords = traceOfClient(lost, records);
  const file = `${String(begun.data.log).padStart(6, "0")}.log`;
  const params = { host: node, value: describeValue(lost.value), key: lost.key ?? "", file };
  const after = records.slice(begun.index + 1);
  // Ignore deletions on a node's own disk: every node has files with such names there.
  const unlinked = after.filter(({ data }) => data.kind === "file-unlinked" && namesFile(data.path, file));
  const deleted = after.find(
    ({ host, index, data }) =>
      host !== node &&
      data.kind === "file-deleted" &&
      data.file === file &&
      unlinked.findLast((before) => before.index < index)?.host !== host,
  );
  if (deleted !== undefined) {
    const [recovery, replayed] = ["recovery-started", "recovery-log-replayed"].map((kind) =>
      records.findLast(({ host, index, data }) => host === deleted.host && index < deleted.index && data.kind === kind),
    );
    const broken = after.find(({ host, data }) => host === node && data.kind === "database-failed");
    const context = [begun, recovery, replayed, ...clientRecords, deleted, broken].flatMap((record) => record ?? []);
    return { ...tellFiles("foreign-deletion", { ...params, other: deleted.host }, context), claim: "SD-11" };
  }
  const recovered = after.find(({ host, data }) => host === node && data.kind === "recovery-started");
  if (recovered === undefined) return undefined;
  const makers = records.filter(
    ({ data }) => data.kind === "manifest-created" && data.manifest === recovered.data.manifest,
  );
  const [made] = makers;
  // The node may have made this manifest itself: on separate disks, manifests can have equal numbers.
  if (made === undefined || makers.some(({ host }) => host === node)) return undefined;
  const manifest = String(made.data.manifest);
  const context = [begun, made, ...clientRecords, recovered];
  return { ...tellFiles("foreign-manifest", { ...params, other: made.host, manifest }, context), claim: "SD-11" };
}
