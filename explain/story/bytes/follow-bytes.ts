/** Tells what became of a missed change in the files that a user's code writes itself. It names no other file. */
import type { Message } from "../../../host/text/message.ts";
import { checkedMessage } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { isDown } from "../../facts/outages.ts";
import { pathOnMount } from "../../wording/mounted-path.ts";
import { findAdapterResult, findNodeOf } from "../answering-node.ts";
import { clueAt, endOf, eventAt, storyMessage, Weight, type Clue } from "../clues.ts";
import { lossesAt, tellLosses } from "../lost-files.ts";
import type { ToldRun } from "../told-run.ts";
import { findDestruction, type Destruction } from "./destruction.ts";
import { locateChange, type LocatedChange } from "./locate-change.ts";
import type { StoredBytes } from "./track-bytes.ts";

const MAX_NODES = 3;

interface BytesTrail {
  readonly clues: readonly Clue[];
  /** Present if the change is gone from the files and the memory of every node that had written it. */
  readonly why: Message | undefined;
  readonly facts: readonly Message[];
  /** What the program's other steps must weigh to be told too. Its log may say why it has discarded data. */
  readonly leastWeight?: number;
}

/** The copies of a change on one node. */
interface NodeCopies {
  readonly first: StoredBytes;
  /** The copy that has lasted longest. */
  readonly last: StoredBytes;
  /** The end of the copy that `last` has outlived, if there is one, and then its own end. */
  readonly ends: readonly (Destruction & { readonly copy: StoredBytes })[];
  /** The crash that emptied the node's memory nearest to the end of `last`. */
  readonly down: StoryRecord | undefined;
}

/** @param at the step that shows the change to be missing */
export function followBytes(run: ToldRun, change: RecordedOperation | undefined, at: StoryRecord): BytesTrail {
  if (change === undefined || change.readOnly)
    return { clues: [], why: undefined, facts: [storyMessage("copies-bytes-unknown")] };
  const located = locateChange(run, change, at);
  const hosts = new Set([findNodeOf(run, at), change.node, ...run.machines.nodes]);
  const nodes = [...hosts].flatMap((host) =>
    summarize(
      run,
      located.copies.filter(({ file }) => file.host === host),
      at,
    ),
  );
  const why = stateCause(run, change, located, nodes);
  const clues = nodes.slice(0, MAX_NODES).flatMap((node, place) => {
    const isTold = place === 0 || node.last.destroyed !== undefined;
    return isTold ? nodeClues(run, change, node, at, place === 0 ? Weight.ESSENTIAL : Weight.IMPORTANT) : [];
  });
  return {
    clues: nodes.length > 0 ? clues : revivalClue(run, change, at),
    why,
    facts: why === undefined ? listFacts(run, change, located, at) : [],
    ...(why && { leastWeight: nodes[0]?.ends.at(-1)?.by === "call" ? Weight.IMPORTANT : Weight.ESSENTIAL }),
  };
}

function summarize(run: ToldRun, copies: readonly StoredBytes[], at: StoryRecord): NodeCopies[] {
  const endAt = ({ destroyed }: StoredBytes): number => destroyed ?? at.index;
  const [first] = copies;
  const [last, outlived] = copies.toSorted((one, other) => endAt(other) - endAt(one));
  if (first === undefined || last === undefined) return [];
  const ends = [outlived ?? [], last].flat().flatMap((copy) => {
    const destruction = findDestruction(run, copy);
    // A node that writes the change again has recovered from an earlier fault. Its own call begins a rewrite in place.
    const isRepaired = copy !== last && destruction?.by !== "call" && endAt(copy) < last.written;
    return destruction === undefined || isRepaired ? [] : { ...destruction, copy };
  });
  const { records } = run.trace;
  const distance = ({ time }: StoryRecord): number => Math.abs(time - (records[endAt(last)] ?? at).time);
  const downs = records.slice(last.written, at.index).filter((each) => each.host === last.file.host && isDown(each));
  return [{ first, last, ends, down: downs.sort((one, other) => distance(one) - distance(other))[0] }];
}

