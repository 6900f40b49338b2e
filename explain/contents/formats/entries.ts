import { Codec } from "../../../host/codec.ts";
import { decodedValue } from "../../../host/message-name.ts";
import { decodeKeyEntry, FIELDS_LETTER } from "../../../topologies/blocks/log.ts";
import { configurationFrom } from "../../../topologies/raft/core/configuration.ts";
import { kindOfNumber, type Entry } from "../../../topologies/raft/core/entry.ts";
import { decodeCommand } from "../../../topologies/raft/group/command.ts";
import type { LogEntry } from "../../../topologies/replication/position.ts";
import { decodeChanges, type StoredChange } from "../../../topologies/replication/stored-changes.ts";
import { nameOfStored, spaceKey } from "../../../topologies/operations/stored-values.ts";
import { attempt } from "./attempt.ts";

/** Decodes an entry of a replicated log, which Raft, WAL streaming or `openLog` has written. */
export function readLogEntry({ epoch, lsn, payload }: LogEntry): object {
  // Most entries of Raft begin with a zero, which no list of changes does. An error for each would take much time.
  const changes = payload[0] === 0 ? undefined : attempt(() => decodeChanges(payload));
  const entry = isOfOpenLog(changes?.[0]) ? attempt(() => decodeKeyEntry(new Codec(), payload)) : undefined;
  if (entry !== undefined) return { lsn, entry };
  if (changes !== undefined) return { epoch, lsn, changes: changes.map(readChange) };
  const kind = kindOfNumber(payload[0]);
  if (kind === undefined) return { epoch, lsn, payload };
  return readRaftEntry({ index: lsn, term: epoch, kind, payload: payload.subarray(1) });
}

function isOfOpenLog(first: StoredChange | undefined): boolean {
  return first?.value !== undefined && first.key.join() === spaceKey(FIELDS_LETTER, "").join();
}

export function readRaftEntry({ index, term, kind, payload }: Entry): object {
  if (payload.length === 0) return { index, term, kind };
  const value = decodedValue(payload);
  if (kind !== "normal") return { index, term, kind, ...(configurationFrom(value) ?? { payload }) };
  // The commands of shards are maps, which need no further decoding.
  const command = Array.isArray(value) ? attempt(() => decodeCommand(new Codec(), index, payload)) : undefined;
  if (command?.kind === "operation") return { index, term, ...command.operation, ...command.origin };
  return { index, term, command: command?.kind ?? value ?? payload };
}

/** Returns undefined if the bytes are no list of changes. */
export function readChanges(payload: Uint8Array): object[] | undefined {
  return attempt(() => decodeChanges(payload))?.map(readChange);
}

/** A design keeps its own state under reserved keys. Such a value has no client's data, so its size is enough. */
export function readChange({ key, value }: StoredChange): object {
  const named = nameOfStored(key);
  if (named !== undefined) return { key: named.key, value: value ?? null };
  if (value === undefined) return { reserved: key.subarray(1), value: null };
  const decoded = decodedValue(value);
  return { reserved: key.subarray(1), ...(decoded === undefined ? { size: value.length } : { value: decoded }) };
}
