import { Mutex } from "../../engine/index.ts";
import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { decodeUtf8, encodeUtf8 } from "../../host/utf8.ts";
import type { BlockEvent, CommonEvent } from "../events.ts";
import { ReplicatedLog } from "../replication/replicated-log.ts";
import { decodeChanges, encodeStoredChanges, type StoredChange } from "../replication/stored-changes.ts";
import { spaceKey } from "../stored-values.ts";
import { checkHost, createAwaitCheck, misuseError } from "./misuse.ts";

export const LOG_DIRECTORY = "/durable-log";
/** The letter of the reserved key under which an entry stores its further fields. */
export const FIELDS_LETTER = "e";
const SEGMENT_BYTES = 1 << 20;
const RESIZING_METHODS = ["push", "pop", "shift", "unshift", "splice"] as const;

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

/** A log on the node's disk. A change shows in `entries` at once, and is durable when its promise resolves. */
export interface DurableLog<Entry extends KeyEntry = KeyEntry> {
  readonly entries: readonly Entry[];
  /** Appends entries. With `sync: false`, a power loss may remove them until a later call has synced the log. */
  append(entries: readonly Entry[], options?: { readonly sync?: boolean }): Promise<void>;
  /** Keeps only the first `length` entries. */
  truncate(length: number): Promise<void>;
  /** Returns a key's value after the first `length` entries, by default all; null if it has none. */
  read(key: string, length?: number): string | null;
}

/** Opens the node's log, which has the same implementation as in Raft and WAL streaming. Call it once per start. */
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
  const [codec, order] = [new Codec(), new Mutex()];
  const entries: Entry[] = [];
  for (const method of RESIZING_METHODS) Object.defineProperty(entries, method, { value: refuseResizing });
  const indexesByKey = new Map<string | undefined, number[]>();

  function add(entry: Entry): void {
    const indexes = indexesByKey.get(entry.key) ?? [];
    indexes.push(entries.length);
    entries[entries.length] = entry;
    indexesByKey.set(entry.key, indexes);
  }

  function read(key: string, length = entries.length): string | null {
    if ((key as unknown) instanceof Object) throw misuseError("log.read(key)", "a string", key);
    return entries[indexesByKey.get(key)?.findLast((index) => index < length) ?? -1]?.value ?? null;
  }

  // Record each entry as a write to a database in which a key has the value of its last entry. The explanation of a
  // failed run can then trace a key through the log.
  function record(entry: KeyEntry, sequence: number, synced: boolean): void {
    for (const { key, value } of host.recorder === undefined ? [] : changesOf(entry))
      host.recorder?.stored({ kind: "key-stored", database, sequence, synced }, key, value);
  }

  while (entries.length < log.last.lsn) {
    const stored = await log.entries(entries.length + 1, { maxBytes: SEGMENT_BYTES });
    for (const { payload } of stored) add(decodeKeyEntry(codec, payload) as Entry);
  }
  host.recorder?.trace({ kind: "database-opened", database, sequence: entries.length } satisfies CommonEvent);
  host.recorder?.trace({ kind: "log-opened", entries: entries.length } satisfies BlockEvent, entries);

  return {
    entries,
    read,
    async append(added, { sync = true } = {}) {
      checkEntries(added, entries.at(-1));
      const first = entries.length + 1;
      const stored = added.map((entry, at) => ({
        epoch: entry.epoch ?? 0,
        lsn: first + at,
        payload: encodeEntry(codec, entry),
      }));
      host.recorder?.trace({ kind: "log-appended", first, entries: added.length, sync } satisfies BlockEvent, added);
      for (const entry of added) add(entry);
      // The next append need not wait for this write, so that both can share a sync.
      const { written } = await order.run(() => {
        for (const [at, entry] of added.entries()) record(entry, first + at, false);
        return Promise.resolve({ written: log.append(stored) });
      });
      await written;
      if (sync) await log.sync();
    },
    async truncate(length) {
      if (!Number.isInteger(length) || length < 0) throw new RangeError(`cannot truncate a log to ${length} entries`);
      const dropped = entries.slice(length);
      // This comes before the change, so that a debugger which stops at the event still finds the entries.
      if (dropped.length > 0)
        host.recorder?.trace({ kind: "log-shortened", length, dropped: dropped.length } satisfies BlockEvent, dropped);
      entries.length -= dropped.length;
      for (const { key } of dropped) indexesByKey.get(key)?.pop();
      const restored = [...new Set(dropped.flatMap(({ key }) => key ?? []))].map((key) => ({ key, value: read(key) }));
      await order.run(async () => {
        await log.truncateAfter(length);
        for (const entry of restored) record(entry, length, true);
      });
    },
  };
}

function refuseResizing(): never {
  throw new TypeError("log.entries is only for reading; change the log with log.append or log.truncate");
}

function checkEntries(added: unknown, last: KeyEntry | undefined): void {
  const usage = "log.append([{ epoch, key, value }])";
  if (!Array.isArray(added)) throw misuseError(usage, "an array of entries", added);
  let previous = last?.epoch ?? 0;
  for (const entry of added as unknown[]) {
    if (entry === undefined || entry === null) throw misuseError(usage, "objects as entries", entry);
    const epoch = (entry as KeyEntry).epoch ?? 0;
    if (!Number.isSafeInteger(epoch) || epoch < 0) throw misuseError(usage, "a whole number as the epoch", epoch);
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
  return encodeStoredChanges([{ key: spaceKey(FIELDS_LETTER, ""), value: codec.encode(rest) }, ...changes]);
}

export function decodeKeyEntry(codec: Codec, payload: Uint8Array): KeyEntry {
  const [rest, change] = decodeChanges(payload);
  const entry = codec.decode(rest?.value as Uint8Array) as KeyEntry;
  return change?.value === undefined ? entry : { ...entry, value: decodeUtf8(change.value) };
}
