import { dirname } from "node:path";
import { msg, type Translatable } from "../../../host/text/translatable.ts";
import { isNumbered, onlyReads, type DiskCall } from "../disk/disk-call.ts";
import type { Failure } from "../failure.ts";
import { filesOf, nameOf } from "../folder-content.ts";

const TOLERATE_TAIL = msg`give each record a checksum, and drop an incomplete last record when opening.`;

/**
 * Suggests a fix for the library, such as waiting for an fsync before it acknowledges a save. Returns undefined if the recorded calls do
 * not show what is missing.
 */
export function adviceFor(failure: Failure): Translatable | undefined {
  const { where, problem, recording, point } = failure;
  if (problem.kind === "hangs") return msg`pass on the error of this call: reject the promise, or call the callback.`;
  if (where.fault !== undefined) return adviceForFault(failure);
  if (where.resumed === true)
    return msg`when opening, remove what a crash has left, such as an incomplete last record.`;
  // Give no advice for a crash during recovery, because the recording has only the workload's calls.
  if (where.crashes.length > 1) return undefined;
  const [{ calls: count, state }] = where.crashes;
  const all = recording.calls.map(({ call }) => call).filter(isNumbered);
  const calls = all.slice(0, count);
  const isMissingSave = problem.kind === "lost" && recording.saves.some((save) => save.point === point);
  if (state === undefined) {
    const writesLater = isMissingSave && all.length > count;
    return writesLater
      ? msg`report the save as done only when all its calls have ended.`
      : adviceForKill(all, count, point.torn);
  }
  // The library does sync, but only when it is called the next time, or without waiting.
  const next = all.slice(count).find(({ kind }) => kind !== "mkdir" && kind !== "create");
  const isRenamed = calls.some((call) => call.kind === "rename" && call.path === next?.path);
  if (isMissingSave && next?.kind === "sync" && !isRenamed) {
    return msg`wait for the sync of ${nameOf(next.path)} before reporting the save as done: it comes only afterwards.`;
  }
  return adviceForFiles(failure, calls, next);
}

/** @param next the first call after the crash that matters */
function adviceForFiles(
  failure: Failure,
  calls: readonly DiskCall[],
  next: DiskCall | undefined,
): Translatable | undefined {
  const { where, problem, before, found, point } = failure;
  const live = filesOf(before);
  const left = filesOf(found());
  for (const [name, content] of live) {
    const kept = left.get(name);
    const isDamaged = kept !== undefined && content !== undefined && Buffer.compare(kept, content) !== 0;
    if (!isDamaged) continue;
    const renamed = calls.findLast((call) => call.kind === "rename" && nameOf(call.to) === name);
    const written = calls.findLast((call) => call.kind === "write" && nameOf(call.path) === name);
    if (renamed !== undefined && (written === undefined || calls.indexOf(written) < calls.indexOf(renamed))) {
      const source = nameOf(renamed.path);
      if (isSynced(calls.slice(0, calls.indexOf(renamed)), renamed.path)) continue;
      const isLate = next?.kind === "sync" && next.path === renamed.path;
      return isLate
        ? msg`wait for the sync of ${source} before renaming it to ${name}.`
        : msg`sync ${source} before renaming it to ${name}.`;
    }
    // A sync would not help if the save that is lost had reached the disk.
    if (problem.kind === "lost" && where.crashes[0]?.settled !== true && point.torn === undefined)
      return msg`sync ${name} after writing it, before reporting the save as done.`;
    if (written?.kind === "write" && isAppended(calls, written)) return TOLERATE_TAIL;
    // Advise an atomic rename only for a file that is rewritten whole. A database that updates pages in place needs its
    // own recovery.
    const isRewritten = calls.some((call) => /create|truncate/.test(call.kind) && nameOf(call.path) === name);
    return isRewritten ? msg`write to a new file, sync it, and rename it to ${name}.` : undefined;
  }
  return problem.kind === "lost" ? adviceForFolder(calls) : undefined;
}

/** A save that is lost although all files are whole lacks its name in a folder. */
function adviceForFolder(calls: readonly DiskCall[]): Translatable | undefined {
  const named = calls.findLast((call) => call.kind === "rename" || call.kind === "create" || call.kind === "unlink");
  if (named === undefined) return undefined;
  const folder = nameOf(dirname(named.kind === "rename" ? named.to : named.path));
  const which = typeof folder === "string" ? msg`the folder ${folder}` : folder;
  const what =
    named.kind === "rename" ? msg`the rename` : named.kind === "create" ? msg`creating a file` : msg`deleting a file`;
  return msg`sync ${which} after ${what}: open it, and call sync() on it.`;
}

