/**
 * Completes a story with the operations on its keys, the crashes and the failed calls that came before its last step. This rule is the same
 * for all bugs, so it also shows causes that no causal chain looks for, such as a failed rename that a server ignored.
 */
import { is, recordsIn, findBeginning, type StoryRecord } from "../../facts/events.ts";
import { clueAt, stepAt, Weight, eventAt, type Clue } from "../clues.ts";
import type { Fact } from "../fact.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { ToldRun } from "../told-run.ts";
import { listFailedNodeCalls } from "./node-calls.ts";
import { groupRecords, countRepetitions, type Occurrence, type Way, type Scope } from "./occurrence.ts";
import { describeOperation, listOperationsOn } from "./operations.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { leadsThrough } from "../../facts/file-calls.ts";
import { showPath } from "../files/stored-change.ts";
import { definitionOf } from "../../../runs/faults/fault-table.ts";

/** How many occurrences of each sort the story of a long run adds. */
const MAX_LATEST = 6;

export interface FurtherClues {
  readonly clues: readonly Clue[];
  /** How many operations and failed calls have no clue because the run is long. */
  readonly unlisted: number;
}

/** @param told the clues that have become steps */
export function listFurther(
  run: ToldRun,
  { keys, spaces }: Pick<Way, "keys" | "spaces">,
  faults: StoryFaults,
  told: readonly Clue[],
  scope: Scope,
): FurtherClues {
  const times = told.map(({ record, time = record.time }) => time);
  const start = faults.shown.length < faults.needed.length ? Math.min(...times) : 0;
  const paths = told.flatMap(({ record }) => (is(record, "file-renamed") ? record.data.to : record.data.path) ?? []);
  const way: Way = { scope, keys, spaces, paths, start, end: Math.max(0, ...times), faults };
  const operations = scope === "faults" ? [] : listOperationsOn(run, way);
  // A clue with a host of its own only stands beside its record.
  const records = new Set<StoryRecord>(told.flatMap(({ record, host }) => (host === undefined ? record : [])));
  const ofFaults = faults.allClues.filter(({ record }) => !records.has(record));
  for (const { record } of ofFaults) records.add(record);
  const lists: Occurrence[][] = [
    listFailedDiskCalls(run, way),
    run.isCompiled ? listRemovedFolders(run, way) : [],
    scope === "faults" ? [] : listOwnCrashes(run, way),
    operations.map((operation) => describeOperation(run, operation, way, told)),
    scope === "faults" ? [] : listFailedNodeCalls(run, way, operations),
  ];
  // A sentence about what a write has stored does not say that the write was short.
  const retold: StoryRecord[] = told.flatMap(({ record, fact }) => (fact && is(record, "file-written") ? record : []));
  const isUntold = (occurrence: Occurrence): boolean =>
    occurrence.records.every((record) => !records.has(record) || retold.includes(record));
  const unlisted = scope === "all" ? [] : lists.flatMap((list) => list.filter(isUntold).slice(0, -MAX_LATEST));
  const clues = lists
    .flat()
    .filter((each) => !unlisted.includes(each))
    .flatMap((each) => [
      ...(isUntold(each) ? each.clues : []),
      ...each.effects.filter(({ record }) => !records.has(record)),
    ]);
  return { clues: [...ofFaults, ...clues], unlisted: unlisted.length };
}

/** Lists the processes that ended by themselves, as after a disk's error. They lose their memory as in a fault. */
function listOwnCrashes(run: ToldRun, { start, end }: Way): Occurrence[] {
  const ends = recordsIn(run, start, end).filter(
    (record) =>
      is(record, "program-ended", "program-exited", "host-crashed") && run.machines.nodes.includes(record.host),
  );
  const nameOf = ({ host, time }: StoryRecord): string => `${host} ${time}`;
  // The step of a graceful stop tells an exit that a signal has asked for.
  const groups = groupRecords(ends, nameOf).filter((records) => !records.some((each) => is(each, "program-exited")));
  return groups.map((records) => ({
    records,
    clues: clueAt(records[0], Weight.ESSENTIAL),
    effects: [],
  }));
}

