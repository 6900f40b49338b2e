import type { AnyInode, DirectoryInode, FileInode } from "./inode.ts";
import type { Volume } from "./volume.ts";

/**
 * Returns the full path of a name in a directory. Slow, since it searches the parent directories: use it only for
 * messages.
 */
export function pathOfEntry(directory: DirectoryInode, name: string): string {
  let path = `/${name}`;
  for (let at = directory; at.parent !== at; at = at.parent) {
    for (const [own, { inode }] of at.parent.entries) if (inode === at) path = `/${own}${path}`;
  }
  return path;
}

/**
 * Returns a path of an inode, or its number if it has no name. Slow, since it searches all directories: use it only for
 * messages.
 */
export function pathOfInode(volume: Pick<Volume, "inodes">, wanted: AnyInode): string {
  for (const directory of volume.inodes.values()) {
    if (directory.type !== "directory") continue;
    for (const [name, { inode }] of directory.entries) if (inode === wanted) return pathOfEntry(directory, name);
  }
  return `inode ${wanted.number}`;
}

/** Returns what Linux calls a file of `O_TMPFILE`. No lookup finds this path. */
export function pathOfUnnamed(folder: string, inode: number): string {
  return `${folder.replace(/\/$/, "")}/#${inode}`;
}

/** Returns all files of a disk by their paths. */
export function filesByPath({ root }: Volume): ReadonlyMap<string, FileInode> {
  const filesIn = (directory: DirectoryInode, path: string): [string, FileInode][] =>
    [...directory.entries].flatMap(([name, { inode }]) =>
      inode.type === "directory" ? filesIn(inode, `${path}/${name}`) : [[`${path}/${name}`, inode]],
    );
  return new Map(filesIn(root, ""));
}

/** Says for a trace which names of files a crash has taken from a disk, and which deleted ones it has brought back. */
export function changedNames(
  before: ReadonlyMap<string, FileInode>,
  volume: Volume,
): { readonly namesLost: string; readonly namesBack: string } {
  const now = filesByPath(volume);
  return {
    namesLost: [...before.keys()].filter((path) => !now.has(path)).join(" "),
    namesBack: [...now.keys()].filter((path) => !before.has(path)).join(" "),
  };
}
