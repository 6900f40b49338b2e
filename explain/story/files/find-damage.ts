/**
 * Finds how a node damaged its own files, for a finding that no loss of unsynced data explains. Example: a node truncates its file to
 * rewrite it, and is killed before the write. Crashes and failed calls need no clue here, because every story lists them.
 */
import { TextSearch } from "../../../runs/copies/text-search.ts";
import type { FileEdit } from "../../contents/file-journal.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import {
  extentOf,
  isEmptying,
  isFileCall,
  isSync,
  listChangedNames,
  listHalfWritten,
  listRenames,
} from "../../facts/file-calls.ts";
import { isDown, replacesDisk } from "../../facts/outages.ts";
import type { StoredBytes } from "../../facts/track-bytes.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { callClue, describeGivingUp, listWrites, showPath, showsService, type StoredChange } from "./stored-change.ts";
import type { Damage, FailedCall } from "./facts.ts";

/** The errors with which a disk refuses a call although no fault has hit that call. */
const REFUSALS: ReadonlySet<unknown> = new Set(["ENOSPC", "EFBIG"]);
const MAX_LAST_CALLS = 2;

interface ToldDamage {
  readonly damage?: Damage | undefined;
  readonly clues: readonly Clue[];
}

/** The records of one node, up to the end of the story. */
interface NodeRecords {
  readonly run: ToldRun;
  readonly host: string;
  readonly own: readonly StoryRecord[];
  readonly change: StoredChange | undefined;
  /** The writes that hold the change. */
  readonly writes: readonly StoryRecord[];
  /** The first crash after the change began; without a change, the last one. */
  readonly down: StoryRecord | undefined;
  readonly about: Pick<Damage, "kind" | "host" | "key">;
}

/** Returns the first thing that went wrong with the files of a node, if there is one, and the steps of the change. */
export function findDamage(run: ToldRun, host: string, change: StoredChange | undefined, end: StoryRecord): ToldDamage {
  const own = run.trace.records.slice(0, end.index).filter((record) => record.host === host);
  const downs = own.filter((record) => isDown(record) && record.time < end.time);
  const down = change === undefined ? downs.at(-1) : downs.find(({ time }) => time >= change.operation.invoked);
  const writes = change === undefined ? [] : listWrites(run, change, host);
  const about = { kind: "damage", host, key: change?.key ?? "" } as const;
  const node = { run, host, own, change, writes, down, about };
  const harm = tellHalfWritten(node) ?? tellIgnoredError(node) ?? tellEmptied(node) ?? tellFailedStart(node);
  if (change === undefined) return harm ?? { clues: interruptedWorkClues(node, down) };
  const { damage, clues } = harm ?? (writes.length === 0 ? tellUnwritten(node, change) : tellCopy(node, change));
  // Two steps for one call would look like two calls.
  const isTold = harm?.clues[0]?.record === writes[0];
  return { damage, clues: [...clues, ...callClue(run, change, isTold ? undefined : writes[0], Weight.ESSENTIAL)] };
}

/** Tells the last call that failed while the node started, if the node served all the same. It may have skipped a file. */
function tellFailedStart(node: NodeRecords): ToldDamage | undefined {
  const { own, down } = node;
  const isTurn = (record: StoryRecord): boolean => is(record, "host-started") || isDown(record) || showsService(record);
  const failed = own.findLast((call, at) => {
    if (!isRefused(call) || call.index < (down?.index ?? 0)) return false;
    const [before, after] = [own.slice(0, at).findLast(isTurn), own.slice(at).find(isTurn)];
    return before !== undefined && is(before, "host-started") && after !== undefined && showsService(after);
  });
  return failed && tellError(node, "error-in-start", failed);
}

