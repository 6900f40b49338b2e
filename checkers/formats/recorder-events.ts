import type { HistoryEntry } from "../history.ts";
import { reportedOutcome, withReplyAsStatus } from "./reported-outcome.ts";
import { isOperation, plainName, roleOf, fieldFor, withCommonFields, type Fields } from "./common-fields.ts";

type Type = HistoryEntry["type"];

/**
 * What recorders call the beginning of an operation and its end. Only "fail" says for certain that nothing happened.
 */
const TYPES: ReadonlyMap<unknown, Type> = new Map([
  ...typed(
    "invoke",
    "invoke invoked invocation call called start started begin request req send sent issued submit submitted",
  ),
  ...typed(
    "ok",
    "ok return returned ret end ended finish finished complete completed completion response resp reply done success",
  ),
  ...typed("fail", "fail"),
  ...typed("info", "info failed failure error timeout timedout unknown crash crashed aborted cancelled canceled"),
]);

function typed(type: Type, names: string): (readonly [string, Type])[] {
  return names.split(" ").map((name) => [name, type]);
}

const DEFAULT: ReadonlySet<unknown> = new Set<Type>(["invoke", "ok", "fail", "info"]);

/** Gives the events of other recorders the type and the function that Jepsen's entries have. */
export class RecorderEvents {
  /** The field that tells the type. The first invocation shows which one it is. */
  private field: string | undefined;
  /** The invocations that have not completed, by their ids and processes. */
  private readonly open = new Map<string, Fields>();

  /**
   * Returns the data itself if it needs no change.
   *
   * @throws HistoryFormatError if it is unclear how an operation ended
   */
  entryOf(data: unknown, line: number): unknown {
    if (typeof data !== "object" || data === null || Array.isArray(data)) return data;
    if ("type" in data && DEFAULT.has(data.type) && "f" in data && typeof data.f === "string") return data;
    const fields = withCommonFields(data);
    if (!isOperation(data) && (this.field === undefined || !(this.field in fields))) return data;
    this.field ??= DEFAULT.has(fields["type"]) ? "type" : invokingField(fields);
    // Transactions need no function, as in Elle's histories, and so no change.
    if (this.field === "type" && DEFAULT.has(fields["type"]) && fieldFor(fields, "function") === undefined) {
      return this.joined(fields);
    }
    const { [this.field ?? "type"]: word, ...others } = fields;
    const type = typeOf(word);
    if (type === undefined) return fields;
    const f = fieldFor(others, "function") ?? others["type"];
    // A word such as "return" does not imply success, so look for an error or a status. `success` and `ok` are ignored
    // here, because they may only say whether the condition of a compare-and-set held.
    const hasFailed =
      type === "ok" &&
      !DEFAULT.has(word) &&
      reportedOutcome({ ...withReplyAsStatus(others, f, line), success: undefined, ok: undefined }, line) === "info";
    return this.joined({ ...others, type: hasFailed ? "info" : type, ...(f === undefined ? {} : { f }) });
  }

  /** Copies to a completion the fields that only its invocation has. */
  private joined(entry: Fields): Fields {
    const names = [fieldFor(entry, "id"), fieldFor(entry, "process")].flatMap((value, at) =>
      typeof value === "number" || typeof value === "string" ? [`${at} ${value}`] : [],
    );
    if (entry["type"] === "invoke") {
      for (const name of names) this.open.set(name, entry);
      return entry;
    }
    const invocation = names.map((name) => this.open.get(name)).find((each) => each !== undefined);
    for (const name of names) this.open.delete(name);
    if (invocation === undefined || (entry["f"] ?? null) !== null) return entry;
    const { f } = invocation;
    const process = entry["process"] ?? fieldFor(invocation, "process");
    return f === undefined && process === entry["process"] ? entry : { ...entry, f, process };
  }
}

/** Returns whether an entry begins an operation, and does not describe a whole one. */
export function isInvocation(entry: object): boolean {
  return invokingField(entry as Fields) !== undefined;
}

function invokingField(fields: Fields): string | undefined {
  return ["type", ...Object.keys(fields)].find((name) => typeOf(fields[name]) === "invoke" && mayBeType(name, fields));
}

/** Returns whether a field may tell the type, and not the function or what the operation is about. */
function mayBeType(name: string, fields: Fields): boolean {
  const role = roleOf(name);
  if (role !== "function") return role === undefined || role === "status";
  return Object.keys(fields).some((other) => other !== name && (other === "type" || roleOf(other) === "function"));
}

/**
 * Returns the type of an operation if a message ends with a word for it. Others, such as INFO, may be the level of the
 * log.
 */
export function typeInMessage(message: string): "invoke" | "ok" | undefined {
  const [, word] = /([a-z]+)[\s:]*$/i.exec(message) ?? [];
  const type = typeOf(word);
  return type === "invoke" || type === "ok" ? type : undefined;
}

/** Returns whether a word tells of the beginning or the end of an operation; undefined if it does neither. */
export function typeOf(word: unknown): Type | undefined {
  // Python prints the constant of an enumeration as Type.INVOKE.
  return typeof word === "string" ? TYPES.get(plainName(word).replace(/^\w+\./, "")) : undefined;
}