function adviceForFault({ where, recording, point, afterFault }: Failure): Translatable | undefined {
  const calls = recording.calls.filter(({ call, injection }) => injection !== undefined || isNumbered(call));
  const [injected, ...later] = calls.slice(calls.findIndex(({ injection }) => injection !== undefined));
  if (injected?.injection === undefined) return undefined;
  const { call } = injected;
  const name = nameOf(call.path);
  if (onlyReads(call))
    return msg`pass on the error when ${name} cannot be read: only ENOENT means that there is no data.`;
  if (where.fault?.run === "restart")
    return msg`write to a new file, and replace the old one only when all calls have succeeded.`;
  const goesOn = later[0]?.call.kind === "write" && later[0].call.path === call.path;
  if ("most" in injected.injection && !goesOn)
    return msg`check how many bytes write() has taken, and write the rest, or use writeFile().`;
  if (where.fault?.name === "partial-write")
    return msg`after a short write, go on with the bytes that are left, at their place in the file.`;
  if (afterFault === "power loss" && call.kind === "sync") {
    return msg`let the save fail if a sync fails: the system may never write the data, even if a later sync succeeds.`;
  }
  const isRewritten = later.some((each) => each.call.kind === "truncate" || each.call.kind === "create");
  if (call.kind === "rename" && isRewritten && point.acknowledged === injected.saved) {
    return msg`let the save fail if the rename fails, and leave the old file alone.`;
  }
  const isPublished = later.some((each) => each.call.kind === "rename" && each.call.path === call.path);
  const isAcknowledged = point.acknowledged > injected.saved && recording.saves.length > injected.saved;
  if (isPublished || (isAcknowledged && "value" in recording.outcome && !isAppendedBehind(call, later))) {
    return msg`let the save fail when this call fails: the library ignores the error and goes on.`;
  }
  if (call.kind === "write" && call.position > 0)
    return msg`after a failed write, cut ${name} back to its last complete record.`;
  return msg`write to a new file, and replace the old one only when all calls have succeeded.`;
}

/** Whether `call`, which a fault hit, is a write that is followed by a successful write further on in the file. */
function isAppendedBehind(call: DiskCall, later: Failure["recording"]["calls"]): boolean {
  return (
    call.kind === "write" &&
    later.some(
      ({ call: next, injection }) =>
        injection === undefined && next.kind === "write" && next.path === call.path && next.position > call.position,
    )
  );
}

/** After a kill, everything written is there: only a file that is being rewritten or extended can be damaged. */
function adviceForKill(calls: readonly DiskCall[], count: number, torn: number | undefined): Translatable | undefined {
  const last = calls[count - 1];
  const next = calls[count];
  const name = nameOf(last?.path ?? "");
  if (last?.kind === "unlink") return msg`rename the new file over ${name} instead of deleting it first.`;
  if (last?.kind === "write" && isAppended(calls, last)) return TOLERATE_TAIL;
  const isRewritten = last?.kind === "truncate" || last?.kind === "create" || last?.kind === "write";
  if (torn !== undefined || (isRewritten && next?.kind === "write" && next.path === last.path)) {
    return msg`write to a new file, sync it, and rename it to ${name}.`;
  }
  return undefined;
}

/** Whether a file is a log: it is written more than once, each time where the previous write ended. */
function isAppended(calls: readonly DiskCall[], { path }: DiskCall): boolean {
  const writes = calls.flatMap((call) => (call.kind === "write" && call.path === path ? [call] : []));
  const endOf = (at: number): number => (writes[at]?.position ?? 0) + (writes[at]?.bytes ?? 0);
  return (
    writes.some(({ position }) => position > 0) && writes.slice(1).every(({ position }, at) => position === endOf(at))
  );
}

function isSynced(calls: readonly DiskCall[], path: string): boolean {
  const written = calls.findLastIndex((call) => call.kind === "write" && call.path === path);
  return calls.findLastIndex((call) => call.kind === "sync" && call.path === path) > written;
}
