import type { GuestMemory } from "../../../process/thread/guest.ts";
import { fail } from "../../abi/errors.ts";
import { MAP } from "../../abi/flags.ts";
import type { MemoryFile, SealedProcess } from "../../sealed/sealed-process.ts";
import type { Process } from "../process.ts";
import { LAYOUT, pageUp } from "./layout.ts";

const PUNCH_HOLE = 3;
const SIZE = LAYOUT.filesEnd - LAYOUT.files;
/** The room for a file whose mappings share their memory. Lock files are far smaller. */
const LOCK_FILE_ROOM = 2 ** 30;

export interface SharedMapping {
  readonly address: number;
  readonly length: number;
  /** Where its content lies in the shared memory. */
  readonly offset: number;
  /** "copy": the simulator keeps it equal to a file. "lock file": it is never stored. */
  readonly kind: "anonymous" | "copy" | "lock file";
  readonly isShared: boolean;
  readonly users: Set<Process>;
}

/**
 * The memory behind mappings of files and shared mappings. It is one sparse file in real memory, which all processes of a
 * machine inherit, so that a forked child sees each change. For the simulator, an address is an offset in that file.
 */
export class SharedMemory implements GuestMemory {
  /** An empty process that holds the file. */
  private readonly holder: SealedProcess;
  private readonly file: MemoryFile;
  private readonly mappings = new Set<SharedMapping>();
  /** The offsets of lock files by their inodes. */
  private readonly lockFiles = new Map<number, number>();
  private used = 0;

  constructor(template: SealedProcess) {
    this.holder = template.fork();
    this.file = this.holder.createMemoryFile(SIZE);
  }

  get hasLockFiles(): boolean {
    return this.lockFiles.size > 0;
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

  /** Returns the offset of the memory that all mappings of a lock file share. */
  reserveLockFile(inode: number): number {
    const offset = this.lockFiles.get(inode) ?? this.reserve(LOCK_FILE_ROOM);
    this.lockFiles.set(inode, offset);
    return offset;
  }

  truncateLockFile(inode: number, size: number): void {
    const offset = this.lockFiles.get(inode);
    if (offset !== undefined && size < LOCK_FILE_ROOM) this.clear(offset + size, LOCK_FILE_ROOM - size);
  }

  /** Returns the address, or a negated error number. @param fixed the address that the program demands, if any */
  map(process: Process, wanted: Omit<SharedMapping, "address" | "users">, protection: number, fixed?: number): number {
    const { length, offset, kind, isShared } = wanted;
    const address = fixed ?? LAYOUT.files + (kind === "lock file" ? this.reserve(length) : offset);
    const flags = MAP.FIXED | MAP.NORESERVE | (isShared ? MAP.SHARED : MAP.PRIVATE);
    const result = process.sealed.perform("mmap", address, length, protection, flags, this.file.fd, offset);
    if (result >= 0) this.mappings.add({ ...wanted, address, users: new Set([process]) });
    return result;
  }

  find(address: number): SharedMapping | undefined {
    for (const mapping of this.mappings)
      if (address >= mapping.address && address < mapping.address + pageUp(mapping.length)) return mapping;
    return undefined;
  }

  /** Returns where a byte lies that other processes may see; undefined for private memory. */
  findOffset(address: number): number | undefined {
    const mapping = this.find(address);
    return mapping?.isShared === true ? mapping.offset + address - mapping.address : undefined;
  }

  inherit(parent: Process, child: Process): void {
    for (const { users } of this.mappings) if (users.has(parent)) users.add(child);
  }

  /** Forgets a process's mappings that lie wholly within a range. Returns the offsets of the copies that nobody needs. */
  release(process: Process, start: number, end: number): number[] {
    const unused: number[] = [];
    for (const mapping of this.mappings) {
      const { address, length, offset, kind, users } = mapping;
      if (address < start || address + length > end || !users.delete(process) || users.size > 0) continue;
      this.mappings.delete(mapping);
      if (kind === "copy") unused.push(offset);
      else if (kind === "anonymous") this.clear(offset, length);
    }
    return unused;
  }
}
