import { posix } from "node:path";
import { foldersUp } from "../../files/folders-up.ts";
import type { Clock } from "../../host/clock.ts";
import { FileSystemError, isFileSystemError } from "../../host/file-system-error.ts";
import {
  OpenFlag,
  type FileHandle,
  type FileStat,
  type FileSystem,
  type FileSystemStat,
} from "../../host/file-system.ts";
import { isWithin } from "../crash/disk/root.ts";
import { ASSERTION_FILE, type ProcessListener, type ProgramArguments } from "../program.ts";
import { MemoryFiles, NULL_DEVICE, promise } from "./memory-files.ts";
import { OutsideDiskWarning, TEMPORARY_FOLDER } from "./outside-disk.ts";

/** The files that store nothing, wherever the disk is mounted. */
const DEVICES: ReadonlySet<string> = new Set([NULL_DEVICE, ASSERTION_FILE]);

export interface TreeLayout extends Pick<ProgramArguments, "files"> {
  readonly mountPoint: string;
  /**
   * Whether "/" is a second name of the disk, as in WASI, where C and Rust resolve relative paths there. /tmp is then a
   * folder of the disk, because it cannot be told from a folder "tmp" among the program's data.
   */
  readonly isDiskAlsoRoot: boolean;
  readonly wroteAssertions?: ProcessListener["wroteAssertions"];
}

/**
 * All files that one process sees, by their absolute paths. The disk lies at the mount point, and everything else is in
 * memory. A given file within the mount point covers that name of the disk, like a file that is mounted into a container.
 *
 * Calls for the disk are passed on without an `await`, which would change the order of events in saved cases.
 */
export class FileTree {
  readonly mountPoint: string;
  private readonly disk: FileSystem;
  private readonly memory: MemoryFiles;
  private readonly layout: TreeLayout;
  /** The names in "/" that lead to given files. */
  private readonly givenInRoot: ReadonlySet<string | undefined>;
  /** The folders of the disk that lead to given files, each after its parent. */
  private readonly givenFolders: readonly string[];
  private readonly warning: OutsideDiskWarning;

  constructor(disk: FileSystem, clock: Pick<Clock, "wall">, layout: TreeLayout) {
    this.mountPoint = layout.mountPoint;
    this.disk = disk;
    this.memory = new MemoryFiles(clock, layout.files, [TEMPORARY_FOLDER, layout.mountPoint]);
    this.memory.addSink(ASSERTION_FILE, (bytes) => layout.wroteAssertions?.(bytes));
    this.layout = layout;
    this.warning = new OutsideDiskWarning(layout.files);
    const outside = [...layout.files.keys()].filter((path) => !isWithin(path, layout.mountPoint));
    this.givenInRoot = new Set(outside.map((path) => path.split("/")[1]));
    const parents = [...layout.files.keys()].flatMap(listParents).filter((path) => isWithin(path, layout.mountPoint));
    this.givenFolders = parents.map((path) => this.toDisk(path)).filter((path) => path !== "/");
  }

  /** Returns the path below the mount point for a file of the disk that has two paths, and any other path as it is. */
  normalize(path: string): string {
    const { mountPoint } = this;
    const isOwnName = isWithin(path, mountPoint) || DEVICES.has(path) || this.givenInRoot.has(path.split("/")[1]);
    return isOwnName || !this.layout.isDiskAlsoRoot ? path : posix.join(mountPoint, path.slice(1));
  }

  /** Whether ".." leads nowhere from a directory. */
  isTop(path: string): boolean {
    return path === "/" || (this.layout.isDiskAlsoRoot && path === this.mountPoint);
  }

  open(path: string, flags: number): Promise<FileHandle> {
    return this.route(
      path,
      (onDisk) => this.disk.open(onDisk, flags),
      (inMemory) => this.openInMemory(inMemory, flags),
      (flags & OpenFlag.CREATE) !== 0,
    );
  }

  stat(path: string): Promise<FileStat> {
    return this.route(
      path,
      (onDisk) => this.disk.stat(onDisk),
      (inMemory) => this.memory.stat(inMemory),
    );
  }

  /** Describes the disk. */
  statfs(): Promise<FileSystemStat> {
    return this.disk.statfs();
  }

