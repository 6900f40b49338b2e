import { checkKeys } from "../../host/check-keys.ts";
import type { OperationStore } from "../history.ts";
import { assumedColumns } from "./assumed-columns.ts";
import { csvHeader, CsvEntries, commonName, type ColumnNames } from "./csv-entries.ts";
import { EntryCollector, type CollectedHistory, type ReadOptions } from "./entry-collector.ts";
import { parseEdn } from "./syntax/edn.ts";
import { EdnNames } from "./syntax/edn-names.ts";
import { ElementSplitter } from "./syntax/element-splitter.ts";
import { withoutVariants } from "./enum-variants.ts";
import { EtcdOperations } from "./etcd-operations.ts";
import { withExactIntegers } from "../text/exact-json.ts";
import { MAX_DEPTH } from "../text/nesting.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { detectFormat, LOG_SEARCH, logFormatOf, skipBlank, type HistoryFormat } from "./history-format.ts";
import { isLoggerLine, readLogLine, readLogMap } from "./jepsen-log.ts";
import { refuseCompletion } from "./left-out.ts";
import { readLogFields } from "./log-fields.ts";
import { LineSplitter } from "./syntax/line-splitter.ts";
import { linesWithin } from "./syntax/lines-within.ts";
import { InexactNumberError, requireExact, requireShallow } from "./syntax/plain-value.ts";
import { porcupineOperation, PorcupineEvents } from "./porcupine.ts";
import { MAX_PART_LENGTH, type TakePart, type TextParts } from "./syntax/text-parts.ts";
import { RecordLines } from "./syntax/record-lines.ts";
import { RecorderEvents } from "./recorder-events.ts";
import { requireDistinctKeys } from "./syntax/repeated-key.ts";
import { entryOfRow, isRow, rowSyntaxOf } from "./row-entry.ts";
import { SkippedLines } from "./skipped-lines.ts";
import { pythonLiteral } from "./syntax/python-literal.ts";
import { TimedOperations } from "./timed-operations.ts";
import { msg } from "../../host/text/translatable.ts";
import { COLUMNS, isMap, type Fields } from "./common-fields.ts";
import { historyWithin } from "./history-within.ts";

export type { ReadOptions };

/** In the option `columns`, this name means that the file has no such column. */
const NO_COLUMN = "none";

/** A record that a program prints with a field on each line has fewer lines than this. */
const RECORD_LINES = 50;

/** A history as read from a file. */
export interface ParsedHistory extends CollectedHistory {
  readonly format: HistoryFormat;
  /** What the columns of a table were taken for, if no line names them. */
  readonly assumedColumns: readonly string[] | undefined;
  /**
   * The first line and the number of completed operations in a Jepsen log that were not read, because they have another
   * form.
   */
  readonly leftOut: { readonly line: number; readonly count: number } | undefined;
}

/**
 * Reads a history from chunks of text, which may be split anywhere. The format is detected from the beginning of the
 * text. Only the operations are kept in memory.
 */
export class HistoryReader {
  private entries: EntryCollector;
  private readonly newEntries: () => EntryCollector;
  private format: HistoryFormat | undefined;
  private parts: TextParts | undefined;
  /** Text received before the format was detected. */
  private beginning = "";
  /** Why the text is no history, unless a later line shows that it is a log. */
  private postponed: HistoryFormatError | undefined;
  /** The number of lines before `beginning`, which held no operation. */
  private skippedLines = 0;
  /** Whether lines end with CR alone, as old Macintosh programs write them. */
  private endsWithReturns = false;
  private readonly events = new PorcupineEvents();
  private timedOperations = new TimedOperations();
  private readonly recorderEvents = new RecorderEvents();
  private readonly etcdOperations = new EtcdOperations();
  private readonly otherLines = new SkippedLines();
  private readonly names: EdnNames;
  private readonly columns: ColumnNames;
  /** The fields of the option `columns` that no entry has contained so far. */
  private readonly missing: Map<string, string>;
  private readonly hasColumns: boolean;
  private assumed: readonly string[] | undefined;
  /** Whether integers beyond 2^53 occur in JSON, which take longer to read. */
  private longIntegers = false;

