/** Finds the file writes in which nodes stored a client's change that later went missing, and makes story steps of those writes. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { extentOf, isFileCall } from "../../facts/file-calls.ts";
import { locateChange, type LocatedChange } from "../../facts/locate-change.ts";
import { pathOnMount } from "../../facts/mounted-path.ts";
import { findAdapterResult } from "../answering-node.ts";
import { clueAt, endOf, stepAt, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { writtenBy } from "../../facts/observations.ts";
import { listOrigins } from "../chains/old-read.ts";
import type { GivingUp } from "./facts.ts";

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
  return { ...locateChange(run, operation, end), operation, key, answer, during, isAlone };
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
  const holdsChange = change?.copies.some(({ written }) => written === call?.index) === true;
  if (call === undefined || !holdsChange) return clueAt(call, weight);
  const { from: start, to } = extentOf(call);
  const path = showPath(run, call.data.path);
  return clueAt(call, weight, {
    kind: "change-written",
    host: call.host,
    key: change.key,
    path,
    start,
    size: to - start,
  });
}

/**
 * Returns the writes by which a node still had the outdated value that it has returned: the one that its last start has
 * found, and the last one of all.
 */
export function listReturnedWrites(run: ToldRun, read: RecordedOperation, host: string, at: StoryRecord): Clue[] {
  const origin = listOrigins(run.operations, read).at(-1);
  const value = origin && writtenBy(origin);
  if (origin === undefined || typeof value !== "string") return [];
  const start = recordsIn(run, origin.invoked, at.time).findLast(
    (each) => each.host === host && is(each, "host-started"),
  );
  const writes = [start ?? at, at].flatMap((end) => {
    const { by, copies } = locateChange(run, origin, end);
    const copy = copies.findLast(
      ({ file, destroyed }) => by === "value" && file.host === host && destroyed === undefined,
    );
    return run.trace.records[copy?.written ?? -1] ?? [];
  });
  const fact = { kind: "writes-returned", host, key: origin.key ?? "", value } as const;
  return [...new Set(writes)].map((write) =>
    stepAt(write, Weight.IMPORTANT, { ...fact, path: showPath(run, write.data.path) }),
  );
}

/** Says how a call has destroyed content. */
export function describeGivingUp(run: ToldRun, call: StoryRecord): GivingUp {
  const fact = { kind: "gave-up", path: showPath(run, call.data.to ?? call.data.path) } as const;
  if (is(call, "file-written")) return { ...fact, how: "overwrote" };
  if (is(call, "file-truncated")) return { ...fact, how: "truncated" };
  return { ...fact, how: is(call, "file-unlinked") ? "removed" : "replaced" };
}

/** Whether a node has finished its start, or a request. */
export function showsService(record: StoryRecord): boolean {
  return is(record, "node-ready") || (is(record, "message-sent") && record.data.outcome === "ok");
}

/** Returns the path by which the program knows a file. */
export function showPath({ mountPoint }: ToldRun, path: unknown): string {
  return pathOnMount(String(path), mountPoint);
}