/** Says that a node acknowledged a change first, and wrote it afterwards. That matters only if it went down. */
function describeLateWrite(node: NodeRecords, change: StoredChange): Damage | undefined {
  const { run, writes, down, about } = node;
  const { answer, during } = change;
  const [first] = writes;
  if (answer === undefined || first === undefined || down === undefined || !hasAcknowledged(node, change))
    return undefined;
  // Any write before the answer may hold the change in an encoded form.
  if (during.some((call) => is(call, "file-written")) || writes.some(({ index }) => index < answer.index))
    return undefined;
  return { ...about, how: "written-late", path: showPath(run, first.data.path) };
}

/** A server may rightly write a change after its acknowledgement, if the other servers of its cluster have it. */
function hasAcknowledged({ run, host }: NodeRecords, { answer, operation }: StoredChange): boolean {
  const isAlone = run.machines.nodes.length === 1 || !run.isCompiled;
  return answer !== undefined && operation.node === host && isAlone;
}

/** Tells a write that was cut short: one before the change in its file, the change's own, or else the last one. */
function tellHalfWritten(node: NodeRecords): ToldDamage | undefined {
  const { own, change, writes, down } = node;
  const all = listHalfWritten(own.filter(({ index }) => index < (down?.index ?? Infinity)));
  const liesBefore = (half: StoryRecord): boolean =>
    writes.some((write) => write.data.inode === half.data.inode && extentOf(write).from >= extentOf(half).to);
  const isOwn = (half: StoryRecord): boolean =>
    writes.includes(half) || (change?.isAlone === true && change.during.includes(half));
  const earlier = all.find((half) => liesBefore(half) && !writes.includes(half));
  const half = earlier ?? (change === undefined ? all.at(-1) : all.find(isOwn));
  if (half === undefined) return undefined;
  const { path, bytes, asked } = half.data;
  // A node that went down in the write had no chance to complete it.
  const unanswered = half.time === down?.time ? "write-interrupted" : "half-written";
  const ofChange = change?.answer === undefined ? unanswered : "short-acknowledged";
  const sizes = { path: showPath(node.run, path), bytes: Number(bytes), asked: Number(asked) };
  return {
    damage: { ...node.about, how: half === earlier ? "behind-half-written" : ofChange, ...sizes },
    clues: clueAt(half, Weight.FIRST),
  };
}

/** Tells a call that failed during an acknowledged change, unless a later call on that path succeeded in time. */
function tellIgnoredError(node: NodeRecords): ToldDamage | undefined {
  if (node.change?.answer === undefined) return undefined;
  const { operation, answer, during, isAlone, copies } = node.change;
  // The error may belong to another change, unless this one was never written.
  if (!isAlone && copies.length > 0) return undefined;
  const ignored = node.own
    .filter((record) => isRefused(record) && record.time >= operation.invoked && record.index < answer.index)
    .findLast(({ index, data }) => !during.some((call) => call.index > index && call.data.path === data.path));
  return ignored && tellError(node, "error-acknowledged", ignored);
}

function tellError({ run, about }: NodeRecords, how: "error-acknowledged" | "error-in-start", call: StoryRecord) {
  return { damage: { ...about, how, ...describeError(run, call) }, clues: clueAt(call, Weight.FIRST) };
}

export function describeError(run: ToldRun, { data: { kind, path, code } }: StoryRecord): FailedCall {
  return { call: kind.replace(/-failed$/, ""), path: showPath(run, path), code: String(code) };
}

/** Whether a call other than a sync has failed because of the disk, and has changed nothing. */
function isRefused({ data }: StoryRecord): boolean {
  const isFailure = data.injected === true || (data.injected === false && REFUSALS.has(data.code));
  return isFailure && !data.applied && data.kind !== "fsync-failed";
}