  /** @param newStore creates the store for the operations. Default: plain objects */
  constructor(options: ReadOptions = {}, newStore?: () => OperationStore) {
    checkKeys("the reader of histories", options, { keyed: 0, takesPairs: 0, skip: 0, nilUnknown: 0, columns: 0 });
    checkKeys("columns", options.columns ?? {}, COLUMNS);
    this.newEntries = () => new EntryCollector(options, newStore);
    this.entries = this.newEntries();
    this.names = new EdnNames(options.keyed === true);
    this.columns = options.columns ?? {};
    this.missing = new Map(Object.entries(this.columns).filter(([, name]) => name !== NO_COLUMN));
    this.hasColumns = this.missing.size > 0;
  }

  /** The number of operations read so far. */
  get size(): number {
    return this.entries.size;
  }

  /** Adds a chunk of text. @throws HistoryFormatError if the text so far cannot be the start of a history */
  push(text: string): void {
    if (this.parts === undefined) {
      // A program that reads a file with Node's "utf8" keeps its byte order mark.
      this.beginning += this.beginning === "" ? text.replace(/^\ufeff/, "") : text;
      this.start(false);
    } else this.parts.push(this.endsWithReturns ? text.replaceAll("\r", "\n") : text);
  }

  /** Ends the text and returns the history. @throws HistoryFormatError if the text is not a complete history */
  end(): ParsedHistory {
    if (this.parts === undefined) this.start(true);
    this.parts?.end();
    if (this.postponed !== undefined) throw this.postponed;
    this.otherLines.end();
    const [missing] = this.missing.values();
    if (missing !== undefined) {
      throw new HistoryFormatError(1, msg`no operation has a field called ${missing}, which --columns names`);
    }
    for (const [operation, line] of this.etcdOperations.deletes()) this.entries.addWhole(operation, line);
    const { format = "json-lines" } = this;
    const leftOut = format === "jepsen-log" ? this.otherLines.leftOut : undefined;
    return { format, assumedColumns: this.assumed, leftOut, ...this.entries.result() };
  }

  /** Takes a part of JSON. @returns false if the text is not JSON */
  private takeJson(text: string, line: number): boolean {
    let data = this.parseJson(text);
    if (data === undefined) return false;
    // Fast path: each level takes two brackets, and most lines are too short for that.
    if (text.length > 2 * MAX_DEPTH) requireShallow(data, line);
    requireDistinctKeys(text, data, line);
    if (!this.longIntegers && historyWithin(data) !== undefined) {
      // The text holds many entries. Parse it exactly now, because a retry after an inexact number would add some
      // entries twice.
      this.longIntegers = true;
      data = this.parseJson(text);
    }
    try {
      this.take(data, line, text);
    } catch (error) {
      if (!(error instanceof InexactNumberError) || this.longIntegers) throw error;
      this.longIntegers = true;
      this.take(this.parseJson(text), line, text);
    }
    return true;
  }

  /** Returns undefined if the text is not JSON. */
  private parseJson(text: string): unknown {
    const data = wholeJson(this.longIntegers ? withExactIntegers(text) : text);
    restoreTime(data, text);
    return data;
  }

  private take(given: unknown, line: number, text: string): void {
    const data = isRow(given) ? entryOfRow(given, line) : given;
    const history = historyWithin(data);
    if (history === undefined) return this.takeEntry(data, line);
    const lines = linesWithin(text, line, history.length, this.format === "edn" ? "edn" : "json");
    for (const [at, entry] of history.entries()) this.takeEntry(entry, lines[at] ?? line);
  }

