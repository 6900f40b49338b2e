import type { Kernel } from "../kernel.ts";

/** What a power loss did to one file. These events follow "disk-crashed". */
export type FileLoss = { readonly inode: number } &
  /** `withDurableData` means that the file is gone although some of its data was durable, which ext4 rules out. */
  (
    | {
        readonly kind: "disk-lost-name";
        readonly path: string;
        readonly size: number;
        readonly withDurableData: boolean;
        /** Present if the name still exists, and belongs to an older file again, such as one that a rename had replaced. */
        readonly olderIsBack?: true;
      }
    /** Of the `size` bytes that the file had, so many `bytes` are missing or differ. */
    | {
        readonly kind: "disk-lost-bytes";
        readonly path: string;
        readonly bytes: number;
        readonly size: number;
        readonly sizeAfter: number;
        /** How many of the bytes that differ are zeros now. */
        readonly zeroed: number;
        /** Where those bytes were, as in "0-512 900-1000", without the ends. Within a sector, a range may span intact bytes. */
        readonly ranges: string;
      }
    | { readonly kind: "disk-undid-rename"; readonly path: string; readonly former: string }
    | { readonly kind: "disk-undid-truncation"; readonly path: string; readonly size: number }
    | { readonly kind: "disk-undid-removal"; readonly path: string }
  );

/** The kinds of {@link FileLoss}, the gravest first. */
export const FILE_LOSSES: readonly FileLoss["kind"][] = [
  "disk-lost-name",
  "disk-lost-bytes",
  "disk-undid-rename",
  "disk-undid-truncation",
  "disk-undid-removal",
];

/**
 * The trace events of disks. Paths are relative to the mount, and an open file has its present path. `inode` identifies a
 * file across its renames.
 */
