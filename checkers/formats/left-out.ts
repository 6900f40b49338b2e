import { msg } from "../../host/text/translatable.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import type { OperationRecord } from "./operation-record.ts";
import { fieldFor, isMap, type Fields } from "./common-fields.ts";
import { ASKING, KNOWN_FUNCTIONS, commonFunction } from "./common-names.ts";

/** Returns whether any model knows a function, which may have a namespace. */
export function isOfClient(name: string): boolean {
  const f = commonFunction(name.slice(name.lastIndexOf("/") + 1));
  return KNOWN_FUNCTIONS.has(f) || ASKING.has(f) || f === "send" || f === "scan" || f === "deposit";
}

/** Returns the error for an operation that is written unlike the others. */
export function otherForm(f: string, line: number): HistoryFormatError {
  return new HistoryFormatError(
    line,
    msg`this ${excerpt(f)} has another form than the other operations, so it was left out: write it like them, or remove it`,
  );
}

/** These match the function, the client and the end of an operation, in a map or in fields. */
const FUNCTION = /\b(?:f|op|operation|function|method|command|action)["']?(?:\s?[:=]\s?["']?| :)([\w/-]{1,40})/i;
const CLIENT = /\b(?:client|process|worker|thread|session)\w{0,3}["']?(?:\s?[:=]| \d)/i;
const ENDED = /\b(?:type|event|phase|kind)["']?(?:\s?[:=]\s?["']?| :)(?:ok|ret|end|finish|complet|resp|reply|done)/i;

/**
 * If a log line in any format reports the completion of a client's operation, returns the function of that operation.
 */
export function completionIn(text: string): string | undefined {
  const [, bare] = /(?:^|\s)\d{1,15}\s+:ok\s+:(\S+)/.exec(text) ?? [];
  const f = bare ?? (ENDED.test(text) && CLIENT.test(text) ? FUNCTION.exec(text)?.[1] : undefined);
  return f !== undefined && isOfClient(f) ? f : undefined;
}

/**
 * @throws HistoryFormatError if a line of a log, which is about to be skipped, tells that a client's operation ended
 */
export function refuseCompletion(text: string, line: number): void {
  const f = completionIn(text);
  if (f !== undefined) throw otherForm(f, line);
}

/** Detects ignored entries that look like operations of clients. Ignoring them could change the verdict. */
export class LeftOut {
  /** The error for an ignored operation that completed as ok. Such an operation can change any verdict. */
  error: HistoryFormatError | undefined;
  /**
   * The error for an ignored write that may have taken effect. Such a write matters only if the check finds a
   * violation.
   */
  doubt: HistoryFormatError | undefined;

  /** Adds an entry whose process is named in another way than the clients. */
  addRecord({ process, type, f }: OperationRecord, line: number): void {
    const kind = type === "ok" ? "error" : type === "fail" || ASKING.has(f) ? undefined : "doubt";
    if (kind === undefined || this[kind] !== undefined || !isOfClient(f)) return;
    this[kind] = new HistoryFormatError(
      line,
      typeof process === "string"
        ? msg`process ${process} has a name, and others have numbers, so its operations were left out: give it a number`
        : msg`this ${f} names no process, unlike other operations, so it was left out: give it one, or remove it`,
    );
  }

  /** Adds a map that lacks the fields of an operation. */
  addOther(entry: Fields, line: number): void {
    const inside = Object.values(entry).filter((value) => isMap(value) && value["type"] === "ok") as Fields[];
    for (const fields of [entry, ...inside]) {
      const f = fieldFor(fields, "function");
      if (typeof f === "string" && isOfClient(f) && fieldFor(fields, "process") !== undefined) {
        this.error ??= otherForm(f, line);
      }
    }
  }

  /** Adds what was noticed about other entries. */
  addAll({ error, doubt }: LeftOut): void {
    this.error ??= error;
    this.doubt ??= doubt;
  }
}