  syncAll(canFail: boolean): Promise<void> | undefined {
    return this.disk.syncAll?.(canFail);
  }

  readdir(path: string): Promise<string[]> {
    const listed = this.route(
      path,
      (onDisk) => this.disk.readdir(onDisk),
      (inMemory) => this.memory.readdir(inMemory),
    );
    const folder = this.normalize(posix.resolve(path));
    const given = [...this.layout.files.keys()]
      .flatMap((each) => [...listParents(each), each])
      .filter((each) => posix.dirname(each) === folder);
    if (given.length === 0 || this.findOnDisk(path) === undefined) return listed;
    return listed.then((names) => [...new Set([...names, ...given.map((each) => posix.basename(each))])].sort());
  }

  syncDirectory(path: string): Promise<void> {
    return this.route(
      path,
      (onDisk) => this.disk.syncDirectory(onDisk),
      () => undefined,
    );
  }

  change(call: "mkdir" | "rmdir" | "unlink", path: string): Promise<void> {
    if (call !== "mkdir" && this.isMounted(path)) return Promise.reject(new FileSystemError("EBUSY", call, path));
    return this.route(
      path,
      (onDisk) => this.disk[call](onDisk),
      (inMemory) => this.memory[call](inMemory),
      call === "mkdir",
    );
  }

  move(call: "rename" | "link", from: string, to: string): Promise<void> {
    const [source, destination] = [this.findOnDisk(from), this.findOnDisk(to)];
    if (source !== undefined && destination !== undefined)
      return this.callDisk(destination, () => this.disk[call](source, destination), true);
    if (this.isMounted(from) || this.isMounted(to)) return Promise.reject(new FileSystemError("EBUSY", call, from, to));
    if (source !== destination) return Promise.reject(new FileSystemError("EXDEV", call, from, to));
    return promise(() => this.memory[call](posix.resolve(from), posix.resolve(to)));
  }

  private openInMemory(path: string, flags: number): FileHandle {
    const handle = this.memory.open(path, flags);
    if ((flags & OpenFlag.WRITE) !== 0 && !DEVICES.has(path)) this.warning.noteWrite(path);
    return handle;
  }

  private route<Value>(
    path: string,
    useDisk: (path: string) => Promise<Value>,
    useMemory: (path: string) => Value,
    creates = false,
  ): Promise<Value> {
    const onDisk = this.findOnDisk(path);
    return onDisk === undefined
      ? promise(() => useMemory(posix.resolve(path)))
      : this.callDisk(onDisk, useDisk, creates);
  }

  /**
   * The folders of given files are created when a call misses them. So is /tmp if it is on the disk, but only for a call that
   * creates something in it: a program may have a file or folder of its own with the name "tmp", and look for that.
   */
  private callDisk<Value>(path: string, call: (path: string) => Promise<Value>, creates: boolean): Promise<Value> {
    const folders = this.givenFolders.filter((folder) => isWithin(path, folder));
    const hasTemporary = this.layout.isDiskAlsoRoot || this.mountPoint === "/";
    if (hasTemporary && creates && posix.dirname(path) === TEMPORARY_FOLDER) folders.push(TEMPORARY_FOLDER);
    if (folders.length === 0) return call(path);
    return call(path).catch(async (error: unknown) => {
      if (!isFileSystemError(error, "ENOENT")) throw error;
      for (const folder of folders) await this.provideFolder(folder);
      return await call(path);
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

  /** Returns the path within the disk; undefined for a file in memory. */
  private findOnDisk(path: string): string | undefined {
    const normal = this.normalize(path);
    if (!isWithin(normal, this.mountPoint) || this.isMounted(normal)) return undefined;
    return this.toDisk(normal);
  }

  private toDisk(path: string): string {
    return posix.join("/", path.slice(this.mountPoint.length));
  }

  /** Whether a single file in memory is fixed to this name. */
  private isMounted(path: string): boolean {
    return DEVICES.has(path) || (this.layout.files.has(path) && isWithin(path, this.mountPoint));
  }
}

/** Lists the folders above a path without "/", from the top down. */
function listParents(path: string): string[] {
  return foldersUp(path).slice(1, -1).reverse();
}