  private takeEntry(given: unknown, line: number): void {
    // The nemesis may write anything.
    if (isOfNemesis(given)) return this.entries.ignore();
    const parts = this.etcdOperations.operationsOf(given, line);
    if (parts !== undefined) {
      if (parts.length === 0) this.entries.ignore();
      for (const part of parts) this.entries.addWhole(part, line);
      return;
    }
    const named = isMap(given) && this.hasColumns ? this.renamed(given) : given;
    const recorded = porcupineOperation(named, line);
    const data = recorded === undefined ? withoutVariants(named) : undefined;
    const whole = recorded ?? this.timedOperations.operationOf(data, line);
    if (whole === undefined) {
      this.entries.add(this.events.entryOf(data, line) ?? this.recorderEvents.entryOf(data, line), line);
      return;
    }
    // Times in nanoseconds since 1970 have more digits than a number holds, and fast operations may differ only in
    // these.
    if (!this.longIntegers) for (const { timestamp } of whole as readonly Fields[]) requireExact(timestamp, line);
    this.entries.addWhole(whole, line);
  }

  private takeFields(text: string, line: number): void {
    const entries = readLogFields(text, line);
    if (entries.length === 0) refuseCompletion(text, line);
    for (const entry of entries) this.takeEntry(entry, line);
  }

  /** Gives the fields that have other names the usual ones. */
  private renamed(entry: Fields): Fields {
    const fields = Object.entries(entry).map(([name, value]) => [commonName(name, this.columns), value] as const);
    for (const [name] of fields) this.missing.delete(name);
    return Object.fromEntries(fields);
  }

  private start(whole: boolean): void {
    this.endsWithReturns ||= this.beginning.includes("\r") && !this.beginning.includes("\n");
    if (this.endsWithReturns) this.beginning = this.beginning.replaceAll("\r", "\n");
    this.format = this.postponed === undefined ? this.firstFormat(whole) : this.laterFormat(whole);
    if (this.format === undefined) {
      if (this.beginning.length <= MAX_PART_LENGTH) return;
      throw this.postponed ?? new HistoryFormatError(1, msg`the first ${MAX_PART_LENGTH} characters are blank`);
    }
    this.postponed = undefined;
    this.parts = this.partsOf(this.format);
    this.parts.push("\n".repeat(this.skippedLines) + this.beginning);
    this.beginning = "";
  }

  private firstFormat(whole: boolean): HistoryFormat | undefined {
    try {
      return detectFormat(this.beginning, whole, this.columns);
    } catch (error) {
      // A log may begin with any number of set-up lines, so keep searching unless the data is binary.
      const mayBeLog = !whole && this.beginning.length >= LOG_SEARCH && !this.beginning.includes("\0");
      if (!(error instanceof HistoryFormatError) || !mayBeLog) throw error;
      this.postponed = error;
      return undefined;
    }
  }

  /** Looks for the first operation of a log in the newest lines, and forgets the others. */
  private laterFormat(whole: boolean): HistoryFormat | undefined {
    const lines = this.beginning.split("\n");
    const format = logFormatOf(whole ? lines : lines.slice(0, -1));
    if (format !== undefined) return format;
    this.skippedLines += Math.max(0, lines.length - RECORD_LINES);
    this.beginning = lines.slice(-RECORD_LINES).join("\n");
    return undefined;
  }

  private takeLogLine(text: string, line: number): void {
    const data = readLogLine(text, line, this.names);
    if (!isMap(data)) return this.otherLines.addOther(text, line);
    this.otherLines.addOperation(data, text, line);
    // Pass no text to validate, because readLogLine has already checked the encoding of the part that it uses.
    this.take(data, line, "");
  }

