import type { FileHandle, FileSystem } from "../../host/file-system.ts";
import type { FileInode, NewFile } from "./inode.ts";
import type { RenameMode, Volume } from "./volume.ts";

/** What the operating system of a simulated machine has of a disk, beyond what a node has. */
export interface SimulatedFileSystem extends FileSystem {
  /** Looking at its inodes takes no time and meets no fault. On a shared disk, it also bypasses the caches. */
  readonly volume: Volume;

  /**
   * @param created what the file gets if this call creates it. With `unnamed`, which must not be given to a shared disk,
   *   the path is that of a directory
   */
  open(path: string, flags: number, created?: NewFile): Promise<FileHandle>;

  /** @param mode must not be given to a shared disk, because NFS has none */
  rename(from: string, to: string, mode?: RenameMode): Promise<void>;

  /** @param unnamed the file to link, if `existing` is only what messages call it */
  link(existing: string, created: string, unnamed?: FileInode): Promise<void>;

  mkdir(path: string, mode?: number): Promise<void>;

  /**
   * Makes all files and directories durable, like `syncfs`.
   *
   * @param canFail false for `sync`, which cannot report an error, so that a local disk injects none
   */
  syncAll(canFail: boolean): Promise<void>;

  /** Call this after changing an inode of {@link volume}, so that no cache of this machine hides the change. */
  expireAttributes?(inode: number): void;
}

export function requireSimulated(fs: FileSystem): SimulatedFileSystem {
  if (!("volume" in fs)) throw new TypeError("a program runs only on a simulated disk");
  return fs as SimulatedFileSystem;
}
