/** Finds the bytes of a client's change in the files of a program, without knowing their format. */
import { fieldsOf } from "../../host/message-name.ts";
import { encodeUtf8 } from "../../host/utf8.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { headOf, TextSearch } from "../../runs/copies/text-search.ts";
import { paddedValue } from "../../runs/plans/plan.ts";
import type { FileEdit } from "../contents/file-journal.ts";
import { is, recordsIn, type StoryRecord } from "./events.ts";
import type { MessageFacts } from "./exchanges.ts";
import { writtenBy } from "./observations.ts";
import type { TracedFacts } from "./run-facts.ts";
import { countMatching, readBytes, trackBytes, type Locator, type StoredBytes } from "./track-bytes.ts";

interface RunWithFiles extends Pick<TracedFacts, "trace" | "operations">, Pick<MessageFacts, "contentOf"> {
  readonly fileEdits?: readonly FileEdit[] | undefined;
}

export interface LocatedChange {
  /**
   * How the bytes were recognised; undefined if they were not.
   *
   * - "value": they are its value, so all copies in plain form are known. There may be none.
   * - "key": they name its key, and were written during the change.
   */
  readonly by: "value" | "key" | undefined;
  readonly copies: readonly StoredBytes[];
  /** The length of the whole value, if that was searched for. A copy may be shorter. */
  readonly valueBytes?: number;
}

/** If none of so many values occurs in a file, the program is taken to encode its values. */
const SAMPLED_VALUES = 8;

/** Returns the copies of a change, as they are at the record `at`. */
export function locateChange(run: RunWithFiles, change: RecordedOperation, at: StoryRecord): LocatedChange {
  if (run.fileEdits === undefined) return { by: undefined, copies: [] };
  const edits = run.fileEdits.filter(({ record }) => record <= at.index);
  const value = findOwnValue(run, change);
  if (value !== undefined) {
    const copies = trackBytes(edits, locateValue(run, value, change));
    const hasWritten = recordsIn(run, change.invoked, at.time).some((record) => is(record, "file-written"));
    if (copies.length > 0 || !hasWritten || storesPlainValues(run, edits))
      return { by: "value", copies, valueBytes: encodeUtf8(value).length };
  }
  const { key = "", invoked } = change;
  const until = endOfWait(change);
  const during = new Map(recordsIn(run, invoked, until).map((record) => [record.index, record]));
  const written = trackBytes(edits, (write, former) => (during.has(write.record) ? findChanged(write, former) : []));
  const others = run.operations.filter((each) => each !== change && !each.readOnly);
  const rivals = others.filter((each) => each.invoked <= until && endOfWait(each) >= invoked);
  const findKey = createSearch(
    key,
    others.flatMap((each) => each.key ?? []),
  );
  const otherValues = others
    .filter((each) => each.key === key)
    .flatMap(listValues)
    .map((text) => createSearch(headOf(text)));
  const named = written.filter(({ bytes, written: index }) => {
    // A program that gets numbers for keys names those, and the content of its write translates them.
    const keys = run.contentOf(during.get(index) as StoryRecord)?.keys ?? [];
    return (findKey(bytes).length > 0 || keys.includes(key)) && otherValues.every((find) => find(bytes).length === 0);
  });
  const isAmbiguous = rivals.some((each) => each.key === key && each.f === change.f);
  return named.length > 0 && !isAmbiguous ? { by: "key", copies: named } : { by: undefined, copies: [] };
}

function endOfWait({ returned }: RecordedOperation): number {
  return returned?.time ?? Infinity;
}

/** Returns the texts that an operation passes to the program. A number would occur in too many other places. */
function listValues(operation: RecordedOperation): string[] {
  const { op, input, bytes } = operation;
  const value = writtenBy(operation);
  if (typeof value === "string") return [bytes === undefined ? value : paddedValue({ value, bytes })];
  const given = op === "custom" ? Object.values(fieldsOf(input)) : [input];
  return given.filter((each) => typeof each === "string").filter((text) => /\D./.test(text));
}

/** Returns a text that the change has brought into the run, and that no similar change repeats. */
function findOwnValue({ operations }: RunWithFiles, change: RecordedOperation): string | undefined {
  const others = operations.filter((each) => each !== change && (each.index < change.index || each.f === change.f));
  const taken = new Set(others.flatMap(listValues));
  return listValues(change).find((text) => !taken.has(text));
}

function locateValue({ operations, trace }: RunWithFiles, value: string, { invoked }: RecordedOperation): Locator {
  const whole = encodeUtf8(value);
  const find = createSearch(headOf(value), operations.flatMap(listValues).map(headOf));
  return ({ record, position, bytes }, _former, content) => {
    if ((trace.records[record]?.time ?? 0) < invoked) return [];
    const from = Math.max(0, position - whole.length);
    const around = readBytes(content, from, position - from + bytes.length + whole.length);
    return find(around)
      .map((at) => ({ position: from + at, bytes: whole.subarray(0, countMatching(around, at, whole)) }))
      .filter((found) => found.position < position + bytes.length && found.position + found.bytes.length > position);
  };
}

function storesPlainValues({ operations }: RunWithFiles, edits: readonly FileEdit[]): boolean {
  const values = operations.filter(({ outcome, readOnly }) => outcome === "ok" && !readOnly).flatMap(listValues);
  const search = new TextSearch(values.slice(0, SAMPLED_VALUES).map(headOf));
  return edits.some(({ bytes }) => search.findIn(bytes).length > 0);
}

/** Returns the part of a write that differs from what the file had. */
export function findChanged({ position, bytes }: FileEdit, former: Uint8Array): ReturnType<Locator> {
  const differs = (byte: number, at: number): boolean => byte !== (former[at] ?? 0);
  const first = bytes.findIndex(differs);
  return first < 0
    ? []
    : [{ position: position + first, bytes: bytes.subarray(first, bytes.findLastIndex(differs) + 1) }];
}

/** Returns a search for the positions of a text, except where it is a part of one of `others`, as "k1" is of "k12". */
function createSearch(text: string, others: readonly string[] = []): (bytes: Uint8Array) => number[] {
  const search = new TextSearch([text, ...others]);
  return (bytes) => search.findIn(bytes).flatMap((found) => (found.text === text ? found.position : []));
}
