import { ByteReader, MalformedBytesError } from "../../engine/index.ts";
import type { LogEntry, Position } from "../replication/position.ts";
import type { StoredChange } from "../replication/stored-changes.ts";
import { encodeUtf8, decodeUtf8 } from "../../host/utf8.ts";
import { EpochHistory } from "./epoch-history.ts";
import { decodeFrame, FrameError, type FrameWriter } from "./frames.ts";

/** The port on which a primary streams to its replicas. */
export const STREAM_PORT = 7100;

/** A replica's introduction, sent after connecting and again when its data or the end of its log has been replaced. */
export interface Hello {
  readonly kind: "hello";
  readonly node: string;
  /** The earliest epoch that the replica will follow. */
  readonly promised: number;
  readonly history: EpochHistory;
  /** The LSN of its last entry. All entries up to it are durable. */
  readonly last: number;
  /** The position from which its data is consistent, or 0/0 if it already is. */
  readonly wholeFrom: Position;
  /** Whether the replica needs a full copy because it has no usable data. */
  readonly empty: boolean;
}

/** The progress of a replica. Each number is an LSN. */
export interface Acknowledgement {
  readonly kind: "ack";
  readonly received: number;
  readonly flushed: number;
  readonly applied: number;
  /** Whether its data is consistent. */
  readonly consistent: boolean;
  /** The replica's clock in nanoseconds, which the primary sends back. */
  readonly clock: number;
  /** Whether the clock should be sent back at once. */
  readonly ping: boolean;
}

/** What a replica sends before its stream begins, to show that it is still there. Its next hello says what it has. */
export const HEARTBEAT: Acknowledgement = {
  kind: "ack",
  received: 0,
  flushed: 0,
  applied: 0,
  consistent: false,
  clock: 0,
  ping: false,
};

/** Whether a message says nothing but that its sender is still there. */
export function isHeartbeat(message: StreamMessage): boolean {
  return message.kind === "ack" && message.received === 0 && !message.consistent && !message.ping;
}

/** Asks for the values of keys, to undo changes of a diverged log. */
export interface Fetch {
  readonly kind: "fetch";
  readonly keys: readonly Uint8Array[];
}

/** Accepts a replica whose log matches. Entries after its last one follow. */
export interface Welcome {
  readonly kind: "welcome";
  readonly epoch: number;
  readonly history: EpochHistory;
}

/** Tells a replica that its log diverges after `ancestor`, so that it must rewind first. */
export interface Diverged {
  readonly kind: "diverged";
  readonly epoch: number;
  readonly ancestor: number;
}

/** Starts a full copy of the data at one position. Its files follow. */
export interface SnapshotBegin {
  readonly kind: "snapshot";
  readonly epoch: number;
  readonly history: EpochHistory;
  readonly applied: Position;
  /** The digest of the content. */
  readonly digest: string;
  readonly files: readonly { readonly name: string; readonly bytes: number }[];
}

