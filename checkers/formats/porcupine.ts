import * as v from "valibot";
import { resultIn } from "./change-result.ts";
import { isAnswerTime } from "./entry-clock.ts";
import { excerpt, HistoryFormatError } from "./format-error.ts";
import { plainTime } from "./plain-time.ts";
import { plainValue } from "./syntax/plain-value.ts";
import { msg } from "../../host/text/translatable.ts";
import { isError, isMiss } from "./reported-outcome.ts";
import { isMap, fieldFor, withCommonFields } from "./common-fields.ts";
import { ASKING, KNOWN_FUNCTIONS, commonFunction } from "./common-names.ts";

/** A number, or the text of one that is too long. */
const NumberSchema = v.union([v.number(), v.string()]);

/**
 * Porcupine's Operation as Go's encoding/json writes it, with names in lower case. The model of the user's test defines
 * input and output. Without them, the record itself has their fields.
 */
const OperationSchema = v.object({
  input: v.optional(v.unknown()),
  call: NumberSchema,
  output: v.optional(v.unknown()),
  return: NumberSchema,
});

/** Porcupine's Event: a call with its input, or the return of the call with the same id, with its output. */
const EventSchema = v.object({
  ClientId: v.optional(v.number(), 0),
  Kind: v.boolean(),
  Value: v.optional(v.unknown()),
  Id: v.number(),
});

/** The functions by the numbers that Porcupine's examples give them, with and without a key. */
const KEYED = ["get", "put", "append"] as const;
const UNKEYED = ["read", "write", "cas"] as const;

const NAMES: ReadonlySet<string> = new Set([...KEYED, ...UNKEYED, "delete"]);

/** The fields in which people's tests name the function, besides Op. */
const NAMING_FIELDS = ["kind", "type", "operation"] as const;

/** An invocation and its completion, not yet validated. */
export type WholeOperation = readonly [invocation: object, completion: object];

/** What the input of a call asks for. */
interface Asked {
  readonly f: string;
  readonly key: unknown;
  readonly value: unknown;
}

/**
 * Converts a record of Porcupine, which holds both the call and the return of an operation.
 *
 * @returns undefined if the data is no such record
 * @throws HistoryFormatError if the input names no known operation
 */
export function porcupineOperation(data: unknown, line: number): WholeOperation | undefined {
  if (!has(data, "Call") && !has(data, "call")) return undefined;
  const record = withCommonFields(data as object);
  // Other recorders also have a field `call`, but they name the function in the record instead of in `input`.
  if (!isMap(record["input"]) && typeof fieldFor(record, "function") === "string") return undefined;
  const parsed = v.safeParse(OperationSchema, record, { abortEarly: true });
  const process = fieldFor(record, "process") ?? 0;
  if (!parsed.success || !v.is(NumberSchema, process)) {
    if (!has(record, "return")) return undefined;
    throw new HistoryFormatError(line, msg`Call and Return must be times, and ClientId a number or a name`);
  }
  const { input = record, output } = parsed.output;
  const [call = 0, end] = [parsed.output.call, parsed.output.return].map((time) => plainTime(time) as number | string);
  const asked = askedBy(input, line);
  const answered = isAnswerTime(end, call);
  return [
    { process, type: "invoke", ...asked, time: call },
    {
      process,
      ...answerTo(asked, input === record ? record : output, answered),
      time: answered ? end : call,
    },
  ];
}

/** Converts Porcupine's events, whose returns have only the output and the id of the call. */
export class PorcupineEvents {
  /** The calls that have not returned, by their ids. */
  private readonly calls = new Map<number, Asked & { readonly process: number }>();
  /** The processes of these calls. */
  private readonly busy = new Set<number>();

