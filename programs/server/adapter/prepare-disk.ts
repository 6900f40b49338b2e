/** Changes a node's disk before its server starts, as a start script does. */
import { posix } from "node:path";
import { writeFully } from "../../../engine/base/file-io.ts";
import { isFileSystemError } from "../../../host/file-system-error.ts";
import { OpenFlag, type FileSystem } from "../../../host/file-system.ts";
import type { StaleFiles } from "./adapter.ts";

/** Returns the path that a name has on the disk; undefined unless it is below the mount point. */
export function findOnDisk(mountPoint: string, name: string): string | undefined {
  const path = posix.relative(mountPoint, posix.resolve(mountPoint, name));
  return path === "" || path.split("/")[0] === ".." ? undefined : `/${path}`;
}

/**
 * Returns false if the disk has failed a call.
 *
 * @param stale what to remove
 * @param unwritten the files to write. Each is taken out of the map once it is durable
 */
export async function prepareDisk(
  disk: FileSystem,
  stale: readonly StaleFiles[],
  unwritten: Map<string, Buffer>,
): Promise<boolean> {
  try {
    for (const entry of stale) await removeStale(disk, entry).catch(ignore("ENOENT", "ENOTDIR"));
    for (const [path, content] of unwritten) {
      await writeFile(disk, path, content);
      if (unwritten.get(path) === content) unwritten.delete(path);
    }
    return true;
  } catch (error) {
    if (!isFileSystemError(error)) throw error;
    return false;
  }
}

async function removeStale(disk: FileSystem, stale: StaleFiles): Promise<void> {
  if (typeof stale === "string") return removeTree(disk, stale);
  for (const name of await disk.readdir(stale.folder)) {
    const path = posix.join(stale.folder, name);
    // On a shared disk, another node may have removed the file meanwhile.
    const stat = await disk.stat(path).catch(ignore("ENOENT"));
    if (stat?.type === "file" && stale.when({ name, size: stat.size })) await disk.unlink(path).catch(ignore("ENOENT"));
  }
}

async function removeTree(disk: FileSystem, path: string): Promise<void> {
  const { type } = await disk.stat(path);
  if (type !== "directory") return disk.unlink(path);
  for (const name of await disk.readdir(path)) await removeTree(disk, `${path}/${name}`);
  return disk.rmdir(path);
}

async function writeFile(disk: FileSystem, path: string, content: Buffer): Promise<void> {
  await createFolder(disk, posix.dirname(path));
  const file = await disk.open(path, OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.TRUNCATE);
  try {
    await writeFully(file, content, 0, content.length, 0);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.syncDirectory(posix.dirname(path));
}

async function createFolder(disk: FileSystem, path: string): Promise<void> {
  if (path === "/") return;
  await createFolder(disk, posix.dirname(path));
  await disk.mkdir(path).catch(ignore("EEXIST"));
  await disk.syncDirectory(posix.dirname(path));
}

function ignore(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!isFileSystemError(error) || !codes.includes(error.code)) throw error;
  };
}
