import { msg } from "../../host/text/translatable.ts";
import { cellValue } from "./syntax/cell-value.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { printedRecords } from "./printed-records.ts";
import { typeInMessage, typeOf } from "./recorder-events.ts";
import { untimedEntry } from "./untimed-entry.ts";
import { entryRoleOf, plainName, fieldFor, roleOf, type Fields } from "./common-fields.ts";
import { KNOWN_FUNCTIONS, commonFunction } from "./common-names.ts";

/** Matches a field as logs write it: name=value or name:value. A value with spaces is in quotes or brackets. */
const FIELD =
  /(?<![\w/])([a-z][\w.-]*)(?:=|:(?=[^\s:/]))("[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*'|\w*(?:\[(?:[^[\]]|\[[^[\]]*\])*\]|\((?:[^()]|\([^()]*\))*\))|\{[^{}]*\}|[^\s,;\])}]*)/gi;

/**
 * Returns the operations that a line of a log describes, with fields such as op=read, or in records as programs print
 * them.
 *
 * @throws HistoryFormatError if a record of an operation is not closed
 */
export function readLogFields(line: string, number: number): readonly Fields[] {
  if (!/\w(?:\s?=|:)/.test(line)) return [];
  const records = printedRecords(line, number).filter(({ fields }) => describes(fields));
  const [first] = records;
  if (first === undefined) {
    const fields = fieldsIn(line, number);
    if (!describes(fields)) return [];
    requireDistinctFields(line, number);
    return [untimedEntry(fields, number)];
  }
  if (records.some(({ end }) => end === undefined)) {
    throw new HistoryFormatError(
      number,
      msg`the file ends inside this value: ${excerpt(line.slice(first.start))}; if the recording was cut off, remove it`,
    );
  }
  // Fields outside of the record may tell more, such as whether the operation begins or ends.
  const others = records.length === 1 ? fieldsIn(line.slice(0, first.start) + line.slice(first.end), number) : {};
  return records.map(({ fields }) => untimedEntry({ ...others, ...fields }, number));
}

/**
 * Rejects a line that gives a process, value or result field two different values, as when two lines have run together.
 * The last value would hide the first. Other fields may repeat, because a logger may add its own time.
 */
function requireDistinctFields(text: string, number: number): void {
  const values = new Map<string, string>();
  for (const [, name = "", value = ""] of text.matchAll(FIELD)) {
    const role = roleOf(name);
    if (role !== "process" && role !== "value" && role !== "answer") continue;
    if ((values.get(name) ?? value) !== value) {
      throw new HistoryFormatError(number, msg`a map contains the key ${name} twice`);
    }
    values.set(name, value);
  }
}

function fieldsIn(text: string, number: number): Fields {
  const found = [...text.matchAll(FIELD)];
  const fields = found.map(([, name = "", value = ""]) => [name, cellValue(value, number)] as const);
  // The message may be all that tells an invocation from a completion.
  const first = found.find(([, name = ""]) => entryRoleOf(name) !== undefined);
  const type = typeInMessage(text.slice(0, first?.index));
  return { ...(type === undefined ? {} : { type }), ...Object.fromEntries(fields) };
}

/**
 * Returns whether fields describe an operation, or one of Porcupine's records, rather than anything else that a log may
 * tell.
 */
function describes(fields: Fields): boolean {
  const names = Object.keys(fields);
  const roles = new Set(names.map(entryRoleOf));
  roles.delete(undefined);
  if (roles.size < 2) return false;
  const isNamed =
    roles.has("function") || roles.has("type") || names.some((name) => /^(?:call|kind)$/.test(plainName(name)));
  // A line without a client needs a known function or type, so that a line such as op=flush is skipped.
  return isNamed && (roles.has("process") || hasKnownWord(fields));
}

function hasKnownWord(fields: Fields): boolean {
  const f = fieldFor(fields, "function");
  const words = Object.keys(fields).flatMap((name) => (entryRoleOf(name) === "type" ? [fields[name]] : []));
  return (
    [f, ...words].some((word) => typeof word === "string" && KNOWN_FUNCTIONS.has(commonFunction(word))) ||
    words.some((word) => typeOf(word) !== undefined)
  );
}
