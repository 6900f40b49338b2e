/**
 * Maelstrom's messages and its workloads lin-kv and txn-list-append, as doc/protocol.md and doc/workloads.md of
 * jepsen-io/maelstrom define them. The requests `delete` and `scan` are Faultline's own.
 */

import * as v from "valibot";
import { fieldsOf } from "../../../host/message-name.ts";
import type { ClientOperation, DataValue } from "../../../topologies/operations/operation.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed, uncertain } from "../../../topologies/operations/refusal.ts";
import { MalformedOutput } from "../malformed-output.ts";

export type Body = Readonly<Record<string, unknown>>;

export interface Message {
  readonly id?: unknown;
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export const SERVICES: readonly string[] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];
export const CLIENT_ID = /^c\d+$/;

const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

/**
 * The errors after which an operation has certainly not happened. Codes 10 and 11 have Faultline's names instead of
 * Maelstrom's, because judges and clients test for those names.
 */
const DEFINITE_ERRORS = new Map<unknown, string>([
  [1, "node-not-found"],
  [10, "unsupported"],
  [11, "unavailable"],
  [12, "malformed-request"],
  [14, "abort"],
  [KEY_DOES_NOT_EXIST, "key-does-not-exist"],
  [21, "key-already-exists"],
  [PRECONDITION_FAILED, "precondition-failed"],
  [30, "txn-conflict"],
]);

/** Shortens a program's text to one that can be printed within a line. */
export function excerpt(text: string, length = 200): string {
  const line = text
    .slice(0, length)
    .replaceAll(/\p{Cc}\[[\d;]*m/gu, "")
    .replaceAll(/\p{Cc}/gu, " ")
    .trim();
  return text.length > length ? `${line}…` : line;
}

/** @throws MalformedOutput if the line is no message */
export function parseMessage(line: string): Message {
  let fields: Body;
  try {
    fields = fieldsOf(JSON.parse(line));
  } catch {
    fields = {};
  }
  const { id, src, dest, body } = fields;
  if (typeof src === "string" && typeof dest === "string" && body !== undefined)
    return { id, src, dest, body: fieldsOf(body) };
  throw new MalformedOutput(
    `printed '${excerpt(line, 80)}', which is no message`,
    "print JSON with src, dest and body, and log to standard error",
  );
}

/** Numbers texts in the order of their first use. It begins with 1, because Go's JSON often leaves out a 0. */
class Numbering {
  private readonly numbers = new Map<string, number>();
  private readonly texts: string[] = [];

  encode(text: string): unknown {
    if (!this.numbers.has(text)) this.numbers.set(text, this.texts.push(text));
    return this.numbers.get(text);
  }

  decode(value: unknown): string | undefined {
    return typeof value === "number" ? this.texts[value - 1] : undefined;
  }
}

const UNCHANGED: Pick<Numbering, "encode" | "decode"> = {
  encode: (text) => text,
  decode: (value) => (typeof value === "string" ? value : undefined),
};

/** A list and a register may have the same name in a scenario, but a program may keep both in one table. */
const LIST_PREFIX = "list/";

/** Go encodes an empty slice as null, so both schemas take null for an empty list. */
const PAIRS = v.nullable(v.array(v.strictTuple([v.string(), v.unknown()])), []);
export const STEPS = v.array(
  v.union([
    v.strictTuple([v.literal("append"), v.unknown(), v.number()]),
    v.strictTuple([v.literal("r"), v.unknown(), v.nullable(v.array(v.number()), [])]),
  ]),
);

/** Translates the operations of one run into requests, and their replies back. */
export class LinKv {
  private readonly keys: typeof UNCHANGED;
  private readonly values: typeof UNCHANGED;

  /**
   * @param strings whether the program takes texts. Maelstrom sends small integers, so many programs take nothing else
   */
  constructor(strings: boolean) {
    this.keys = strings ? UNCHANGED : new Numbering();
    this.values = strings ? UNCHANGED : new Numbering();
  }

  /** Returns undefined for what the workload cannot express, such as a compare-and-set that expects no value. */
  encodeRequest(operation: ClientOperation): Body | undefined {
    const { keys, values } = this;
    const { op: type } = operation;
    switch (type) {
      case "read":
      case "delete":
        return { type, key: keys.encode(operation.key) };
      case "write":
        return { type, key: keys.encode(operation.key), value: values.encode(operation.value) };
      case "cas": {
        const { key, from, to } = operation;
        if (from === null) return undefined;
        return { type, key: keys.encode(key), from: values.encode(from), to: values.encode(to) };
      }
      case "scan":
        return { type, from: operation.from, limit: operation.limit };
      case "txn":
        return {
          type,
          txn: operation.steps.map(([f, key, element = null]) => [f, keys.encode(LIST_PREFIX + key), element]),
        };
      default:
        return undefined;
    }
  }

  /** @throws MalformedOutput if the reply has the wrong type or form */
  decodeReply(op: ClientOperation["op"], reply: Body): ClientReply {
    const { type, code = 0, text } = reply;
    if (type === `${op}_ok`) return { ok: true, value: this.decodeResult(op, reply), position: null };
    if (type !== "error") refuseReply(op, reply, `use the type ${op}_ok or error`);
    const message = typeof text === "string" ? excerpt(text) : "";
    if ((op === "read" || op === "delete") && code === KEY_DOES_NOT_EXIST)
      return { ok: true, value: null, position: null };
    if (op === "cas" && (code === KEY_DOES_NOT_EXIST || code === PRECONDITION_FAILED))
      return failed("mismatch", message);
    const definite = DEFINITE_ERRORS.get(code);
    if (definite !== undefined) return failed(definite, message);
    return uncertain(code === 0 ? "timeout" : `error-${Number(code)}`, message);
  }

  private decodeResult(op: ClientOperation["op"], reply: Body): DataValue {
    switch (op) {
      case "read": {
        const { value = null } = reply;
        return value === null ? null : this.decodeValue(value);
      }
      case "scan": {
        const pairs = v.safeParse(PAIRS, reply["pairs"]);
        if (!pairs.success) refuseReply(op, reply, "give it pairs: [[key, value], ...]");
        return pairs.output.map(([key, value]) => [key, this.decodeValue(value)]);
      }
      case "txn": {
        const steps = v.safeParse(STEPS, reply["txn"]);
        if (!steps.success) refuseReply(op, reply, 'repeat its txn, with the list of numbers in each step "r"');
        return steps.output.map(([f, key, value]) => [f, this.decodeListKey(key), value]);
      }
      default:
        return null;
    }
  }

  /** A value that nobody wrote is passed on, so that the checkers report it. */
  private decodeValue(value: unknown): string {
    return this.values.decode(value) ?? JSON.stringify(value);
  }

  private decodeListKey(key: unknown): string {
    const name = this.keys.decode(key) ?? "";
    return name.startsWith(LIST_PREFIX) ? name.slice(LIST_PREFIX.length) : JSON.stringify(key);
  }
}

function refuseReply(op: string, reply: Body, advice: string): never {
  throw new MalformedOutput(`answered a ${op} with ${excerpt(JSON.stringify(reply), 80)}`, advice, op);
}
