/**
 * Finds the first action by which a node relied on a file call that was not durable yet.
 * Example: the node acknowledges a write, or deletes its old log, before the fsync of the new data.
 */
import type { Loss } from "../../experiments/losses.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import {
  changes,
  isDataCall,
  isEmptying,
  isFileCall,
  isSync,
  leadsThrough,
  listChangedNames,
} from "../../facts/file-calls.ts";
import type { ToldRun } from "../told-run.ts";
import { listWrites, showsService, type StoredChange } from "./stored-change.ts";
import type { Reliance } from "./facts.ts";

/** An undone call among the records of its node. */
export interface UndoneCall {
  readonly run: ToldRun;
  readonly loss: Loss;
  readonly change: StoredChange | undefined;
  readonly call: StoryRecord;
  readonly before: readonly StoryRecord[];
  /** Up to the power loss. After a failed sync, the node goes on until it next goes down. */
  readonly after: readonly StoryRecord[];
  /** Those of `after` that gave the call's file another name. */
  readonly renames: readonly StoryRecord[];
}

export interface RelianceAt {
  readonly how: Reliance["how"];
  readonly record: StoryRecord;
}

/** @param witness the answer of a read that has shown the change, if that proves it instead of an acknowledgement */
export function findReliance(undone: UndoneCall, witness: StoryRecord | undefined): RelianceAt | undefined {
  const all = [findRename(undone), findGivingUp(undone), findPromise(undone, witness)];
  const known = all.filter((each) => each !== undefined);
  return known.sort((one, other) => one.record.index - other.record.index)[0] ?? findRewrite(undone);
}

/** Finds the unsynced call that a change needs: one of its own, or the one that has named its file. */
export function findOwnCall(run: ToldRun, loss: Loss, change: StoredChange | undefined): StoryRecord | undefined {
  const { at, unit, unsynced, undone } = loss;
  // A failed sync of a folder leaves its names in use, whereas after a power loss, a path may lead to another file.
  if (change === undefined || (is(at, "disk-crashed") && at.time < change.operation.invoked)) return undefined;
  const writes = listWrites(run, change, at.host);
  const during = undone.filter((call) => change.isAlone && change.during.includes(call));
  if ("inode" in unit) return unsynced.find((call) => change.by !== undefined && writes.includes(call)) ?? during[0];
  const isOnPath = (name: string): boolean => writes.some(({ data }) => leadsThrough(String(data.path), name));
  const earlier = undone.filter(({ index }) => index < (change.answer ?? at).index);
  return during.at(-1) ?? earlier.findLast((call) => listChangedNames(call).some(isOnPath));
}

function findRename({ renames: [record] }: UndoneCall): RelianceAt | undefined {
  return record && { how: "renamed", record };
}

/** Finds the call on another file that has destroyed the last safe copy of the change, or else any synced content. */
function findGivingUp({ loss, change, call, before, after, renames }: UndoneCall): RelianceAt | undefined {
  const work = before.slice(before.findLastIndex((record) => is(record, "host-started") || showsService(record)) + 1);
  const isOther = (record: StoryRecord): boolean =>
    isFileCall(record) &&
    record !== call &&
    !renames.includes(record) &&
    !(isDataCall(record) && changes(record, loss.unit));
  const dropsSynced = (record: StoryRecord): boolean =>
    (is(record, "file-unlinked") || isEmptying(record)) &&
    before.some((each) => isSync(each) && each.data.path === record.data.path);
  const ends = (change?.copies ?? []).map(({ destroyed }) => destroyed);
  const paths = (change?.during ?? []).map(({ data }) => data.path);
  const mayEndCopy = (record: StoryRecord): boolean =>
    change?.by === undefined
      ? dropsSynced(record) && paths.includes(record.data.path)
      : ends.includes(record.index) && !ends.includes(undefined);
  const last = [...work, ...after].findLast((record) => isFileCall(record) && mayEndCopy(record));
  const record = last !== undefined && isOther(last) ? last : after.filter(isOther).find(dropsSynced);
  return record && { how: record.index < call.index ? "gave-up-first" : "gave-up", record };
}

/** Finds the answer by which a client learned of the change while that still needed the call. */
function findPromise(undone: UndoneCall, witness: StoryRecord | undefined): RelianceAt | undefined {
  const { run, loss, change, call, after } = undone;
  if (change === undefined) return undefined;
  const { answer, operation, copies } = change;
  const end = after.at(-1)?.index ?? call.index;
  if (answer === undefined || answer.index > end) {
    if (witness === undefined || call.time < operation.invoked) return undefined;
    // A write that was undone never became durable, but a replica may still return it after the node has gone down.
    const isOwnUndone = loss.undone.includes(call) && findOwnCall(run, loss, change) === call;
    return witness.index < end || isOwnUndone ? { how: "shown", record: witness } : undefined;
  }
  const isFirstCopy = copies.find(({ file }) => file.host === call.host)?.written === call.index;
  if (isFirstCopy && call.index > answer.index) return { how: "acknowledged-unwritten", record: answer };
  // Without any sync since the change began, it does not matter which call holds it.
  const since = recordsIn(run, operation.invoked, Math.max(call.time, answer.time));
  const hasSynced = since.some((record) => record.host === call.host && isSync(record));
  const isOwn = call.index < answer.index && findOwnCall(run, loss, change) === call;
  const mayHoldIt = !hasSynced && call.time >= operation.invoked;
  return isOwn || mayHoldIt ? { how: "acknowledged", record: answer } : undefined;
}

/** Finds the unsynced call that has destroyed what the same file held. */
function findRewrite({ run, loss: { unit, unsynced }, change }: UndoneCall): RelianceAt | undefined {
  if ("folder" in unit) return undefined;
  const record = unsynced.find((call) => {
    if (!is(call, "file-written") && call === unsynced.at(-1)) return false;
    if (change?.copies.some(({ destroyed }) => destroyed === call.index) === true) return true;
    const writes = change && listWrites(run, change, call.host);
    const heldIt = writes?.some(({ index, data }) => index < call.index && data.inode === call.data.inode);
    return isEmptying(call) && heldIt !== false;
  });
  return record && { how: "rewritten", record };
}
