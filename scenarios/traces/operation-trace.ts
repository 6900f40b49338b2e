import { checkKeys } from "../../host/check-keys.ts";
import type { OperationTraceOptions } from "./columns.ts";
import { csvRows } from "./csv-rows.ts";
import { jsonRows } from "./json-rows.ts";
import { publicTrace } from "./public-traces.ts";
import { isTooShort, momentOf, unitOfClock } from "./time-text.ts";
import { OperationTraceError, type TraceRow, type TraceRows } from "./trace-row.ts";
import { operationsIn, spanOf, TraceTable, type OperationTrace, type TracedOperation } from "./trace-table.ts";
import { CsvError } from "../../checkers/text/csv-records.ts";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { OPERATION_LIMITS } from "../../topologies/operations/operation-fields.ts";
import { decodeOperation } from "../../topologies/operations/operation.ts";

export type { OperationTraceOptions } from "./columns.ts";
export { OperationTraceError } from "./trace-row.ts";
export { type TracedOperation } from "./trace-table.ts";

const OPERATIONS: ReadonlyMap<string, TracedOperation["op"]> = new Map(
  (
    [
      ["read", ["read", "get", "gets", "get_lease", "r", "exists"]],
      [
        "write",
        [
          "write",
          "put",
          "set",
          "insert",
          "update",
          "add",
          "replace",
          "cas",
          "append",
          "prepend",
          "incr",
          "decr",
          "incrby",
          "decrby",
          "setex",
          "psetex",
          "setnx",
          "getset",
          "set_lease",
          "w",
        ],
      ],
      ["delete", ["delete", "del", "remove", "unlink"]],
      ["scan", ["scan", "range"]],
    ] as const
  ).flatMap(([op, names]) => names.map((name) => [name, op] as const)),
);

const MAX_OPERATIONS = 100_000;
const DEFAULT_SCAN = 100;

/** In seconds. A jump back of more than 12 hours means that a time of day has passed midnight. */
const HALF_A_DAY = 43_200;

/**
 * Parses a recorded operation trace: CSV with a header line, JSON Lines with one object per line, a JSON array of
 * objects, RocksDB's human-readable traces, or the public cache traces of Twitter and Meta. The first line decides
 * which. Operations are sorted by time.
 *
 * @throws OperationTraceError with the line, the problem and the expected format
 */
export function parseOperationTrace(text: string, options: OperationTraceOptions = {}): TracedOperation[] {
  checkKeys("parseOperationTrace", options, { unit: 0, columns: 0, most: 0, speedUp: 0 });
  return [...operationsIn(readOperationTrace(text, options))];
}

/** Does the same as {@link parseOperationTrace}, but keeps the operations in columns. @throws OperationTraceError */
export function readOperationTrace(text: string, options: OperationTraceOptions = {}): OperationTrace {
  try {
    return read(text, options);
  } catch (error) {
    if (error instanceof CsvError) throw new OperationTraceError(error.line, error.said);
    throw error;
  }
}