/** Tells a file that was emptied or created, and got no content before the node went down. */
function tellEmptied(node: NodeRecords): ToldDamage | undefined {
  const { own, change, writes } = node;
  const findEmpty = (crash: StoryRecord): StoryRecord | undefined => {
    const written = writes.findLast(({ index }) => index < crash.index);
    const last = listInterruptedWork(node, crash).at(-1);
    const isRelevant = change === undefined || (written !== undefined && written.data.inode === last?.data.inode);
    return last && isRelevant && (isEmptying(last) || is(last, "file-created")) ? last : undefined;
  };
  const crash = own
    .filter((record) => isDown(record) && (change !== undefined || record === node.down))
    .find(findEmpty);
  const call = crash && findEmpty(crash);
  if (call === undefined) return undefined;
  const how = is(call, "file-created") ? "created-empty" : "emptied";
  return {
    damage: { ...node.about, how, path: showPath(node.run, call.data.path) },
    clues: clueAt(call, Weight.FIRST),
  };
}

/** Tells a change that no file held when its node went down. Without a crash, it need not be in any. */
function tellUnwritten(node: NodeRecords, change: StoredChange): ToldDamage {
  const { run, own, down, about } = node;
  const { by, operation, answer } = change;
  if (down === undefined) return { clues: [] };
  const since = own.filter(({ time, index }) => time >= operation.invoked && index < down.index);
  const sync = since.find((record) => isSync(record) && record.index < (answer?.index ?? 0));
  const call = since.find(isFileCall);
  // The process may have given up its file after an earlier error.
  const last = own.findLast((each) => each.time < operation.invoked && (isRefused(each) || isDown(each)));
  const failed = last && isRefused(last) ? last : undefined;
  const clues = [...clueAt(failed, Weight.FIRST), ...clueAt(call, Weight.IMPORTANT), ...clueAt(sync, Weight.IMPORTANT)];
  if (call !== undefined && by !== "value") return { clues };
  // A client may have repeated its request after the restart, and have been answered only then.
  const isAcknowledged = hasAcknowledged(node, change) && (answer?.index ?? Infinity) < down.index;
  const error = failed && describeError(run, failed);
  return { damage: { ...about, how: "unwritten", isAcknowledged, isCertain: call === undefined, error }, clues };
}

/** Tells the copy of the change that has lasted longest. */
function tellCopy(node: NodeRecords, change: StoredChange): ToldDamage {
  const { run, host, own, writes, down } = node;
  const { records } = run.trace;
  const endOf = ({ destroyed }: StoredBytes): number => destroyed ?? records.length;
  const copies = change.copies.filter(({ file }) => file.host === host);
  const [copy] = copies.sort((one, other) => endOf(other) - endOf(one));
  const [first] = writes as [StoryRecord];
  const before = own.filter(({ index }) => index < first.index);
  const unnaming = before.findLast((record) => listChangedNames(record).includes(String(first.data.path)));
  // A node that removes its only copy has given it up, even if a power loss brings the file back.
  const isOnlyCopy = copies.length === 1 && copy?.path === first.data.path;
  const later = own.filter(({ index }) => index > first.index && index <= (copy?.destroyed ?? Infinity));
  const removal = later.find((record) => isOnlyCopy && is(record, "file-unlinked") && record.data.path === copy?.path);
  const ending = copy !== undefined && copy.path === undefined ? unnaming : (removal ?? records[copy?.destroyed ?? -1]);
  const end = ending && (own.find((record) => record.time === ending.time && replacesDisk(record)) ?? ending);
  // A recovery often stops at an incomplete record, which an earlier crash has left in the same file.
  const damage = interruptedWorkClues(node, before.findLast(isDown)).filter(
    ({ record }) => record.data.inode === first.data.inode,
  );
  const crash = end === undefined ? down : own.find((record) => isDown(record) && record.index > end.index);
  // This shows the snapshot or the merged file that was to take the place of the removed one.
  const rename = later.findLast((record) => is(record, "file-renamed") && record.index < (removal?.index ?? 0));
  // The sentence calls the file by its last name, which no other step would explain.
  const written = records[copy?.written ?? -1];
  const naming =
    written &&
    listRenames(
      written,
      later.filter(({ index }) => index > written.index),
    ).at(-1);
  const clues = [
    ...callClue(run, change, records[copy?.written ?? -1], Weight.IMPORTANT),
    ...(end !== undefined && isFileCall(end) ? clueAt(end, Weight.ESSENTIAL) : []),
    ...(copy === undefined || (end !== undefined && isFileCall(end)) ? interruptedWorkClues(node, crash) : []),
    ...clueAt(rename, Weight.IMPORTANT),
    ...clueAt(naming, Weight.ESSENTIAL),
    ...damage,
  ];
  return { damage: describeLateWrite(node, change) ?? (copy && describeCopy(node, change, copy, end)), clues };
}

