import type { FileSystemErrorCode } from "../../../host/file-system-error.ts";
import type { FileSystemStat, FileType, Reservation } from "../../../host/file-system.ts";
import type { DiskCall } from "../disk-fault.ts";
import type { NewFile } from "../inode.ts";

/**
 * The protocol between the clients of a shared disk and its server: the essentials of NFS version 3. Requests name
 * files by inode number, the server does not track open files, and every request may arrive twice.
 */

export interface Attributes {
  readonly inode: number;
  readonly type: FileType;
  readonly size: number;
  readonly links: number;
  readonly modified: number;
  /** Number of changes so far. Caches compare it to detect a change. */
  readonly change: number;
}

/** The owner of a lock: one call of one client during one boot of its host. */
export interface LockOwner {
  readonly host: string;
  readonly boot: number;
  readonly id: number;
  readonly isShared: boolean;
}

export type Operation =
  | { readonly kind: "getattr"; readonly inode: number }
  | { readonly kind: "lookup"; readonly directory: number; readonly name: string }
  | { readonly kind: "readdir"; readonly directory: number }
  | {
      readonly kind: "create";
      readonly directory: number;
      readonly name: string;
      /** For an exclusive create: lets the server recognise a retransmitted request (RFC 1813, 3.3.8). */
      readonly verifier: string | undefined;
      readonly fields?: NewFile;
    }
  | { readonly kind: "mkdir"; readonly directory: number; readonly name: string; readonly mode?: number }
  | { readonly kind: "remove" | "rmdir"; readonly directory: number; readonly name: string }
  | {
      readonly kind: "rename";
      readonly directory: number;
      readonly name: string;
      readonly toDirectory: number;
      readonly toName: string;
    }
  | { readonly kind: "link"; readonly inode: number; readonly directory: number; readonly name: string }
  | { readonly kind: "read"; readonly inode: number; readonly position: number; readonly length: number }
  | {
      readonly kind: "write";
      readonly inode: number;
      readonly position: number;
      readonly bytes: Uint8Array;
      /** Whether the server makes the file durable before it replies (FILE_SYNC in RFC 1813, 3.3.7). */
      readonly stable: boolean;
    }
  | { readonly kind: "truncate"; readonly inode: number; readonly length: number }
  /** Sets a file's times, where the server keeps the verifier of an exclusive create. */
  | { readonly kind: "set-times"; readonly inode: number }
  | { readonly kind: "commit"; readonly inode: number }
  | { readonly kind: "statfs" }
  | {
      readonly kind: "lock";
      readonly inode: number;
      readonly owner: LockOwner;
      /** Whether the owner reclaims a lock that it held before the server crashed. */
      readonly reclaims: boolean;
    }
  | { readonly kind: "unlock"; readonly inode: number; readonly owner: LockOwner }
  | { readonly kind: "renew" }
  | { readonly kind: "reserve"; readonly generation: number }
  | { readonly kind: "reservation" };

export interface FileServerRequest {
  readonly client: string;
  /** Boot number of the client's host. A higher one means that the previous client and its locks are gone. */
  readonly boot: number;
  /** Unique per client. The server's duplicate-request cache uses it as its key. */
  readonly id: number;
  readonly operation: Operation;
  /** The call that caused the request, and its path: for faults, traces and reports. */
  readonly call: DiskCall;
  readonly path: string;
}

export interface Reply {
  /** Why the operation failed; undefined if it succeeded. */
  readonly code: FileSystemErrorCode | undefined;
  /** Changes when the server crashes. Clients must then send their uncommitted writes again. */
  readonly verifier: number;
  readonly attributes?: Attributes;
  /** The file's change count before the operation. A client that had cached this count has missed no change. */
  readonly before?: number;
  readonly directory?: Attributes;
  readonly directoryBefore?: number;
  readonly toDirectory?: Attributes;
  readonly toDirectoryBefore?: number;
  readonly names?: readonly string[];
  readonly bytes?: Uint8Array;
  readonly count?: number;
  /** The lock was refused regardless of its holder: a new lock during the grace period, or a reclaim after it. */
  readonly grace?: boolean;
  /** For a renewal: the owners on this client whose locks went to others while it was silent. */
  readonly expired?: readonly LockOwner[];
  readonly statfs?: FileSystemStat;
  readonly reservation?: Reservation;
}

const HEADER_BYTES = 120;

export function requestBytes(request: FileServerRequest): number {
  const { operation } = request;
  return HEADER_BYTES + (operation.kind === "write" ? operation.bytes.length : 0);
}

export function replyBytes(reply: Reply): number {
  const names = reply.names?.reduce((sum, name) => sum + name.length + 24, 0) ?? 0;
  return HEADER_BYTES + (reply.bytes?.length ?? 0) + names;
}
