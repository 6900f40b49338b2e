import { describeValue } from "../support/describe-value.ts";
import { explainHuge } from "../support/huge-integers.ts";
import type { HistoryEntry, HistoryValue } from "../history.ts";
import { callValuesOf } from "./call-values.ts";
import { completionOf } from "./change-result.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { isTransaction } from "../transactions/micro-operation.ts";
import { plainValue, requireExact } from "./syntax/plain-value.ts";
import { withReplyAsStatus } from "./reported-outcome.ts";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { nameOrNumber, fieldFor, type Fields } from "./common-fields.ts";
import { ASKING, commonFunction, usualProcess } from "./common-names.ts";

const KINDS: ReadonlySet<unknown> = new Set<HistoryEntry["type"]>(["invoke", "ok", "fail", "info"]);

/** The fields that cannot have just any value. */
interface ValidFields {
  readonly type: HistoryEntry["type"];
  /** May be missing from transactions, as in Elle's histories. */
  readonly f?: string | null;
  /** Jepsen numbers its clients; other tools name them. Null, or a name in a history with numbers, is not a client. */
  readonly process?: number | string | null;
  readonly time?: number | string | null;
  readonly node?: string | number | null;
  readonly position?: number | null;
}

const EXPECTED: ReadonlyMap<string, Translatable> = new Map([
  ["type", msg`invoke, ok, fail or info`],
  ["f", msg`the name of a function, such as read`],
  ["process", msg`a whole number or a name`],
  ["time", msg`nanoseconds, as a number, or a date such as 2024-05-06T07:08:09Z`],
  ["node", msg`a name`],
  ["position", msg`a number`],
]);

/** The time that Jepsen gives an entry without one. */
const NO_TIME = -1;

/** One entry of a history, before it is known which processes are clients. */
export interface OperationRecord extends Omit<HistoryEntry, "process" | "time" | "key"> {
  /** Undefined if the entry names no process. */
  readonly process: number | string | null | undefined;
  /** What an invocation and its completion have in common, if the entry names no process. */
  readonly id: number | string | undefined;
  readonly key: HistoryValue | undefined;
  /** The time in nanoseconds, or text that stands for one; undefined if the entry has no time. */
  readonly time: number | string | undefined;
  /** What else gives the order of entries that have no time. */
  readonly order: EntryOrderHint | undefined;
  /** The number of the entry in its history, if it has one. */
  readonly index: number | undefined;
}

export interface EntryOrderHint {
  readonly by: "time" | "index";
  readonly place: number | string;
}

/**
 * Validates one entry of a history that was parsed from JSON or EDN.
 *
 * @throws HistoryFormatError naming the invalid field
 */
// oxlint-disable-next-line complexity
export function operationRecord(data: unknown, line: number): OperationRecord {
  if (data === null || typeof data !== "object" || Array.isArray(data)) {
    throw new HistoryFormatError(line, msg`expected an operation: a map with type, f, process and value`);
  }
  const entry = data as Fields;
  const wrong = wrongField(entry);
  if (wrong !== undefined) {
    const given = entry[wrong];
    throw new HistoryFormatError(line, given === undefined ? missing(wrong) : unexpected(wrong, given));
  }
  const valid = entry as unknown as ValidFields;
  const { type, process = nameOrNumber(fieldFor(entry, "process")), time, node, position } = valid;
  const { error } = entry;
  const f = typeof valid.f === "string" ? commonFunction(valid.f) : undefined;
  const isNothing = type === "ok" && f !== undefined && ASKING.has(f) && (entry["value"] ?? null) === null;
  const { key, value } = callValuesOf(isNothing ? withReplyAsStatus(entry, f, line) : entry, type, f);
  const empty = Array.isArray(value) && value.length === 0;
  const named = f ?? (empty || isTransaction(value) ? "txn" : undefined);
  if (named === undefined) throw new HistoryFormatError(line, missing("f"));
  requireExact(process, line);
  requireExact(time, line);
  const timed = time !== undefined && time !== null && time !== NO_TIME;
  const index = typeof entry["index"] === "number" ? entry["index"] : undefined;
  const completion = type === "ok" ? completionOf(entry, named, value) : undefined;
  const done = completion?.effect;
  return {
    type: done ?? type,
    f: named,
    process: typeof process === "string" ? usualProcess(process) : process,
    id: (process ?? null) === null ? nameOrNumber(fieldFor(entry, "id")) : undefined,
    key: key === undefined || key === null ? undefined : plainValue(withinSpace(entry, key), line),
    value: value === undefined || done !== undefined ? undefined : plainValue(value, line),
    time: timed ? time : undefined,
    order: timed ? undefined : orderOf(entry, index),
    index,
    error: error === undefined || error === null ? undefined : describeValue(plainValue(error, line)),
    node: node === undefined || node === null ? undefined : String(node),
    position: position ?? undefined,
    result: completion?.result,
    final: entry["final?"] === true || entry["final"] === true ? true : undefined,
  };
}

/** Qualifies a key with its table, bucket or namespace, because different tables may have the same keys. */
function withinSpace(entry: Fields, key: unknown): unknown {
  const { table, bucket, collection, keyspace, namespace } = entry;
  const space = table ?? bucket ?? collection ?? keyspace ?? namespace;
  return nameOrNumber(space) === undefined ? key : [space, key];
}

/**
 * Returns the first field with an invalid value. A schema library is not used, because it would take a tenth of the
 * time of reading a history.
 */
function wrongField({ type, f, process, time, node, position }: Fields): keyof ValidFields | undefined {
  const isMissing = (value: unknown): boolean => value === undefined || value === null;
  if (!KINDS.has(type)) return "type";
  if (!isMissing(f) && (typeof f !== "string" || f === "")) return "f";
  if (!isMissing(process) && typeof process !== "string" && !Number.isInteger(process)) return "process";
  if (!isMissing(time) && typeof time !== "string" && !Number.isFinite(time)) return "time";
  if (!isMissing(node) && typeof node !== "string" && typeof node !== "number") return "node";
  return isMissing(position) || Number.isFinite(position) ? undefined : "position";
}

function orderOf(entry: Fields, index: number | undefined): EntryOrderHint | undefined {
  const time = nameOrNumber(fieldFor(entry, "time"));
  if (time !== undefined) return { by: "time", place: time };
  return index === undefined ? undefined : { by: "index", place: index };
}

/** Converts a key to a string: strings stay as they are, other values become JSON. */
export function keyText(key: HistoryValue): string {
  return typeof key === "string" ? key : JSON.stringify(key);
}

export function missing(field: string): Translatable {
  if (field === "type") {
    return msg`type is missing; expected invoke, ok, fail or info, or the times at which the operation began and ended, whose fields --columns start=NAME,end=NAME can name`;
  }
  return msg`${field} is missing; expected ${EXPECTED.get(field) ?? ""}`;
}

/** Says that an entry is not read as an operation, and which fields it has. */
export function noOperation(entry: unknown): Translatable {
  const names = Object.keys(entry as object)
    .slice(0, 12)
    .map(excerpt)
    .join(", ");
  return msg`no operation: expected fields such as process, f, key and value, but there are ${names}; --columns can name them, such as --columns value=NAME`;
}

export function unexpected(field: string, input: unknown): Translatable {
  return explainHuge(input) ?? msg`${field} is ${shown(input)}; expected ${EXPECTED.get(field) ?? ""}`;
}

function shown(input: unknown): string | Translatable {
  if (Array.isArray(input)) return msg`a list`;
  if (typeof input === "object" && input !== null) return msg`a map`;
  return excerpt(JSON.stringify(input));
}