function nodeClues(run: ToldRun, change: RecordedOperation, node: NodeCopies, at: StoryRecord, weight: number): Clue[] {
  const { first, last, ends, down } = node;
  // A compaction that replaces one copy by another has harmed nothing while that other copy exists.
  const shown = ends.filter(({ by }) => last.destroyed !== undefined || by !== "call");
  const clues = [
    ...shown.toReversed().flatMap(({ by, record, copy }) => {
      if (by === "call" && copy !== last) return clueAt(record, weight);
      const params = {
        key: change.key ?? "",
        operation: change.index,
        writeRecord: copy.written,
        untilRecord: at.index,
      };
      const message = storyMessage("bytes-destroyed", params, { event: tellEvent(run, record) });
      const isRepeated = copy !== last && record === shown.at(-1)?.record && shown.length > 1;
      return isRepeated ? [] : clueAt(record, copy === last ? Weight.FIRST : weight, message);
    }),
    ...[...new Set([first, last])].flatMap((copy) => writeClue(run, change, copy, at, weight)),
    ...(down === undefined ? [] : listDamage(run, node, at)).flatMap((each) =>
      clueAt(each, weight, tellEvent(run, each)),
    ),
  ];
  const isDownTold = clues.some(({ record }) => record.time === down?.time && is(record, ...FILE_LOSSES));
  return isDownTold ? clues : [...clues, ...clueAt(down, Weight.IMPORTANT)];
}

function writeClue(
  run: ToldRun,
  change: RecordedOperation,
  copy: StoredBytes,
  at: StoryRecord,
  weight: number,
): Clue[] {
  const { records } = run.trace;
  const { file, position, bytes, written } = copy;
  const end = change.outcome === "ok" ? endOf(run, change) : undefined;
  const answer = (findAdapterResult(run, end) ?? end)?.index ?? -1;
  const isUnsynced = written < answer && findSync(run, copy, answer) === undefined;
  const path = showPath(run, records[written]?.data.path);
  const write = checkedMessage(isUnsynced ? "bytes-written-unsynced" : "bytes-written", {
    key: change.key ?? "",
    path,
    position,
    bytes: bytes.length,
  });
  const params = { host: file.host, operation: change.index, writeRecord: written, untilRecord: at.index };
  return clueAt(
    records[written],
    weight,
    storyMessage("bytes-written", { ...params, answerRecord: answer }, { write }),
  );
}

/** Finds the first sync of a copy before the record with the index `until`. */
export function findSync({ trace }: Pick<ToldRun, "trace">, copy: StoredBytes, until: number): StoryRecord | undefined {
  return trace.records.slice(copy.written, until).find((record) => syncs(record, copy));
}

/** Whether a record is a sync that covers all the bytes. */
export function syncs(record: StoryRecord, { file, position, bytes }: StoredBytes): boolean {
  if (record.host !== file.host || record.data.inode !== file.inode) return false;
  if (!is(record, "range-synced")) return is(record, "file-synced");
  return record.data.position <= position && position + bytes.length <= record.data.position + record.data.bytes;
}

/**
 * Returns the last loss and the last failed call of the file that held a change. A recovery often stops at a damaged
 * record, and then discards or ignores the intact ones behind it.
 */
function listDamage(run: ToldRun, { last, ends }: NodeCopies, at: StoryRecord): StoryRecord[] {
  const { file, path = "", written, destroyed = at.index } = last;
  const own = run.trace.records
    .slice(0, destroyed)
    .filter((each) => each.host === file.host && !ends.some(({ record }) => record === each));
  const emptied = own.findLastIndex(
    (each) => each.index < written && is(each, "file-truncated") && each.data.path === path && each.data.length === 0,
  );
  const created = own.findIndex(({ data }) => data.inode === file.inode);
  const life = own.slice(Math.max(created, emptied));
  const failures = life.filter(
    (each) => is(each, "sync-failed", "sync-lied", "transfer-short") || each.data.injected === true,
  );
  const by = ends.find(({ copy }) => copy === last)?.by ?? "call";
  if (by === "call") {
    const isLoss = (each: StoryRecord): boolean =>
      is(each, ...FILE_LOSSES) && each.host === file.host && each.data.inode === file.inode;
    // A newer change of the key may rightly have overwritten the bytes. The harm is then that the file lost that one too.
    const [end, ...later] = run.trace.records.slice(destroyed, at.index);
    const afterOverwrite = end !== undefined && is(end, "file-written") ? later.find(isLoss) : undefined;
    const loss = afterOverwrite ?? life.findLast(isLoss);
    // If the bytes are synced and stay intact, a call that fails afterwards belongs to a later change.
    const synced = last.destroyed === undefined ? findSync(run, last, at.index) : undefined;
    const failure = failures.findLast(({ index, data }) => data.path === path && index < (synced ?? at).index);
    return [loss ?? [], failure ?? []].flat();
  }
  // Only a sync could have saved what a crash has destroyed.
  const needed = by === "lost-name" ? path.slice(0, Math.max(1, path.lastIndexOf("/"))) : path;
  return failures
    .filter(({ index, data }) => data.path === needed && (by === "lost-name" || index > written))
    .filter((each) => is(each, "sync-failed", "sync-lied") || each.data.kind === "fsync-failed")
    .slice(-1);
}

