import type { Kernel } from "../kernel.ts";
import { DirectoryInode, FileInode, type AnyInode } from "./inode.ts";
import { Volume } from "./volume.ts";

/**
 * Copies a volume in its current state, including unsynced changes. Later changes to one do not affect the other.
 * Inodes keep their numbers, so a crash has the same choices in both. The copy has no open files or locks: it is what
 * the next incarnation finds.
 *
 * @param kernel the kernel that the copy runs on
 */
export function copyVolume(original: Volume, kernel: Kernel): Volume {
  const copy = new Volume(kernel, original.options, original.slabs);
  const inodes = new Map<number, AnyInode>([[original.root.number, copy.root]]);
  const copyOf = <T extends AnyInode>(inode: T): T => {
    const known = inodes.get(inode.number);
    if (known !== undefined) return known as T;
    const made = emptyCopy(inode);
    inodes.set(inode.number, made);
    return made as T;
  };
  for (const inode of original.inodes.values()) {
    const target = copyOf(inode);
    target.links = inode.links;
    target.durableLinks = inode.durableLinks;
    target.modified = inode.modified;
    target.accessed = inode.accessed;
    target.mode = inode.mode;
    target.change = inode.change;
    target.attributes = inode.attributes;
    copy.inodes.set(target.number, target);
    if (inode.type === "directory") {
      copyDirectory(inode, target as DirectoryInode, copyOf);
    } else {
      const file = target as FileInode;
      file.size = inode.size;
      file.target = inode.target;
      file.isSocket = inode.isSocket;
      file.holes = inode.holes;
      file.unwritten = inode.unwritten;
      file.reservedPages = inode.reservedPages;
      file.freed = inode.freed;
      file.unsynced.copyFrom(inode.unsynced);
    }
  }
  for (const file of original.dirtyFiles) copy.dirtyFiles.add(copyOf(file));
  for (const directory of original.dirtyDirectories) copy.dirtyDirectories.add(copyOf(directory));
  copy.capacity = original.capacity;
  copy.continueFrom(original);
  return copy;
}

function emptyCopy(inode: AnyInode): AnyInode {
  if (inode.type === "directory") return new DirectoryInode(inode.number, undefined);
  return new FileInode(inode.number, inode.bytes.copy(inode.unsynced.durableSize));
}

function copyDirectory(from: DirectoryInode, to: DirectoryInode, copyOf: <T extends AnyInode>(inode: T) => T): void {
  to.parent = copyOf(from.parent);
  for (const [name, { inode, event }] of from.entries) to.entries.set(name, { inode: copyOf(inode), event });
  for (const [name, inode] of from.durable) to.durable.set(name, copyOf(inode));
  to.unsynced = from.unsynced.map((operation) => ({ ...operation, inode: copyOf(operation.inode) }));
}
