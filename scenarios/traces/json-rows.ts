import { indexOfColumn, splitUnit, type OperationTraceOptions, type TraceColumn } from "./columns.ts";
import { OperationTraceError, type TraceRow, type TraceRows } from "./trace-row.ts";
import { withExactIntegers } from "../../checkers/text/exact-json.ts";
import { msg } from "../../host/text/translatable.ts";

/** Longer than any line with a valid key. */
const MAX_LINE = 100_000;

/** Matches text whose first line is a whole object. */
const WHOLE_LINE = /^\s*\{.*\}[\s,]*?(?:\n|$)/;

/** Reads JSON Lines, a JSON array of objects, or objects that extend over several lines. */
export function jsonRows(text: string, isArray: boolean, options: OperationTraceOptions): TraceRows {
  const objects = (): Iterable<JsonObject> =>
    isArray ? jsonArray(text) : WHOLE_LINE.test(text) ? jsonLines(text) : objectsIn(text, 0, text.length);
  const [first] = objects();
  const names = first?.names ?? [];
  const time = names[indexOfColumn("time", names, options)] ?? "";
  return { rows: rowsOf(objects(), options), unit: splitUnit(time, "time").unit };
}

interface JsonObject {
  /** The number of the line on which it begins. */
  readonly line: number;
  /** The names of its fields in lower case, in the order of the values. */
  readonly names: readonly string[];
  readonly values: readonly unknown[];
}

/** Reads JSON Lines, with one object per line. */
function* jsonLines(text: string): Generator<JsonObject> {
  let start = 0;
  for (let number = 1; start < text.length; number++) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    const line = text.slice(start, Math.min(end, start + MAX_LINE + 1)).trim();
    if (line.length > MAX_LINE) {
      throw new OperationTraceError(number, msg`the line is longer than ${MAX_LINE} characters`);
    }
    start = end + 1;
    if (line !== "") yield objectOf(number, line.replace(/,$/, ""));
  }
}

/** An object without objects inside it, or any other character that is neither blank nor a comma. */
const ELEMENT = /\{(?:[^"{}]|"[^"\\]*(?:\\.[^"\\]*)*")*\}|[^\s,]/gy;

/** Reads a JSON array of objects. */
function jsonArray(text: string): Iterable<JsonObject> {
  const start = text.indexOf("[") + 1;
  const end = text.trimEnd().length - 1;
  if (text[end] !== "]") throw new OperationTraceError(undefined, msg`the list is not closed; is the file cut off?`);
  return objectsIn(text, start, end);
}

/** Reads the objects in a part of a text. There may be commas between them. */
function* objectsIn(text: string, start: number, end: number): Generator<JsonObject> {
  let number = text.slice(0, start).split("\n").length;
  for (let at = start; at < end;) {
    const character = text.charAt(at);
    if (character === "\n") number++;
    if (/[\s,]/.test(character)) {
      at++;
      continue;
    }
    ELEMENT.lastIndex = at;
    const [flat = character] = ELEMENT.exec(text) ?? [];
    const element = flat === "{" ? text.slice(at, endOfObject(text, at)) : flat;
    yield objectOf(number, element);
    number += element.split("\n").length - 1;
    at += element.length;
  }
}

/** Returns the end of an object that may have others inside it. */
function endOfObject(text: string, start: number): number {
  const parts = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;
  parts.lastIndex = start;
  let depth = 0;
  for (let part = parts.exec(text); part !== null; part = parts.exec(text)) {
    if (part[0] === "{") depth++;
    else if (part[0] === "}" && --depth === 0) return parts.lastIndex;
  }
  return start + 1;
}

/** Matches a text, or what Python writes for a missing number. */
const TEXT_OR_NAN = /"[^"\\]*(?:\\.[^"\\]*)*"|NaN/g;

function objectOf(line: number, given: string): JsonObject {
  const text = given.includes("NaN")
    ? given.replaceAll(TEXT_OR_NAN, (part) => (part === "NaN" ? "null" : part))
    : given;
  let value: unknown;
  try {
    value = JSON.parse(withExactIntegers(text));
  } catch {
    throw new OperationTraceError(line, msg`not JSON; each line must be one whole object`);
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw new OperationTraceError(line, msg`the line is not a JSON object`);
  }
  return { line, names: Object.keys(value).map((name) => name.toLowerCase()), values: Object.values(value) };
}

function* rowsOf(objects: Iterable<JsonObject>, options: OperationTraceOptions): Generator<TraceRow> {
  /** The places of the columns, by the names of an object's fields: few traces have many kinds of objects. */
  const known = new Map<string, Readonly<Record<TraceColumn, number>>>();
  /** For each key, whether it was a number. */
  const numbers = new Map<string, boolean>();
  for (const { line, names, values } of objects) {
    const kind = names.join("\n");
    const places = known.get(kind) ?? placesOf(names, options);
    known.set(kind, places);
    const textOf = (column: TraceColumn): string | undefined => fieldText(line, column, values[places[column]]);
    const key = textOf("key");
    if (key !== undefined) {
      const isNumber = typeof values[places.key] === "number";
      if ((numbers.get(key) ?? isNumber) !== isNumber) {
        throw new OperationTraceError(
          line,
          msg`key ${key} is a number on some lines and text on others: are they one key?`,
        );
      }
      numbers.set(key, isNumber);
    }
    const [time, operation, size, client] = [textOf("time"), textOf("operation"), textOf("size"), textOf("client")];
    yield { line, time, operation, key, size, client };
  }
}

function placesOf(names: readonly string[], options: OperationTraceOptions): Readonly<Record<TraceColumn, number>> {
  const place = (column: TraceColumn): number => indexOfColumn(column, names, options);
  return {
    time: place("time"),
    operation: place("operation"),
    key: place("key"),
    size: place("size"),
    client: place("client"),
  };
}

function fieldText(line: number, column: TraceColumn, value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === "string") return column === "key" ? value : value.trim();
  if (typeof value === "number") {
    if (column !== "key" || Number.isSafeInteger(value)) return String(value);
    throw new OperationTraceError(
      line,
      msg`key is ${value}, which may stand for several keys; write such numbers as text`,
    );
  }
  throw new OperationTraceError(line, msg`${column} is neither text nor a number`);
}