/** A change that only removes or empties a file has no bytes. It is undone if those of the former value come back. */
function revivalClue(run: ToldRun, change: RecordedOperation, at: StoryRecord): Clue[] {
  const former = run.operations.findLast(
    (each) => each.key === change.key && each.index < change.index && writtenBy(each) === (at.data.value ?? ""),
  );
  return (former === undefined ? [] : locateChange(run, former, at).copies).flatMap(({ revived = -1, file }) => {
    const crash = run.trace.records[revived];
    if (crash === undefined || crash.time < change.invoked) return [];
    const loss = lossesAt(run, crash).find(({ data }) => data.inode === file.inode);
    return clueAt(loss, Weight.FIRST, loss && tellEvent(run, loss));
  });
}

function stateCause(
  run: ToldRun,
  change: RecordedOperation,
  { by }: LocatedChange,
  nodes: readonly NodeCopies[],
): Message | undefined {
  const isGone = nodes.every(({ last, ends, down }) => down !== undefined && ends.at(-1)?.copy === last);
  const ends = nodes[0]?.ends ?? [];
  // After a crash, a program removes its temporary files as a matter of course, so the loss of the original counts.
  // The loss of a younger copy is harmless as long as the original exists, so a call that gives it up too early counts.
  const [earlier] = ends;
  const latest = ends.at(-1);
  const isCleanUp = latest?.by === "call" && earlier !== undefined && earlier.copy.written < latest.copy.written;
  const isReplaced =
    earlier?.by === "call" &&
    (latest?.by === "lost-bytes" || latest?.by === "lost-write") &&
    earlier.copy.written < latest.copy.written &&
    by === "value" &&
    findSync(run, earlier.copy, earlier.record.index) !== undefined;
  const end = isReplaced || (isCleanUp && earlier.by !== "call") ? earlier : latest;
  // Only a value shows whether a compaction has kept the change in another file.
  if (!isGone || end === undefined || by === "time" || (by === "key" && end.by === "call")) return undefined;
  const { file, path, written } = end.copy;
  const shown = { host: file.host, key: change.key ?? "", path: showPath(run, path ?? end.record.data.path) };
  const cause = checkedMessage(`bytes-cause-${isReplaced ? "replaced" : end.by}`, shown);
  return storyMessage(
    "why-bytes-destroyed",
    { key: shown.key, operation: change.index, writeRecord: written },
    { cause },
  );
}

function listFacts(
  run: ToldRun,
  { key = "" }: RecordedOperation,
  { by, copies }: LocatedChange,
  at: StoryRecord,
): Message[] {
  if (by === "time") return [storyMessage("copies-bytes-by-time", { key })];
  const kept = copies.filter(({ destroyed }) => destroyed === undefined);
  const reader = findNodeOf(run, at);
  const own = kept.find(({ file }) => file.host === reader) ?? kept[0];
  const hosts = [...new Set(kept.filter(({ path }) => path === own?.path).map(({ file }) => file.host))].join(", ");
  const lacking = run.machines.nodes.filter((host) => by === "value" && !copies.some(({ file }) => file.host === host));
  const facts = [
    ...(own === undefined ? [] : [storyMessage("copies-bytes-kept", { key, hosts, path: showPath(run, own.path) })]),
    ...(lacking.length === 0 ? [] : [storyMessage("copies-bytes-never-written", { key, hosts: lacking.join(", ") })]),
  ];
  return facts.length > 0 ? facts : [storyMessage("copies-bytes-unknown")];
}

function tellEvent(run: ToldRun, record: StoryRecord): Message {
  return is(record, ...FILE_LOSSES) ? tellLosses(run, record.host, [record]) : eventAt(record);
}

function showPath({ mountPoint }: ToldRun, path: unknown): string {
  return printable(pathOnMount(String(path), mountPoint));
}
