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

/** Sparse memory in JavaScript. It knows no protection, and a private mapping of a file is like a shared one. */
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
    for (let at = start; at < start + length; at += PAGE_BYTES) if (this.findRegion(at) === undefined) return false;
    return true;
  }

  clear(start: number, length: number): void {
    for (const [address, page] of this.pages)
      page.subarray(Math.max(0, start - address), Math.max(0, start + length - address)).fill(0);
  }

  override read(at: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (let done = 0; done < length;) done += this.findRestOfPage(at + done).copy(bytes, done);
    return bytes;
  }

  override write(at: number, bytes: Uint8Array): number {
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
