/**
 * Describes a loss of unsynced data that a rerun has proved to cause a finding: the file call that was undone, the first action that relied
 * on this call, and what happened to its fsync.
 * Example: a node writes data.tmp, renames it without an fsync, and a power loss leaves the renamed file empty.
 */
import type { Loss } from "../../experiments/losses.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import {
  extentOf,
  isDataCall,
  isFileCall,
  isSync,
  listChangedNames,
  listRenames,
  syncs,
} from "../../facts/file-calls.ts";
import { isDown } from "../../facts/outages.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import { tellLosses } from "./lost-files.ts";
import type { ToldRun } from "../told-run.ts";
import { findOwnCall, findReliance, type RelianceAt, type UndoneCall } from "./find-reliance.ts";
import {
  callClue,
  describeGivingUp,
  findAnswer,
  listWrites,
  showPath,
  showsService,
  type StoredChange,
} from "./stored-change.ts";
import type { Reliance, SyncFate, Unsynced } from "./facts.ts";

const MAX_EFFECTS = 2;
const MAX_OTHER_CALLS = 2;

export interface ToldLoss {
  readonly loss: Loss;
  readonly call: StoryRecord;
  readonly fact: Unsynced;
  readonly clues: readonly Clue[];
}

/** @param witness the answer of a read that has shown the change, if that proves it instead of an acknowledgement */
export function describeLoss(run: ToldRun, loss: Loss, change?: StoredChange, witness?: StoryRecord): ToldLoss {
  const undone = chooseCall(run, loss, change);
  const { at, unit } = loss;
  const { call } = undone;
  const reliance = findReliance(undone, witness);
  const attempt = findSyncAttempt(undone);
  const sync = describeSync(undone, attempt);
  const isTorn = reliance === undefined && isStillAtWrite(undone, sync);
  const fact: Unsynced = {
    kind: "unsynced",
    host: at.host,
    key: change?.key ?? "",
    call: classifyCall(call),
    path: showPath(run, listChangedNames(call)[0] ?? call.data.path),
    folder: "folder" in unit ? showPath(run, unit.folder) : undefined,
    sync,
    reliance: reliance && describeReliance(run, reliance),
    torn: isTorn ? loss.unsynced.length : undefined,
    isWrittenBehind: (change?.copies ?? []).some(
      ({ file, written, position }) =>
        file.host === at.host &&
        file.inode === call.data.inode &&
        written > at.index &&
        position >= extentOf(call).from,
    ),
  };
  return { loss, call, fact, clues: listClues(undone, attempt, reliance) };
}

/** Chooses the call of the change itself, or else the first lost write, or the last lost change of a name. */
function chooseCall(run: ToldRun, loss: Loss, change: StoredChange | undefined): UndoneCall {
  const { at, unit, undone, unsynced } = loss;
  const call = (findOwnCall(run, loss, change) ?? undone.at("inode" in unit ? 0 : -1) ?? unsynced[0]) as StoryRecord;
  const own = run.trace.records.filter(({ host }) => host === at.host);
  const end = is(at, "sync-failed") ? own.find((each) => each.index > at.index && isDown(each)) : at;
  const before = own.filter(({ index }) => index < call.index);
  const after = own.filter(({ index }) => index > call.index && index <= (end?.index ?? Infinity));
  return { run, loss, change, call, before, after, renames: "inode" in unit ? listRenames(call, after) : [] };
}

function classifyCall(call: StoryRecord): Unsynced["call"] {
  if (isDataCall(call)) return is(call, "file-written") ? "write" : "size";
  return is(call, "file-unlinked", "directory-removed") ? "removal" : "name";
}

function describeReliance(run: ToldRun, { how, record }: RelianceAt): Reliance {
  if (how === "gave-up" || how === "gave-up-first") return { how, act: describeGivingUp(run, record) };
  return how === "renamed" ? { how, newPath: showPath(run, record.data.to) } : { how };
}

