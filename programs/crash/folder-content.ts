/** Reads the files of the test's folder from a simulated disk, to show them in messages and to recognise disks with equal content. */
import { createHash } from "node:crypto";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import type { DirectoryInode, FileInode } from "../../sim/fs/inode.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { targetOf } from "../files/resolve-path.ts";
import { FOLDER, ROOT } from "./disk/root.ts";

/** Returns the name to show for a path: the part below the test's folder. */
export function nameOf(path: string): string | Translatable {
  if (path === FOLDER) return msg`the folder`;
  return path.startsWith(`${FOLDER}/`) ? path.slice(FOLDER.length + 1) : path;
}

/** Lists the files of the test's folder, and its empty folders, by name. */
export function filesOf(volume: Volume): ReadonlyMap<string, Uint8Array | undefined> {
  const files = new Map<string, Uint8Array | undefined>();
  const walk = (folder: DirectoryInode, prefix: string): void => {
    for (const [name, { inode }] of [...folder.entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (inode.type === "file") files.set(prefix + name, contentOf(volume, inode));
      else if (inode.entries.size === 0) files.set(`${prefix}${name}/`, undefined);
      else walk(inode, `${prefix}${name}/`);
    }
  };
  // A library may replace the folder itself.
  const folder = volume.find(volume.resolveDirectory(ROOT), FOLDER.slice(ROOT.length + 1));
  if (folder?.type === "directory") walk(folder, "");
  return files;
}

/** Returns the bytes that the running system reads from a file. */
export function contentOf(volume: Volume, file: FileInode): Uint8Array {
  const content = new Uint8Array(file.size);
  volume.read(file, content, 0, file.size, 0);
  return content;
}

/** Returns a hash of all paths, modes and contents that the running system sees. */
export function hashOfContent(volume: Volume): string {
  const hash = createHash("sha1");
  const walk = (folder: DirectoryInode, path: string): void => {
    for (const [name, { inode }] of [...folder.entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const isLink = targetOf(inode) !== undefined;
      hash.update(`${path}/${name}\0${inode.mode} ${isLink} ${inode.type === "file" ? inode.size : -1}\0`);
      if (inode.type === "file") hash.update(contentOf(volume, inode));
      else walk(inode, `${path}/${name}`);
    }
  };
  walk(volume.root, "");
  return hash.digest("base64");
}
