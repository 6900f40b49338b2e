import { posix } from "node:path";
import { foldersUp } from "../../files/folders-up.ts";
import type { Clock } from "../../host/clock.ts";
import { FileSystemError, isFileSystemError } from "../../host/file-system-error.ts";
import { OpenFlag, type FileHandle, type FileStat, type FileSystem } from "../../host/file-system.ts";
import { Errno } from "../../sim/fs/errno.ts";
import type { AnyInode, FileInode, NewFile } from "../../sim/fs/inode.ts";
import { requireSimulated, type SimulatedFileSystem } from "../../sim/fs/simulated-file-system.ts";
import type { RenameMode } from "../../sim/fs/volume.ts";
import { HostTree } from "../files/host-tree.ts";
import { MemoryTree } from "../files/memory-tree.ts";
import { MountTable, type MountedFiles } from "../files/mount-table.ts";
import { SHARED_MEMORY_FOLDER, TEMPORARY_FOLDER, type OutsideFiles } from "../files/outside-disk.ts";
import { isWithin, resolvePath } from "../files/resolve-path.ts";
import type { RealFile } from "../files/real-file.ts";
import { RootVolume } from "../files/root-volume.ts";
import { ASSERTION_FILE, type ProcessListener, type ProgramArguments } from "../program.ts";
import { CallError } from "./calls.ts";

/** An inode, and the resolved path at which it was last seen. */
export interface TreeEntry {
  path: string;
  /** Undefined if no mount has it. */
  readonly inode?: AnyInode | undefined;
}

export interface TreeLayout extends Pick<ProgramArguments, "files" | "keptRoot"> {
  readonly mountPoint: string;
  /**
   * Whether "/" is a second name of the disk, as in WASI, where C and Rust resolve relative paths there. /tmp is then a
   * folder of the disk, because it cannot be told from a folder "tmp" among the program's data.
   */
  readonly isDiskAlsoRoot: boolean;
  /** Default: the program can read no real file. */
  readonly hostTree?: HostTree | undefined;
  readonly wroteAssertions?: ProcessListener["wroteAssertions"];
}

/**
 * All files that a compiled program sees. The disk lies at the mount point, host folders are read-only mounts, and
 * everything else is in memory, such as the node's copy of a root folder. A given file within the mount point covers that name of the disk, like a file
 * that is mounted into a container.
 *
 * Each call takes a path from {@link resolve}, and becomes one call of its mount. It is passed on without an `await`,
 * which would change the order of events in saved cases.
 */
export class FileTree {
  readonly mountPoint: string;
  readonly disk: SimulatedFileSystem;
  readonly host: HostTree;
  readonly mounts = new MountTable();
  /** The node's copy of the root folder, if the program has one. */
  readonly root: RootVolume | undefined;
  /** The files that the node was given, by their paths. */
  readonly given: ReadonlyMap<string, Uint8Array>;
  readonly outside: OutsideFiles;
  /** The paths within the disk that given files cover. */
  private readonly covered: readonly string[];

  constructor(fs: FileSystem, clock: Pick<Clock, "wall">, layout: TreeLayout) {
    const { mountPoint, files: given, keptRoot, isDiskAlsoRoot, hostTree = new HostTree() } = layout;
    const { root } = hostTree;
    const { mounts } = this;
    this.mountPoint = mountPoint;
    this.host = hostTree;
    this.disk = requireSimulated(fs);
    const { kernel, slabs } = this.disk.volume;
    const devices = { [ASSERTION_FILE]: (bytes: Uint8Array) => layout.wroteAssertions?.(bytes) };
    const memory = new MemoryTree(
      { kernel, slabs, readClock: () => clock.wall() },
      { mountPoint, given, devices, root, keptRoot },
    );
    this.root = memory.volume instanceof RootVolume ? memory.volume : undefined;
    this.given = given;
    this.outside = memory.uses;
    mounts.mount("/", isDiskAlsoRoot ? this.disk : memory);
    mounts.mount(mountPoint, this.disk);
    this.covered = [...given.keys()].flatMap((path) => (isWithin(path, mountPoint) ? mounts.locate(path).path : []));
    if (isDiskAlsoRoot) {
      for (const path of this.covered) mounts.mount(path, memory, posix.join(mountPoint, path));
      for (const path of [...given.keys(), ...hostTree.points])
        if (!isWithin(path, mountPoint)) mounts.uncover(memory, listParents(path));
    } else if (mountPoint === "/") mounts.uncover(memory, [SHARED_MEMORY_FOLDER]);
    memory.addMountPoints(hostTree);
    mounts.uncover(hostTree, hostTree.points);
    mounts.uncover(memory, memory.fixedPaths);
  }

  /**
   * The result keeps a final slash, with which a mount accepts only a directory.
   *
   * @param start the directory in which a relative path begins
   * @param follow whether to follow a symbolic link at the end
   */
  resolve(start: TreeEntry, given: string, follow: boolean): TreeEntry {
    const isAbsolute = given.startsWith("/");
    if (given === "" || (!isAbsolute && start.inode?.links === 0)) throw new CallError("ENOENT");
    try {
      const absolute = isAbsolute ? given : `${this.pathOf(start)}/${given}`;
      const { path, inode, wantsFolder } = resolvePath(this.mounts, absolute, follow);
      return { path: wantsFolder ? posix.join(path, "/") : path, inode };
    } catch (error) {
      throw error instanceof Errno ? new CallError(error.code) : error;
    }
  }

