import { Mutex } from "../../engine/index.ts";
import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { decodeUtf8, encodeUtf8 } from "../../host/utf8.ts";
import type { BlockEvent, CommonEvent, LogStatement } from "../definition/events.ts";
import type { LogEntry } from "../replication/position.ts";
import { ReplicatedLog } from "../replication/replicated-log.ts";
import { decodeChanges, encodeStoredChanges, type StoredChange } from "../replication/stored-changes.ts";
import { spaceKey } from "../operations/stored-values.ts";
import { KeptEntries, withLengths } from "./kept-entries.ts";
import { checkHost, createAwaitCheck, misuseError } from "./misuse.ts";

export const LOG_DIRECTORY = "/durable-log";
/** The letter of the reserved key under which an entry stores its further fields. */
export const FIELDS_LETTER = "e";
const FIELDS_KEY = spaceKey(FIELDS_LETTER, "");
const SEGMENT_BYTES = 1 << 20;

const awaitedLog = createAwaitCheck("openLog");

/** An entry of a {@link DurableLog}. It may have more fields, with plain values. */
export interface KeyEntry {
  /** The epoch of the leader that wrote the entry, such as Raft's term. It never decreases along a log. Default 0. */
  readonly epoch?: number;
  /** The client's key that the entry changes, if any. */
  readonly key?: string;
  /** The key's new value. Null or no value deletes the key. */
  readonly value?: string | null;
}

/**
 * A log on the node's disk. A change shows at once, and is durable when its promise resolves. Indexes count from 1.
 * Indexes and lengths include the entries that were dropped.
 */
export interface DurableLog<Entry extends KeyEntry = KeyEntry> {
  /** The entries after the dropped prefix. */
  readonly entries: readonly Entry[];
  /** The index of the last entry. */
  readonly length: number;
  /** The length of the dropped prefix. */
  readonly dropped: number;
  /** Returns the entry at an index; undefined if it was dropped or does not exist. */
  entryAt(index: number): Entry | undefined;
  /** Returns the epoch at an index. Unlike its entry, the epoch at `dropped` is known, and is 0 in a new log. */
  epochAt(index: number): number | undefined;
  /** Appends entries. With `sync: false`, a power loss may remove them until a later call has synced the log. */
  append(entries: readonly Entry[], options?: { readonly sync?: boolean }): Promise<void>;
  /** Keeps only the first `length` entries. */
  truncate(length: number): Promise<void>;
  /** Drops the first `length` entries. Save a snapshot of them first. A crash leaves all of them or none. */
  dropPrefix(length: number): Promise<void>;
  /** Drops all entries, and continues after a snapshot of `length` entries, of which the last has this epoch. */
  reset(length: number, epoch: number): Promise<void>;
  /** Returns a key's value after the first `length` entries, by default all; null if it has none. Needs all entries. */
  read(key: string, length?: number): string | null;
}

/**
 * Opens the node's log, which has the same implementation as in Raft and WAL streaming. Call it once per start. All
 * entries that it finds are durable, even those that a killed process had not synced.
 */
export function openLog<Entry extends KeyEntry = KeyEntry>(host: Host): Promise<DurableLog<Entry>> {
  checkHost("openLog(host)", host);
  return awaitedLog(recoverLog(host));
}

