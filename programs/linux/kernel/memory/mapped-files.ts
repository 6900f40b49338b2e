import type { DataEntry } from "../../../../sim/fs/data-entry.ts";
import type { AnyInode, FileInode } from "../../../../sim/fs/inode.ts";
import type { TurnListener } from "../../../process/thread/guest.ts";
import { ProgramStopped } from "../../../program.ts";
import type { TreeFile } from "../../descriptors/tree-file.ts";
import { MAX_MAPPED_TIB, MAX_SPARSE_FILE } from "../../limits.ts";
import type { LinuxKernel } from "../kernel.ts";
import { FILE_ROOM, pageUp } from "./layout.ts";
import { MappedFile } from "./mapped-file.ts";

/** Each writable page may split a mapping of the real process, of which Linux allows 65,530. */
const MAX_DIRTY_PAGES = 4096;

/**
 * Keeps the mapped files of a machine equal to their copies in the shared memory.
 *
 * As in Linux, a clean page is read-only, so that its first store traps. Before the simulator gets its turn, and with it
 * the chance to crash the node, the dirty pages become unsynced writes, and are protected again. So a kill loses no
 * store, a power loss treats stores like other writes, and the cost does not grow with the size of a mapping.
 */
export class MappedFiles implements TurnListener {
  private readonly kernel: LinuxKernel;
  private readonly byInode = new Map<AnyInode | undefined, MappedFile>();
  /** The files with dirty pages, each with a description through which they can be written. */
  private readonly writers = new Map<MappedFile, TreeFile>();
  /** What the simulator has done to mapped files during its turn. */
  private readonly changes: { readonly mapped: MappedFile; readonly entry: DataEntry }[] = [];
  private isSimulatorsTurn = false;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
    kernel.guest.turnListener = this;
    kernel.files.tree.disk.volume.maxSparseBytes = MAX_SPARSE_FILE;
  }

  retain(inode: FileInode): MappedFile {
    const mapped = this.byInode.get(inode) ?? this.add(inode);
    mapped.users++;
    this.kernel.files.tree.outside.noteRead(inode);
    return mapped;
  }

  /** Call this before the description of a mapping is closed. */
  release(mapped: MappedFile): void {
    this.flush(mapped.inode);
    if (--mapped.users > 0) return;
    mapped.inode.unsynced.onAppend = undefined;
    this.byInode.delete(mapped.inode);
    this.kernel.guest.memory.releaseFile(mapped.offset);
  }

  /** Call this when the program has ended, because its files outlive it. */
  close(): void {
    for (const { inode } of this.byInode.values()) inode.unsynced.onAppend = undefined;
  }

  /** Call this before whole pages become writable. Returns false if the disk has no space for them. */
  markDirty(mapped: MappedFile, writer: TreeFile, from: number, to: number): boolean {
    const { guest, files, refusals } = this.kernel;
    const { maxFileBytes } = files.tree.disk.volume.options;
    if (to > maxFileBytes)
      throw new ProgramStopped(
        `stored data beyond the first ${maxFileBytes / 2 ** 30} GiB of ${writer.path}; configure smaller files`,
      );
    if (!writer.reserveMapped(from, to - from)) {
      guest.orders.push({ kind: "store-failed" });
      refusals.noteWork();
      return false;
    }
    guest.countWritten(to - from);
    this.writers.set(mapped, writer);
    mapped.markDirty({ from, to });
    return true;
  }

  /** Passes the stores into a file on to it, if it has any. */
  flush(inode: AnyInode | undefined): void {
    const mapped = this.byInode.get(inode);
    const writer = mapped && this.writers.get(mapped);
    if (mapped === undefined || writer === undefined) return;
    this.writers.delete(mapped);
    mapped.writeStores(writer);
    if (writer.isOnLocalDisk) this.kernel.guest.orders.push({ kind: "stored" });
    for (const { addressSpace } of this.kernel.processes.all) addressSpace.pages.noteClean(mapped);
  }

  limitDirtyPages(): void {
    for (const { inode, dirtyPages } of this.writers.keys()) if (dirtyPages.size > MAX_DIRTY_PAGES) this.flush(inode);
  }

  /** A file in memory ends with the program, so its stores can wait until it is read or unmapped. */
  beforeTurn(): void {
    for (const [{ inode }, writer] of this.writers) if (writer.isOnLocalDisk) this.flush(inode);
    this.isSimulatorsTurn = true;
  }

  afterTurn(): void {
    this.isSimulatorsTurn = false;
    for (const { mapped, entry } of this.changes.splice(0)) {
      checkMappedSize(entry.sizeAfter);
      if (pageUp(entry.sizeAfter) !== pageUp(mapped.size))
        for (const { addressSpace } of this.kernel.processes.all) addressSpace.pages.invalidate(mapped);
      mapped.showChange(entry);
    }
  }

  private add(inode: FileInode): MappedFile {
    checkMappedSize(inode.size);
    const mapped = new MappedFile(inode, this.kernel.guest.memory);
    this.byInode.set(inode, mapped);
    inode.unsynced.onAppend = (entry) => {
      if (this.isSimulatorsTurn) this.changes.push({ mapped, entry });
    };
    return mapped;
  }
}

function checkMappedSize(size: number): void {
  if (size > FILE_ROOM)
    throw new ProgramStopped(`has a mapped file of more than ${MAX_MAPPED_TIB} TiB; configure a smaller one`);
}