/** A piece of a file. Pieces are sent in order. */
export interface SnapshotChunk {
  readonly kind: "chunk";
  readonly file: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Ends a copy after all its files. */
export interface SnapshotEnd {
  readonly kind: "snapshot-end";
  /** The CRC-32C of each file. */
  readonly checksums: readonly number[];
}

/** The values of keys on the primary at an LSN. */
export interface Fetched {
  readonly kind: "fetched";
  readonly at: number;
  readonly changes: readonly StoredChange[];
}

/** New entries, or an empty frame as a heartbeat. */
export interface Entries {
  readonly kind: "entries";
  readonly epoch: number;
  /** The position just before the first of these entries, or before the next one if there are none. */
  readonly previous: Position;
  /** The last LSN that the primary shows to clients. */
  readonly published: number;
  /** The digest of the content up to {@link published}, or "" if the primary does not know it at the moment. */
  readonly digest: string;
  /** The latest clock that the replica has sent, taken before `published` was read; 0 if there is none. */
  readonly echo: number;
  readonly entries: readonly LogEntry[];
}

/** Refuses the replica. No other message follows. */
export interface Refused {
  readonly kind: "refused";
  readonly code: string;
  readonly reason: string;
}

export type StreamMessage =
  | Hello
  | Acknowledgement
  | Fetch
  | Welcome
  | Diverged
  | SnapshotBegin
  | SnapshotChunk
  | SnapshotEnd
  | Fetched
  | Entries
  | Refused;

/** A message and the cluster of its sender, which is 0 if it belongs to none yet. */
export interface ReceivedMessage {
  readonly cluster: number;
  readonly message: StreamMessage;
}

const KINDS: readonly StreamMessage["kind"][] = [
  "hello",
  "ack",
  "fetch",
  "welcome",
  "diverged",
  "snapshot",
  "chunk",
  "snapshot-end",
  "fetched",
  "entries",
  "refused",
];

/**
 * @param cluster the sender's cluster, or 0 if it belongs to none yet
 * @returns a frame that the writer's next frame overwrites
 */
export function encodeMessage(writer: FrameWriter, cluster: number, message: StreamMessage): Uint8Array {
  writer.begin(KINDS.indexOf(message.kind) + 1, cluster);
  write(writer, message);
  return writer.finish();
}

/**
 * @returns a message whose entries are views of `bytes`
 * @throws FrameError
 */
export function decodeMessage(bytes: Uint8Array): ReceivedMessage {
  const { kind, cluster, payload } = decodeFrame(bytes);
  const name = KINDS[kind - 1];
  if (name === undefined) throw new FrameError("foreign", `a frame of kind ${kind}, which this build does not support`);
  try {
    const reader = new ByteReader(payload);
    const message = read(reader, payload, name);
    if (!reader.done) throw new MalformedBytesError("continues after its end");
    return { cluster, message };
  } catch (error) {
    if (!(error instanceof MalformedBytesError) && !(error instanceof RangeError)) throw error;
    throw new FrameError("corrupt", `a frame '${name}' cannot be read: ${error.message}`);
  }
}

function write(writer: FrameWriter, message: StreamMessage): void {
  switch (message.kind) {
    case "hello":
      writer.bytes(encodeUtf8(message.node));
      writer.varint(message.promised);
      writeHistory(writer, message.history);
      writer.varint(message.last);
      writePosition(writer, message.wholeFrom);
      writer.byte(Number(message.empty));
      return;
    case "ack":
      writer.varint(message.received);
      writer.varint(message.flushed);
      writer.varint(message.applied);
      writer.byte(Number(message.consistent) + 2 * Number(message.ping));
      writer.varint(message.clock);
      return;
    case "fetch":
      writeList(writer, message.keys, (key) => writer.bytes(key));
      return;
    case "welcome":
      writer.varint(message.epoch);
      writeHistory(writer, message.history);
      return;
    case "diverged":
      writer.varint(message.epoch);
      writer.varint(message.ancestor);
      return;
    case "snapshot":
      writer.varint(message.epoch);
      writeHistory(writer, message.history);
      writePosition(writer, message.applied);
      writer.bytes(encodeUtf8(message.digest));
      writeList(writer, message.files, ({ name, bytes }) => {
        writer.bytes(encodeUtf8(name));
        writer.varint(bytes);
      });
      return;
    case "chunk":
      writer.varint(message.file);
      writer.varint(message.offset);
      writer.bytes(message.bytes);
      return;
    case "snapshot-end":
      writeList(writer, message.checksums, (checksum) => writer.fixed32(checksum));
      return;
    case "fetched":
      writer.varint(message.at);
      writeList(writer, message.changes, ({ key, value }) => {
        writer.bytes(key);
        writer.byte(Number(value !== undefined));
        if (value !== undefined) writer.bytes(value);
      });
      return;
    case "entries":
      writer.varint(message.epoch);
      writePosition(writer, message.previous);
      writer.varint(message.published);
      writer.bytes(encodeUtf8(message.digest));
      writer.varint(message.echo);
      // The LSNs follow from the previous position.
      writeList(writer, message.entries, ({ epoch, payload }) => {
        writer.varint(epoch);
        writer.bytes(payload);
      });
      return;
    case "refused":
      writer.bytes(encodeUtf8(message.code));
      writer.bytes(encodeUtf8(message.reason));
  }
}

function read(reader: ByteReader, source: Uint8Array, kind: StreamMessage["kind"]): StreamMessage {
  switch (kind) {
    case "hello":
      return {
        kind,
        node: readText(reader),
        promised: reader.varint(),
        history: readHistory(reader),
        last: reader.varint(),
        wholeFrom: readPosition(reader),
        empty: readFlags(reader, 1) === 1,
      };
    case "ack": {
      const [received, flushed, applied] = [reader.varint(), reader.varint(), reader.varint()];
      const flags = readFlags(reader, 3);
      return {
        kind,
        received,
        flushed,
        applied,
        consistent: (flags & 1) === 1,
        ping: (flags & 2) === 2,
        clock: reader.varint(),
      };
    }
    case "fetch":
      return { kind, keys: readList(reader, () => reader.bytes()) };
    case "welcome":
      return { kind, epoch: reader.varint(), history: readHistory(reader) };
    case "diverged":
      return { kind, epoch: reader.varint(), ancestor: reader.varint() };
    case "snapshot":
      return {
        kind,
        epoch: reader.varint(),
        history: readHistory(reader),
        applied: readPosition(reader),
        digest: readText(reader),
        files: readList(reader, () => ({ name: readText(reader), bytes: reader.varint() })),
      };
    case "chunk":
      return { kind, file: reader.varint(), offset: reader.varint(), bytes: reader.bytes() };
    case "snapshot-end":
      return { kind, checksums: readList(reader, () => reader.fixed32()) };
    case "fetched":
      return {
        kind,
        at: reader.varint(),
        changes: readList(reader, () => ({
          key: reader.bytes(),
          value: readFlags(reader, 1) === 1 ? reader.bytes() : undefined,
        })),
      };
    case "entries": {
      const epoch = reader.varint();
      const previous = readPosition(reader);
      const [published, digest, echo] = [reader.varint(), readText(reader), reader.varint()];
      let { lsn } = previous;
      const entries = readList(reader, () => ({
        epoch: reader.varint(),
        lsn: ++lsn,
        payload: readView(reader, source),
      }));
      return { kind, epoch, previous, published, digest, echo, entries };
    }
    case "refused":
      return { kind, code: readText(reader), reason: readText(reader) };
  }
}

function writePosition(writer: FrameWriter, { epoch, lsn }: Position): void {
  writer.varint(epoch);
  writer.varint(lsn);
}

function readPosition(reader: ByteReader): Position {
  return { epoch: reader.varint(), lsn: reader.varint() };
}

function writeHistory(writer: FrameWriter, { starts }: EpochHistory): void {
  writeList(writer, starts, ({ epoch, after }) => {
    writer.varint(epoch);
    writer.varint(after);
  });
}

function readHistory(reader: ByteReader): EpochHistory {
  return new EpochHistory(readList(reader, () => ({ epoch: reader.varint(), after: reader.varint() })));
}

function writeList<T>(writer: FrameWriter, items: readonly T[], writeItem: (item: T) => void): void {
  writer.varint(items.length);
  for (const item of items) writeItem(item);
}

function readList<T>(reader: ByteReader, readItem: () => T): T[] {
  const count = reader.varint();
  const items: T[] = [];
  // Do not allocate the list in advance: the count may be corrupt in a way that no checksum detected.
  for (let index = 0; index < count; index++) items.push(readItem());
  return items;
}

function readText(reader: ByteReader): string {
  return decodeUtf8(reader.bytes());
}

/** Reads a byte string as a view of its source. That is safe because nobody else uses a received message. */
function readView(reader: ByteReader, source: Uint8Array): Uint8Array {
  const length = reader.varint();
  const start = reader.skip(length);
  return source.subarray(start, start + length);
}

function readFlags(reader: ByteReader, max: number): number {
  const flags = reader.byte();
  if (flags > max) throw new MalformedBytesError(`${flags} where flags should be`);
  return flags;
}
