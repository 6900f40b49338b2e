import { settleEverything } from "./power-loss/crash.ts";
import type { FileBytes } from "./file-bytes.ts";
import type { DirectoryInode, FileInode } from "./inode.ts";
import type { Volume } from "./volume.ts";

interface SavedFile {
  readonly bytes: FileBytes;
  readonly size: number;
}

/**
 * The files of a disk by name, kept so that other disks can start with them. Two names of one file share one object.
 */
export type SavedFiles = ReadonlyMap<string, SavedFile | SavedFiles>;

/** Makes everything on a disk durable and returns its current files. */
export function saveFiles(volume: Volume): SavedFiles {
  settleEverything(volume);
  const files = new Map<FileInode, SavedFile>();
  const fileOf = (inode: FileInode): SavedFile => {
    const saved = files.get(inode) ?? { bytes: inode.bytes.copy(inode.size), size: inode.size };
    files.set(inode, saved);
    return saved;
  };
  const filesIn = (directory: DirectoryInode): SavedFiles =>
    new Map(
      [...directory.entries].map(([name, { inode }]) => [name, inode.type === "file" ? fileOf(inode) : filesIn(inode)]),
    );
  return filesIn(volume.root);
}

/**
 * Puts saved files on an empty disk. They are durable, and in the page cache as far as it has room, like on a machine
 * that has used them for a long time. Sharing the bytes keeps this fast and saves memory.
 */
export function restoreFiles(saved: SavedFiles, volume: Volume): void {
  const files = new Map<SavedFile, FileInode>();
  const fill = (directory: DirectoryInode, entries: SavedFiles): void => {
    for (const [name, entry] of entries) {
      if (!("bytes" in entry)) {
        fill(volume.mkdir(directory, name), entry);
        continue;
      }
      const known = files.get(entry);
      if (known !== undefined) {
        volume.link(known, directory, name);
        continue;
      }
      const file = volume.createFrom(directory, name, entry.bytes, entry.size);
      files.set(entry, file);
      volume.cache.load(file, 0, entry.size);
    }
  };
  fill(volume.root, saved);
  settleEverything(volume);
}