/** A line of the log that is older than this at the first removal of a file does not announce it. */
const MAX_ANNOUNCEMENT = 100 * MILLISECOND;

/**
 * Returns one occurrence for each outermost folder, however many calls its removal has taken. A folder counts if an
 * earlier process wrote a change into it, or if it is from the healthy start and is removed right after a failed call.
 */
function listRemovedFolders(run: ToldRun, { end }: Way): Occurrence[] {
  const past = recordsIn(run, 0, end).slice(findBeginning(run));
  const healthy = run.trace.records.slice(0, findBeginning(run));
  const removals = past.filter((record) => is(record, "directory-removed"));
  const isOutermost = ({ host, index, data }: StoryRecord): boolean =>
    !removals.some(
      (each) => each.host === host && each.index > index && leadsThrough(String(data.path), each.data.path),
    );
  const isForChange = ({ time }: StoryRecord): boolean =>
    run.operations.some(
      ({ readOnly, outcome, invoked, completed }) =>
        !readOnly && outcome === "ok" && invoked <= time && time <= completed,
    );
  const occurrences = removals.filter(isOutermost).flatMap((removal) => {
    const { host, data } = removal;
    const own = past.filter((each) => each.host === host && each.index < removal.index);
    const start = own.findLast((each) => is(each, "host-started"))?.index ?? 0;
    // A program may rename a folder first, so that a crash leaves no half of it.
    const rename = own.findLast((each) => is(each, "file-renamed") && each.data.to === data.path);
    const names = [data.path, rename?.data.path ?? data.path];
    const isInside = (each: StoryRecord): boolean => names.some((name) => leadsThrough(String(each.data.path), name));
    const inside = own.filter(isInside);
    const hadChange = inside.some((each) => is(each, "file-written") && each.index < start && isForChange(each));
    const isAnswerToError =
      own.some((each) => isFailure(each) && !isProbe(run, each) && removal.time - each.time <= MAX_ANNOUNCEMENT) &&
      healthy.some((each) => each.host === host && is(each, "file-written") && isInside(each));
    if (!hadChange && !isAnswerToError) return [];
    const first = inside.find((each) => is(each, "file-unlinked") && each.index > start) ?? removal;
    const line = own.findLast(
      (each) =>
        is(each, "program-logged") &&
        each.index > start &&
        each.time <= removal.time &&
        first.time - each.time <= MAX_ANNOUNCEMENT,
    );
    const fact: Fact = { kind: "folder-removed", host, path: showPath(run, data.path), hadChange };
    return {
      records: [removal],
      clues: [stepAt(removal, Weight.ESSENTIAL, fact)],
      effects: clueAt(line, Weight.ESSENTIAL),
    };
  });
  // All nodes may do the same, so only the first and the last removal keep their places in a shortened story.
  return occurrences.map((each, at) =>
    at === 0 || at === occurrences.length - 1
      ? { ...each, clues: each.clues.map((clue) => ({ ...clue, weight: Weight.FIRST })) }
      : each,
  );
}

/** Returns an occurrence for each way in which the calls on a file have failed in the life of a process. */
function listFailedDiskCalls(run: ToldRun, way: Way): Occurrence[] {
  const past = recordsIn(run, 0, way.end);
  const failures = past.filter(isFailure);
  const beginning = findBeginning(run);
  const usual = new Set(failures.filter(({ index }) => index < beginning).map(nameFailure));
  const starts = past.filter((record) => is(record, "host-started"));
  const lifeOf = ({ host, index }: StoryRecord) => starts.findLast((each) => each.host === host && each.index < index);
  // An earlier process has left nothing but its files.
  const isRecent = (record: StoryRecord): boolean =>
    way.paths.includes(String(record.data.path)) ||
    !starts.some(({ host, index, time }) => host === record.host && index > record.index && time <= way.start);
  const unusual = failures.filter(
    (record) => !usual.has(nameFailure(record)) && !isProbe(run, record) && isRecent(record) && mayMatter(record, way),
  );
  return groupRecords(unusual, (record) => `${record.host} ${lifeOf(record)?.index} ${nameFailure(record)}`).map(
    (records) => {
      // These say more than the second record that the same call leaves.
      const record = records.find((each) => is(each, "file-written", "sync-failed")) ?? (records[0] as StoryRecord);
      const later = past.slice(record.index + 1).filter(({ host }) => host === record.host);
      return {
        records,
        clues: clueAt(record, Weight.ESSENTIAL, countRepetitions(eventAt(record), record, records)),
        effects: nextCallClue(run, record, later),
      };
    },
  );
}

