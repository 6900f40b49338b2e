import type { AnyInode, DirectoryInode } from "./inode.ts";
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
export function pathOfInode(volume: Volume, wanted: AnyInode): string {
  for (const directory of volume.inodes.values()) {
    if (directory.type !== "directory") continue;
    for (const [name, { inode }] of directory.entries) if (inode === wanted) return pathOfEntry(directory, name);
  }
  return `inode ${wanted.number}`;
}

/** Returns the paths of all files on a disk. */
export function pathsOfFiles({ root }: Volume): ReadonlySet<string> {
  const pathsIn = (directory: DirectoryInode, path: string): string[] =>
    [...directory.entries].flatMap(([name, { inode }]) =>
      inode.type === "directory" ? pathsIn(inode, `${path}/${name}`) : [`${path}/${name}`],
    );
  return new Set(pathsIn(root, ""));
}

/** Says for a trace which names of files a crash has taken from a disk, and which deleted ones it has brought back. */
export function changedNames(
  before: ReadonlySet<string>,
  volume: Volume,
): { readonly namesLost: string; readonly namesBack: string } {
  const now = pathsOfFiles(volume);
  return {
    namesLost: [...before].filter((path) => !now.has(path)).join(" "),
    namesBack: [...now].filter((path) => !before.has(path)).join(" "),
  };
}
