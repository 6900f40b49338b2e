/**
 * Explains a failed or stale read on a shared disk by the file that the read needed, and the node that changed this file.
 * Example: the primary deletes a table after a compaction, while a replica's version of the manifest still lists that table.
 */
import { logName } from "../../../engine/base/file-names.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import { traceOfCall, traceOfClient, traceOfRead } from "../../../runs/judge/operation-trace.ts";
import type { Finding, Shown } from "../../../runs/scenario.ts";
import { namesFile } from "../../../scenarios/shared-disk/names-file.ts";
import { findStepsAsWritten } from "../../../scenarios/shared-disk/steps-as-written.ts";
import { is, isFromCache, recordsIn, tablesIn, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { clueAt, endOf, reportedBy, toChange, Weight, type CausalChain } from "../clues.ts";
import type { Change, Fact } from "../fact.ts";
import type { UnseenWrite } from "../protection/facts.ts";
import { findCompaction, nameMissingFile } from "../steps/compaction-steps.ts";
import type { StoryCause } from "../story.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";

export function followFiles(run: ToldRun, finding: Finding): CausalChain | undefined {
  if (run.machines.disks.length === 0) return undefined;
  const { mayBeFileError } = propertiesOf(finding.kind);
  return followRead(run, finding) ?? (mayBeFileError ? followFailedCall(run, finding) : undefined);
}

/** Returns the causal chain of what a scenario is about, in a run that breaks no promise. */
export function chainOf(shown: Shown): CausalChain {
  const records = [shown.record, ...shown.context] as (StoryRecord | undefined)[];
  return { clues: records.flatMap((each) => clueAt(each, Weight.ESSENTIAL)), why: reportedBy(shown) };
}

function because(kind: StoryCause["kind"], why: Fact, steps: (StoryRecord | undefined)[], claim?: string): CausalChain {
  return { clues: steps.flatMap((each) => clueAt(each, Weight.ESSENTIAL)), why, cause: { kind }, claim };
}

function followRead(run: ToldRun, finding: Finding): CausalChain | undefined {
  const { trace, operations } = run;
  const read = operations[finding.operation ?? -1];
  const answer = read && endOf(run, read);
  if (read === undefined || answer === undefined) return undefined;
  const served = traceOfRead(read, trace.records, trace.causalPast(answer.event)) ?? answer;
  const chain = explainRead(run, finding, read, served);
  // Mark a failed read at the node, whose record names the file, and a wrong read at the client, which has the value.
  const wrong = { record: read.outcome === "ok" ? answer : served, weight: Weight.ESSENTIAL, wrong: true };
  const keys = read.key === undefined ? [] : [read.key];
  return chain && { ...chain, clues: [wrong, ...chain.clues, ...clueAt(answer, Weight.IMPORTANT)], keys };
}

/** @param served the record in which the node reported the read */
function explainRead(
  run: ToldRun,
  finding: Finding,
  read: RecordedOperation,
  served: StoryRecord,
): CausalChain | undefined {
  const { kind } = finding;
  const write = run.operations[finding.related?.[0] ?? -1];
  if (kind === "table-vanished" || kind === "table-stale") return explainVanished(run, kind, served);
  if (kind === "read-refused") return explainLocked(run, served);
  if (write === undefined || writtenBy(write) === undefined) return undefined;
  if (kind === "unflushed-read") return explainUnflushed(run, served, read, write);
  return kind === "lost-write" ? explainSecondWriter(run, write) : undefined;
}

function changeOf(write: RecordedOperation): Change {
  return toChange({ key: write.key ?? "", value: writtenBy(write) ?? null });
}

/** A call that failed longer ago than this many nanoseconds is not why a node has crashed. */
const BEFORE_CRASH = 1_000_000;

/** Follows an error on a shared disk from the node's last failed call to the deletion of the file. */
function followFailedCall(run: ToldRun, finding: Finding): CausalChain | undefined {
  const { host, time, operation } = finding;
  const from = run.operations[operation ?? -1]?.invoked ?? time - BEFORE_CRASH;
  const call = recordsIn(run, from, time).findLast((record) => record.host === host && nameMissingFile(record));
  const file = call && nameMissingFile(call);
  if (call === undefined || file === undefined) return undefined;
  const past = recordsIn(run, 0, call.time);
  const deleted = past.findLast(({ data }) => data.kind === "file-delete-started" && data.file === file);
  const dropped = findCompaction(run, file, call)?.installed;
  const table = String(Number.parseInt(file, 10));
  const loaded = past.findLast(
    (each) => each.host === host && is(each, "manifest-read") && tablesIn(each.data.files).includes(table),
  );
  const gone = deleted ?? dropped;
  if (gone === undefined) return undefined;
  const how = deleted === undefined ? "file-dropped" : "file-deleted";
  return {
    clues: [
      ...clueAt(lastRecord(run, time, [host]), Weight.ESSENTIAL, reportedBy(finding)).map((clue) => ({
        ...clue,
        wrong: true,
      })),
      ...[call, gone].flatMap((record) => clueAt(record, Weight.ESSENTIAL)),
      ...clueAt(loaded, Weight.HELPFUL),
      ...clueAt(
        past.findLast((each) => unlinks(each, file)),
        Weight.HELPFUL,
      ),
    ],
    why: { kind: "file-gone", how, host: call.host, file, deleter: gone.host, gap: call.time - gone.time },
    cause: { kind: how },
  };
}

function unlinks({ data }: StoryRecord, file: string): boolean {
  return data.kind === "file-unlinked" && namesFile(data.path, file);
}

/** Explains that a replica refused a read because another node had locked the database. */
function explainLocked({ trace }: ToldRun, { host, index, time, data }: StoryRecord): CausalChain | undefined {
  if (data.code !== "DatabaseLockedError") return undefined;
  const past = trace.records.slice(0, index);
  const taken = past.findLast((each) => is(each, "lock-taken"));
  const last = past.findLast(
    (each) => each.host === taken?.host && is(each, "lock-taken", "lock-lost", "lock-released"),
  );
  if (taken === undefined || taken !== last || taken.host === host) return undefined;
  const refused = past.findLast((each) => each.host === host && each.data.kind === "flock-failed");
  return because(
    "locked",
    { kind: "why-locked", host, holder: taken.host, held: time - taken.time },
    [taken, refused],
    "SD-10",
  );
}

/** Explains which node deleted the table, when, and how long the reader had held the version that names it. */
function explainVanished(
  run: ToldRun,
  how: "table-vanished" | "table-stale",
  failed: StoryRecord,
): CausalChain | undefined {
  const {
    host,
    time,
    data: { file, version },
  } = failed;
  if (typeof file !== "string" || typeof version !== "number" || !findCompaction(run, file, failed)) return undefined;
  const { trace } = run;
  const before = trace.records.slice(0, failed.index);
  const loaded = before.findLast(
    (each) => each.host === host && is(each, "manifest-read") && each.data.version === version,
  );
  // Take the time from the disk's record: the deleting node traces the deletion only after the disk has confirmed it.
  const past = trace.causalPast(failed.event);
  const unlinked = before.findLast((each) => unlinks(each, file) && past.has(each.event));
  const deleter = before.findLast((each) => is(each, "file-delete-started") && each.data.file === file)?.host;
  if (loaded === undefined || unlinked === undefined || deleter === undefined) return undefined;
  const [held, gap] = [time - loaded.time, time - unlinked.time];
  const { installed, manifest } = findStepsAsWritten(trace.records, failed) ?? {};
  const steps = [loaded, unlinked, installed, manifest] as (StoryRecord | undefined)[];
  return because(how, { kind: "file-gone", how, host, file, deleter, version, held, gap }, steps);
}

/**
 * Explains why a replica's read missed an acknowledged write that no table held. Either the replica does not read the
 * log. Or it does, but its machine had cached an older log, the primary's machine had not written the log back, or the
 * log did not show yet that the write is durable.
 */
function explainUnflushed(
  run: ToldRun,
  served: StoryRecord,
  read: RecordedOperation,
  write: RecordedOperation,
): CausalChain | undefined {
  const [{ host, data }, { position }] = [served, write];
  if (data.kind !== "get-served" || position === undefined) return undefined;
  const past = run.trace.records.slice(0, served.index);
  const installed = past.filter((each) => is(each, "version-installed"));
  const began = past.findLast((each) => each.host === host && is(each, "get-began") && each.data.key === data.key);
  const steps = [installed.findLast((each) => each.data.version === data.version), traceOfCall(write, past), began];
  const tell = (why: UnseenWrite, claim?: string, step?: StoryRecord): CausalChain =>
    because(why.how, { ...why, evidence: [served.index] }, [...steps, step], claim);
  const about = { kind: "unseen-write", host, change: changeOf(write), age: read.invoked - write.completed } as const;
  // Only a replica that reads the log reports a position.
  if (read.position === undefined)
    return installed.some((each) => each.data.flushed >= position)
      ? undefined
      : tell({ ...about, how: "unflushed-read" });
  const isOfLog = (each: StoryRecord): boolean => String(each.data.path).endsWith(".log");
  const remembered = recordsIn(run, began?.time ?? 0, served.time).filter(
    (each) => each.host === host && isFromCache(each),
  );
  const log = remembered.findLast(isOfLog) ?? remembered.at(-1);
  if (log !== undefined)
    return tell(
      { ...about, how: "cached-log", file: String(log.data.path), cached: Number(log.data.age) },
      "SD-9",
      log,
    );
  const synced = recordsIn(run, write.invoked, served.time).find((each) => is(each, "file-synced") && isOfLog(each));
  if (synced === undefined) return tell({ ...about, how: "unwritten-log" }, "SD-9");
  const isFollowed = recordsIn(run, write.invoked, read.invoked).some(
    (each) => each.host === write.node && is(each, "key-stored") && each.data.sequence > position,
  );
  return isFollowed ? undefined : tell({ ...about, how: "unproven-log" }, "SD-7", synced);
}

/**
 * Explains that another node destroyed a write: it had opened the same database for writing, and deleted the log that
 * held the write, or installed a manifest without it.
 */
function explainSecondWriter({ trace: { records } }: ToldRun, lost: RecordedOperation): CausalChain | undefined {
  const { node, completed } = lost;
  const begun = records.findLast(
    (each) => each.host === node && each.time <= completed && is(each, "wal-created", "version-installed"),
  );
  if (begun === undefined) return undefined;
  const file = logName(Number(begun.data.log));
  const about = { kind: "second-writer", host: begun.host, change: changeOf(lost), file } as const;
  const calls = traceOfClient(lost, records) as StoryRecord[];
  const after = records.slice(begun.index + 1);
  // Ignore deletions on a node's own disk: every node has files with such names there.
  const unlinked = after.filter((each) => unlinks(each, file));
  const deleted = after.find(
    ({ host, index, data }) =>
      host !== node &&
      data.kind === "file-deleted" &&
      data.file === file &&
      (unlinked.findLast((before) => before.index < index)?.host ?? host) !== host,
  );
  if (deleted !== undefined) {
    const own = records.slice(0, deleted.index).filter(({ host }) => host === deleted.host);
    const recovery = own.findLast((each) => is(each, "recovery-started"));
    const replayed = own.findLast((each) => is(each, "recovery-log-replayed") && each.data.log === begun.data.log);
    const broken = after.find((each) => each.host === node && is(each, "database-failed"));
    const steps = [begun, recovery, replayed, ...calls, deleted, broken];
    return replayed && because("foreign-deletion", { ...about, other: deleted.host }, steps, "SD-11");
  }
  const recovered = after.find((each) => each.host === node && is(each, "recovery-started"));
  const manifest = recovered?.data.manifest;
  const makers = records.filter((each) => is(each, "manifest-created") && each.data.manifest === manifest);
  const [made] = makers;
  // The node may have made this manifest itself: on separate disks, manifests can have equal numbers.
  if (made === undefined || made.index > (recovered?.index ?? 0) || makers.some(({ host }) => host === node))
    return undefined;
  const why = { ...about, other: made.host, manifest: String(manifest) };
  return because("foreign-manifest", why, [begun, made, ...calls, recovered], "SD-11");
}
