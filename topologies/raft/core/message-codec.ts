import { type Codec, CodecError } from "../../../host/codec.ts";
import { isNatural } from "../../serving/protocol.ts";
import { type Configuration, configurationFrom } from "./configuration.ts";
import { type Entry, kindNumber, kindOfNumber } from "./entry.ts";
import type { Message, MessageKind } from "./messages.ts";

/** Increase when the meaning of a message changes. */
export const MESSAGE_VERSION = 1;

/** The result of decoding a message. */
export type DecodedMessage =
  | { readonly ok: true; readonly message: Message }
  | { readonly ok: false; readonly problem: MessageProblem; readonly detail: string };

/** Why bytes cannot be decoded as a message for this node. */
export type MessageProblem =
  /** Not a message, or one with invalid fields. */
  | "malformed"
  /** Sent by a newer build. */
  | "newer-version"
  /** Of a known version, but of an unknown kind. */
  | "unknown-kind"
  | "other-cluster";

/** The number of fields that every message starts with. */
const HEAD = 6;

/** Message kinds by number. These numbers never change. */
const KINDS: readonly MessageKind[] = [
  "pre-vote-request",
  "pre-vote-response",
  "vote-request",
  "vote-response",
  "append-request",
  "append-response",
  "heartbeat",
  "heartbeat-response",
  "snapshot",
  "timeout-now",
  "read-request",
  "read-response",
];

/**
 * Encodes a message as a list: version, cluster, kind, sender, receiver, term, then the fields of its kind. Entries are
 * sent without an index, since their indexes are consecutive.
 */
export class MessageCodec {
  private readonly codec: Codec;
  private readonly cluster: string;

  /** @param cluster distinguishes this cluster's messages from those of others on the same network */
  constructor(codec: Codec, cluster: string) {
    this.codec = codec;
    this.cluster = cluster;
  }

  encode(message: Message): Uint8Array {
    const { kind, from, to, term } = message;
    const list: unknown[] = [MESSAGE_VERSION, this.cluster, KINDS.indexOf(kind), from, to, term];
    addFields(list, message);
    return this.codec.encode(list);
  }

  /**
   * Decodes a message. Never throws, whatever the bytes.
   *
   * @returns a message whose payloads are views of `bytes`, or the problem
   */
  decode(bytes: Uint8Array): DecodedMessage {
    let list: unknown;
    try {
      list = this.codec.decode(bytes);
    } catch (error) {
      if (error instanceof CodecError) return problem("malformed", error.message);
      throw error;
    }
    if (!Array.isArray(list)) return problem("malformed", "it is no list");
    // Access fields by index, here and in messageOf: destructuring costs as much as decoding, and messages are the most
    // frequent data.
    const fields = list as readonly unknown[];
    const version = fields[0];
    if (!isNatural(version)) return problem("malformed", "it has no version");
    if (version > MESSAGE_VERSION) return problem("newer-version", `version ${version}, this is ${MESSAGE_VERSION}`);
    const cluster = fields[1];
    if (typeof cluster !== "string") return problem("malformed", "it names no cluster");
    if (cluster !== this.cluster) return problem("other-cluster", `cluster '${cluster.slice(0, 40)}'`);
    const kindAt = fields[2];
    if (!isNatural(kindAt)) return problem("malformed", "it has no kind");
    const kind = KINDS[kindAt];
    if (kind === undefined) return problem("unknown-kind", `kind ${kindAt}`);
    const from = fields[3];
    const to = fields[4];
    const term = fields[5];
    if (typeof from !== "string" || typeof to !== "string" || !isNatural(term)) {
      return problem("malformed", `${kind}: sender, receiver or term are not there`);
    }
    const message = messageOf(kind, { from, to, term }, fields);
    return message === undefined ? problem("malformed", `${kind}: its fields are invalid`) : { ok: true, message };
  }
}

function problem(kind: MessageProblem, detail: string): DecodedMessage {
  return { ok: false, problem: kind, detail };
}

