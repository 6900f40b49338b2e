import type { FileSystemErrorCode } from "../../host/file-system-error.ts";

/** The calls that faults distinguish. "fsync" includes fdatasync and directory syncs. */
export const DISK_CALLS = [
  "open",
  "pread",
  "pwrite",
  "fsync",
  "ftruncate",
  "stat",
  "statfs",
  "close",
  "rename",
  "link",
  "unlink",
  "readdir",
  "mkdir",
  "rmdir",
  "flock",
] as const;

/** The name of a system call to which a disk fault can apply. */
export type DiskCall = (typeof DISK_CALLS)[number];

/** The call fails, either "before" or "after" it takes effect. */
export interface ErrorFault {
  readonly kind: "error";
  readonly code: FileSystemErrorCode;
  readonly when: "before" | "after";
}

/** A read or write transfers fewer bytes than requested, but at least one. */
export interface ShortTransferFault {
  readonly kind: "short";
}

/**
 * A sync fails and makes nothing durable. Operating systems treat the affected pages differently:
 *
 * - `stays-dirty`: they remain dirty, and the next sync may succeed.
 * - `marked-clean`: they are marked clean, as on Linux: the page cache still returns the new data, the disk never gets
 *   it, and later syncs succeed. Every handle that was open reports the error once.
 * - `reported-once`: the same, but only one handle reports the error, as on Linux before 4.13.
 */
export interface SyncFailureFault {
  readonly kind: "sync-failure";
  readonly mode: "stays-dirty" | "marked-clean" | "reported-once";
  /**
   * Whether a process can protect its data by ending. The cache then evicts the pages that were marked clean, so the next
   * process reads what the disk has. The changes of a directory stay dirty. Default false.
   */
  readonly evictsAtExit?: boolean;
  /** Default "EIO". */
  readonly code?: FileSystemErrorCode;
}

/** A sync reports success but makes nothing durable. The data stays unsynced until a later sync works. */
export interface LyingSyncFault {
  readonly kind: "lying-sync";
}

/**
 * A write is acknowledged but never reaches the disk. The page cache returns the new data until the page is evicted.
 */
export interface LostWriteFault {
  readonly kind: "lost-write";
}

/**
 * A write reaches the wrong place on the disk. Both places return wrong data once their pages are read from the disk
 * again.
 */
export interface MisdirectedWriteFault {
  readonly kind: "misdirected-write";
  /** Where the data lands. Default: drawn from everything on the disk. */
  readonly to?: { readonly path: string; readonly position: number };
}

/** One bit on the disk flips permanently. The struck read is the first to return it. */
export interface BitRotFault {
  readonly kind: "bit-rot";
  /** The byte of the file. Default: drawn from the range that is read. */
  readonly position?: number;
  /** 0 to 7. Default: drawn. */
  readonly bit?: number;
}

/** Every call fails, from the one that is struck until the fault is removed. */
export interface DeviceLostFault {
  readonly kind: "device-lost";
  /** Default "EIO". */
  readonly code?: "EIO" | "ENXIO";
}

export type DiskFault =
  | ErrorFault
  | ShortTransferFault
  | SyncFailureFault
  | LyingSyncFault
  | LostWriteFault
  | MisdirectedWriteFault
  | BitRotFault
  | DeviceLostFault;

/** The calls that each kind of fault can strike; undefined for all. */
export const STRUCK_CALLS: Readonly<Record<DiskFault["kind"], readonly DiskCall[] | undefined>> = {
  error: undefined,
  short: ["pread", "pwrite"],
  "sync-failure": ["fsync"],
  "lying-sync": ["fsync"],
  "lost-write": ["pwrite"],
  "misdirected-write": ["pwrite"],
  "bit-rot": ["pread"],
  "device-lost": undefined,
};