  /** Returns the present path of what may have been renamed, or the last one of what has been removed. */
  pathOf(entry: TreeEntry): string {
    const { inode, path } = entry;
    if (inode !== undefined && inode.links > 0 && !this.mounts.isAt(inode, path))
      entry.path = this.mounts.findPath(inode) ?? path;
    return entry.path;
  }

  isOnDisk(path: string): boolean {
    return this.mounts.filesAt(path) === this.disk;
  }

  isInHostFolder(path: string): boolean {
    return this.mounts.filesAt(path) === this.host;
  }

  isInRootFolder(path: string): boolean {
    return this.mounts.filesAt(path).volume === this.root;
  }

  /** Returns the real file that has the content of an inode: one of a host folder, or an unchanged one of the root folder. */
  contentOf(inode: AnyInode | undefined): RealFile | undefined {
    return this.host.contentOf(inode) ?? this.root?.originalOf(inode);
  }

  open(path: string, flags: number, created?: NewFile): Promise<FileHandle> {
    return this.route(path, (files, within) => files.open(within, flags, created), (flags & OpenFlag.CREATE) !== 0);
  }

  stat(path: string): Promise<FileStat> {
    return this.route(path, (files, within) => files.stat(within));
  }

  readdir(path: string): Promise<string[]> {
    return this.route(path, (files, within) => {
      const listed = files.readdir(within);
      const given = this.covered
        .flatMap((each) => [...listParents(each), each])
        .filter((each) => posix.dirname(each) === within);
      if (given.length === 0 || files !== this.disk) return listed;
      return listed.then((names) => [...new Set([...names, ...given.map((each) => posix.basename(each))])].sort());
    });
  }

  syncDirectory(path: string): Promise<void> {
    return this.route(path, (files, within) => files.syncDirectory(within));
  }

  /** @param mode of a new directory */
  change(call: "mkdir" | "rmdir" | "unlink", path: string, mode?: number): Promise<void> {
    if (call === "mkdir") return this.route(path, (files, within) => files.mkdir(within, mode), true);
    if (this.isBusy(path)) return Promise.reject(new FileSystemError("EBUSY", call, path));
    return this.route(path, (files, within) => files[call](within));
  }

  rename(from: string, to: string, mode?: RenameMode): Promise<void> {
    return this.move("rename", from, to, (files, source, target) => files.rename(source, target, mode));
  }

  link(from: string, to: string, unnamed?: FileInode): Promise<void> {
    return this.move("link", from, to, (files, source, target) => files.link(source, target, unnamed));
  }

  private move(
    call: string,
    from: string,
    to: string,
    perform: (files: MountedFiles, source: string, target: string) => Promise<void>,
  ): Promise<void> {
    const source = this.mounts.locate(from);
    if (this.isBusy(from) || this.isBusy(to)) return Promise.reject(new FileSystemError("EBUSY", call, from, to));
    if (source.files !== this.mounts.locate(to).files)
      return Promise.reject(new FileSystemError("EXDEV", call, from, to));
    return this.route(to, (files, within) => perform(files, source.path, within), true);
  }

  /** The disk itself answers for its root. */
  private isBusy(path: string): boolean {
    return this.mounts.isMountPoint(posix.resolve(path)) && !this.isOnDisk(path);
  }

  /**
   * The folders of given files are created on the disk when a call misses them. So is /tmp if it is there, but only for a
   * call that creates something in it: a program may have a file or folder of its own with the name "tmp", and look for that.
   */
  private route<Value>(
    absolute: string,
    call: (files: MountedFiles, path: string) => Promise<Value>,
    creates = false,
  ): Promise<Value> {
    const { files, path } = this.mounts.locate(absolute);
    const folders = this.covered.flatMap(listParents).filter((folder) => isWithin(path, folder));
    if (creates && posix.dirname(path) === TEMPORARY_FOLDER && this.isOnDisk("/")) folders.push(TEMPORARY_FOLDER);
    if (folders.length === 0 || files !== this.disk) return call(files, path);
    return call(files, path).catch(async (error: unknown) => {
      if (!isFileSystemError(error, "ENOENT")) throw error;
      for (const folder of folders) await this.provideFolder(folder);
      return await call(files, path);
    });
  }

  /** The folder is made durable, because the program takes it for one that has always been there. */
  private async provideFolder(folder: string): Promise<void> {
    try {
      await this.disk.mkdir(folder);
      await this.disk.syncDirectory(posix.dirname(folder));
    } catch (error) {
      if (!isFileSystemError(error, "EEXIST")) throw error;
    }
  }
}

/** Lists the folders above a path without "/", from the top down. */
function listParents(path: string): string[] {
  return foldersUp(path).slice(1, -1).reverse();
}
