import type { TreeEntry } from "../../../process/file-tree.ts";
import type { GuestMemory } from "../../../process/thread/guest.ts";
import { fail, stopAtGap } from "../../abi/errors.ts";
import type { MemoryFile, SealedProcess } from "../../sealed/sealed-process.ts";
import type { Task } from "../task.ts";
import { LAYOUT, pageUp } from "./layout.ts";

const PUNCH_HOLE = 3;
const SIZE = LAYOUT.filesEnd - LAYOUT.files;
/** The room for a file whose mappings share their memory. Tables of locks are far smaller. */
const LOCK_TABLE_ROOM = 2 ** 30;

/** The part of the shared memory that one call of mmap shows. Forked processes use it too. */
export interface Backing {
  /** "copy": the simulator keeps it equal to a file. "lock table": it belongs to a file, but is never stored. */
  readonly kind: "anonymous" | "copy" | "lock table";
  readonly offset: number;
  /** The number of mappings that show some of it. */
  users: number;
  /** Called when the last of them has gone. */
  release(): Task;
  /** Serves msync, for a range that counts from {@link offset}. */
  sync?(from: number, length: number): Task;
}

/**
 * The memory behind mappings of files and shared mappings. It is one sparse file in real memory, which all processes of a
 * machine inherit, so that a forked child sees each change. For the simulator, an address is an offset in that file.
 */
export class SharedMemory implements GuestMemory {
  /** An empty process that holds the file. */
  private readonly holder: SealedProcess;
  private readonly file: MemoryFile;
  /** The offsets of the tables of locks by the inodes of their files. */
  private readonly lockTables = new Map<TreeEntry["inode"], number>();
  private used = 0;

  constructor(template: SealedProcess) {
    this.holder = template.fork();
    this.file = this.holder.createMemoryFile(SIZE);
  }

  /** The descriptor by which the processes map it. */
  get fd(): number {
    return this.file.fd;
  }

  close(): void {
    this.holder.end();
    this.file.close();
  }

  forkEmptyProcess(): SealedProcess {
    return this.holder.fork();
  }

  copy(offset: number, bytes: Uint8Array): void {
    this.file.write(offset, bytes);
  }

  clear(offset: number, length: number): void {
    this.holder.perform("fallocate", this.file.fd, PUNCH_HOLE, offset, length);
  }

  /** Returns the offset of fresh memory. Offsets are never used twice. */
  reserve(length: number): number {
    if (length > SIZE - this.used) fail("ENOMEM");
    this.used += pageUp(length);
    return this.used - pageUp(length);
  }

  createAnonymous(length: number): Backing {
    const offset = this.reserve(length);
    const clear = (): void => this.clear(offset, length);
    return {
      kind: "anonymous",
      offset,
      users: 0,
      *release() {
        clear();
      },
    };
  }

  isLockTable({ inode }: TreeEntry): boolean {
    return this.lockTables.has(inode);
  }

  /** Returns the offset of the memory that all mappings of a file share. */
  reserveLockTable({ inode }: TreeEntry): number {
    const offset = this.lockTables.get(inode) ?? this.reserve(LOCK_TABLE_ROOM);
    this.lockTables.set(inode, offset);
    return offset;
  }

  truncateLockTable({ inode }: TreeEntry, size: number): void {
    const offset = this.lockTables.get(inode);
    if (offset !== undefined && size < LOCK_TABLE_ROOM) this.clear(offset + size, LOCK_TABLE_ROOM - size);
  }
}

export function refuseWritableMapping(name: string): never {
  return stopAtGap(`mapped ${name} shared and writable`, "configure it to use write calls");
}