async function recoverLog<Entry extends KeyEntry>(host: Host): Promise<DurableLog<Entry>> {
  const database = LOG_DIRECTORY;
  const log = await ReplicatedLog.open({
    host,
    fs: host.fs("local"),
    directory: database,
    segmentBytes: SEGMENT_BYTES,
  });
  const codec = new Codec();
  const order = new Mutex();
  const kept = new KeptEntries<Entry>(log.released, log.epochAt(log.released) ?? 0);

  // Record each entry as a write to a database in which a key has the value of its last entry. The explanation of a
  // failed run can then trace a key through the log.
  function record(entry: KeyEntry, sequence: number, synced: boolean): void {
    for (const { key, value } of changesOf(entry))
      host.recorder?.stored({ kind: "key-stored", database, sequence, synced }, key, value);
  }

  // Call this before the change, so that a debugger which stops at the event still finds the entries.
  function recordRemoval(length: number): readonly Entry[] {
    const removed = kept.entries.slice(Math.max(0, length - kept.dropped));
    const event: BlockEvent = { kind: "log-shortened", length, dropped: removed.length };
    if (removed.length > 0) host.recorder?.trace(event, removed);
    return removed;
  }

  function witness(length: number, added: LogStatement["added"], isNew = false): void {
    host.witness?.<LogStatement>({ kind: "block-log", kept: length, added, isNew });
  }

  const recovered: LogEntry[] = [];
  while (kept.length < log.last.lsn) {
    const stored = await log.entries(kept.length + 1, { maxBytes: SEGMENT_BYTES });
    for (const entry of stored) {
      recovered.push(entry);
      kept.add(decodeKeyEntry(codec, entry.payload) as Entry);
    }
  }
  const { entries } = kept;
  const prefix = kept.dropped > 0 && { after: kept.dropped };
  host.recorder?.trace({ kind: "database-opened", database, sequence: kept.length } satisfies CommonEvent);
  host.recorder?.trace({ kind: "log-opened", entries: entries.length, ...prefix } satisfies BlockEvent, entries);
  witness(kept.dropped, recovered, true);

  return withLengths<Omit<DurableLog<Entry>, "length" | "dropped">>(kept, {
    entries,
    entryAt: (index) => kept.entryAt(index),
    epochAt: (index) => kept.epochAt(index),
    read(key, length) {
      if ((key as unknown) instanceof Object) throw misuseError("log.read(key)", "a string", key);
      if (kept.dropped > 0)
        throw new RangeError("log.read needs all entries, but a prefix was dropped; read the key from your own state");
      return kept.read(key, length);
    },
    async append(added, { sync = true } = {}) {
      checkEntries(added, kept.epochAt(kept.length) ?? 0);
      const first = kept.length + 1;
      const stored = added.map((entry, at) => ({
        epoch: entry.epoch ?? 0,
        lsn: first + at,
        payload: encodeEntry(codec, entry),
      }));
      host.recorder?.trace({ kind: "log-appended", first, entries: added.length, sync } satisfies BlockEvent, added);
      for (const entry of added) kept.add(entry);
      witness(first - 1, stored);
      // The next append need not wait for this write, so that both can share a sync.
      const { written } = await order.run(() => {
        if (host.recorder !== undefined) for (const [at, entry] of added.entries()) record(entry, first + at, false);
        return Promise.resolve({ written: log.append(stored) });
      });
      await written;
      if (sync) await log.sync();
    },
    async truncate(length) {
      if (!Number.isInteger(length) || length < 0) throw new RangeError(`cannot truncate a log to ${length} entries`);
      if (length < kept.dropped)
        throw new RangeError(
          `cannot truncate a log to ${length} entries, because its first ${kept.dropped} were dropped`,
        );
      const keys = new Set(recordRemoval(length).flatMap(({ key }) => key ?? []));
      kept.truncate(length);
      witness(kept.length, []);
      const restored = [...keys].map((key) => ({ key, value: kept.read(key) }));
      await order.run(async () => {
        await log.truncateAfter(length);
        if (host.recorder !== undefined) for (const entry of restored) record(entry, length, true);
      });
    },
    async dropPrefix(length) {
      checkWholeNumber("log.dropPrefix(length)", "length", length);
      if (length > kept.length)
        throw new RangeError(
          `cannot drop ${length} entries of a log that has ${kept.length}; use log.reset(length, epoch)`,
        );
      // An earlier call that drops these entries may still be under way.
      if (length <= kept.dropped) return order.run(() => Promise.resolve());
      host.recorder?.trace({ kind: "log-prefix-dropped", length } satisfies BlockEvent);
      kept.dropPrefix(length);
      await order.run(() => log.release(length));
    },
    async reset(length, epoch) {
      checkWholeNumber("log.reset(length, epoch)", "length", length);
      checkWholeNumber("log.reset(length, epoch)", "epoch", epoch);
      recordRemoval(length);
      host.recorder?.trace({ kind: "log-prefix-dropped", length } satisfies BlockEvent);
      kept.reset(length, epoch);
      witness(length, [], true);
      await order.run(() => log.reset({ epoch, lsn: length }));
    },
  });
}

function checkWholeNumber(usage: string, name: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) throw misuseError(usage, `a whole number as the ${name}`, value);
}

function checkEntries(added: unknown, lastEpoch: number): void {
  const usage = "log.append([{ epoch, key, value }])";
  if (!Array.isArray(added)) throw misuseError(usage, "an array of entries", added);
  let previous = lastEpoch;
  for (const entry of added as unknown[]) {
    if (entry === undefined || entry === null) throw misuseError(usage, "objects as entries", entry);
    const epoch = (entry as KeyEntry).epoch ?? 0;
    checkWholeNumber(usage, "epoch", epoch);
    if (epoch < previous)
      throw new RangeError(
        `log.append got an entry of epoch ${epoch} after one of epoch ${previous}; epochs must never decrease along a log`,
      );
    previous = epoch;
  }
}

function changesOf({ key, value }: KeyEntry): StoredChange[] {
  return key === undefined
    ? []
    : [{ key: encodeUtf8(key), value: typeof value === "string" ? encodeUtf8(value) : undefined }];
}

/**
 * Encodes an entry as a list of changes, the format of WAL streaming, which the pictures of a run can decode. The
 * entry's other fields are stored as one more change, under a reserved key.
 */
function encodeEntry(codec: Codec, entry: KeyEntry): Uint8Array {
  const changes = entry.key === "" ? [] : changesOf(entry);
  const rest = changes[0]?.value === undefined ? entry : { ...entry, value: undefined };
  return encodeStoredChanges([{ key: FIELDS_KEY, value: codec.encode(rest) }, ...changes]);
}

export function decodeKeyEntry(codec: Codec, payload: Uint8Array): KeyEntry {
  const [rest, change] = decodeChanges(payload);
  const entry = codec.decode(rest?.value as Uint8Array) as KeyEntry;
  return change?.value === undefined ? entry : { ...entry, value: decodeUtf8(change.value) };
}
