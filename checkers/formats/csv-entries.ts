import { CsvError, csvFields, CsvRecords, isSpaced, type CsvRecord } from "../text/csv-records.ts";
import { endsInsideField } from "../text/cut-off.ts";
import { msg } from "../../host/text/translatable.ts";
import { cellValue } from "./syntax/cell-value.ts";
import { HistoryFormatError } from "./format-error.ts";
import { GroupedDigits } from "./grouped-digits.ts";
import { isOfClient } from "./left-out.ts";
import { LineSplitter } from "./syntax/line-splitter.ts";
import type { TextParts } from "./syntax/text-parts.ts";
import { listTimeFields } from "./timed-operations.ts";
import { untimedEntry } from "./untimed-entry.ts";
import { entryRoleOf, plainName, roleOf, type Fields } from "./common-fields.ts";

export const SEPARATORS = [",", ";", "\t", "|"] as const;

/** Maps standard field names to the names that a file uses instead, such as {key: "cell"}. */
export type ColumnNames = Readonly<Record<string, string>>;

/** Returns the common name of a field. */
export function commonName(name: string, columns: ColumnNames): string {
  const plain = plainName(name);
  return Object.entries(columns).find(([, given]) => plainName(given) === plain)?.[0] ?? name;
}

/** What is known of the columns. */
export interface Header {
  readonly separator: string;
  readonly names: readonly string[];
  /** Whether a space follows each separator. It does not belong to the field. */
  readonly spaced: boolean;
}

/**
 * Matches a line between the header and the rows, as databases and Markdown write it. Their fields are padded with
 * spaces.
 */
const RULE = /^[|+:\s-]*--[|+:\s-]*$/;

/** Matches what psql writes below a table. */
const COUNT = /^\(\d+ rows?\)$/;

/** The number of rows whose last field is kept, to detect whether the file was truncated inside its last line. */
const LAST_FIELDS = 1_000;

