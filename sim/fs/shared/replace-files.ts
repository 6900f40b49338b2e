import { settleEverything } from "../power-loss/crash.ts";
import type { DirectoryInode } from "../inode.ts";
import type { Volume } from "../volume.ts";

/**
 * Durably replaces all files of a server's volume. The new ones get new inodes, so the clients' handles become stale, as
 * after a real restore from a backup.
 *
 * @param backup must have no unsynced changes. Without it, the volume is left empty.
 */
export function replaceFiles(volume: Volume, backup?: Volume): void {
  const { capacity } = volume;
  removeEntries(volume, volume.root);
  if (backup !== undefined) {
    // A fault may have lowered the capacity below what the backup needs.
    volume.capacity = volume.options.capacity;
    copyEntries(volume, backup.root, volume.root);
    volume.capacity = capacity;
  }
  settleEverything(volume);
}

function removeEntries(volume: Volume, directory: DirectoryInode): void {
  for (const [name, { inode }] of [...directory.entries]) {
    if (inode.type === "file") {
      volume.unlink(directory, name);
      continue;
    }
    removeEntries(volume, inode);
    volume.rmdir(directory, name);
  }
}

function copyEntries(volume: Volume, from: DirectoryInode, to: DirectoryInode): void {
  for (const [name, { inode }] of from.entries) {
    if (inode.type === "file") volume.createFrom(to, name, inode.bytes, inode.size);
    else copyEntries(volume, inode, volume.mkdir(to, name));
  }
}
