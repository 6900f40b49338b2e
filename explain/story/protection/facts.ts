/** Declares the facts about how a design protected its data, about the files of a shared disk, and about a failover that never came. */
import type { Change, EventFact, Fact } from "../fact.ts";

/** How many of all `nodes` had synced a write when `host` acknowledged it, and whether a service had it. */
export type Acknowledged = Readonly<{
  kind: "acknowledged";
  host: string;
  change: Change;
  holders: readonly string[];
  nodes: number;
  isUploaded: boolean;
}>;

/** What an acknowledged write has come through. */
export type Passage = Readonly<
  | { how: "restarted" | "replayed" | "outlasted" }
  /** `promise` is present if the successor had synced the write before its acknowledgement. */
  | { how: "taken-over"; successor: string; promise?: Acknowledged }
  | { how: "moved"; group: string; owner: string }
  /** The replica's later read may have `shown` a newer value. */
  | { how: "caught-up"; host: string; shown: string }
  | { how: "compacted"; host: string; file: string }
  | { how: "copied"; host: string; sender: string }
  | { how: "new-manifest"; host: string }
>;

/** A write that `writer` acknowledged, and that a later read returned. With `isUploaded`, only a service had kept it. */
export type Kept = Readonly<{ kind: "kept"; writer: string; key: string; value: string; isUploaded?: true }> & Passage;

/** What became of a read at a node that was behind. */
export type ReadOutcome = Readonly<
  | { how: "waited"; wait: number; shown: string }
  | { how: "elsewhere"; node: string; shown: string }
  | { how: "failed"; code: string }
>;

/** The nodes that had an unacknowledged write, and those that its leader could not reach. */
export type Reach = Readonly<{ holders: readonly string[]; nodes: number; unreached: readonly string[] }>;

/** What protected the data of a safe run. */
export type Safeguard =
  | Kept
  | Readonly<
      /** A table that `host` still used after a compaction on `deleter` had replaced it. */
      | {
          kind: "table-kept";
          host: string;
          deleter: string;
          file: string;
          by: "read" | "lease";
          isOfOldManifest?: true;
        }
      | { kind: "write-held-back"; host: string; successor: string; change: Change; reach?: Reach }
      | ({
          kind: "read-held-back";
          host: string;
          writer: string;
          key: string;
          value: string;
          isDeposed: boolean;
        } & ReadOutcome)
    >;

/** A file that `host` needed `gap` after `deleter` had taken it away. It had loaded `version`, `held` before. */
export type FileGone = Readonly<{ kind: "file-gone"; host: string; deleter: string; file: string; gap: number }> &
  Readonly<
    { how: "table-vanished" | "table-stale"; version: number; held: number } | { how: "file-deleted" | "file-dropped" }
  >;

/** Where a write was that a replica of a shared disk did not see, although it had been acknowledged `age` before. */
export type UnseenWrite = Readonly<{ kind: "unseen-write"; host: string; change: Change; age: number }> &
  Readonly<
    { how: "unflushed-read" | "unwritten-log" | "unproven-log" } | { how: "cached-log"; file: string; cached: number }
  >;

/** Why a key could not be written while `host` was out. */
export type NoFailover = Readonly<{ kind: "no-failover"; host: string; key: string }> &
  Readonly<
    | { how: "only-node" }
    | { how: "no-successor"; age: number }
    | { how: "successor-unused"; successor: string; client: string; op: string }
  >;

export type ProtectionFact =
  | Safeguard
  | Acknowledged
  | FileGone
  | UnseenWrite
  | NoFailover
  | Readonly<
      | { kind: "table-changed"; how: "replaced" | "stays" | "unlisted"; host: string; file: string }
      | { kind: "table-flushed"; host: string; file: string; change: Change }
      /** The compaction of the table with a change has left the node with the value `shown` instead. */
      | { kind: "why-compacted"; host: string; file: string; change: Change; key: string; shown: string }
      | { kind: "table-leased"; host: string; file: string; holder: string }
      | { kind: "checkpoint-for-copy"; host: string; to: string }
      | { kind: "synced-on-shared-disk"; host: string; key: string; value: string }
      | { kind: "while-old"; event: EventFact; key: string; shown: string }
      | { kind: "client-waits"; event: Fact; client: string }
      | { kind: "synced-late"; successor: string }
      | { kind: "read-was-stale" }
      | { kind: "manifest-cached"; host: string; file: string }
      | { kind: "why-locked"; host: string; holder: string; held: number }
      /** A second writer of the database has deleted the log `file` with a write, or has left it out of its `manifest`. */
      | { kind: "second-writer"; host: string; other: string; change: Change; file: string; manifest?: string }
      | { kind: "why-only-disk"; host: string; change: Change | undefined }
    >;
