import type { WallTime } from "../../host/time.ts";
import { settleEverything } from "./power-loss/crash.ts";
import { FileBytes } from "./file-bytes.ts";
import type { AnyInode, DirectoryInode, FileInode } from "./inode.ts";
import type { Volume } from "./volume.ts";

interface SavedInode {
  readonly number: number;
  readonly mode: number;
  readonly modified: WallTime;
}

interface SavedFile extends SavedInode, Pick<FileInode, "size" | "target" | "isSocket" | "holes"> {
  /** It lacks the zeros at the end of the file, because servers fill whole logs with them in advance. */
  readonly content: Uint8Array;
}

interface SavedFolder extends SavedInode {
  readonly entries: ReadonlyMap<string, SavedFile | SavedFolder>;
}

/** The root of a disk as plain data, kept so that other disks can start with it. Two names of one file share one object. */
export interface SavedFiles extends SavedFolder {
  readonly nextInode: number;
}

/** Makes everything on a disk durable and returns its current files. */
export function saveFiles(volume: Volume): SavedFiles {
  settleEverything(volume);
  const files = new Map<FileInode, SavedFile>();
  const saveFile = (inode: FileInode): SavedFile => {
    const { number, mode, modified, size, target, isSocket, holes } = inode;
    const fields = { number, mode, modified, size, target, isSocket, holes };
    const saved = files.get(inode) ?? { ...fields, content: copyContent(inode) };
    files.set(inode, saved);
    return saved;
  };
  const saveFolder = ({ number, mode, modified, entries }: DirectoryInode): SavedFolder => ({
    number,
    mode,
    modified,
    entries: new Map(
      [...entries].map(([name, { inode }]) => [name, inode.type === "file" ? saveFile(inode) : saveFolder(inode)]),
    ),
  });
  return { ...saveFolder(volume.root), nextInode: volume.nextInode };
}

function copyContent({ bytes, size }: FileInode): Uint8Array {
  const content = new Uint8Array(Math.min(size, bytes.endOfData));
  bytes.read(content, 0, content.length, 0);
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) end--;
  return end === content.length ? content : content.slice(0, end);
}

/**
 * Puts saved files on a disk, in place of all that it has. They are durable, and in the page cache as far as it has room,
 * like on a machine that has used them for a long time. Sharing the bytes keeps this fast and saves memory.
 *
 * @param isSameDisk whether the files keep their times and the numbers of their inodes. The run's wall clocks must then
 * begin after those times.
 */
export function restoreFiles(saved: SavedFiles, volume: Volume, isSameDisk = false): void {
  const files = new Map<SavedFile, FileInode>();
  const describe = (inode: AnyInode, { mode, modified }: SavedInode): void => {
    inode.mode = mode;
    if (isSameDisk) inode.modified = modified;
  };
  const restoreFile = (directory: DirectoryInode, name: string, entry: SavedFile): void => {
    const { content, size, holes, target, isSocket } = entry;
    const bytes = FileBytes.share(content);
    bytes.truncate(size);
    const file = Object.assign(volume.createFrom(directory, name, bytes, size, holes), { target, isSocket });
    describe(file, entry);
    files.set(entry, file);
    // A sparse file may be terabytes long.
    volume.cache.load(file, 0, holes.length === 0 ? size : content.length);
  };
  const restoreFolder = (directory: DirectoryInode, folder: SavedFolder): void => {
    for (const [name, entry] of folder.entries) {
      if (isSameDisk) volume.nextInode = entry.number;
      if ("entries" in entry) restoreFolder(volume.mkdir(directory, name), entry);
      else if (files.has(entry)) volume.link(files.get(entry) as FileInode, directory, name);
      else restoreFile(directory, name, entry);
    }
    describe(directory, folder);
  };
  emptyFolder(volume, volume.root);
  // The inodes of a disk image must be gone before their numbers are used again.
  if (isSameDisk) settleEverything(volume);
  restoreFolder(volume.root, saved);
  if (isSameDisk) volume.nextInode = saved.nextInode;
  settleEverything(volume);
}

function emptyFolder(volume: Volume, directory: DirectoryInode): void {
  for (const [name, { inode }] of directory.entries) {
    if (inode.type === "file") volume.unlink(directory, name);
    else {
      emptyFolder(volume, inode);
      volume.rmdir(directory, name);
    }
  }
}