export function isFailure(record: StoryRecord): boolean {
  const { kind, injected, asked } = record.data;
  if (is(record, "sync-failed", "sync-lied", "transfer-short")) return true;
  if (kind === "file-written") return asked !== undefined;
  return typeof injected === "boolean";
}

/** Whether an error only tells a program what a path is, whether it exists or is empty, or that it is locked. */
export function isProbe(run: ToldRun, { host, index, data: { kind, code, path, injected } }: StoryRecord): boolean {
  if (injected !== false) return false;
  // A program that waits for a lock makes one call, which Faultline tries again and again.
  if (kind === "flock-failed") return true;
  if (code === "ENOENT") return kind !== "rename-failed";
  if (code !== "EEXIST")
    return code === "EISDIR" || code === "ENOTDIR" || (code === "ENOTEMPTY" && kind === "rmdir-failed");
  // A file that a crash has left behind is in the way unless the program goes on to use or remove it.
  const isUse = (each: StoryRecord): boolean =>
    each.index > index && each.host === host && each.data.path === path && isChangeOrSync(each);
  return kind === "mkdir-failed" || run.trace.records.some(isUse);
}

/** Gives the records of one call, and of its repetitions, the same name. */
function nameFailure(record: StoryRecord): string {
  const { kind, call = "pwrite", path, code } = record.data;
  if (is(record, "file-written", "transfer-short")) return `short ${call} ${path}`;
  return `${is(record, "sync-failed") ? "fsync-failed" : kind} ${path} ${code}`;
}

/** A failure does not matter if the finding remains without the faults that were hitting its disk. */
function mayMatter({ time }: StoryRecord, { scope, faults }: Way): boolean {
  const active = faults.injected.filter(
    ({ planned, injection }) =>
      definitionOf(planned.fault.kind).injections === "disk" && injection.from <= time && time <= injection.to,
  );
  if (scope === "faults") return active.some((fault) => faults.shown.includes(fault));
  return active.length === 0 || active.some((fault) => faults.needed.includes(fault));
}

/**
 * Shows how a program went on with the file, such as by writing behind half a record or by repeating a sync.
 *
 * @param later the records of its machine after the failure
 */
function nextCallClue(run: ToldRun, failure: StoryRecord, later: readonly StoryRecord[]): Clue[] {
  const { path, call } = failure.data;
  // A short read leaves nothing in the file that a later call would have to repair.
  if (call === "pread") return [];
  // The trace has the writes only of files that a user's code writes itself. Without them, the next call is unknown.
  if (!run.trace.records.some((each) => is(each, "file-written") && each.data.path === path)) return [];
  const record = later.find((each) => is(each, "host-started") || (each.data.path === path && isChangeOrSync(each)));
  if (record === undefined || is(record, "host-started") || isFailure(record)) return [];
  // The trace calls a file durable after any sync, which would be false for the pages that a failed sync has given up.
  const fact: Fact = is(record, "file-synced", "range-synced")
    ? { kind: "synced-next", host: record.host, path: String(path) }
    : { kind: "changed-next", event: eventAt(record) };
  return clueAt(record, Weight.ESSENTIAL, fact);
}

function isChangeOrSync(record: StoryRecord): boolean {
  return is(record, "file-written", "file-truncated", "file-renamed", "file-unlinked", "file-synced", "range-synced");
}
