import { assumedColumns } from "./assumed-columns.ts";
import { csvHeader, type ColumnNames } from "./csv-entries.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { isLoggerLine, isLogLine, readLogMap } from "./jepsen-log.ts";
import { readLogFields } from "./log-fields.ts";
import { pythonLiteral } from "./syntax/python-literal.ts";
import { RecordLines } from "./syntax/record-lines.ts";
import { rowSyntaxOf } from "./row-entry.ts";
import { msg } from "../../host/text/translatable.ts";
import { KNOWN_FUNCTIONS, commonFunction } from "./common-names.ts";

/** The file formats of histories. */
export type HistoryFormat = "json-lines" | "json-array" | "edn" | "jepsen-log" | "log-of-maps" | "csv";

/** The header of CSV may have a title or comments above it, but is among the first lines. */
const MAX_TITLE_LINES = 20;

/** Longer than the name of any field of an entry. */
const LONGEST_KEY = 100;

/** If this many characters contain no operation, the text can only be a log that begins with other lines. */
export const LOG_SEARCH = 1_048_576;

/**
 * Detects the format from the beginning of the text.
 *
 * @param whole true if `beginning` is the complete text
 * @param columns what columns of CSV are called that have other names than the usual ones
 * @returns undefined if more text is needed
 * @throws HistoryFormatError if the format is unknown
 */
export function detectFormat(beginning: string, whole: boolean, columns: ColumnNames = {}): HistoryFormat | undefined {
  const first = skipBlank(beginning, 0);
  const second = skipBlank(beginning, first + 1);
  const third = skipBlank(beginning, second + 1);
  if (third >= beginning.length && !whole) return undefined;
  const inner = beginning.charAt(second);
  const rows = rowSyntaxOf(beginning.slice(first));
  if (rows !== undefined) return rows.isEdn ? "edn" : rows.isListed ? "json-array" : "json-lines";
  switch (beginning.charAt(first)) {
    case "":
      // An empty file may be the result of a failed write, so it is an error. A history without operations is written
      // as [].
      throw new HistoryFormatError(1, msg`the file is empty`);
    case "{":
      if (isJsonMap(inner)) return hasTextKeys(beginning, second) ? "edn" : "json-lines";
      return inner === ":" || inner === "#" ? "edn" : detectLog(beginning, whole, columns);
    case "[":
      // Go and Node print the names of fields without quotes.
      if (inner === "{" && !/\w/.test(beginning.charAt(third))) {
        return isJsonMap(beginning.charAt(third)) && !hasTextKeys(beginning, third) ? "json-array" : "edn";
      }
      if (inner === "]" || inner === "") return "json-array";
      return inner === "#" ? "edn" : detectLog(beginning, whole, columns);
    case "(":
      return inner === "{" || inner === "#" || inner === ")" ? "edn" : detectLog(beginning, whole, columns);
    case "#":
      return /[a-z_:]/i.test(beginning.charAt(first + 1)) ? "edn" : detectLog(beginning, whole, columns);
    default:
      return detectLog(beginning, whole, columns);
  }
}

function isJsonMap(afterBrace: string): boolean {
  // Python prints texts in single quotes.
  return afterBrace === '"' || afterBrace === "'" || afterBrace === "}" || afterBrace === "";
}

/** Returns whether a map whose first key is a string is EDN. Unlike JSON, EDN has no colon after the key. */
function hasTextKeys(text: string, at: number): boolean {
  return /^"[^"\\]*"\s+[^\s:]/.test(text.slice(at, at + LONGEST_KEY));
}

/** Returns the position after whitespace and, as in EDN, commas and comments. */
export function skipBlank(text: string, from: number): number {
  let at = from;
  for (; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === ";") {
      const end = text.indexOf("\n", at);
      if (end === -1) return text.length;
      at = end;
    } else if (!/[\s,]/.test(character)) break;
  }
  return at;
}

/** Matches an operation of Porcupine as Go prints it with %v. */
const WITHOUT_NAMES = /\{\d+ \S.* \d+ \S.* \d+\}/;

/** Returns the format of a log by some of its lines; undefined if they hold no operation. */
export function logFormatOf(lines: readonly string[]): "jepsen-log" | "log-of-maps" | undefined {
  // A Jepsen log may begin with the test map, which lists future operations, and end with maps that repeat operations.
  // So prefer a line of Jepsen's logger, and fall back to the first line with any operation.
  const first =
    lines.find(isLoggerLine) ??
    joined(lines).find(
      ([line, at]) =>
        isLogLine(line) || /\}\s*$/.test(readLogMap(line)?.text ?? "") || readLogFields(line, at).length > 0,
    )?.[0];
  return first === undefined ? undefined : isLogLine(first) ? "jepsen-log" : "log-of-maps";
}

function detectLog(beginning: string, whole: boolean, columns: ColumnNames): HistoryFormat | undefined {
  const lines = beginning.split("\n");
  // The last line may be incomplete.
  const complete = lines.slice(0, whole ? lines.length : -1);
  const log = logFormatOf(complete);
  if (log !== undefined) return log;
  if (complete.slice(0, MAX_TITLE_LINES).some((line) => csvHeader(line, columns) !== undefined)) return "csv";
  if (!whole && beginning.length < LOG_SEARCH) return undefined;
  const start = lines.findIndex((line) => line.trim() !== "");
  if (beginsWithRow(beginning)) {
    throw new HistoryFormatError(
      start + 1,
      msg`the operations are lists, whose parts have no names: write each as a map with process, type, f and value`,
    );
  }
  if (assumedColumns(complete) !== undefined) return "csv";
  const unnamed = lines.findIndex((line) => WITHOUT_NAMES.test(line));
  if (unnamed !== -1) {
    throw new HistoryFormatError(unnamed + 1, msg`the fields have no names: print them with %+v, or as JSON`);
  }
  throw new HistoryFormatError(
    start + 1,
    msg`unknown format: ${excerpt(lines[start] ?? "")}; expected JSON, EDN, a Jepsen log, or CSV whose first line names the columns, such as process, type, f, key and value`,
  );
}

/** Joins the lines of records that extend over several. */
function joined(lines: readonly string[]): (readonly [text: string, line: number])[] {
  const parts: (readonly [string, number])[] = [];
  const records = new RecordLines((text, line) => parts.push([text, line]));
  records.push(lines.join("\n"));
  records.end();
  return parts;
}

/**
 * Returns whether text begins with an operation as a list, such as [0, "invoke", "read", null], or as a tuple, which
 * may be in another one.
 */
function beginsWithRow(text: string): boolean {
  const [, row = ""] = /^\s*(?:[[(]\s*)?(\[[^[\]{}]*\]|\([^(){}]*\))/.exec(text) ?? [];
  const parts = pythonLiteral(row);
  return (
    Array.isArray(parts) && parts.some((part) => typeof part === "string" && KNOWN_FUNCTIONS.has(commonFunction(part)))
  );
}
