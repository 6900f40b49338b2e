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

/** An error that a plan can inject. */
export type InjectedError = "EIO" | "ENOSPC";

export const NO_ERRORS: readonly InjectedError[] = Object.freeze([]);
export const ONLY_EIO: readonly InjectedError[] = ["EIO"];
const BOTH_ERRORS: readonly InjectedError[] = ["EIO", "ENOSPC"];

/**
 * The injected errors that Linux can give each kind of call on a local disk. `ENOSPC` follows the manual pages. Several
 * pages omit `EIO`, but every call that looks up a path returns it if the block of a directory cannot be read.
 *
 * A single call may get fewer errors than its kind: `ENOSPC` needs an `open` that may create the file, a `close` of a
 * writable file, or a `fallocate`, which counts as `ftruncate`. A program's `fstat` counts as `stat`, and gets none.
 */
export const INJECTED_ERRORS: Readonly<Record<DiskCall, readonly InjectedError[]>> = {
  open: BOTH_ERRORS,
  pread: ONLY_EIO,
  pwrite: BOTH_ERRORS,
  fsync: BOTH_ERRORS,
  ftruncate: BOTH_ERRORS,
  stat: ONLY_EIO,
  statfs: ONLY_EIO,
  close: BOTH_ERRORS,
  rename: BOTH_ERRORS,
  link: BOTH_ERRORS,
  unlink: ONLY_EIO,
  readdir: ONLY_EIO,
  mkdir: BOTH_ERRORS,
  rmdir: ONLY_EIO,
  flock: NO_ERRORS,
};

/** The call fails, either "before" or "after" it takes effect. */
export interface ErrorFault {
  readonly kind: "error";
  readonly code: FileSystemErrorCode;
  readonly when: "before" | "after";
  /** Whether the fault passes over the calls to which Linux never gives this error. Default false. */
  readonly followsLinux?: boolean;
}

/** Whether an error hits a call that Linux can give the errors `possible`. */
export function canInject({ code, followsLinux = false }: ErrorFault, possible: readonly InjectedError[]): boolean {
  return !followsLinux || possible.some((each) => each === code);
}

/** A read or write transfers fewer bytes than requested, but at least one. */
export interface ShortTransferFault {
  readonly kind: "short";
  /**
   * Whether it cuts only writes, and only between two pages of the file. Linux copies one page after the other, and stops
   * if the disk is full or the process has been killed. Default false: reads too, and at any byte, as POSIX allows.
   */
  readonly followsLinux?: boolean;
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
   * Whether the cache evicts the pages that were marked clean when a process ends, so that the next process reads what the
   * disk has. Default false.
   */
  readonly evictsAtExit?: boolean;
  /** Whether the changes of a directory stay dirty in every mode. Default false. */
  readonly sparesDirectories?: boolean;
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

/** One bit on the disk flips permanently. The affected read is the first to return it. */
export interface BitRotFault {
  readonly kind: "bit-rot";
  /** The byte of the file. Default: drawn from the range that is read. */
  readonly position?: number;
  /** 0 to 7. Default: drawn. */
  readonly bit?: number;
}

/** Every call fails, from the one that is hit until the fault is removed. */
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

/**
 * - `reported`: the call fails.
 * - `harmless`: the call does less than was asked, and says so.
 * - `silent-loss`: the disk reports data as durable that is not.
 * - `silent-damage`: the disk may also destroy other data, without any error.
 */
export type FaultOutcome = "reported" | "harmless" | "silent-loss" | "silent-damage";

interface DiskFaultTraits {
  /** The calls that it can hit. Default: all. */
  readonly calls?: readonly DiskCall[];
  readonly outcome: FaultOutcome;
}

export const DISK_FAULT_TRAITS: Readonly<Record<DiskFault["kind"], DiskFaultTraits>> = {
  error: { outcome: "reported" },
  short: { calls: ["pread", "pwrite"], outcome: "harmless" },
  "sync-failure": { calls: ["fsync"], outcome: "reported" },
  "device-lost": { outcome: "reported" },
  "lying-sync": { calls: ["fsync"], outcome: "silent-loss" },
  "lost-write": { calls: ["pwrite"], outcome: "silent-loss" },
  "misdirected-write": { calls: ["pwrite"], outcome: "silent-damage" },
  "bit-rot": { calls: ["pread"], outcome: "silent-damage" },
};