/** Finds the first sync of the call's file or folder that ended after the call, in whatever way. */
function findSyncAttempt({ loss: { at, unit }, call, after, renames }: UndoneCall): StoryRecord | undefined {
  if (is(at, "sync-failed")) return at;
  const paths = "folder" in unit ? [unit.folder] : [call.data.path, ...renames.map(({ data }) => data.to)];
  const isInVain = (record: StoryRecord): boolean =>
    is(record, "sync-failed", "sync-lied", "sync-interrupted") || record.data.kind === "fsync-failed";
  return after.find((record) => syncs(record, unit) || (isInVain(record) && paths.includes(record.data.path)));
}

function describeSync({ loss, call }: UndoneCall, attempt: StoryRecord | undefined): SyncFate {
  if (attempt === undefined) return { how: "none" };
  if (is(attempt, "range-synced")) {
    const [synced, written] = [extentOf(attempt), extentOf(call)];
    return { how: "short", first: synced.from, last: synced.to - 1, start: written.from, end: written.to - 1 };
  }
  if (is(attempt, "sync-interrupted")) return { how: attempt.time === loss.at.time ? "under-way" : "interrupted" };
  if (is(attempt, "sync-lied")) return { how: "lied" };
  if (isSync(attempt)) return { how: "early" };
  return { how: attempt === loss.at ? "dropped" : "failed", code: String(attempt.data.code) };
}

/** A power loss can tear any write before its sync has ended, so no sync is missing if the node was still at that write. */
function isStillAtWrite({ run, loss: { at, unsynced }, call, after }: UndoneCall, sync: SyncFate): boolean {
  const waiting = run.operations.filter(
    ({ readOnly, invoked, returned }) => !readOnly && invoked <= at.time && (returned?.time ?? Infinity) >= call.time,
  );
  const answers = waiting.filter(({ outcome }) => outcome === "ok").flatMap((each) => findAnswer(run, each) ?? []);
  const hasAnswered = answers.some(({ index }) => call.index < index && index < at.index);
  const hasGoneOn = hasAnswered || after.some((record) => isFileCall(record) && !unsynced.includes(record));
  const isBeforeSync = sync.how === "none" && waiting.some(({ invoked }) => invoked <= call.time);
  return is(call, "file-written") && (sync.how === "under-way" || isBeforeSync) && !hasGoneOn;
}

function listClues(undone: UndoneCall, attempt: StoryRecord | undefined, reliance: RelianceAt | undefined): Clue[] {
  const { run, loss, change, call } = undone;
  const effects = loss.effects.slice(0, MAX_EFFECTS);
  const [written] = change === undefined ? [] : listWrites(run, change, call.host);
  const relied = reliance !== undefined && isFileCall(reliance.record) ? reliance.record : undefined;
  return [
    ...[call, relied, attempt].flatMap((record) => callClue(run, change, record, Weight.FIRST)),
    ...clueAt(effects[0], Weight.FIRST, effects[0] && tellLosses(run, call.host, effects)),
    ...[written, ...listNeighbours(undone, reliance)].flatMap((record) =>
      callClue(run, change, record, Weight.IMPORTANT),
    ),
  ];
}

/**
 * Returns the calls around the undone one that show a wrong order: a sync that came before it, a sync of another file,
 * a restart, and what the node changed while the call was not durable.
 */
function listNeighbours({ loss, change, call, before, after }: UndoneCall, reliance?: RelianceAt): StoryRecord[] {
  const since = change?.operation.invoked ?? (reliance === undefined ? Infinity : 0);
  const early = before.findLast((record) => syncs(record, loss.unit) && record.time >= since);
  // What a node did in later work is unrelated to a call on which nothing is known to rely.
  const end = reliance?.record ?? (after.some(showsService) ? call : loss.at);
  const meanwhile = after.filter(({ index }) => index < end.index);
  const first = reliance === undefined ? loss.unsynced.slice(0, 1) : [];
  const calls = meanwhile.filter(isFileCall).slice(-MAX_OTHER_CALLS);
  // The step of a later sync of the same file would call it durable, although a failed sync has dropped its data.
  const other = meanwhile.findLast((record) => isSync(record) && !syncs(record, loss.unit));
  const restart = meanwhile.findLast((record) => is(record, "host-started"));
  return [early ?? [], restart ?? [], other ?? [], first, calls].flat();
}
