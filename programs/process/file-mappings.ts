import { isFileSystemError } from "../../host/file-system-error.ts";
import type { FileHandle } from "../../host/file-system.ts";
import { ProgramStopped } from "../program.ts";
import { MAX_MAPPED, MEBIBYTE } from "./limits.ts";
import type { Notice } from "./turns.ts";

/** A range of a file, and the address in the program's memory that shows it. */
export interface MappedRange {
  readonly address: number;
  readonly offset: number;
  readonly length: number;
}

interface Mapping extends MappedRange {
  readonly inode: number | undefined;
  /** The size of the file. The memory beyond it holds zeros. */
  size: number;
}

/**
 * The read-only mappings of one program. WebAssembly has no page faults, so a mapping is a copy of its file, to which
 * every change is applied. A native program uses them only on a shared disk.
 *
 * Methods throw ProgramStopped if more than `MAX_MAPPED` of a file would have to be shown.
 */
export class FileMappings {
  private readonly mappings = new Map<number, Mapping>();
  private readonly notify: (notice: Notice) => void;

  constructor(notify: (notice: Notice) => void) {
    this.notify = notify;
  }

  async add(handle: FileHandle, range: MappedRange): Promise<void> {
    const mapping = { ...range, inode: handle.inode, size: 0 };
    // Register the mapping first, because another goroutine may write while the file is being read.
    this.mappings.set(range.address, mapping);
    try {
      await this.load(mapping, handle);
    } catch (error) {
      this.remove(range.address);
      throw error;
    }
  }

  remove(address: number): void {
    const mapping = this.mappings.get(address);
    if (mapping !== undefined) this.resize(mapping, 0);
    this.mappings.delete(address);
  }

  has(handle: FileHandle): boolean {
    return this.findAll(handle).length > 0;
  }

  /** Returns the size with which a file is mapped; undefined if it is not mapped. */
  sizeOf(handle: FileHandle): number | undefined {
    return this.findAll(handle)[0]?.size;
  }

  showWrite(handle: FileHandle, position: number, bytes: Uint8Array): void {
    if (bytes.length > 0) for (const each of this.findAll(handle)) this.show(each, position, bytes);
  }

  showSize(handle: FileHandle, size: number): void {
    for (const mapping of this.findAll(handle)) this.resize(mapping, size);
  }

  /** Reads a file again that may have changed otherwise. If the disk fails, the mappings keep what they have. */
  async reload(handle: FileHandle): Promise<void> {
    try {
      for (const mapping of this.findAll(handle)) await this.load(mapping, handle);
    } catch (error) {
      if (!isFileSystemError(error)) throw error;
    }
  }

  private findAll({ inode }: FileHandle): Mapping[] {
    return [...this.mappings.values()].filter((mapping) => mapping.inode === inode);
  }

  private async load(mapping: Mapping, handle: FileHandle): Promise<void> {
    this.resize(mapping, (await handle.stat(false)).size);
    const end = Math.min(mapping.size, mapping.offset + Math.min(mapping.length, MAX_MAPPED));
    for (let position = mapping.offset; position < end;) {
      const bytes = new Uint8Array(Math.min(end - position, MEBIBYTE));
      handle.setDirect?.(false);
      const done = await handle.read(bytes, 0, bytes.length, position);
      if (done === 0) return;
      this.show(mapping, position, bytes.subarray(0, done));
      position += done;
    }
  }

  private show(mapping: Mapping, position: number, bytes: Uint8Array): void {
    const { address, offset, length } = mapping;
    if (this.mappings.get(address) !== mapping) return;
    this.resize(mapping, Math.max(mapping.size, position + bytes.length));
    const from = Math.max(position, offset);
    const to = Math.min(position + bytes.length, offset + length);
    if (from >= to) return;
    this.notify({ kind: "copy", address: address + from - offset, bytes: bytes.slice(from - position, to - position) });
  }

  private resize(mapping: Mapping, size: number): void {
    const { address, offset, length } = mapping;
    if (this.mappings.get(address) !== mapping) return;
    const before = Math.min(mapping.size - offset, length);
    const after = Math.max(0, Math.min(size - offset, length));
    mapping.size = size;
    if (after > MAX_MAPPED)
      throw new ProgramStopped(`has mapped a file of more than ${MAX_MAPPED / MEBIBYTE} MiB; configure smaller files`);
    if (after < before) this.notify({ kind: "clear", address: address + after, length: before - after });
  }
}
