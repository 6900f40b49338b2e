/** The open files of ../kernel/files/system-files.ts. */

import type { TreeEntry } from "../../process/file-tree.ts";
import { fail } from "../abi/errors.ts";
import { DEVICE, type DirectoryEntry, type FileStatus } from "../abi/file-status.ts";
import { O, SEEK } from "../abi/flags.ts";
import { readRange, type Image } from "../elf/image.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";
import { Description, type Transfer } from "./description.ts";

abstract class SystemFile extends Description {
  override readonly entry: TreeEntry;
  override readonly isSeekable = true;

  constructor(kernel: LinuxKernel, flags: number, path: string) {
    super(kernel, flags);
    this.entry = { path };
  }

  /** Programs tell files apart by their inodes, so each path has its own. */
  protected get inode(): number {
    return Buffer.from(this.entry.path).reduce((hash, byte) => (Math.imul(hash, 31) + byte) >>> 0, 1);
  }
}

abstract class ReadOnlyFile extends SystemFile {
  private position = 0;

  protected abstract get size(): number;

  override *read(length: number, { position }: Transfer): Task<Uint8Array> {
    const bytes = this.readAt(position ?? this.position, length);
    if (position === undefined) this.position += bytes.length;
    return bytes;
  }

  override *seek(offset: number, whence: number): Task<number> {
    const position = offset + (whence === SEEK.SET ? 0 : whence === SEEK.CUR ? this.position : this.size);
    return position < 0 || whence > SEEK.END ? fail("EINVAL") : (this.position = position);
  }

  override *stat(): Task<FileStatus> {
    return { type: "file", permissions: 0o444, inode: this.inode, size: this.size };
  }

  protected abstract readAt(position: number, length: number): Uint8Array;
}

export class TextFile extends ReadOnlyFile {
  private readonly content: Buffer;

  constructor(kernel: LinuxKernel, path: string, content: string) {
    super(kernel, O.RDONLY, path);
    this.content = Buffer.from(content);
  }

  protected get size(): number {
    return this.content.length;
  }

  protected readAt(position: number, length: number): Uint8Array {
    return this.content.subarray(position, position + length);
  }
}

/** The program itself, or a library. */
export class ImageFile extends ReadOnlyFile {
  readonly image: Image;

  constructor(kernel: LinuxKernel, path: string, image: Image) {
    super(kernel, O.RDONLY, path);
    this.image = image;
  }

  protected get size(): number {
    return this.image.size;
  }

  override *stat(): Task<FileStatus> {
    return { ...(yield* super.stat()), device: DEVICE.libraries, permissions: 0o555 };
  }

  protected readAt(position: number, length: number): Uint8Array {
    const { head, path } = this.image;
    if (position + length <= head.length) return head.subarray(position, position + length);
    return readRange(path, position, Math.min(length, this.size));
  }
}

export interface DeviceDriver {
  /** Programs check the numbers: daemon(3) fails if /dev/null has others. */
  readonly numbers: readonly [major: number, minor: number];
  readonly produce: (kernel: LinuxKernel, length: number) => Uint8Array;
}

/** A device such as /dev/null, which discards what is written. */
export class Device extends SystemFile {
  private readonly driver: DeviceDriver;

  constructor(kernel: LinuxKernel, flags: number, path: string, driver: DeviceDriver) {
    super(kernel, flags, path);
    this.driver = driver;
  }

  override *read(length: number): Task<Uint8Array> {
    return this.driver.produce(this.kernel, length);
  }

  override *write(bytes: Buffer): Task<number> {
    return bytes.length;
  }

  override *seek(): Task<number> {
    return 0;
  }

  override *stat(): Task<FileStatus> {
    return { type: "device", permissions: 0o666, inode: this.inode, numbers: this.driver.numbers };
  }
}

export class SystemDirectory extends SystemFile {
  private readonly entries: readonly DirectoryEntry[];

  /** @param below the relative paths of all files in it and in its subdirectories */
  constructor(kernel: LinuxKernel, path: string, below: readonly string[]) {
    super(kernel, O.RDONLY, path);
    const names = new Set([".", "..", ...below.map((each) => each.split("/")[0] as string)]);
    this.entries = [...names].map((name) => ({ name, inode: 1, type: below.includes(name) ? "other" : "directory" }));
  }

  override *read(): Task<Uint8Array> {
    return fail("EISDIR");
  }

  override *seek(offset: number, whence: number): Task<number> {
    return this.seekInDirectory(offset, whence);
  }

  override *list(): Task<readonly DirectoryEntry[]> {
    return this.entries.slice(this.listed);
  }

  override *stat(): Task<FileStatus> {
    return { type: "directory", permissions: 0o555, inode: this.inode };
  }
}
