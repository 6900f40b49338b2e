/** The option `removeAtStart`, which does what a start script does with `rm -rf`. */
import { posix } from "node:path";
import { isFileSystemError } from "../../../host/file-system-error.ts";
import type { FileSystem } from "../../../host/file-system.ts";
import { blameAdapter } from "./blame-adapter.ts";

/** Returns false if the disk has failed a call. @throws ProgramStopped for a path outside the disk */
export async function removeFiles(disk: FileSystem, mountPoint: string, names: readonly string[]): Promise<boolean> {
  for (const name of names) {
    const path = posix.relative(mountPoint, posix.resolve(mountPoint, name));
    if (path === "" || path.split("/")[0] === "..")
      throw blameAdapter("removeAtStart", `names ${JSON.stringify(name)}, which is not below ${mountPoint}`);
    try {
      await removeTree(disk, `/${path}`);
    } catch (error) {
      if (!isFileSystemError(error)) throw error;
      if (error.code !== "ENOENT" && error.code !== "ENOTDIR") return false;
    }
  }
  return true;
}

async function removeTree(disk: FileSystem, path: string): Promise<void> {
  const { type } = await disk.stat(path);
  if (type !== "directory") return disk.unlink(path);
  for (const name of await disk.readdir(path)) await removeTree(disk, `${path}/${name}`);
  return disk.rmdir(path);
}
