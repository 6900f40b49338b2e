import type { AnyInode, FileInode } from "../../sim/fs/inode.ts";
import { pathOfEntry } from "../../sim/fs/path-of.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import type { OutsideRecord, WrittenFile } from "../program.ts";

export const TEMPORARY_FOLDER = "/tmp";
export const SHARED_MEMORY_FOLDER = "/dev/shm";

/** Records what one start of a program does with its files outside the disk. programs/server/outside-watch.ts judges that. */
export class OutsideFiles implements OutsideRecord {
  readonly volume: Volume;
  readonly readPaths = new Set<string>();
  private readonly written = new Map<AnyInode, WrittenFile>();
  /** The paths of the open files that had content before the program could write to them. */
  private readonly found = new WeakMap<AnyInode, string>();

  constructor(volume: Volume) {
    this.volume = volume;
  }

  noteOpen(inode: FileInode, path: string, writes: boolean): void {
    const isUnwritten = !this.written.has(inode);
    if (isUnwritten && inode.size > 0) this.found.set(inode, path);
    if (isUnwritten && writes) this.written.set(inode, { inode, openedAs: path, isSynced: false });
  }

  /** Call this also when a program maps a file. */
  noteRead(inode: AnyInode): void {
    const path = this.found.get(inode);
    if (path !== undefined) this.readPaths.add(path);
  }

  noteSync(inode: AnyInode): void {
    const file = this.written.get(inode);
    if (file !== undefined) file.isSynced = true;
  }

  listWritten(): WrittenFile[] {
    for (const inode of this.written.keys()) if (inode.type === "file" && inode.freed) this.written.delete(inode);
    return [...this.written.values()].filter(({ inode }) => inode.links > 0);
  }
}

/** Returns the latest path of a file, which may have been renamed. This is slow. */
export function findPath({ inode: { lastEntry }, openedAs }: WrittenFile): string {
  return lastEntry === undefined ? openedAs : pathOfEntry(lastEntry.directory, lastEntry.name);
}
