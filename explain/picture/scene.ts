import type { TraceRecord } from "../../sim/trace.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import type { Timer } from "../facts/state-samples.ts";
import type { Power } from "../facts/outages.ts";

/** Selects what a picture shows, which is then said to be "in focus". An omitted field selects everything. */
export interface Focus {
  readonly machines?: readonly string[] | undefined;
  readonly keys?: readonly string[] | undefined;
  /** By default, the operations of the selected machines on the selected keys. */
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
  /** The links that are cut in the direction from `from` to `to`. */
  readonly cuts: readonly { readonly from: string; readonly to: string }[];
  /** All nodes, in focus or not, grouped by their side of a partition. Without a partition, there is one side. */
  readonly sides: readonly SideScene[];
  readonly ranges: readonly RangeScene[];
  readonly timers: readonly TimerScene[];
}

/** Nodes that are connected by links which work in both directions. */
export interface SideScene {
  readonly hosts: readonly string[];
  /** The number of nodes on this side that are neither down nor paused. */
  readonly working: number;
  /** Whether every pair of nodes on this side has a working link. */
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

export interface NodeScene {
  readonly host: string;
  readonly power: Power;
  /** The role is "none" while the node is down or has no role yet. */
  readonly role: string;
  /** What the node reports about itself. It is all that is known of a design that does not use the engine. */
  readonly fields: readonly (readonly [name: string, value: string])[];
  /** The kinds of fault that are active on the node. A space and a name follow if the fault hits a single program. */
  readonly faults: readonly string[];
  readonly stores: readonly StoreScene[];
  /** The node's last refusal of each client's latest operation, unless that operation has succeeded. */
  readonly refusals: readonly RefusalScene[];
  /** In a story, the node's copies of the story's keys and tables. They are drawn instead of `stores`. */
  readonly copies?: readonly CopyScene[];
}

/**
 * - "last": the node is down, and had this value before; "logged": the write is in its log, but not the key's value.
 * - "synced", "unsynced" and "unknown" are as in the record of copies. A synced copy that reads find is "stored".
 * - "lost": the node had the story's write, and has lost it.
 */
export type CopyScene = { readonly group?: number | undefined } & (
  | {
      readonly pair: Pair;
      readonly state: "stored" | "outdated" | "last" | "logged" | "lost" | "synced" | "unsynced" | "unknown";
    }
  | { readonly table: TableScene }
);

/** A node's data: all of it, or that of one group of a sharded cluster. */
export interface StoreScene {
  readonly group: number | undefined;
  readonly role: string;
  readonly term: number | undefined;
  /** Whether the group has stopped serving a range that is moving away. */
  readonly isClosed: boolean;
  /** The node that this node voted for, while that election is current. */
  readonly vote: string | undefined;
  /** How many votes a candidate has received, or were cast for a leader in its term, and how many members may vote. */
  readonly ballots: { readonly cast: number; readonly voters: number } | undefined;
  /** The newest value of each key in the memtable: the keys in focus first, then the latest writes. At most a dozen. */
  readonly memory: readonly ValueScene[];
  /** The number of writes in the memtable. */
  readonly memoryCount: number;
  /** Like `memory`, for a full memtable that waits for its flush. */
  readonly frozen: readonly ValueScene[];
  /** What a read of each key in focus would find here. Keys are missing if that is not known. */
  readonly values: readonly ValueScene[];
  /** The log entries at the indexes that `columnsOf` chose for the group; undefined if the node has no log. */
  readonly log: readonly CellScene[] | undefined;
  readonly tables: readonly TableScene[];
}

export interface ValueScene extends Pair {
  /** Whether a later write of the key has been acknowledged to a client. */
  readonly outdated: boolean;
}

/**
 * - "absent": the index is after the end of the log; "trimmed": the index is before its start.
 * - "uncertain": the entry was not synced when the power failed. Only the next start shows whether it survived.
 * - "lost": the entry was in this log, and a crash or a truncation took it.
 * - "stranded": the entry is in this log, but the leader of a later term does not have it.
 */
export type CellState = "absent" | "trimmed" | "unsynced" | "uncertain" | "durable" | "lost" | "stranded";

export interface CellScene {
  readonly index: number;
  readonly term: number | undefined;
  readonly state: CellState;
  readonly committed: boolean;
  readonly pairs: readonly Pair[];
  /**
   * Whether a client has been told that this write succeeded; undefined unless it is known to be one client's write.
   */
  readonly acknowledged: boolean | undefined;
  /** Whether the entry changes a key in focus. */
  readonly inFocus: boolean;
  /** Whether the entry has the index of an entry that was lost. */
  readonly replaces: boolean;
}

/**
 * - "writing": a flush or compaction is writing the table.
 * - "unfinished": the node went down before the table became part of a version.
 * - "merging": a compaction reads the table.
 * - "obsolete": the table is in no version any more, but still on the disk.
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
  /** The number of keys in the table; undefined if its content is not known. */
  readonly keyCount: number | undefined;
  /** The values that reads of the keys in focus would get from this table. */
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
  /** The nodes that have just opened the file, or tried to. */
  readonly readers: readonly string[];
}

export interface OperationScene {
  readonly host: string;
  readonly op: string;
  /** For an operation of a user's workload: its name, key and arguments. */
  readonly call?: string | undefined;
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
  /** The client's pending operation, or else its last operation. */
  readonly operation: OperationScene | undefined;
}

export interface MessageScene {
  readonly sent: TraceRecord;
  readonly from: string;
  readonly to: string;
  /** How far the message has travelled, from 0 to 1. This follows the beats of the film, not true time. */
  readonly progress: number;
  /** Whether the message is drawn as lost. */
  readonly dropped: boolean;
}

/** A part of the key space, and the group that owns it according to the coordinator. */
export interface RangeScene {
  /** The running nodes that believe that they lead the range's group. */
  readonly leaders: readonly string[];
  readonly from: string;
  readonly to: string | undefined;
  readonly group: number;
  /** Whether `from` and `to` are keys, rather than hashes of keys. */
  readonly isOrdered: boolean;
  /** The range's keys that are in focus or, without a focus, that clients have used most recently. */
  readonly keys: readonly string[];
  readonly move: { readonly from: number; readonly to: number; readonly phase: string } | undefined;
}