export type DiskEvent =
  | FileLoss
  | { readonly kind: "file-created"; readonly path: string }
  | { readonly kind: "file-unlinked"; readonly path: string }
  | { readonly kind: "file-renamed"; readonly path: string; readonly to: string }
  | { readonly kind: "files-exchanged"; readonly path: string; readonly to: string }
  | { readonly kind: "file-linked"; readonly path: string; readonly to: string }
  /** Only a node's own disk gives `inode` and `formerSize`. */
  | {
      readonly kind: "file-truncated";
      readonly path: string;
      readonly length: number;
      readonly inode?: number;
      readonly formerSize?: number;
    }
  /** Only for the files that `KernelOptions.tracesWritesTo` selects. */
  | {
      readonly kind: "file-written";
      readonly path: string;
      readonly inode: number;
      readonly position: number;
      readonly bytes: number;
      /** Present if the call was to write more bytes. */
      readonly asked?: number;
    }
  /** The process ended during a sync, which took no effect. Only for the same files; a directory has no `inode`. */
  | { readonly kind: "sync-interrupted"; readonly path: string; readonly inode?: number }
  | { readonly kind: "file-synced"; readonly path: string; readonly inode: number; readonly size: number }
  /** Only a part of the file is durable now, and it has other writes that are not. */
  | {
      readonly kind: "range-synced";
      readonly path: string;
      readonly inode: number;
      readonly position: number;
      readonly bytes: number;
    }
  | { readonly kind: "directory-created"; readonly path: string }
  | { readonly kind: "directory-removed"; readonly path: string }
  | { readonly kind: "directory-synced"; readonly path: string }
  | { readonly kind: "lock-taken"; readonly path: string }
  | { readonly kind: "lock-released"; readonly path: string }
  | { readonly kind: "lock-lost"; readonly path: string }
  /** From now on, the disk's server accepts changes from this client only. */
  | { readonly kind: "disk-reserved"; readonly disk: string; readonly client: string }
  /** A call failed. `injected` is true if a fault of the plan caused it. */
  | {
      readonly kind: `${string}-failed`;
      readonly path: string;
      readonly code: string;
      readonly injected: boolean;
      /** For an injected failure: whether the call took effect nevertheless. */
      readonly applied: boolean;
    }
  /** A fault rule was added or removed. `fired` is the number of calls that it hit. */
  | { readonly kind: "fault-added"; readonly disk: string; readonly fault: string }
  | { readonly kind: "fault-removed"; readonly disk: string; readonly fault: string; readonly fired: number }
  | { readonly kind: "device-lost"; readonly disk: string }
  | { readonly kind: "device-back"; readonly disk: string }
  | {
      readonly kind: "transfer-short";
      readonly call: "pread" | "pwrite";
      readonly path: string;
      readonly asked: number;
      readonly moved: number;
    }
  | { readonly kind: "sync-failed"; readonly path: string; readonly code: string; readonly mode: string }
  | { readonly kind: "sync-lied"; readonly path: string }
  /** Reported when the acknowledged write is, or would be, written to the disk. */
  | {
      readonly kind: "write-lost";
      readonly path: string;
      readonly inode: number;
      readonly position: number;
      readonly length: number;
    }
  | {
      readonly kind: "write-misdirected";
      readonly path: string;
      readonly position: number;
      readonly length: number;
      /** "" if the data landed outside every file. */
      readonly to: string;
      readonly toPosition: number;
    }
  | { readonly kind: "bit-rotted"; readonly path: string; readonly position: number; readonly bit: number }
  /** A read returned damaged bytes. */
  | { readonly kind: "damage-read"; readonly path: string; readonly position: number; readonly damage: string }
  | { readonly kind: "damage-repaired"; readonly path: string; readonly position: number; readonly damage: string }
  | { readonly kind: "buffer-changed-in-flight"; readonly path: string; readonly position: number }
  /** The power failed. The counts say what happened to unsynced changes. */
  | {
      readonly kind: "disk-crashed";
      readonly disk: string;
      readonly model: string;
      readonly directoryOperationsKept: number;
      readonly directoryOperationsLost: number;
      readonly pagesKept: number;
      readonly pagesLost: number;
      readonly pagesTorn: number;
      readonly filesLost: number;
      /** The paths of files that are no longer there, and of deleted ones that are again, separated by spaces. */
      readonly namesLost: string;
      readonly namesBack: string;
    }
  | { readonly kind: "disk-wiped"; readonly disk: string }
  /** An older snapshot has replaced the content. The names are those of "disk-crashed". */
  | { readonly kind: "disk-restored"; readonly disk: string; readonly namesLost: string; readonly namesBack: string }
  | { readonly kind: "disk-stalled"; readonly disk: string }
  | { readonly kind: "disk-released"; readonly disk: string }
  | { readonly kind: "disk-slowed"; readonly disk: string; readonly factor: number }
  | { readonly kind: "disk-capacity-set"; readonly disk: string; readonly bytes: number }
  | { readonly kind: "disk-server-crashed"; readonly disk: string }
  | { readonly kind: "disk-server-restarted"; readonly disk: string }
  /** A cache gave an answer that was no longer true on the server. `age` is in nanoseconds. */
  | { readonly kind: "stale-read"; readonly path: string; readonly age: number }
  | { readonly kind: "stale-attributes"; readonly path: string; readonly age: number }
  | { readonly kind: "stale-lookup"; readonly path: string; readonly found: boolean; readonly age: number }
  | { readonly kind: "stale-listing"; readonly path: string; readonly age: number }
  /** A request was sent again because no answer arrived in time. */
  | {
      readonly kind: "request-retransmitted";
      readonly operation: string;
      readonly path: string;
      readonly attempt: number;
    }
  /** The server executed a request that it had already executed. */
  | { readonly kind: "request-executed-again"; readonly operation: string; readonly client: string }
  | { readonly kind: "request-timed-out"; readonly operation: string; readonly path: string }
  | { readonly kind: "write-back-lost"; readonly disk: string; readonly bytes: number };

/** Adds an event to the trace. Check {@link Kernel.tracing} first, to avoid building events that nobody records. */
export function traceDisk(kernel: Kernel, host: string, event: DiskEvent): void {
  kernel.traceWorld(host, event);
}
