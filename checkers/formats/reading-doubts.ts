import { msg } from "../../host/text/translatable.ts";
import { HistoryFormatError } from "./format-error.ts";
import type { OperationRecord } from "./operation-record.ts";
import { isMap, isUnknownField, plainName, roleOf, fieldFor, type Fields } from "./common-fields.ts";
import { ASKING } from "./common-names.ts";

/** Matches texts that programs write for a missing value, or for success. */
const WORD = /^(?:|none|null|nil|<nil>|\(nil\)|undefined|nan|n\/a|not[ _]?found|ok|success|done)$/i;

/** Functions that need a value. */
const WRITING: ReadonlySet<string> = new Set(["write", "put", "append", "enqueue", "push"]);

/** The number of entries in which to look for fields with unknown names. */
const MAX_ENTRIES = 1_000;

/**
 * Detects read results that were probably recorded wrongly, such as the string "None" for a missing value. If such a
 * history fails its check, the recording is a likelier cause than the store.
 */
export class ReadingDoubts {
  /** For each string that may stand for a missing value: the line of the first read that returned it. */
  private readonly words = new Map<string, number>();
  private readonly written = new Set<unknown>();
  /** The line of the first read that returned a map with a field for the value. */
  private map: number | undefined;
  private wroteMap = false;
  private entries = 0;
  /** Whether a read returned anything in a known field. */
  private hasResults = false;
  /**
   * The fields with unknown names, each with the first read that has it, or undefined if other entries have it, too.
   */
  private readonly unknown = new Map<string, number | undefined>();

  /** @throws HistoryFormatError for a write without a value in a known field, if an unknown one may hold it */
  add(entry: Fields, { type, f, value }: OperationRecord, line: number): void {
    const isRead = ASKING.has(f);
    if (value === undefined && WRITING.has(f)) requireValue(entry, f, line);
    if (type === "ok" && isRead) this.addResult(f, value, line);
    else if (type === "invoke" && !isRead) {
      const left: unknown = f === "cas" && Array.isArray(value) ? value[1] : value;
      if (typeof left === "string" && WORD.test(left)) this.written.add(left);
      else if (isMap(left)) this.wroteMap = true;
    }
    if (this.hasResults || this.entries === MAX_ENTRIES) return;
    this.entries++;
    const isResult = isRead && type === "ok";
    for (const [name, content] of Object.entries(entry)) {
      if (isResult && roleOf(name) === "answer") this.hasResults = true;
      if ((content ?? null) === null || !isUnknownField(name)) continue;
      if (!isResult) this.unknown.set(name, undefined);
      else if (!this.unknown.has(name)) this.unknown.set(name, line);
    }
  }

  /** The first doubt, with what to change. */
  get first(): HistoryFormatError | undefined {
    for (const [word, line] of this.words) {
      if (this.written.has(word)) continue;
      return new HistoryFormatError(
        line,
        msg`the read returned the text ${JSON.stringify(word)}, which nobody wrote: write what it found, or null, or name the initial value with --init`,
      );
    }
    if (this.map !== undefined && !this.wroteMap) {
      return new HistoryFormatError(
        this.map,
        msg`the read returned a map, but no map was written: write only the value that it found`,
      );
    }
    if (this.hasResults) return undefined;
    for (const [name, line] of this.unknown) {
      if (line === undefined) continue;
      return new HistoryFormatError(
        line,
        msg`no read has a result in a known field: if ${name} holds it, add --columns result=${name}, and otherwise give reads a result of null`,
      );
    }
    return undefined;
  }

  private addResult(f: string, value: unknown, line: number): void {
    if ((value ?? null) === null) return;
    this.hasResults = true;
    // Generated ids are never written, so any string is a plausible result.
    if (f === "generate") return;
    if (typeof value === "string") {
      // Clients that use get return the empty text for a missing key.
      if (WORD.test(value) && !(value === "" && f === "get") && !this.words.has(value)) this.words.set(value, line);
    } else if (this.map === undefined && isMap(value) && fieldFor(value, "value") !== undefined) this.map = line;
  }
}

function requireValue(entry: Fields, f: string, line: number): void {
  const names = Object.keys(entry).filter((name) => (entry[name] ?? null) !== null);
  const name = names.find((each) => isUnknownField(plainName(each)));
  if (name === undefined) return;
  throw new HistoryFormatError(
    line,
    msg`${f} has no value in a known field: if ${name} holds it, add --columns value=${name}`,
  );
}
