import { msg } from "../../host/text/translatable.ts";
import { cellValue } from "./syntax/cell-value.ts";
import { HistoryFormatError } from "./format-error.ts";
import { MAX_DEPTH, TOO_DEEP } from "../text/nesting.ts";
import { roleOf, type Fields } from "./common-fields.ts";

/** A record as a program prints it, with the place of its brackets in the line. */
interface PrintedRecord {
  readonly fields: Fields;
  readonly start: number;
  /** Undefined if the record is not closed. */
  readonly end: number | undefined;
}

/** Matches a bracket before the name of a field. */
const OPENING = /[{([]\s*(?=[A-Za-z_]\w*(?::|\s?=(?![=>])))/g;

/** Matches the name of a field, which = or a colon separates from its value. */
const NAME = /[\s,]*([A-Za-z_]\w*)(?::|\s?=(?![=>]))/y;

/** Matches the end of a record. */
const CLOSING = /[\s,]*[})\]]/y;

/** Matches the beginning of the next field after a comma. */
const NEXT = /,\s*(?:[A-Za-z_]\w*(?::|\s?=(?![=>]))|[})\]])/y;

/**
 * Matches the beginning of a record of Go, which has no commas, and no space after a colon unless the value is empty.
 */
const GO = /[A-Za-z_]\w*:(?! [^A-Za-z_}])(?! \w+[^\w:])(?![^\s{}[\]]*,\s*\w+:)/y;

/** Matches what ends a value of Go: the next field, or the end of the record. */
const GO_NEXT = /\s(?=[A-Za-z_]\w*:(?:\S|\s[A-Za-z_]\w*:))|\}/g;

/** Matches an address, which Go prints for a pointer instead of the value. */
const ADDRESS = /^0x[0-9a-f]{6,}$/;

/**
 * Finds records as programs print them: Go with %+v, Rust with {:?}, and Node, Java, Kotlin, C# and Python by default.
 *
 * @throws HistoryFormatError if a record has the address of a value in its place
 */
export function printedRecords(text: string, line: number): readonly PrintedRecord[] {
  const found: PrintedRecord[] = [];
  OPENING.lastIndex = 0;
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const record = recordAt(text, OPENING.lastIndex, line);
    if (record === undefined) continue;
    found.push({ ...record, start: match.index });
    if (record.end === undefined) break;
    OPENING.lastIndex = record.end;
  }
  return found;
}

/** Reads the fields of a record from its first name on. @returns undefined if it holds anything else */
function recordAt(text: string, from: number, line: number, depth = 0): Omit<PrintedRecord, "start"> | undefined {
  const isGo = matchAt(GO, text, from) !== null;
  const fields: Record<string, unknown> = {};
  for (let at = from; ;) {
    const closing = matchAt(CLOSING, text, at);
    if (closing !== null) return { fields, end: at + closing[0].length };
    const named = matchAt(NAME, text, at);
    if (named === null) return undefined;
    const [before, name = ""] = named;
    const end = isGo ? endOfGoValue(text, at + before.length) : endOfValue(text, at + before.length);
    const value = text.slice(at + before.length, end).trim();
    fields[name] = isGo ? goValue(name, value, line, depth) : valueOf(name, value, line, depth);
    if (end === text.length) return { fields, end: undefined };
    at = end;
  }
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** Returns the position of the comma or bracket that ends a value, or the length of the text if there is neither. */
function endOfValue(text: string, from: number): number {
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    const character = text.charAt(at);
    // Java prints strings without quotes, so an apostrophe inside a word must not open a string.
    if ((character === '"' || character === "'") && /[\s([{,:=]/.test(text.charAt(at - 1))) {
      at = endOfText(text, at) ?? at;
    } else if ("([{".includes(character)) depth++;
    else if (")]}".includes(character) && depth-- === 0) return at;
    else if (character === "," && depth === 0 && matchAt(NEXT, text, at) !== null) return at;
  }
  return text.length;
}

function endOfText(text: string, start: number): number | undefined {
  const quote = text.charAt(start);
  for (let at = start + 1; at < text.length; at++) {
    if (text[at] === "\\") at++;
    else if (text[at] === quote) return at;
  }
  return undefined;
}

function endOfGoValue(text: string, from: number): number {
  if (!/^(?:&|map)?[{[]/.test(text.slice(from, from + 5))) return matchAt(GO_NEXT, text, from)?.index ?? text.length;
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    if ("[{".includes(text.charAt(at))) depth++;
    else if ("]}".includes(text.charAt(at)) && --depth === 0) return at + 1;
  }
  return text.length;
}

/** Go prints texts without quotes, so an empty one is blank. */
function goValue(name: string, text: string, line: number, depth: number): unknown {
  if (ADDRESS.test(text)) {
    throw new HistoryFormatError(line, msg`${name} is the address ${text}: print what it points to, such as in JSON`);
  }
  return text === "" ? "" : (nestedIn(text, line, depth) ?? cellValue(text, line));
}

function valueOf(name: string, text: string, line: number, depth: number): unknown {
  // With %#v, Go prints small numbers in hexadecimal.
  if (/^0x[0-9a-f]{1,4}$/.test(text)) return Number(text);
  const [, variant, content] = /^([A-Z]\w*)\s?([({].*[)}])$/s.exec(text) ?? [];
  if (variant === undefined || roleOf(name) !== "function") return nestedIn(text, line, depth) ?? cellValue(text, line);
  // In Rust, the function may be a variant with its arguments.
  return { [variant]: nestedIn(text, line, depth) ?? cellValue(content ?? "", line) };
}

function nestedIn(text: string, line: number, depth: number): Fields | undefined {
  if (depth === MAX_DEPTH) throw new HistoryFormatError(line, TOO_DEEP);
  const [opening] = /^[&\w.]*\s?[{([]\s*(?=[A-Za-z_]\w*(?::|\s?=))/.exec(text) ?? [];
  const record = opening === undefined ? undefined : recordAt(text, opening.length, line, depth + 1);
  return record?.end === text.length ? record.fields : undefined;
}
