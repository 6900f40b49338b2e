import { fail } from "../../../../programs/linux/abi/errors.ts";
import { PAGE_BYTES, pageDown, pageUp } from "../../../../programs/linux/kernel/memory/layout.ts";
import { ProcessMemory } from "../../../../programs/linux/sealed/process-memory.ts";

interface Region {
  readonly start: number;
  readonly end: number;
  /** The file that it shows, and the offset of its start there. Undefined for private memory. */
  readonly source?: { readonly file: ScriptedMemory; readonly offset: number } | undefined;
  readonly isUnmapped?: boolean;
}

/**
 * Sparse memory in JavaScript. It knows no protection, so a script reaches a mapped file as a system call does. A private
 * mapping of a file is like a shared one.
 */
export class ScriptedMemory extends ProcessMemory {
  /** A later region hides the earlier ones. */
  private readonly regions: Region[];
  private readonly pages = new Map<number, Buffer>();

  constructor(parent?: ScriptedMemory) {
    super(-1);
    this.regions = [...(parent?.regions ?? [])];
    for (const [address, page] of parent?.pages ?? []) this.pages.set(address, Buffer.from(page));
  }

  map(start: number, length: number, source?: Region["source"]): void {
    this.regions.push({ start, end: pageUp(start + length), source });
    this.clear(start, pageUp(length));
  }

  unmap(start: number, length: number): void {
    this.regions.push({ start, end: pageUp(start + length), isUnmapped: true });
  }

  isMapped(start: number, length: number): boolean {
    const edges = [start, ...this.regions.flatMap((region) => [region.start, region.end])];
    return edges.every((at) => at < start || at >= start + length || this.findRegion(at) !== undefined);
  }

  clear(start: number, length: number): void {
    for (const [address, page] of this.pages)
      page.subarray(Math.max(0, start - address), Math.max(0, start + length - address)).fill(0);
  }

  override read(at: number, length: number): Buffer {
    this.beforeAccess?.(at, length, false);
    const bytes = Buffer.alloc(length);
    for (let done = 0; done < length;) done += this.findRestOfPage(at + done).copy(bytes, done);
    return bytes;
  }

  override write(at: number, bytes: Uint8Array): number {
    this.beforeAccess?.(at, bytes.length, true);
    const source = Buffer.from(bytes);
    for (let done = 0; done < source.length;) done += source.copy(this.findRestOfPage(at + done), 0, done);
    return source.length;
  }

  private findRegion(at: number): Region | undefined {
    const region = this.regions.findLast(({ start, end }) => at >= start && at < end);
    return region?.isUnmapped === true ? undefined : region;
  }

  private findRestOfPage(at: number): Buffer {
    const { start, source } = this.findRegion(at) ?? fail("EFAULT");
    if (source !== undefined) return source.file.findRestOfPage(source.offset + at - start);
    const page = this.pages.get(pageDown(at)) ?? Buffer.alloc(PAGE_BYTES);
    this.pages.set(pageDown(at), page);
    return page.subarray(at % PAGE_BYTES);
  }
}
