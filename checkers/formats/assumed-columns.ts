import { csvFields } from "../text/csv-records.ts";
import { msg } from "../../host/text/translatable.ts";
import { SEPARATORS, type Header } from "./csv-entries.ts";
import { isTime } from "./entry-clock.ts";
import { HistoryFormatError } from "./format-error.ts";
import { typeOf } from "./recorder-events.ts";
import { ASKING, KNOWN_FUNCTIONS, commonFunction } from "./common-names.ts";

/** The number of rows to look at. */
const MAX_ROWS = 1_000;

/** The minimum number of columns in a table of operations. */
const MIN_COLUMNS = 4;

/** A number of at least this size is taken for a Unix timestamp, not for a duration. */
const CLOCK = 1e9;

type Row = readonly string[];

/**
 * Finds out what the columns of a table mean if no line names them.
 *
 * @param lines complete lines
 * @returns undefined if the lines are no table of operations
 * @throws HistoryFormatError if there is more than one meaning
 */
export function assumedColumns(lines: readonly string[]): Header | undefined {
  const texts = lines.filter((line) => line.trim() !== "").slice(0, MAX_ROWS);
  for (const separator of SEPARATORS) {
    const rows = texts.map((line) => csvFields(line.trimEnd(), separator)).filter((row) => typeof row !== "string");
    const [first = []] = rows;
    if (first.length < MIN_COLUMNS || rows.length < texts.length) continue;
    if (rows.some(({ length }) => length !== first.length)) continue;
    const columns = first.map((_, at) => rows.map((row) => (row[at] ?? "").trim()));
    const f = columns.findIndex((column) => column.every((name) => KNOWN_FUNCTIONS.has(commonFunction(name))));
    if (f === -1) continue;
    const type = columns.findIndex((column) => column.every((word) => typeOf(word) !== undefined));
    const names = type === -1 ? ofOperations(columns, f) : ofEvents(columns, type, f);
    if (names !== undefined) return { separator, names, spaced: false };
    const example = exampleOf(first.length, type, f).join(separator);
    throw new HistoryFormatError(
      1,
      msg`no line names the columns: add one above the first that says what they are, such as ${example}`,
    );
  }
  return undefined;
}

/** Names the columns of a table in which each row is an invocation or a completion. */
function ofEvents(columns: readonly Row[], type: number, f: number): string[] | undefined {
  const types = (columns[type] ?? []).map(typeOf);
  const asks = (columns[f] ?? []).map((name) => ASKING.has(commonFunction(name)));
  const others = [...columns.keys()].filter((at) => at !== type && at !== f);
  const asked = types.flatMap((each, row) => (each === "invoke" && asks[row] === true ? [row] : []));
  // The value column is the only column that is blank in every invocation of a read, but not in all rows.
  const values = others.filter((at) => {
    const column = columns[at] ?? [];
    return asked.length > 0 && asked.every((row) => isBlank(column[row])) && !column.every(isBlank);
  });
  const [value] = values;
  if (value === undefined || values.length > 1) return undefined;
  const [process, ...rest] = others.filter((at) => at !== value && isProcess(columns[at] ?? [], types));
  if (process === undefined) return undefined;
  const left = others.filter((at) => at !== value && at !== process);
  const [time] = left.filter((at) => isClock(columns[at] ?? []));
  const keys = left.filter((at) => at !== time);
  // If each client has its own key, two columns look like the process. The first is then taken for the process.
  if (keys.length > 1 || left.length - keys.length > 1 || rest.some((at) => at === time)) return undefined;
  if (keys.some((key) => key < process || key > value)) return undefined;
  return named(columns.length, [
    [type, "type"],
    [f, "f"],
    [process, "process"],
    [value, "value"],
    [time, "time"],
    [keys[0], "key"],
  ]);
}

/** Names the columns of a table in which each row is an operation, with the times at which it began and ended. */
function ofOperations(columns: readonly Row[], f: number): string[] | undefined {
  const starts = [...columns.keys()].filter((at) => isSpan(columns[at] ?? [], columns[at + 1] ?? []));
  const [start] = starts;
  if (start === undefined || starts.length > 1) return undefined;
  const others = [...columns.keys()].filter((at) => at !== f && at !== start && at !== start + 1);
  const [process, ...rest] = others;
  const [value, key] = rest.reverse();
  if (process === undefined || value === undefined || rest.length > 2) return undefined;
  const isRunOneByOne = [...new Set(columns[process])].every((client) => {
    const own = (columns[process] ?? []).flatMap((name, row) => (name === client ? [row] : []));
    const times = own.map((row) => [start, start + 1].map((at) => columns[at]?.[row] ?? ""));
    return times.every(([begin = ""], at) => at === 0 || !isBefore(begin, times[at - 1]?.[1] ?? ""));
  });
  if (!isRunOneByOne) return undefined;
  return named(columns.length, [
    [f, "f"],
    [process, "process"],
    [value, "value"],
    [key, "key"],
    [start, "start"],
    [start + 1, "end"],
  ]);
}

function isBlank(text = ""): boolean {
  return /^(?:|nil|null|none)$/i.test(text);
}

/**
 * Returns whether a column can be the process: the rows with the same content alternate between invocation and
 * completion.
 */
function isProcess(column: Row, types: readonly unknown[]): boolean {
  const open = new Set<string>();
  return column.every((name, row) => {
    if (name === "") return false;
    if (types[row] !== "invoke") return open.delete(name);
    if (open.has(name)) return false;
    open.add(name);
    return true;
  });
}

/** Returns whether a column holds times that never decrease, of which more than half are distinct. */
function isClock(column: Row): boolean {
  const grows = column.every((time, row) => isTime(time) && (row === 0 || !isBefore(time, column[row - 1] ?? "")));
  return grows && 2 * new Set(column).size > column.length;
}

/**
 * Returns whether two columns hold start and end timestamps. Small numbers are rejected, because they could be
 * durations.
 */
function isSpan(begins: Row, ends: Row): boolean {
  return begins.every((begin, row) => {
    const end = ends[row] ?? "";
    return isTime(begin) && isTime(end) && !isBefore(end, begin) && !(Number(begin) < CLOCK);
  });
}

/** Compares numbers by value and dates as strings, which works if the dates have the same format. */
function isBefore(time: string, other: string): boolean {
  const [a, b] = [Number(time), Number(other)];
  return Number.isNaN(a) || Number.isNaN(b) ? time < other : a < b;
}

function named(count: number, columns: readonly (readonly [at: number | undefined, name: string])[]): string[] {
  return Array.from({ length: count }, (_, at) => columns.find(([place]) => place === at)?.[1] ?? "");
}

/** Returns example column names, in the order that most tables use. */
function exampleOf(count: number, type: number, f: number): string[] {
  const others = type === -1 ? ["process", "key", "value", "start", "end"] : ["process", "key", "value", "time"];
  const min = type === -1 ? 6 : 5;
  if (count < min) others.splice(1, 1);
  return Array.from({ length: count }, (_, at) => (at === type ? "type" : at === f ? "f" : (others.shift() ?? "")));
}
