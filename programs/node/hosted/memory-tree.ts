import { basename, dirname } from "node:path";
import { FileBytes } from "../../../sim/fs/file-bytes.ts";
import type { AnyInode, DirectoryInode, FileInode } from "../../../sim/fs/inode.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import type { Kernel } from "../../../sim/kernel.ts";
import { newAttributes } from "../../crash/disk/attributes.ts";
import { emptyVolume, type DiskContext } from "../../crash/disk/disk-context.ts";
import type { NameTree } from "../../crash/disk/find-place.ts";
import { OutsideDiskWarning, TEMPORARY_FOLDER } from "../../process/outside-disk.ts";
import { ASSERTION_FILE } from "../../program.ts";
import { outside } from "../process/current.ts";
import type { ProgramCode } from "./program-code.ts";

type Stream = "stdout" | "stderr" | "assertions";
type Printer = (stream: Stream, bytes: Buffer) => void;

/** The files that store nothing, each with the stream that gets what is written to it. */
const DEVICES = new Map<string, Stream | undefined>([
  ["/dev/null", undefined],
  ["/dev/stdout", "stdout"],
  ["/dev/stderr", "stderr"],
  [ASSERTION_FILE, "assertions"],
]);

/** Every write is made durable at once, which frees its copy, so all processes can share the pool. */
const slabs = new SlabPool();

/**
 * The files of one process that do not lie on its disk: those that its node was given, /tmp, a few devices, and copies
 * of the program's own files. Their calls take no time, and no fault strikes them.
 */
export class MemoryTree implements NameTree {
  readonly context: DiskContext;
  readonly volume: Volume;
  readonly root: DirectoryInode;
  private readonly code: ProgramCode;
  private readonly given: Map<string, Uint8Array>;
  private readonly print: Printer;
  /** The paths that were looked up in the program's code. A copy that the program has removed must not come back. */
  private readonly copied = new Set<string>();
  private readonly warning: OutsideDiskWarning;

  /** @param given outlives the process, and gets the changes of its files */
  constructor(kernel: Kernel, code: ProgramCode, given: Map<string, Uint8Array>, print: Printer) {
    this.context = { kernel, slabs, cutBudget: 0, hasSampledCuts: false };
    this.volume = emptyVolume(this.context, "none");
    this.root = this.volume.root;
    this.code = code;
    this.given = given;
    this.print = print;
    this.warning = new OutsideDiskWarning(given, (path) => code.includes(path));
  }

  /** The paths of the single files that stay in memory even if they lie below the mount point. */
  get fixedPaths(): string[] {
    return [...DEVICES.keys(), ...this.given.keys()];
  }

  isFixed(path: string): boolean {
    return DEVICES.has(path) || this.given.has(path);
  }

  /** Creates the files. Call this in the process, whose clock gives them their times. */
  fill(folders: readonly string[]): void {
    this.root.attributes = newAttributes(0o755);
    for (const folder of [TEMPORARY_FOLDER, ...folders]) this.makeFolders(folder);
    for (const path of this.fixedPaths)
      this.addFile(this.makeFolders(dirname(path)), basename(path), this.given.get(path) ?? new Uint8Array());
  }

  find(directory: DirectoryInode, name: string, above: readonly string[]): AnyInode | undefined {
    const present = this.volume.find(directory, name);
    const path = `/${[...above, name].join("/")}`;
    if (present !== undefined || this.copied.has(path)) return present;
    this.copied.add(path);
    const entry = this.code.read(path);
    if (entry === undefined) return undefined;
    return entry instanceof Uint8Array ? this.addFile(directory, name, entry) : this.addFolder(directory, name);
  }

  read(...range: Parameters<Volume["read"]>): number {
    return this.volume.read(...range);
  }

  /** Copies all that the program's code has in a folder, so that a listing shows it. */
  copyEntries(directory: DirectoryInode, path: string): void {
    const names = this.code.read(path);
    if (names === undefined || names instanceof Uint8Array) return;
    for (const name of names) this.find(directory, name, path.split("/").filter(Boolean));
  }

  /** @returns whether the file is a device, which has taken the bytes */
  writeToDevice(path: string, bytes: Uint8Array): boolean {
    const stream = DEVICES.get(path);
    if (stream !== undefined) this.print(stream, Buffer.from(bytes));
    return DEVICES.has(path);
  }

  /** Warns of a write to a place that the program probably takes for a disk. */
  noteWrite(path: string): void {
    outside(() => this.warning.noteWrite(path));
  }

  /** Passes a given file on to the next process. Only whole changes are passed on, so no crash leaves half of one. */
  keep(path: string): void {
    const file = this.given.has(path) ? this.volume.find(this.makeFolders(dirname(path)), basename(path)) : undefined;
    if (file?.type !== "file") return;
    const content = new Uint8Array(file.size);
    this.volume.read(file, content, 0, file.size, 0);
    this.given.set(path, content);
  }

  /** Returns the folder at a path, which is created if it is missing. */
  makeFolders(path: string): DirectoryInode {
    if (path === "/") return this.root;
    const parent = this.makeFolders(dirname(path));
    const present = this.volume.find(parent, basename(path));
    return present?.type === "directory" ? present : this.addFolder(parent, basename(path));
  }

  private addFolder(parent: DirectoryInode, name: string): DirectoryInode {
    const folder = this.volume.mkdir(parent, name);
    folder.attributes = newAttributes(0o755);
    return folder;
  }

  private addFile(parent: DirectoryInode, name: string, content: Uint8Array): FileInode {
    const bytes = new FileBytes();
    bytes.write(content, 0, content.length, 0);
    const file = this.volume.createFrom(parent, name, bytes, content.length);
    file.attributes = newAttributes(0o644);
    return file;
  }
}