  /**
   * Returns an entry of the history, not yet validated, or undefined if the data is no event.
   *
   * Porcupine needs no ClientId. So a client may seem to have several calls at once, and each then gets a process of
   * its own.
   */
  entryOf(data: unknown, line: number): object | undefined {
    if (!has(data, "Kind")) return undefined;
    const parsed = v.safeParse(EventSchema, data, { abortEarly: true });
    if (!parsed.success) return undefined;
    const { ClientId: client, Kind: returned, Value: value, Id: id } = parsed.output;
    // Throw for an inexact number before any state changes, because the caller then parses and passes the event again.
    plainValue(value, line);
    if (!returned) {
      const asked = askedBy(value, line);
      let process = client;
      while (this.busy.has(process)) process++;
      this.busy.add(process);
      this.calls.set(id, { ...asked, process });
      return { process, type: "invoke", ...asked };
    }
    const call = this.calls.get(id);
    if (call === undefined) throw new HistoryFormatError(line, msg`no open call has the Id ${id}`);
    this.calls.delete(id);
    this.busy.delete(call.process);
    return { process: call.process, ...answerTo(call, value, true) };
  }
}

/**
 * Returns whether data is a map with a field. Most entries are not Porcupine's, and validating each would take long.
 */
function has(data: unknown, field: string): boolean {
  return typeof data === "object" && data !== null && field in data;
}

/** @throws HistoryFormatError if the input names no known operation */
function askedBy(input: unknown, line: number): Asked {
  const key = fieldOf(input, "key");
  const op =
    fieldOf(input, "op") ?? NAMING_FIELDS.map((name) => fieldOf(input, name)).find((each) => typeof each === "string");
  const f = functionOf(op, key !== undefined);
  if (f === undefined) {
    throw new HistoryFormatError(
      line,
      msg`the input is ${excerpt(JSON.stringify(input ?? null))}; expected Op (${[...NAMES].join(", ")}, or 0, 1, 2), Key and Value. Go leaves out fields whose names begin with a small letter`,
    );
  }
  if (ASKING.has(f) || !isMap(input)) return { f, key, value: null };
  const value = fieldFor(input, "value");
  if (f !== "cas") return { f, key, value: value ?? fieldOf(input, "arg1") };
  return { f, key, value: Array.isArray(value) ? value : [fieldFor(input, "from"), fieldFor(input, "to") ?? value] };
}

/** Returns how an operation ended. The output says so in Ok, Exists or Found, Unknown, and Err, if it has them. */
function answerTo({ f, key, value }: Asked, output: unknown, answered: boolean): object {
  const error = fieldOf(output, "err") ?? fieldOf(output, "error");
  const reads = ASKING.has(f);
  if (answered && reads && isMiss(error)) return { type: "ok", f, key, value: null };
  const type = !answered || isError(error) || fieldOf(output, "unknown") === true ? "info" : "ok";
  const swapped = typeof output === "boolean" ? output : isMap(output) ? fieldFor(output, "success") : undefined;
  if (f === "cas" && type === "ok" && swapped === false) return { type, f, key, value, success: false };
  if (!reads) {
    const result = resultIn({ output }, f);
    return { type, f, key, value, ...(result === undefined ? {} : { result }) };
  }
  const found = fieldOf(output, "exists") !== false && fieldOf(output, "found") !== false;
  const answer = isMap(output) ? fieldOf(output, "value") : output;
  return { type, f, key, value: found ? answer : null };
}

function functionOf(op: unknown, keyed: boolean): string | undefined {
  if (typeof op === "number") return (keyed ? KEYED : UNKEYED)[op];
  // In the register of Porcupine's documentation, true is a read.
  if (typeof op === "boolean") return (keyed ? KEYED : UNKEYED)[op ? 0 : 1];
  if (typeof op !== "string") return undefined;
  // In a store with keys, a set is a put.
  const name = op.toLowerCase() === "set" ? "put" : commonFunction(op);
  return KNOWN_FUNCTIONS.has(name) ? name : undefined;
}

/** Returns a field of an object, whatever the case of its name. */
function fieldOf(data: unknown, name: string): unknown {
  if (typeof data !== "object" || data === null) return undefined;
  return Object.entries(data).find(([each]) => each.toLowerCase() === name)?.[1] as unknown;
}
