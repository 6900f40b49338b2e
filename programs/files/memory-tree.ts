import { posix } from "node:path";
import { OpenFlag, type FileHandle, type FileStat } from "../../host/file-system.ts";
import { settleEverything } from "../../sim/fs/power-loss/crash.ts";
import { Errno, withContext } from "../../sim/fs/errno.ts";
import { FileBytes } from "../../sim/fs/file-bytes.ts";
import type { AnyInode, DirectoryInode, FileInode, NewFile } from "../../sim/fs/inode.ts";
import { LockTable } from "../../sim/fs/lock-table.ts";
import { volumeOptions } from "../../sim/fs/virtual-disk.ts";
import { Volume, type RenameMode } from "../../sim/fs/volume.ts";
import { ProgramStopped, type KeptRoot } from "../program.ts";
import type { HostTree } from "./host-tree.ts";
import { checkSize, MemoryHandle } from "./memory-handle.ts";
import type { MountedFiles } from "./mount-table.ts";
import { OutsideFiles, SHARED_MEMORY_FOLDER, TEMPORARY_FOLDER } from "./outside-disk.ts";
import { resolvePath } from "./resolve-path.ts";
import type { RootFiles } from "./root-folder.ts";
import { RootVolume } from "./root-volume.ts";

/** Locks and mappings know a file by its inode, so the numbers must differ from those of a disk. */
const VOLUME = { ...volumeOptions({ crashModel: "none", capacity: 2 ** 34 }), firstInode: 1 << 30 };