  /**
   * Reads a log whose lines hold maps or name=value fields. The set-up lines of a Jepsen log can look the same. So
   * reading starts over at the first operation from Jepsen's logger, and errors are postponed while the text may still
   * be a Jepsen log.
   */
  private logOfMaps(take: TakePart): TextParts {
    const mayBeJepsen = this.beginning.includes("jepsen");
    return new RecordLines((text, line) => {
      if (this.format !== "jepsen-log" && isLoggerLine(text)) {
        this.format = "jepsen-log";
        this.entries = this.newEntries();
        this.timedOperations = new TimedOperations();
        this.postponed = undefined;
      }
      if (this.format === "jepsen-log") return this.takeLogLine(text, line);
      this.otherLines.count(text, line);
      try {
        if (this.postponed === undefined) take(text, line);
      } catch (error) {
        if (!(error instanceof HistoryFormatError) || !mayBeJepsen) throw error;
        this.postponed = error;
      }
    });
  }

  private partsOf(format: HistoryFormat): TextParts {
    const requireJson = (text: string, line: number): void => {
      if (!this.takeJson(text, line)) throw new HistoryFormatError(line, msg`not JSON: ${excerpt(text)}`);
    };
    // If a log writes its operations as maps, its lines with name=value fields are not read as operations.
    const hasMaps =
      format === "log-of-maps" && this.beginning.split("\n").some((line) => readLogMap(line) !== undefined);
    const mayBeListed = rowSyntaxOf(this.beginning.slice(skipBlank(this.beginning, 0)))?.isListed ?? true;
    switch (format) {
      case "jepsen-log":
        return new LineSplitter((text, line) => this.takeLogLine(text, line));
      case "log-of-maps":
        return this.logOfMaps((text, line) => {
          const map = readLogMap(text);
          if (map === undefined) return hasMaps ? refuseCompletion(text, line) : this.takeFields(text, line);
          if (map.syntax === "json") requireJson(map.text, line);
          else this.take(parseEdn(map.text, line, this.names), line, map.text);
        });
      case "csv":
        return this.tableOf(this.beginning.split("\n"));
      case "edn":
        return new ElementSplitter(
          "edn",
          (text, line) => {
            const data = parseEdn(text, line, this.names);
            if (data !== undefined) this.take(data, line, text);
          },
          { mayBeListed },
        );
      default:
        // To parse a line is much faster than to look for the end of its value.
        return new ElementSplitter("json", requireJson, {
          mayBeListed,
          takeLine: (text, line) => this.takeJson(text, line),
        });
    }
  }

  private tableOf(lines: readonly string[]): TextParts {
    const isNamed = lines.some((line) => csvHeader(line, this.columns) !== undefined);
    // The last line may be incomplete.
    const header = isNamed ? undefined : (assumedColumns(lines) ?? assumedColumns(lines.slice(0, -1)));
    this.assumed = header?.names;
    return new CsvEntries((entry, line) => this.takeEntry(entry, line), this.columns, header);
  }
}

/** Reads a history from a string. @throws HistoryFormatError if the text is not a history */
export function parseHistory(text: string, options: ReadOptions = {}): ParsedHistory {
  const reader = new HistoryReader(options);
  reader.push(text);
  return reader.end();
}

function isOfNemesis(data: unknown): boolean {
  return typeof data === "object" && data !== null && "process" in data && data.process === "nemesis";
}

/** Matches a time with so many digits that a number cannot hold all of them. */
const LONG_TIME = /"time"\s*:\s*(\d{16,})/;

/**
 * Replaces a `time` that JSON.parse has rounded with its exact digits. Unix times in nanoseconds are common, and
 * parsing all integers exactly would be much slower.
 */
function restoreTime(data: unknown, text: string): void {
  if (typeof data !== "object" || data === null || !("time" in data)) return;
  if (typeof data.time !== "number" || data.time <= Number.MAX_SAFE_INTEGER) return;
  const [, digits] = LONG_TIME.exec(text) ?? [];
  // A time that is written like 1.7e18 has lost no digits.
  if (digits === undefined) data.time = String(data.time);
  else if (Number(digits) === data.time) data.time = digits;
}

/** Returns undefined if the text is neither JSON nor what Python prints in its place. */
function wholeJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return pythonLiteral(text);
  }
}