function addFields(list: unknown[], message: Message): void {
  switch (message.kind) {
    case "pre-vote-request":
      list.push(message.lastIndex, message.lastTerm);
      return;
    case "vote-request":
      list.push(message.lastIndex, message.lastTerm, message.transfer);
      return;
    case "pre-vote-response":
    case "vote-response":
      list.push(message.granted);
      return;
    case "append-request": {
      const { prevIndex, prevTerm, commit, entries } = message;
      const flat: unknown[] = [];
      for (const { term, kind, payload } of entries) flat.push(term, kindNumber(kind), payload);
      list.push(prevIndex, prevTerm, commit, flat);
      return;
    }
    case "append-response":
      list.push(message.accepted, message.index, message.hintIndex, message.hintTerm);
      return;
    case "heartbeat":
      list.push(message.commit, message.round);
      return;
    case "heartbeat-response":
      list.push(message.round);
      return;
    case "snapshot": {
      const { voters, learners, removed } = message.configuration;
      list.push(message.index, message.indexTerm, [voters, learners, removed]);
      return;
    }
    case "timeout-now":
      return;
    case "read-request":
      list.push(message.context);
      return;
    case "read-response":
      list.push(message.context, message.index);
      return;
  }
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly term: number;
}

/**
 * @param fields the whole list, head included
 * @returns undefined if the fields do not fit the kind
 */
// oxlint-disable-next-line complexity
function messageOf(kind: MessageKind, { from, to, term }: Envelope, fields: readonly unknown[]): Message | undefined {
  const a = fields[HEAD];
  const b = fields[HEAD + 1];
  const c = fields[HEAD + 2];
  const d = fields[HEAD + 3];
  switch (kind) {
    case "pre-vote-request":
      return isNatural(a) && isNatural(b) ? { kind, from, to, term, lastIndex: a, lastTerm: b } : undefined;
    case "vote-request":
      return isNatural(a) && isNatural(b) && typeof c === "boolean"
        ? { kind, from, to, term, lastIndex: a, lastTerm: b, transfer: c }
        : undefined;
    case "pre-vote-response":
    case "vote-response":
      return typeof a === "boolean" ? { kind, from, to, term, granted: a } : undefined;
    case "append-request": {
      if (!isNatural(a) || !isNatural(b) || !isNatural(c)) return undefined;
      const entries = entriesOf(d, a, b, term);
      return entries && { kind, from, to, term, prevIndex: a, prevTerm: b, entries, commit: c };
    }
    case "append-response":
      return typeof a === "boolean" && isNatural(b) && isNatural(c) && isNatural(d)
        ? { kind, from, to, term, accepted: a, index: b, hintIndex: c, hintTerm: d }
        : undefined;
    case "heartbeat":
      return isNatural(a) && isNatural(b) ? { kind, from, to, term, commit: a, round: b } : undefined;
    case "heartbeat-response":
      return isNatural(a) ? { kind, from, to, term, round: a } : undefined;
    case "snapshot": {
      const configuration: Configuration | undefined = configurationFrom(c);
      if (!isNatural(a) || !isNatural(b) || b > term || configuration === undefined) return undefined;
      return { kind, from, to, term, index: a, indexTerm: b, configuration };
    }
    case "timeout-now":
      return { kind, from, to, term };
    case "read-request":
      return isNatural(a) ? { kind, from, to, term, context: a } : undefined;
    case "read-response":
      return isNatural(a) && isNatural(b) ? { kind, from, to, term, context: a, index: b } : undefined;
  }
}

/**
 * Decodes entries. Their terms must not decrease, starting from the previous entry's term and ending at the leader's at
 * most: any other sequence would corrupt the log.
 */
function entriesOf(flat: unknown, prevIndex: number, prevTerm: number, leaderTerm: number): Entry[] | undefined {
  if (!Array.isArray(flat) || flat.length % 3 !== 0 || prevTerm > leaderTerm) return undefined;
  const fields = flat as readonly unknown[];
  const entries: Entry[] = [];
  let before = prevTerm;
  for (let at = 0; at < fields.length; at += 3) {
    const term = fields[at];
    const kind = kindOfNumber(fields[at + 1]);
    const payload = fields[at + 2];
    if (!isNatural(term) || term < before || term > leaderTerm) return undefined;
    if (kind === undefined || !(payload instanceof Uint8Array)) return undefined;
    entries.push({ index: prevIndex + entries.length + 1, term, kind, payload });
    before = term;
  }
  return entries;
}
