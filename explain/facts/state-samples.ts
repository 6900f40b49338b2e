import { partitionPoint } from "../../host/partition-point.ts";
import type { ShardMap } from "../../topologies/sharded/coordinator/shard-map.ts";
import type { Pair, StoredWrite } from "../contents/stored-pairs.ts";

export interface StoredTable {
  readonly number: number;
  readonly level: number;
  /** The table's writes of clients' keys, in key order; undefined if they are too many or were not recorded. */
  readonly writes: readonly StoredWrite[] | undefined;
}

export interface DatabaseState {
  readonly directory: string;
  /** Whether the database only reads files that another node writes. */
  readonly follows: boolean;
  /** The index of this database's list in {@link StoreHistory.writes}. */
  readonly writes: number;
  /**
   * The writes up to `flushed` are in tables, those up to `frozen` wait for a flush, and reads see those up to
   * `sequence`.
   */
  readonly flushed: number;
  readonly frozen: number;
  readonly sequence: number;
  /** The index of this database's current tables in {@link StoreHistory.versions}. */
  readonly version: number;
}

/** The state of a replicated log, or of the engine's WAL, whose indexes are sequence numbers. */
export interface LogState {
  /** Rises each time that the log is opened. */
  readonly opening: number;
  readonly first: number;
  readonly last: number;
  readonly synced: number;
  /** Where each term or epoch begins. The engine's log has none. */
  readonly epochs: readonly { readonly epoch: number; readonly first: number }[];
}

/** A node's state as a member of a replication group. */
export interface MemberState {
  readonly role: string;
  readonly term: number | undefined;
  /** The machine that the node voted for in this term. */
  readonly vote: string | undefined;
  /** Whether the node has stopped serving a range that is moving to another group. */
  readonly isClosed: boolean;
  /** The number of voters in the node's own configuration. */
  readonly voters: number | undefined;
  /** The index of the last committed entry or, in some designs, of the last applied entry. */
  readonly commit: number | undefined;
}

/** A node's election timer or lease. Times are in nanoseconds. */
export interface Timer {
  /** A node starts an election when its election timer expires, and stops relying on a lease when the lease expires. */
  readonly kind: "election" | "lease";
  /** The true time at which the timer expires, unless it is renewed. */
  readonly ends: number;
  readonly length: number;
}

/** A value that holds from one step of the simulator until the next sample. */
export interface Sample<T> {
  /** The index of the step's first trace record or, if the step traced nothing, of the last record before the step. */
  readonly rank: number;
  /** The true time of a step that traced nothing. */
  readonly time: number | undefined;
  readonly event: number;
  readonly value: T;
}

/** The data that a node keeps for one group. Most designs have a single group, without a number. */
export interface StoreHistory {
  readonly host: string;
  readonly group: number | undefined;
  readonly databases: Sample<DatabaseState | undefined>[];
  readonly engineLogs: Sample<LogState>[];
  readonly replicatedLogs: Sample<LogState>[];
  readonly members: Sample<MemberState | undefined>[];
  readonly timers: Sample<Timer | undefined>[];
  /** What each entry of the replicated log changes, with its {@link entryName} and the step that appended it. */
  readonly entries: (readonly [name: string, pairs: readonly Pair[], event: number])[];
  /** For each time that the database was opened, the writes of clients' keys in order of sequence numbers. */
  readonly writes: StoredWrite[][];
  /** The tables of each version of the database. */
  readonly versions: (readonly StoredTable[])[];
}

/**
 * The states of the machines and the network that the trace does not contain. It is plain data, and its lists only
 * grow.
 */
export interface StateSamples {
  readonly stores: StoreHistory[];
  readonly shardMaps: Sample<ShardMap>[];
  /** The routing token of each key that a client has used. It is empty unless keys are routed to shards. */
  readonly tokens: (readonly [key: string, token: string])[];
  /** Whether routes begin and end at keys, rather than at hashes of keys. It has one element once that is known. */
  readonly areRoutesKeys: boolean[];
  /** The links that are cut, by {@link linkName}. */
  readonly cuts: Sample<readonly string[]>[];
}

export function emptyStateSamples(): StateSamples {
  return { stores: [], shardMaps: [], tokens: [], areRoutesKeys: [], cuts: [] };
}

export function emptyStore(host: string, group: number | undefined): StoreHistory {
  const samples = { databases: [], engineLogs: [], replicatedLogs: [], members: [], timers: [] };
  return { host, group, ...samples, entries: [], writes: [], versions: [] };
}

export function entryName(epoch: number | undefined, index: number): string {
  return `${epoch ?? ""}/${index}`;
}

export function linkName(from: string, to: string): string {
  return `${from}\n${to}`;
}

export function termAt({ epochs }: LogState, index: number): number | undefined {
  return epochs.findLast(({ first }) => first <= index)?.epoch;
}

/** Finds a key as the engine would. @returns undefined if a table of unknown content may have it */
export function lookUp(
  key: string,
  memory: readonly StoredWrite[],
  tables: readonly StoredTable[],
): (Pair & { readonly table: number | undefined }) | undefined {
  let newest = memory.findLast((write) => write.key === key && isOfKey(write));
  let table: number | undefined;
  if (newest === undefined) {
    for (const { number, writes } of tables) {
      if (writes === undefined) return undefined;
      const write = writes.find((each) => each.key === key && isOfKey(each));
      if (write !== undefined && write.sequence > (newest?.sequence ?? -1)) [newest, table] = [write, number];
    }
  }
  if (newest === undefined) return { key, value: null, table };
  const { order, sequence, value } = newest;
  const covers = ({ order: from, until, sequence: later }: StoredWrite): boolean =>
    until !== undefined && later > sequence && from <= order && order < until;
  const isDeleted = memory.some(covers) || tables.some(({ writes }) => writes?.some(covers));
  return isDeleted ? { key, value: null, table: undefined } : { key, value, table };
}

/** Whether a write is of one key, and not the deletion of a range. */
export function isOfKey({ until }: StoredWrite): boolean {
  return until === undefined;
}

/** Returns how many of the writes have at most this sequence number. */
export function countTo(writes: readonly StoredWrite[], sequence: number): number {
  return partitionPoint(writes, (write) => write.sequence <= sequence);
}
