/** Declares the facts about files that a user's code writes itself, such as a missing fsync. Paths are as the program sees them. */
import type { EventFact } from "../fact.ts";

/** A call that has destroyed what a file held. */
export type GivingUp = Readonly<{
  kind: "gave-up";
  how: "removed" | "replaced" | "truncated" | "overwrote";
  path: string;
}>;

/** What a node did although a call was not durable yet, and may only do afterwards. */
export type Reliance = Readonly<
  | { how: "acknowledged" | "acknowledged-unwritten" | "shown" | "rewritten" }
  | { how: "renamed"; newPath: string }
  | { how: "gave-up" | "gave-up-first"; act: GivingUp }
>;

/** What became of the first sync after a call. A "dropped" one has failed and discarded the data. */
export type SyncFate = Readonly<
  | { how: "none" | "under-way" | "interrupted" | "early" | "lied" }
  | { how: "failed" | "dropped"; code: string }
  | { how: "short"; first: number; last: number; start: number; end: number }
>;

/** A call that a power loss or a failed sync has undone. */
export type Unsynced = Readonly<{
  kind: "unsynced";
  host: string;
  key: string;
  call: "write" | "size" | "name" | "removal";
  path: string;
  /** Present if the call needed a sync of this directory. */
  folder: string | undefined;
  sync: SyncFate;
  /** Without any, the mistake may lie in how the node dealt with the loss. */
  reliance: Reliance | undefined;
  /** Present if the node was still at that write, so that no sync is missing: how many of its calls were unsynced. */
  torn: number | undefined;
  /** Whether the node has later written the missing change behind the damaged place. */
  isWrittenBehind: boolean;
}>;

/** What came of repeating the run with a disk that keeps unsynced data. */
export type Experiment = Readonly<{
  kind: "experiment";
  outcome: "cured" | "cured-with-later" | "luck" | "needless" | "recurs" | "unclear" | "not-narrowed" | "out-of-budget";
  /** `host` is present if the run has several nodes. */
  spared?: readonly Readonly<{ of: "names" | "data"; path: string; host: string | undefined }>[];
}>;

export type FailedCall = Readonly<{ call: string; path: string; code: string }>;

/** What a node has done to its files, or to a change in them, without any loss of unsynced data. */
export type Damage = Readonly<{ kind: "damage"; host: string; key: string }> &
  Readonly<
    | { how: "emptied" | "created-empty" | "nameless" | "written-late" | "overlooked"; path: string }
    | {
        how: "half-written" | "write-interrupted" | "behind-half-written" | "short-acknowledged" | "part-written";
        path: string;
        bytes: number;
        asked: number;
      }
    | ({ how: "error-acknowledged" | "error-in-start" } & FailedCall)
    /** `isCertain` is false if the node has changed files, which may hold the change in an encoded form. */
    | { how: "unwritten"; isAcknowledged: boolean; isCertain: boolean; error: FailedCall | undefined }
    /**
     * `wasOverlooked` is true if the change was intact at a restart before that. `olderIn` is the file that still had the
     * value which a read has then returned.
     */
    | { how: "given-up"; path: string; act: GivingUp; wasOverlooked: boolean; olderIn?: string }
  >;

export type FileFact =
  | GivingUp
  | Unsynced
  | Experiment
  | Damage
  | Readonly<
      /** A program has ended right after a failed call. `left` is what its previous process had last done to that name. */
      | ({ kind: "ended-after-call"; host: string; left: "created" | "removed" | undefined } & FailedCall)
      | { kind: "proven-loss"; loss: Unsynced; proof: Experiment }
      /** What a power loss has done to files. The timeline has `more` such events, whose paths lack `mountPoint`. */
      | { kind: "files-lost"; host: string; losses: readonly EventFact[]; more: number; mountPoint: string | undefined }
      /** The write of `size` bytes at the offset `start` that holds a change. */
      | { kind: "change-written"; host: string; key: string; path: string; start: number; size: number }
      | { kind: "writes-returned"; host: string; key: string; value: string; path: string }
      /** The next call on a file after one has failed. */
      | { kind: "changed-next"; event: EventFact }
      | { kind: "synced-next"; host: string; path: string }
      | { kind: "folder-removed"; host: string; path: string; hadChange: boolean }
    >;
