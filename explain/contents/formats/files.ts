import { getFixed32 } from "../../../engine/base/coding.ts";
import { parseFileName, tableName } from "../../../engine/base/file-names.ts";
import { EntryType } from "../../../engine/base/internal-key.ts";
import {
  fragmentChecksum,
  fragmentLength,
  fragmentType,
  FragmentType,
  LOG_HEADER_BYTES,
} from "../../../engine/log/log-format.ts";
import { decodeVersionEdit } from "../../../engine/version/version-edit.ts";
import { applyBatch } from "../../../engine/write-batch.ts";
import type { ObservedWrite } from "../../../sim/data-observer.ts";
import type { FileServerRequest, Reply } from "../../../sim/fs/shared/shared-protocol.ts";
import { VALUES_SEAL } from "../../../topologies/blocks/values.ts";
import { decodeNodeFile } from "../../../topologies/raft/group/state-file.ts";
import { decodeEntry, decodeHeader, segmentsAmong } from "../../../topologies/replication/log-segment.ts";
import { openSealed } from "../../../topologies/replication/sealed-file.ts";
import { decodeProtocol } from "../../../topologies/upgrade/protocol-file.ts";
import { decodeMetadata } from "../../../topologies/wal-stream/metadata.ts";
import { attempt } from "./attempt.ts";
import { readChange, readLogEntry } from "./entries.ts";

/** Decodes the record of a log file that begins at `offset`. */
type RecordReader = (record: Uint8Array, offset: number) => unknown[];

const STATE_READERS: readonly ((bytes: Uint8Array) => unknown)[] = [
  decodeNodeFile,
  decodeMetadata,
  decodeProtocol,
  (bytes) => openSealed(bytes, VALUES_SEAL).bytes(),
];

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Decodes the part of a file that begins at `position`. Whatever is no whole record of a known format stays bytes. */
export function readFilePart(path: string, position: number, bytes: Uint8Array): unknown[] {
  const name = baseName(path);
  const kind = parseFileName(name)?.kind;
  if (kind === "manifest") return readRecords(bytes, position, readEdit);
  if (kind === "log" || kind === "next-log") return readRecords(bytes, position, readBatch);
  if (segmentsAmong([name]).length > 0) return readRecords(bytes, position, readSegmentRecord);
  // Each of these formats has a magic number and a checksum.
  const readers = position === 0 ? STATE_READERS : [];
  return [readers.map((read) => attempt(() => read(bytes))).find((state) => state !== undefined) ?? bytes];
}

/** Decodes writes to one file. Those that follow each other count as one, because a record may span several. */
export function readWrites(writes: readonly ObservedWrite[]): unknown {
  const stretches: { readonly first: ObservedWrite; readonly pieces: Uint8Array[] }[] = [];
  let end: number | undefined;
  for (const write of writes) {
    if (write.position !== end) stretches.push({ first: write, pieces: [] });
    stretches.at(-1)?.pieces.push(write.bytes);
    end = write.position + write.bytes.length;
  }
  const parts = stretches.flatMap(({ first, pieces }) => readFilePart(first.path, first.position, join(pieces)));
  return parts.length === 1 ? parts[0] : parts;
}

export function readDiskRequest(path: string, { operation }: FileServerRequest): object {
  if (operation.kind !== "write") return "name" in operation ? operation : { ...operation, path: path || undefined };
  const { bytes, ...fields } = operation;
  return { data: readFilePart(path, operation.position, bytes), ...fields, length: bytes.length, path };
}

export function readDiskReply(path: string, { operation }: FileServerRequest, reply: Reply): object {
  const { bytes, verifier, ...fields } = reply;
  const data = bytes && operation.kind === "read" ? readFilePart(path, operation.position, bytes) : undefined;
  return { data, length: bytes?.length, ...fields, verifier };
}

/** A read of whole pages begins and ends anywhere in a log, so this searches for records by their checksums. */
function readRecords(bytes: Uint8Array, position: number, read: RecordReader): unknown[] {
  const parts: unknown[][] = [];
  let decodedTo = 0;
  for (let at = 0; at < bytes.length; at = Math.max(at + 1, decodedTo)) {
    const found = recordAt(bytes, at, position);
    if (found === undefined) continue;
    const { record, end } = found;
    if (at > decodedTo) parts.push([bytes.subarray(decodedTo, at)]);
    if (record.length > 0) parts.push(attempt(() => read(record, position + at)) ?? [record]);
    decodedTo = end;
  }
  if (decodedTo < bytes.length) parts.push([bytes.subarray(decodedTo)]);
  return parts.flat();
}

/** Returns the whole record that begins at `start`, if any. A record has a fragment in each block that it touches. */
function recordAt(bytes: Uint8Array, start: number, position: number): { record: Uint8Array; end: number } | undefined {
  const fragments: Uint8Array[] = [];
  for (let at = start; at + LOG_HEADER_BYTES <= bytes.length;) {
    const type = fragmentType(bytes, at);
    const length = fragmentLength(bytes, at);
    const end = at + LOG_HEADER_BYTES + length;
    const begins = type === FragmentType.FULL || type === FragmentType.FIRST;
    if (begins !== (at === start) || end > bytes.length) return undefined;
    if (getFixed32(bytes, at) !== fragmentChecksum(bytes, at, length, position + at)) return undefined;
    fragments.push(bytes.subarray(at + LOG_HEADER_BYTES, end));
    if (type === FragmentType.FULL || type === FragmentType.LAST) return { record: join(fragments), end };
    at = end;
  }
  return undefined;
}

function join(pieces: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    joined.set(piece, at);
    at += piece.length;
  }
  return joined;
}

function readEdit(record: Uint8Array): unknown[] {
  const { versionNumber, added, deleted, logNumber, flushedSequence } = decodeVersionEdit(record);
  const edit = {
    version: versionNumber,
    added: added.map(({ level, table }) => ({ file: tableName(table.number), level })),
    deleted: deleted.map(({ level, number }) => ({ file: tableName(number), level })),
    log: logNumber,
    flushed: flushedSequence,
  };
  return [edit];
}

function readBatch(record: Uint8Array): unknown[] {
  const changes: object[] = [];
  applyBatch(record, {
    add(sequence, type, data, keyStart, keyEnd, valueStart, valueEnd) {
      const key = data.subarray(keyStart, keyEnd);
      const value = type === EntryType.DELETION ? undefined : data.subarray(valueStart, valueEnd);
      const change =
        type === EntryType.RANGE_DELETION ? { deletedFrom: key, until: value } : readChange({ key, value });
      changes.push({ sequence, ...change });
    },
  });
  return changes;
}

function readSegmentRecord(record: Uint8Array, offset: number): unknown[] {
  return [offset === 0 ? decodeHeader(record) : readLogEntry(decodeEntry(record))];
}
