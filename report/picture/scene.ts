import type { TraceRecord } from "../../sim/trace.ts";
import type { Pair, Timer } from "./insides.ts";

/** What a picture is about. Whatever is left out means "all". */
export interface Focus {
  readonly machines?: readonly string[] | undefined;
  readonly keys?: readonly string[] | undefined;
  /** By default, those of these machines on these keys. */
  readonly operations?: readonly OperationScene[] | undefined;
}

/** A run at one moment, as plain data. */
export interface Scene {
  /** True time in nanoseconds. */
  readonly time: number;
  readonly nodes: readonly NodeScene[];
  readonly disks: readonly DiskScene[];
  readonly clients: readonly ClientScene[];
  readonly messages: readonly MessageScene[];
  /** The links that carry nothing in this direction. */
  readonly cuts: readonly { readonly from: string; readonly to: string }[];
  /** All nodes, also those out of focus, by the side of a partition. A single side while links connect them all. */
  readonly sides: readonly SideScene[];
  readonly ranges: readonly RangeScene[];
  readonly timers: readonly TimerScene[];
}

/** Nodes that are connected by links which work in both directions. */
export interface SideScene {
  readonly hosts: readonly string[];
  /** How many of them are neither down nor paused. */
  readonly working: number;
  /** Whether each of them reaches each other one directly. */
  readonly isComplete: boolean;
}

export interface TimerScene extends Timer {
  readonly host: string;
  readonly group: number | undefined;
}

export interface RefusalScene {
  readonly client: string;
  readonly code: string;
}

export type Power = "on" | "paused" | "off" | "killed" | "crashed" | "not-started";

export interface NodeScene {
  readonly host: string;
  readonly power: Power;
  /** "none" while it is down or has no role yet. */
  readonly role: string;
  /** What the node reports about itself. It is all that is known of a design that does not use the engine. */
  readonly fields: readonly (readonly [name: string, value: string])[];
  /** The kinds of fault that are in effect on it. */
  readonly faults: readonly string[];
  readonly stores: readonly StoreScene[];
  /** How it has refused the latest requests of clients, unless they have succeeded since. */
  readonly refusals: readonly RefusalScene[];
  /** In a story: what it has of the story's keys and tables. This is drawn instead of its stores. */
  readonly copies?: readonly CopyScene[];
}

/**
 * - "last": the node is down, and had this value before; "logged": the write is in its log, but not the key's value.
 * - "unsynced" and "unknown" are as in the record of copies.
 * - "lost": the story is about the loss of this write, and the node had it.
 */
export type CopyScene = { readonly group?: number | undefined } & (
  | { readonly pair: Pair; readonly state: "stored" | "outdated" | "last" | "logged" | "lost" | "unsynced" | "unknown" }
  | { readonly table: TableScene }
);

/** A node's data: all of it, or that of one group of a sharded cluster. */
export interface StoreScene {
  readonly group: number | undefined;
  readonly role: string;
  readonly term: number | undefined;
  /** Whether the group has stopped serving a range that is moving away. */
  readonly isClosed: boolean;
  /** The node that has its vote, while that election is current. */
  readonly vote: string | undefined;
  /** How many votes a candidate has received, or were cast for a leader in its term, and how many members may vote. */
  readonly ballots: { readonly cast: number; readonly voters: number } | undefined;
  /** The newest value of each key in the memtable: the keys in focus first, then the latest writes. At most a dozen. */
  readonly memory: readonly ValueScene[];
  /** The number of writes in the memtable. */
  readonly memoryCount: number;
  /** The same for a full memtable that waits for its flush. */
  readonly frozen: readonly ValueScene[];
  /** What a read of each key in focus would find here. Keys are missing if that is not known. */
  readonly values: readonly ValueScene[];
  /** The same indexes on each node of the group, the most telling first; undefined if the node has no log. */
  readonly log: readonly CellScene[] | undefined;
  readonly tables: readonly TableScene[];
}

