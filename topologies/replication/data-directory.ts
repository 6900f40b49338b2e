import { removeDirectory } from "../../engine/base/file-io.ts";
import { joinPath } from "../../engine/index.ts";
import type { FileSystem } from "../../host/file-system.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";

/**
 * The directories that belong to a copy. Other files, such as the one that names the copy in use, are never removed.
 */
const OF_A_COPY = /^(store|log|checkpoint)-/;

/**
 * The directory on the local disk that holds all data of a node. It has one copy of the log and database, or two while
 * a new one is being received. Each copy has a generation number in its directory names.
 */
export class DataDirectory {
  readonly path: string;

  /** @param path an absolute path directly below the root of the mount */
  constructor(path: string) {
    this.path = path;
  }

  /** Returns the directory of a copy's database. */
  store(generation: number): string {
    return joinPath(this.path, `store-${generation}`);
  }

  /** Returns the directory of a copy's log. */
  log(generation: number): string {
    return joinPath(this.path, `log-${generation}`);
  }

  /**
   * Returns the directory for a checkpoint that will be sent.
   *
   * @param name distinguishes it from other checkpoints in progress
   */
  checkpoint(name: string): string {
    return joinPath(this.path, `checkpoint-${name}`);
  }

  /** Creates the directory if it does not exist. It is durable when this resolves. */
  async make(fs: FileSystem): Promise<void> {
    try {
      await fs.mkdir(this.path);
    } catch (error) {
      if (!isFileSystemError(error, "EEXIST")) throw error;
    }
    // Without this sync, a power loss could remove the directory with everything that was synced in it.
    await fs.syncDirectory("/");
  }

  /** Returns the highest generation that exists, or 0. */
  async latestGeneration(fs: FileSystem): Promise<number> {
    const generations = (await fs.readdir(this.path)).map((name) =>
      Number(/^(?:store|log)-(\d+)$/.exec(name)?.[1] ?? 0),
    );
    return Math.max(0, ...generations);
  }

  /**
   * Removes the remains of copies that were interrupted or replaced.
   *
   * @param generations the copies to keep
   */
  async removeUnused(fs: FileSystem, ...generations: readonly number[]): Promise<void> {
    const unused = this.unused(await fs.readdir(this.path), ...generations);
    // The process may have been killed before it could sync the file that names the copy in use. Without this sync, a
    // power loss could bring back the former file, but not the copy that it names.
    if (unused.length > 0) await fs.syncDirectory(this.path);
    for (const path of unused) await removeDirectory(fs, path);
  }

  /**
   * Returns the paths of the remains of copies that were interrupted or replaced.
   *
   * @param names everything in the directory
   * @param generations the copies in use
   */
  unused(names: readonly string[], ...generations: readonly number[]): string[] {
    const used = new Set(generations.flatMap((generation) => [this.log(generation), this.store(generation)]));
    return names
      .filter((name) => OF_A_COPY.test(name))
      .map((name) => joinPath(this.path, name))
      .filter((path) => !used.has(path));
  }

  /** Removes a copy. */
  async removeCopy(fs: FileSystem, generation: number): Promise<void> {
    await removeDirectory(fs, this.store(generation));
    await removeDirectory(fs, this.log(generation));
  }
}
