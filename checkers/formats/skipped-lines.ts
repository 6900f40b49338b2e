import { msg } from "../../host/text/translatable.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { readLogMap } from "./jepsen-log.ts";
import { completionIn, isOfClient, otherForm } from "./left-out.ts";
import { parseLeadingEdn } from "./syntax/edn.ts";
import { requireShallow } from "./syntax/plain-value.ts";
import { pythonLiteral } from "./syntax/python-literal.ts";
import { isMap, type Fields } from "./common-fields.ts";

/** Matches a line of Jepsen's logger of operations that begins with a process. */
const BEGINS_AS_OPERATION = /\bjepsen\.(?:util|print)(?:\s+-|:)?\s+\d+(?:\s*(?::|$|(?:invoke|ok|fail|info)\b)|\t)/;

/**
 * These match damaged operations: a type and a function without a process, or a process and a function without a valid
 * type.
 */
const REMAINS = [/(?:^|[\s\d]):(?:invoke|ok|fail)\s*:([\w/-]+)/, /(?:^|\s)\d+\t\S*\t:([\w/-]+)/];

/** Matches an operation that has lost the line break before it. */
const JOINED = /\d\s+:(?:invoke|ok|fail)\s+:([\w/-]+)/;

/** Matches a line with which Jepsen's analysis begins. It repeats operations. */
const ANALYSIS = /\bAnaly[sz]|:valid\?/;

/**
 * Notices operations among the lines of a Jepsen log that are skipped. Clients often log the map of the operation that
 * they are working on, so a map is harmless if the previous or the next operation of its process says the same.
 */
export class SkippedLines {
  /**
   * The first line and the number of completions that may or may not belong to the history, such as those before it.
   */
  leftOut: { readonly line: number; readonly count: number } | undefined;
  private isInAnalysis = false;
  private readonly latest = new Map<unknown, Fields>();
  /** For each process, a map that its next operation must repeat. */
  private readonly awaited = new Map<unknown, { readonly map: Fields; readonly error: HistoryFormatError }>();

  /** Adds an operation that was read. @throws HistoryFormatError if it shows that another one was skipped */
  addOperation(operation: Fields, text: string, line: number): void {
    const { process, error } = operation;
    // Only the value of a client has been parsed; the remainder of a line may be any text.
    const remainder = process === "nemesis" ? text : typeof error === "string" ? error : "";
    if (namesFunction(JOINED, remainder)) throw garbled(text, line);
    const awaited = this.awaited.get(process);
    if (awaited !== undefined && !isSameStep(awaited.map, operation)) throw awaited.error;
    this.awaited.delete(process);
    this.latest.set(process, operation);
    this.isInAnalysis = false;
  }

  /** Adds a line that was not read. @throws HistoryFormatError if it is what remains of an operation */
  addOther(text: string, line: number): void {
    const [beforeMap = ""] = text.trimEnd().split("{", 1);
    if (BEGINS_AS_OPERATION.test(text.trimEnd()) || REMAINS.some((pattern) => namesFunction(pattern, beforeMap))) {
      throw garbled(text, line);
    }
    // Ignore the test map, which precedes the operations and lists future ones, and the indented analysis, which
    // repeats operations.
    const map = this.latest.size === 0 || /^\s/.test(text) ? undefined : mapIn(text, line);
    const { process, type, f, value } = map ?? {};
    if (map === undefined || typeof process !== "number" || typeof f !== "string" || !isOfClient(f)) {
      return this.count(text, line);
    }
    // Without its completion, an operation counts as info anyway.
    if (type !== "invoke" && type !== "ok" && type !== "fail") return;
    const latest = this.latest.get(process) ?? {};
    if (isSameStep(map, latest) && JSON.stringify(value ?? null) === JSON.stringify(latest["value"] ?? null)) return;
    const awaited = this.awaited.get(process);
    if (awaited === undefined) this.awaited.set(process, { map, error: otherForm(f, line) });
    else if (!isSameStep(awaited.map, map)) throw awaited.error;
  }

  /** Counts a line that is not read if it tells of a completion. */
  count(text: string, line: number): void {
    this.isInAnalysis ||= this.latest.size > 0 && ANALYSIS.test(text);
    if (this.isInAnalysis || completionIn(text) === undefined) return;
    this.leftOut = { line: this.leftOut?.line ?? line, count: (this.leftOut?.count ?? 0) + 1 };
  }

  /** @throws HistoryFormatError if an operation was written only as a map */
  end(): void {
    const [first] = this.awaited.values();
    if (first !== undefined) throw first.error;
  }
}

function isSameStep(one: Fields, other: Fields): boolean {
  return one["type"] === other["type"] && one["f"] === other["f"];
}

function namesFunction(pattern: RegExp, text: string): boolean {
  const [, f] = pattern.exec(text) ?? [];
  return f !== undefined && isOfClient(f);
}

function garbled(text: string, line: number): HistoryFormatError {
  const message = text.replace(/^.*?\bjepsen\.\w+(?:\s+-|:)?\s/, "");
  return new HistoryFormatError(
    line,
    msg`this operation is garbled: ${excerpt(message)}; repair the line, or remove it`,
  );
}

/** Returns the outermost map of a line, if it is complete and may be an operation. */
function mapIn(text: string, line: number): Fields | undefined {
  const found = readLogMap(text);
  if (found === undefined) return undefined;
  try {
    const data = found.syntax === "json" ? pythonLiteral(found.text) : parseLeadingEdn(found.text, line).value;
    requireShallow(data, line);
    return isMap(data) ? data : undefined;
  } catch (error) {
    if (error instanceof HistoryFormatError) return undefined;
    throw error;
  }
}
