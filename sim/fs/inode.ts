import { FileBytes } from "./file-bytes.ts";
import { countHolePages, type Holes } from "./holes.ts";
import { pagesOf } from "./page.ts";
import { UnsyncedData } from "./unsynced-data.ts";

export abstract class Inode {
  /** Unique on the disk, and never reused. */
  readonly number: number;
  /** The number of names in the live image. */
  links = 0;
  /** The number of open handles and of operations in progress. */
  opens = 0;
  /** The number of names in the durable image, plus unsynced operations that may still create one. */
  durableLinks = 0;
  /** Microseconds since the Unix epoch. */
  modified = 0;
  /** The time of access that a program has set. Reads do not change it, as with the mount option `noatime`. */
  accessed: number | undefined;
  /** The permissions. The volume does not enforce them. */
  mode: number;
  /** The number of changes so far. Remote caches compare it to detect a change. */
  change = 0;
  /** The kernel event of the last change. */
  changedBy = 0;
  /** Whether the inode is unused: it has no name, no handle and nothing durable. */
  removed = false;
  /**
   * What the volume's user keeps with the inode, such as its owner. Copies of the volume share it: never change it.
   */
  attributes: object | undefined;

  constructor(number: number, mode: number) {
    this.mode = mode;
    this.number = number;
  }
}

export class FileInode extends Inode {
  readonly type = "file";
  /** Set if the inode is a symbolic link. The volume follows none; see programs/files/resolve-path.ts. */
  target: string | undefined;
  /** Whether a Unix socket was bound to it. The inode outlives the socket. */
  isSocket = false;
  /** Set for a file of `O_TMPFILE` until its first link. With `O_EXCL`, it can never get one. */
  unnamed: "linkable" | "for-ever" | undefined;
  /** The last name that it was given since the disk was mounted. It may have lost that name again. */
  lastEntry: { readonly directory: DirectoryInode; readonly name: string } | undefined;
  /** The content of the durable image. */
  readonly bytes: FileBytes;
  readonly unsynced: UnsyncedData;
  /** The size in the live image. */
  size = 0;
  holes: Holes = [];
  /** The pages that `fallocate` has reserved, and that nothing has written since. */
  unwritten: Holes = [];
  /** The page up to which space was reserved, which can lie beyond the size. */
  reservedPages = 0;
  /** Whether the file's space in the live image is free again, because no name or handle uses it. */
  freed = false;
  /** One byte per page, 1 if the page is cached; undefined if none is. */
  resident: Uint8Array | undefined;
  residentPages = 0;
  /**
   * The verifier of the exclusive create that made the file on a shared disk. Cleared when the file's times are set.
   */
  createVerifier: string | undefined;
  /**
   * How often a failed sync made the operating system give up writes. Each handle that was open then reports it once.
   */
  lostWrites = 0;

  constructor(number: number, bytes = new FileBytes()) {
    super(number, 0o644);
    this.bytes = bytes;
    this.unsynced = new UnsyncedData(bytes);
  }

  /** The page after the last one that may take space. */
  get endPage(): number {
    return Math.max(pagesOf(this.size), this.reservedPages);
  }

  /** The space that the file takes in the live image. */
  get usedPages(): number {
    return this.endPage - countHolePages(this.holes);
  }
}

/** What a file has from its creation on, so that no crash leaves its name without it. */
export type NewFile = Readonly<Partial<Pick<FileInode, "mode" | "target" | "isSocket" | "unnamed">>>;

/** A name in a directory, and the kernel event that put it there. */
export interface DirectoryEntry {
  readonly inode: AnyInode;
  readonly event: number;
}

/** One change to a directory that is not yet known to be durable. */
export interface DirectoryOperation {
  /**
   * "rename" changes a name within the directory in one step. A move from another directory is a "link" here and an
   * "unlink" there: POSIX lets a crash keep only one of them.
   */
  readonly kind: "link" | "unlink" | "rename";
  readonly name: string;
  /** For "rename": the old name. */
  readonly from: string | undefined;
  /** For "link" and "rename", the inode that gets the name; for "unlink", the inode that loses it. */
  readonly inode: AnyInode;
  /**
   * The operation's number among all metadata operations of the disk. The two halves of a move to another directory
   * share it: a journal keeps or loses them together.
   */
  readonly order: number;
  /**
   * The position in the inode's log up to which an ordered file system writes data before this operation; -1 for none.
   */
  readonly flushed: number;
  /**
   * An exchange of two names is two links with the same order, which every crash keeps or loses together. This is the
   * number of the directory that has the other one.
   */
  readonly exchangedWith?: number;
}

export class DirectoryInode extends Inode {
  readonly type = "directory";
  entries = new Map<string, DirectoryEntry>();
  /** The names in the durable image. */
  durable = new Map<string, AnyInode>();
  /** Oldest first. */
  unsynced: DirectoryOperation[] = [];
  parent: DirectoryInode;
  /** The kernel events that removed the most recently removed names. */
  readonly vanished = new Map<string, number>();

  constructor(number: number, parent: DirectoryInode | undefined) {
    super(number, 0o755);
    this.parent = parent ?? this;
  }
}

export type AnyInode = FileInode | DirectoryInode;