/** Returns the columns that a line names; undefined if they cannot be those of operations. */
export function csvHeader(line: string, columns: ColumnNames = {}): Header | undefined {
  for (const separator of SEPARATORS) {
    if (!line.includes(separator)) continue;
    const header = line.replace(/^#/, "").trimEnd();
    const fields = csvFields(header, separator);
    if (typeof fields === "string") continue;
    const names = fields.map((name) => commonName(name.trim(), columns));
    const roles = names.map(entryRoleOf);
    const known = roles.filter((role) => role !== undefined).length;
    if ((!roles.includes("type") && !roles.includes("function")) || known < 2) continue;
    return { separator, names, spaced: isSpaced(header, separator) };
  }
  return undefined;
}

/** Reads comma-separated values as entries, whose fields have the names of the columns. */
export class CsvEntries implements TextParts {
  private readonly take: (entry: Fields, line: number) => void;
  private readonly lines = new LineSplitter((text, line) => this.addLine(text, line));
  private header: Header | undefined;
  private records = new CsvRecords(",");
  /** Whether fields are padded with spaces. */
  private padded = false;
  /** Whether a record had a field for every column. */
  private complete = false;
  private ending = false;
  private readonly titles: (readonly [text: string, line: number])[] = [];
  private readonly lastFields: string[] = [];
  private readonly times = new GroupedDigits();
  private readonly indexes = new GroupedDigits();
  /** For each column that gives the order of operations: the numbers with which its own are compared. */
  private orders: readonly (GroupedDigits | undefined)[] = [];

  private readonly columns: ColumnNames;

  /** @param header the columns, if no line names them */
  constructor(take: (entry: Fields, line: number) => void, columns: ColumnNames, header?: Header) {
    this.take = take;
    this.columns = columns;
    if (header !== undefined) this.begin(header);
  }

  push(text: string): void {
    withLine(() => this.lines.push(text));
  }

  end(): void {
    this.ending = true;
    withLine(() => {
      this.lines.end();
      this.records.end();
    });
    const ambiguity = this.times.error ?? this.indexes.error;
    if (ambiguity !== undefined) throw ambiguity;
  }

  private begin(header: Header): void {
    this.header = header;
    const times = listTimeFields(header.names);
    this.orders = header.names.map((name) =>
      plainName(name) === "index" ? this.indexes : times.includes(name) ? this.times : undefined,
    );
    this.records = new CsvRecords(header.separator, header.spaced);
  }

  private addLine(text: string, line: number): void {
    if (this.header === undefined) {
      // A title or comments may precede the header.
      const header = csvHeader(text, this.columns);
      if (header === undefined) return void this.titles.push([text, line]);
      requireDistinct(header, line);
      for (const [title, at] of this.titles) refuseRow(title, at, header);
      this.begin(header);
      return;
    }
    if (!this.records.isOpen && (RULE.test(text) || (this.padded && COUNT.test(text.trim())))) {
      this.padded = true;
      return;
    }
    const record = this.records.add(text, line);
    if (record !== undefined) this.addRecord(record, this.header);
  }

  private addRecord({ fields: given, line }: CsvRecord, { names, separator }: Header): void {
    const fields = this.padded ? given.map((field) => field.trim()) : given;
    // Spreadsheets write empty rows as bare separators, and each of several joined files has its own header.
    if (
      fields.every((field) => field.trim() === "") ||
      fields.every((field, at) => commonName(field.trim(), this.columns) === names[at])
    )
      return;
    this.requireWhole(fields, names.length, line);
    const entry: Record<string, unknown> = {};
    for (const [at, text] of fields.entries()) {
      const name = names[at] ?? "";
      this.orders[at]?.add(name, text, line);
      // Set a blank cell to undefined instead of omitting the field. Otherwise another column could be taken for the
      // value.
      if (name !== "")
        entry[name] = columnValue(name, separator === ";" ? text.replace(/^(-?\d+),(\d+)$/, "$1.$2") : text, line);
    }
    try {
      this.take(untimedEntry(entry, line), line);
    } catch (error) {
      // A misread time can make an operation end before its start.
      throw error instanceof HistoryFormatError && this.times.error?.line === line ? this.times.error : error;
    }
  }

  /** @throws HistoryFormatError if a record has too many fields, a part of a list in one of them, or was cut off */
  private requireWhole(fields: readonly string[], columns: number, line: number): void {
    if (fields.length > columns) {
      throw new HistoryFormatError(
        line,
        msg`there are ${fields.length} fields, but ${columns} columns; is a separator not in quotes?`,
      );
    }
    const part = fields.findIndex((field) => /^[[({]/.test(field) && !/[\])}]\s*$/.test(field));
    if (part !== -1 && fields.slice(part).some((field) => /^[^[({]*[\])}]\s*$/.test(field))) {
      throw new HistoryFormatError(line, msg`a list that contains the separator must be in quotes`);
    }
    const last = fields.at(-1) ?? "";
    if (fields.length === columns) this.complete = true;
    else if (this.complete && this.ending) {
      throw new HistoryFormatError(line, msg`the last line has fewer fields than others: remove it if it was cut off`);
    }
    if (this.ending && endsInsideField([...this.lastFields, last].map((field) => `\t${field}`).join("\n"), "\t")) {
      throw new HistoryFormatError(
        line,
        msg`the last line seems to be cut off: remove it, or add a line break if it is whole`,
      );
    }
    if (this.lastFields.length < LAST_FIELDS && fields.length === columns) this.lastFields.push(last);
  }
}

/** Runs a function that reads CSV. @throws HistoryFormatError if it is invalid */
function withLine(read: () => void): void {
  try {
    read();
  } catch (error) {
    throw error instanceof CsvError ? new HistoryFormatError(error.line, error.said) : error;
  }
}

/** @throws HistoryFormatError if a line above the header is an operation, as when a table was sorted with its header */
function refuseRow(title: string, line: number, { names, separator }: Header): void {
  const fields = csvFields(title, separator);
  if (typeof fields === "string" || fields.length !== names.length || title.startsWith("#")) return;
  if (!fields.some((field, at) => entryRoleOf(names[at] ?? "") !== undefined && isOfClient(field))) return;
  throw new HistoryFormatError(line, msg`this operation stands above the names of the columns: move them to the top`);
}

/** @throws HistoryFormatError if two columns have the same name, because only one of them would count */
function requireDistinct({ names }: Header, line: number): void {
  const plain = names.map(plainName);
  const twice = names.find((name, at) => entryRoleOf(name) !== undefined && plain.indexOf(plainName(name)) < at);
  if (twice === undefined) return;
  throw new HistoryFormatError(line, msg`two columns are called ${twice}: give one of them another name`);
}

/** Returns the value of a field. Keys stay as they are written, so that different ones never become one. */
function columnValue(name: string, text: string, line: number): unknown {
  const value = cellValue(text, line);
  if (typeof value === "string") return roleOf(name) === "value" ? value : value.trim();
  // In a column such as lock, true and false are no keys.
  if (typeof value === "boolean") return plainName(name) === "key" ? text.trim() : value;
  return typeof value === "number" && roleOf(name) === "key" ? text.trim() : value;
}
