import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { checkedMessage, type MessageId } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { extentOf, isFileCall } from "../../facts/file-calls.ts";
import { locateChange, type LocatedChange } from "../../facts/locate-change.ts";
import { pathOnMount } from "../../wording/mounted-path.ts";
import { findAdapterResult } from "../answering-node.ts";
import { clueAt, endOf, stepAt, storyMessage, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { writtenBy } from "../../facts/observations.ts";
import { listOrigins } from "../trails/old-read.ts";
import type { StoredBytes } from "../../facts/track-bytes.ts";

/** The change that a finding misses, and what the nodes did to their files for it. */
export interface StoredChange extends LocatedChange {
  readonly operation: RecordedOperation;
  /** Its key, or else the name of its call. */
  readonly key: string;
  /** The record in which a node acknowledged it, if one did. */
  readonly answer: StoryRecord | undefined;
  /** The calls that changed a file or a name while its client waited. They may belong to other changes. */
  readonly during: readonly StoryRecord[];
  /** Whether no other change was under way meanwhile. */
  readonly isAlone: boolean;
}

/** @param end the last record of the story */
export function findStoredChange(run: ToldRun, operation: RecordedOperation, end: StoryRecord): StoredChange {
  const { invoked, returned, outcome, key = operation.f } = operation;
  const answer = outcome === "ok" ? findAnswer(run, operation) : undefined;
  const until = answer?.time ?? returned?.time ?? end.time;
  const during = recordsIn(run, invoked, until).filter(
    (record) => isFileCall(record) && record.index < (answer ?? end).index,
  );
  const isAlone = run.operations.every(
    (each) => each === operation || each.readOnly || each.invoked > until || (each.returned?.time ?? until) < invoked,
  );
  return { ...locateChange(run, operation, end), operation, key: printable(key), answer, during, isAlone };
}

/** Finds the record in which the answer to an operation left its node, or else that in which it reached the client. */
export function findAnswer(run: ToldRun, operation: RecordedOperation): StoryRecord | undefined {
  const end = endOf(run, operation);
  return findAdapterResult(run, end) ?? end;
}

/** Returns the writes that hold a change on a node. If its bytes are not recognized, they are those during it. */
export function listWrites({ trace }: ToldRun, { by, copies, during }: StoredChange, host: string): StoryRecord[] {
  const writes = by === undefined ? during : copies.flatMap(({ written }) => trace.records[written] ?? []);
  return writes.filter((record) => record.host === host && is(record, "file-written"));
}

/** Returns the step of a call on a file, which says so if that call has written the change. */
export function callClue(
  run: ToldRun,
  change: StoredChange | undefined,
  call: StoryRecord | undefined,
  weight: number,
): Clue[] {
  const copy = change?.copies.find(({ written }) => written === call?.index);
  if (change === undefined || call === undefined || copy === undefined) return clueAt(call, weight);
  const { position, bytes } = copy;
  const shown = { key: change.key, path: showPath(run, call.data.path), position, bytes: bytes.length };
  const { from, to } = extentOf(call);
  const write =
    to - from > bytes.length
      ? checkedMessage("bytes-written-within", { ...shown, start: from, size: to - from })
      : checkedMessage("bytes-written", shown);
  return clueAt(call, weight, storyMessage("bytes-written", { host: call.host }, { write }));
}

/**
 * Names the files in which a node still had the outdated value that it has returned; undefined if none is known. After a
 * restart, these are the files that the node has found, and not those that it has made from them.
 */
export function tellReturnedCopy(run: ToldRun, read: RecordedOperation, host: string, at: StoryRecord) {
  const origin = listOrigins(run.operations, read).at(-1);
  if (origin === undefined || typeof writtenBy(origin) !== "string") return undefined;
  const start = recordsIn(run, origin.invoked, at.time).findLast(
    (each) => each.host === host && is(each, "host-started"),
  );
  const [first, last] = [start ?? at, at].map((end) => {
    const { by, copies } = findStoredChange(run, origin, end);
    return copies.filter(({ file, destroyed }) => by === "value" && file.host === host && destroyed === undefined);
  }) as [StoredBytes[], StoredBytes[]];
  const hasFound = start !== undefined && first.length > 0;
  const path = [...new Set((hasFound ? first : last).map((copy) => showPath(run, copy.path)))].join(", ");
  if (path === "") return undefined;
  const params = { host, key: printable(origin.key ?? ""), value: String(writtenBy(origin)) };
  const describe = ({ data }: StoryRecord) =>
    storyMessage("writes-returned", { ...params, path: showPath(run, data.path) });
  const writes = new Set([first, last].flatMap((copies) => run.trace.records[copies.at(-1)?.written ?? -1] ?? []));
  return {
    sentence: checkedMessage(hasFound ? "file-fact-returned-at-start" : "file-fact-returned", { ...params, path }),
    clues: [...writes].map((write) => stepAt(write, Weight.IMPORTANT, describe(write))),
  };
}

/** Returns the parameters that say how a call has destroyed content: `act` names a message, which has `former`. */
export function describeGivingUp(
  run: ToldRun,
  call: StoryRecord,
): { readonly act: MessageId; readonly former: string } {
  const former = showPath(run, call.data.to ?? call.data.path);
  if (is(call, "file-written")) return { act: "file-act-overwrote", former };
  if (is(call, "file-truncated")) return { act: "file-act-truncated", former };
  return { act: is(call, "file-unlinked") ? "file-act-removed" : "file-act-replaced", former };
}

/** Whether a node has finished its start, or a request. */
export function showsService(record: StoryRecord): boolean {
  return is(record, "node-ready") || (is(record, "message-sent") && record.data.outcome === "ok");
}

/** Returns the path by which the program knows a file. */
export function showPath({ mountPoint }: ToldRun, path: unknown): string {
  return printable(pathOnMount(String(path), mountPoint));
}