export interface ValueScene extends Pair {
  /** Whether a later write of the key has been acknowledged to a client. */
  readonly outdated: boolean;
}

/**
 * - "absent": the log does not reach that far; "trimmed": it no longer reaches back that far.
 * - "uncertain": it had not been synced when the power failed, and only the next start shows whether the disk has it.
 * - "lost": the entry was in this log, and a crash or a truncation took it.
 * - "stranded": it is in this log, but the leader of a later term does not have it.
 */
export type CellState = "absent" | "trimmed" | "unsynced" | "uncertain" | "durable" | "lost" | "stranded";

export interface CellScene {
  readonly index: number;
  readonly term: number | undefined;
  readonly state: CellState;
  readonly committed: boolean;
  readonly pairs: readonly Pair[];
  /** Whether a client has been told that this write succeeded; undefined unless it is known to be one client's write. */
  readonly acknowledged: boolean | undefined;
  /** Whether it changes a key in focus. */
  readonly inFocus: boolean;
  /** Whether it took the place of a lost entry. */
  readonly replaces: boolean;
}

/**
 * - "writing": a flush or compaction is at it; "unfinished": the node went down before the table became part of a version.
 * - "merging": a compaction reads it; "obsolete": it is in no version any more, but still on the disk.
 * - "missing": the node's version names it, but the file is gone.
 */
export type TableState = "live" | "writing" | "unfinished" | "merging" | "obsolete" | "deleted" | "missing";

export interface TableScene {
  readonly number: number;
  readonly path: string;
  readonly level: number;
  readonly state: TableState;
  /** The newest value of each key, those in focus first. At most a dozen. */
  readonly values: readonly ValueScene[];
  /** The number of its keys; undefined if its content is not known. */
  readonly keyCount: number | undefined;
  /** Those of the keys in focus for which a read ends in this table. */
  readonly answers: readonly ValueScene[];
}

export interface DiskScene {
  readonly host: string;
  readonly power: Power;
  readonly faults: readonly string[];
  readonly files: readonly FileScene[];
}

export interface FileScene {
  readonly path: string;
  readonly state: "new" | "synced" | "gone";
  /** The nodes whose version names this table, or that hold the lock on this file. */
  readonly holders: readonly string[];
  /** The nodes that have just opened it, or tried to. */
  readonly readers: readonly string[];
}

export interface OperationScene {
  readonly host: string;
  readonly op: string;
  readonly key: string;
  /** What is written, or what a read has found. */
  readonly value: string | undefined;
  readonly reads: boolean;
  readonly outcome: "waiting" | "ok" | "failed" | "unknown";
  readonly code: string | undefined;
  /** The node that answers, if any does. */
  readonly node: string | undefined;
  /** The records of the request and of the answer. */
  readonly invoked: number;
  readonly answered: number | undefined;
}

export interface ClientScene {
  readonly host: string;
  /** The operation that it waits for, or else its last one. */
  readonly operation: OperationScene | undefined;
}

export interface MessageScene {
  readonly sent: TraceRecord;
  readonly from: string;
  readonly to: string;
  /** How far it has come, from 0 to 1. This follows the beats of the film, not true time. */
  readonly progress: number;
  /** Whether it will never arrive. */
  readonly dropped: boolean;
}

/** A part of the key space, and the group that owns it according to the coordinator. */
export interface RangeScene {
  /** The running nodes that take themselves for the leader of its group. */
  readonly leaders: readonly string[];
  readonly from: string;
  readonly to: string | undefined;
  readonly group: number;
  /** Whether `from` and `to` are keys, rather than hashes of keys. */
  readonly isOrdered: boolean;
  /** The keys in it: those in focus, or else those that clients have asked for last. */
  readonly keys: readonly string[];
  readonly move: { readonly from: number; readonly to: number; readonly phase: string } | undefined;
}