/** How a script or an ELF file begins. */
const PROGRAM_START = /^(#!|\u007FELF)/;

/** Takes what is written to a file that stores nothing. The null device has none. */
type Sink = ((bytes: Uint8Array) => void) | undefined;

interface MemoryLayout {
  readonly mountPoint: string;
  /** The files that the node was given. The map outlives the process, and gets their changes. */
  readonly given: Map<string, Uint8Array>;
  /** By their paths. The null device is always there. */
  readonly devices: Readonly<Record<string, Sink>>;
  /** Present if the program has a root folder. The tree is then the node's copy of that. */
  readonly root?: RootFiles | undefined;
  /** Says what earlier starts have changed in that copy, and from now on what this one has. Default: nothing is kept. */
  readonly keptRoot?: KeptRoot | undefined;
  /** Files of the real machine, each of which is copied when it is first looked up. */
  readonly originals?: {
    /** Returns the names in a folder, or the content of a file. */
    read(path: string): readonly string[] | Uint8Array | undefined;
  };
}

/**
 * The files of one start of a program that do not lie on its disk: those that its node was given, /tmp, a few
 * devices, and its copy of a root folder. Their calls take no time, and no fault hits them.
 */
export class MemoryTree implements MountedFiles {
  readonly volume: Volume;
  readonly locks = new LockTable<object>();
  readonly devices = new Map<AnyInode, Sink>();
  /** The single files that stay in memory even if they lie below the mount point. */
  readonly fixedPaths: readonly string[];
  readonly uses: OutsideFiles;
  private readonly layout: MemoryLayout;
  /** The paths that were looked up among the originals. A copy that the program has removed must not come back. */
  private readonly copied = new Set<string>();

  /** @param disk lends its clock, and its memory for copies of written data. @throws ProgramStopped */
  constructor(disk: Pick<Volume, "kernel" | "slabs" | "readClock">, layout: MemoryLayout) {
    const { mountPoint, given, root, keptRoot } = layout;
    const devices = { "/dev/null": undefined, ...layout.devices };
    this.layout = layout;
    const saved = keptRoot?.save?.();
    const rootVolume = root && new RootVolume(root.folder, saved, disk.kernel, VOLUME, disk.slabs);
    this.volume = rootVolume ?? new Volume(disk.kernel, VOLUME, disk.slabs);
    this.volume.readClock = disk.readClock;
    this.fixedPaths = [...Object.keys(devices), ...given.keys()];
    this.uses = new OutsideFiles(this.volume);
    for (const folder of [TEMPORARY_FOLDER, mountPoint, ...this.fixedPaths.map((path) => posix.dirname(path))])
      this.makeFolders(folder);
    this.makeFolders(SHARED_MEMORY_FOLDER);
    if (rootVolume !== undefined && keptRoot !== undefined) keptRoot.save = () => rootVolume.save(this.fixedPaths);
    if (root !== undefined && saved === undefined) this.completeRoot(root);
    for (const [path, sink] of Object.entries(devices)) this.devices.set(this.addFile(path, new Uint8Array()), sink);
    for (const [path, content] of given) {
      const file = this.addFile(path, content);
      // An adapter cannot give modes.
      if (PROGRAM_START.test(String.fromCharCode(...content.subarray(0, 4)))) file.mode = 0o755;
    }
  }

  find(directory: DirectoryInode, name: string, path: string): AnyInode | undefined {
    const { originals } = this.layout;
    const present = this.volume.find(directory, name);
    if (present !== undefined || originals === undefined || this.copied.has(path)) return present;
    this.copied.add(path);
    const entry = originals.read(path);
    return entry && (entry instanceof Uint8Array ? this.addFile(path, entry) : this.makeFolders(path));
  }

  /** Creates the names that the mounts of host folders cover, so that the folders above them exist and list them. */
  addMountPoints({ points, volume }: HostTree): void {
    for (const point of points) {
      this.makeFolders(volume.resolve(point).type === "directory" ? point : posix.dirname(point));
      if (this.findAt(point) === undefined) this.addFile(point, new Uint8Array());
    }
  }

  /** Copies all originals of a folder, so that a listing shows them. */
  copyEntries(directory: DirectoryInode, path: string): void {
    const names = this.layout.originals?.read(path);
    if (names === undefined || names instanceof Uint8Array) return;
    for (const name of names) this.find(directory, name, posix.join(path, name));
  }

  /** Passes a given file on to the next start. Call this only after a whole change, so that no crash leaves half of one. */
  keep(file: AnyInode | undefined): void {
    const { given } = this.layout;
    for (const path of given.keys()) {
      if (file?.type !== "file" || this.findAt(path) !== file) continue;
      const content = new Uint8Array(file.size);
      this.volume.read(file, content, 0, file.size, 0);
      given.set(path, content);
    }
  }

  findAt(path: string): AnyInode | undefined {
    return resolvePath(this.volume, path, false).inode;
  }

  open(path: string, flags: number, created?: NewFile): Promise<FileHandle> {
    return this.perform("open", path, (volume) => {
      if (created?.unnamed !== undefined) return new MemoryHandle(this, volume.createUnnamed(created), path, flags);
      const creates = (flags & OpenFlag.CREATE) !== 0;
      if (creates && path.endsWith("/")) throw new Errno("EISDIR");
      const isNew = creates && ((flags & OpenFlag.EXCLUSIVE) !== 0 || this.findAt(path) === undefined);
      const file = isNew ? volume.create(...this.split(path), created) : volume.resolve(path);
      if (file.type === "directory") throw new Errno("EISDIR");
      if (volume instanceof RootVolume && (flags & (OpenFlag.WRITE | OpenFlag.TRUNCATE)) !== 0) {
        const kept = (flags & OpenFlag.TRUNCATE) === 0 ? file.size : 0;
        checkSize(kept);
        volume.copyUp(file, kept);
      }
      if ((flags & OpenFlag.TRUNCATE) !== 0) volume.truncate(file, 0);
      return new MemoryHandle(this, file, path, flags);
    });
  }

  stat(path: string): Promise<FileStat> {
    return this.perform("stat", path, (volume) => volume.stat(volume.resolve(path)));
  }

  readdir(path: string): Promise<string[]> {
    return this.perform("readdir", path, (volume) => {
      const directory = volume.resolveDirectory(path);
      this.copyEntries(directory, path);
      return [...directory.entries.keys()].sort();
    });
  }

  mkdir(path: string, mode?: number): Promise<void> {
    return this.perform("mkdir", path, (volume) => void volume.mkdir(...this.split(path), mode));
  }

  rmdir(path: string): Promise<void> {
    return this.perform("rmdir", path, (volume) => volume.rmdir(...this.split(path)));
  }

  unlink(path: string): Promise<void> {
    return this.perform("unlink", path, (volume) => void volume.unlink(...this.split(path)));
  }

  link(existing: string, created: string, unnamed?: FileInode): Promise<void> {
    return this.perform("link", existing, (volume) => {
      volume.link(unnamed ?? volume.resolve(existing), ...this.split(created));
      this.keep(this.findAt(created));
    });
  }

  rename(from: string, to: string, mode?: RenameMode): Promise<void> {
    return this.perform("rename", from, (volume) => {
      volume.rename(...this.split(from), ...this.split(to), mode);
      this.keep(this.findAt(from));
      this.keep(this.findAt(to));
    });
  }

  syncDirectory(): Promise<void> {
    return Promise.resolve();
  }

  perform<Value>(call: string, path: string, effect: (volume: Volume) => Value): Promise<Value> {
    return new Promise((resolve) => {
      resolve(withContext(call, path, undefined, () => effect(this.volume)));
      // This frees the copies of written data, and removed files.
      settleEverything(this.volume);
    });
  }

  /** The kernel answers for /proc and /sys, but a listing of "/" needs their names. */
  private completeRoot({ added }: RootFiles): void {
    for (const folder of ["/proc", "/sys"]) this.makeFolders(folder);
    for (const [path, content] of added) {
      this.makeFolders(posix.dirname(path));
      this.addFile(path, content);
    }
  }

  private split(path: string): [directory: DirectoryInode, name: string] {
    const { directory, name } = this.volume.resolveParent(path);
    if (name === "") throw new Errno("EEXIST");
    return [directory, name];
  }

  private makeFolders(path: string): AnyInode {
    if (path !== "/") this.makeFolders(posix.dirname(path));
    const place = resolvePath(this.volume, path, true);
    if (place.inode !== undefined) return place.inode;
    // A link of a root folder can lead to a folder that is missing.
    return place.error === "ENOENT" ? this.makeFolders(place.path) : this.volume.mkdir(place.directory, place.name);
  }

  private addFile(path: string, content: Uint8Array): FileInode {
    const { inode, directory, name } = resolvePath(this.volume, path, false);
    if (this.layout.root !== undefined && inode?.type === "file" && !this.devices.has(inode))
      this.volume.unlink(directory, name);
    else if (inode !== undefined)
      throw new ProgramStopped(`cannot be given the file ${path}, because that is a folder or a device`);
    return this.volume.createFrom(directory, name, FileBytes.from(content), content.length);
  }
}