function read(text: string, options: OperationTraceOptions): OperationTrace {
  const { most: max = MAX_OPERATIONS, speedUp = 1 } = options;
  if (!Number.isSafeInteger(speedUp) || speedUp < 1) {
    throw new OperationTraceError(undefined, msg`a speed-up is a whole number of at least 1, not ${speedUp}`);
  }
  const { rows, unit: usual, timed = true } = rowsOf(plain(text), options);
  let unit = timed ? (options.unit ?? usual) : "ms";
  let lines = 0;
  let latest = -Infinity;
  const table = new TraceTable();
  /** The first row, if its time is a small number that is only assumed to be milliseconds. */
  let assumed: TraceRow | undefined;
  let hasFractions = false;
  for (const row of rows) {
    if (unit === undefined && Number(row.time) < 1e9) assumed = row;
    unit ??= unitOfClock(Number(row.time));
    if (unit === undefined) {
      throw new OperationTraceError(
        row.line,
        msg`time is ${shown(row.time)}, whose unit cannot be told from its size: name it with --unit ns, 100ns, us, ms or s`,
      );
    }
    const at = momentOf(timed ? (row.time ?? "") : String(lines), unit);
    lines++;
    if (at === undefined) {
      throw new OperationTraceError(
        row.line,
        msg`time is ${shown(row.time)}, but must be a decimal number of ${unit}, or a date such as 2026-03-24 10:00:01.250`,
      );
    }
    if (at.seconds + HALF_A_DAY < latest && /^\d\d:/.test(row.time ?? "")) {
      throw new OperationTraceError(
        row.line,
        msg`time is ${shown(row.time)}, after midnight: add the date to all times`,
      );
    }
    hasFractions ||= at.nanoseconds % 1e6 !== 0;
    latest = Math.max(latest, at.seconds);
    const operation = operationOf(row);
    for (let left = countOf(row); left > 0; left--) {
      if (table.length === max) {
        throw new OperationTraceError(row.line, msg`the trace has more than ${max} operations; cut it, or allow more`);
      }
      table.add(at, operation);
    }
  }
  if (table.length === 0) throw new OperationTraceError(undefined, msg`the trace has no operations`);
  const trace = table.inOrder(speedUp, timed);
  if (assumed !== undefined && isTooShort(Number(assumed.time), spanOf(trace) * speedUp, lines, hasFractions)) {
    throw new OperationTraceError(
      assumed.line,
      msg`time is ${shown(assumed.time)}, and in milliseconds the whole trace would last only ${(spanOf(trace) * speedUp) / 1e6} ms: name the unit with --unit d for the day numbers of a spreadsheet, or with --unit s or ms`,
    );
  }
  if (spanOf(trace) <= Number.MAX_SAFE_INTEGER) return trace;
  throw new OperationTraceError(undefined, msg`the trace lasts longer than 104 days; is the unit of its times right?`);
}

/** Removes the byte order mark, and ends lines with LF if they only end with CR, as old spreadsheets write them. */
function plain(text: string): string {
  const content = text.startsWith("\ufeff") ? text.slice(1) : text;
  return content.includes("\n") ? content : content.replaceAll("\r", "\n");
}

function rowsOf(content: string, options: OperationTraceOptions): TraceRows {
  const known = publicTrace(content);
  if (known !== undefined) return known;
  const first = /\S/.exec(content)?.[0];
  return first === "{" || first === "[" ? jsonRows(content, first === "[", options) : csvRows(content, options);
}

function operationOf({ line, operation: named = "", key, size, client }: TraceRow): Omit<TracedOperation, "time"> {
  const op = OPERATIONS.get(named) ?? OPERATIONS.get(named.toLowerCase());
  if (op === undefined) {
    const known = [...OPERATIONS.keys()].join(", ");
    throw new OperationTraceError(line, msg`operation is ${shown(named)}, but must be one of ${known}`);
  }
  if (key === undefined || key === "" || decodeOperation({ op: "read", key }) === undefined) {
    throw new OperationTraceError(
      line,
      msg`key is ${shown(key)}, but must be text of 1 to ${OPERATION_LIMITS.key} characters`,
    );
  }
  return { op, key, size: sizeOf(line, op, size), client };
}

/** Ignores the size of reads and deletes. */
function sizeOf(line: number, op: TracedOperation["op"], text: string | undefined): number {
  if (op === "read" || op === "delete") return 0;
  if (op === "scan" && (text === undefined || text === "")) return DEFAULT_SCAN;
  const [min, max] = op === "scan" ? [1, OPERATION_LIMITS.scan] : [0, OPERATION_LIMITS.value];
  const size = wholeNumber(text);
  if (size >= min && size <= max) return size;
  const what = op === "scan" ? msg`the number of keys` : msg`value size`;
  throw new OperationTraceError(line, msg`${what} is ${shown(text)}, but must be a whole number from ${min} to ${max}`);
}

function countOf({ line, count }: TraceRow): number {
  if (count === undefined || count === "") return 1;
  const times = wholeNumber(count);
  if (times >= 0) return times;
  throw new OperationTraceError(line, msg`the number of operations is ${shown(count)}, but must be a whole number`);
}

/** Parses a whole number, which may be written as 120.0 or 1.2E+02. @returns NaN for anything else */
function wholeNumber(text: string | undefined): number {
  const number = text !== undefined && /^\d{1,15}(\.0+|(\.\d+)?[eE]\+?\d\d?)?$/.test(text) ? Number(text) : NaN;
  return Number.isSafeInteger(number) ? number : NaN;
}

function shown(text: string | undefined): string | Translatable {
  if (text === undefined) return msg`missing (--columns can name its field)`;
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}...` : text);
}
