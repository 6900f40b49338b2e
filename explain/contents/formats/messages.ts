import { ByteReader } from "../../../engine/index.ts";
import { Codec } from "../../../host/codec.ts";
import { decodedValue, fieldsOf } from "../../../host/message-name.ts";
import { readPayload, readWholeFrame } from "../../../host/web-socket-frame.ts";
import type { ObservedMessage } from "../../../sim/data-observer.ts";
import { BLOCK_PORTS } from "../../../topologies/blocks/calls.ts";
import { MessageCodec } from "../../../topologies/raft/core/message-codec.ts";
import { decodeFrame } from "../../../topologies/raft/group/frames.ts";
import { WAL_PORT } from "../../../topologies/wal-stream/as-written/wal-sender.ts";
import { decodeMessage } from "../../../topologies/wal-stream/stream-protocol.ts";
import { attempt } from "./attempt.ts";
import { readBytes } from "./embedded.ts";
import { readChange, readChanges, readLogEntry, readRaftEntry } from "./entries.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

/**
 * Decodes a message, or returns its bytes. The frames of Raft and of WAL streaming have magic numbers and checksums, so
 * they are recognised in every design that uses them.
 */
export function readMessage(
  { port, bytes, request }: ObservedMessage,
  design: Pick<Topology, "decodeMessage"> = {},
): unknown {
  const own = readOwnFormat(design, bytes, port);
  if (own !== undefined) return own;
  const value = decodedValue(bytes);
  if (value === undefined) {
    const changes = port === WAL_PORT ? readChanges(bytes) : undefined;
    return changes ?? readRaftFrame(bytes) ?? readStreamFrame(bytes) ?? readWebSocketFrame(bytes) ?? bytes;
  }
  // The building blocks wrap what the user passes together with the call's name, which the trace record has already.
  const fields = fieldsOf(value);
  const isCall = request === undefined && BLOCK_PORTS.includes(port) && typeof fields["type"] === "string";
  return isCall ? (fields["request"] ?? null) : value;
}

/** A decoder also gets the messages of clients and damaged ones. Its error must not make a replay differ from its run. */
function readOwnFormat(design: Pick<Topology, "decodeMessage">, bytes: Uint8Array, port: number): unknown {
  try {
    return design.decodeMessage?.(bytes.slice(), port);
  } catch {
    return undefined;
  }
}

function readWebSocketFrame(bytes: Uint8Array): unknown {
  const frame = readWholeFrame(bytes);
  if (frame === undefined || frame.isCompressed) return undefined;
  const payload = readPayload(bytes, frame);
  // Other protocols have the same two bytes of head, such as MQTT's SUBSCRIBE. If the rest is plain and unreadable, the
  // head is all that speaks for a frame, and leaving it out would give the message a second size.
  const isPlain = payload.every((byte, at) => byte === bytes[frame.head + at]);
  return decodedValue(payload) ?? (isPlain && readBytes(payload, true) === undefined ? undefined : payload);
}

function readRaftFrame(bytes: Uint8Array): unknown {
  const parts = decodeFrame(bytes);
  if (typeof parts === "string") return undefined;
  const messages = parts.map((part) => readRaftMessage(part) ?? attempt(() => readGroupMessage(part)) ?? part);
  return messages.length === 1 ? messages[0] : messages;
}

/** Groups that share a connection put their number before each message. */
function readGroupMessage(bytes: Uint8Array): object | undefined {
  const reader = new ByteReader(bytes);
  const group = reader.varint();
  const message = readRaftMessage(bytes.subarray(reader.position));
  return message && { group, ...message };
}

function readRaftMessage(bytes: Uint8Array): object | undefined {
  const codec = new Codec();
  const list = decodedValue(bytes, codec);
  if (!Array.isArray(list)) return undefined;
  const decoded = new MessageCodec(codec, String(list[1])).decode(bytes);
  if (!decoded.ok) return undefined;
  const { from, to, ...message } = decoded.message;
  const entries = message.kind === "append-request" ? message.entries.map(readRaftEntry) : undefined;
  // The members come last, because a row shows only the beginning of a content, and its arrow names their machines.
  return { ...message, entries, from, to };
}

function readStreamFrame(bytes: Uint8Array): object | undefined {
  const message = attempt(() => decodeMessage(bytes))?.message;
  if (message === undefined) return undefined;
  if (message.kind === "entries") return { ...message, entries: message.entries.map(readLogEntry) };
  if (message.kind === "fetched") return { ...message, changes: message.changes.map(readChange) };
  return "history" in message ? { ...message, history: message.history.starts } : message;
}