/** @param end the record since which the copy is gone. A call of a recovery only drops what that has not read. */
function describeCopy(
  node: NodeRecords,
  change: StoredChange,
  copy: StoredBytes,
  end?: StoryRecord,
): Damage | undefined {
  const { run, own, down } = node;
  const { by, operation, valueBytes = 0 } = change;
  const { written, position, file, bytes, path = run.trace.records[written]?.data.path } = copy;
  const about = { ...node.about, path: showPath(run, path) };
  if (copy.path === undefined) return { ...about, how: "nameless" };
  if (bytes.length < valueBytes) {
    const last = own.findLast(
      (each) => is(each, "file-written") && each.data.inode === file.inode && each.index < (down?.index ?? 0),
    );
    const isCut = last !== undefined && extentOf(last).to === position + bytes.length;
    return isCut ? { ...about, how: "part-written", bytes: bytes.length, asked: valueBytes } : undefined;
  }
  const life = own.filter(({ index }) => index > written && index < (end?.index ?? Infinity));
  const start = life.findLastIndex((record) => is(record, "host-started"));
  const isInRecovery = end === undefined || (isFileCall(end) && !life.slice(start).some(showsService));
  if (start >= 0 && isInRecovery) return { ...about, how: "overlooked" };
  if (end === undefined) return undefined;
  // A newer change of the key may rightly replace this one.
  const isSuperseded = run.operations.some(
    (each) => each.key === operation.key && !each.readOnly && each.index > operation.index && each.invoked < end.time,
  );
  if (isSuperseded || !isFileCall(end) || (by !== "value" && !isLastMention(node, change, copy, end))) return undefined;
  // The node may have reused the place only because its recovery had overlooked the change.
  return { ...about, how: "given-up", act: describeGivingUp(run, end), wasOverlooked: start >= 0 };
}

/**
 * Whether a change without a value, such as a deletion, is gone at the next start. Any write that names its key until
 * then may be a copy that a compaction has made.
 */
function isLastMention({ run, own }: NodeRecords, { key }: StoredChange, copy: StoredBytes, end: StoryRecord): boolean {
  const start = own.find((record) => is(record, "host-started") && record.index > end.index);
  if (start === undefined) return false;
  const search = new TextSearch([key]);
  // A program may write a page again in its place.
  const isInPlace = ({ file, record }: FileEdit, at: number): boolean =>
    file === copy.file && record < end.index && copy.position <= at && at < copy.position + copy.bytes.length;
  return (run.fileEdits ?? [])
    .filter(({ record, isWrite }) => isWrite && copy.written < record && record < start.index)
    .every((edit) => search.findIn(edit.bytes).every(({ position }) => isInPlace(edit, edit.position + position)));
}

/** Returns the calls on files of the start or the request that a crash has interrupted. */
function listInterruptedWork({ own }: NodeRecords, crash: StoryRecord | undefined): StoryRecord[] {
  const past = own.filter(({ index }) => index < (crash?.index ?? 0));
  const begun = past.findLastIndex((record) => is(record, "host-started") || showsService(record));
  return past.slice(begun + 1).filter(isFileCall);
}

function interruptedWorkClues(node: NodeRecords, crash: StoryRecord | undefined): Clue[] {
  const last = listInterruptedWork(node, crash).slice(-MAX_LAST_CALLS);
  return last.flatMap((record) => callClue(node.run, node.change, record, Weight.IMPORTANT));
}
