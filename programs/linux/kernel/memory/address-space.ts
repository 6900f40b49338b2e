import { MAP } from "../../abi/flags.ts";
import type { SealedProcess } from "../../sealed/sealed-process.ts";
import type { Task } from "../task.ts";
import { LAYOUT, pageUp } from "./layout.ts";
import type { ElfLoader } from "./loader.ts";
import type { Backing, SharedMemory } from "./shared-memory.ts";

export interface MapRequest {
  /** The address that the program demands, if any. */
  readonly fixed?: number | undefined;
  readonly length: number;
  readonly protection: number;
  readonly isShared: boolean;
}

interface Mapping {
  readonly start: number;
  readonly end: number;
  /** Where its first byte lies in the shared memory. */
  readonly offset: number;
  readonly isShared: boolean;
  readonly backing: Backing;
}

/**
 * What one process has in its memory: its program, its libraries, and its mappings of files and of shared memory. The
 * shim manages private memory by itself.
 */
export class AddressSpace {
  readonly sealed: SealedProcess;
  readonly loader: ElfLoader;
  private readonly shared: SharedMemory;
  private readonly mappings = new Set<Mapping>();

  constructor(sealed: SealedProcess, loader: ElfLoader, shared: SharedMemory) {
    this.sealed = sealed;
    this.loader = loader;
    this.shared = shared;
  }

  fork(): AddressSpace {
    const copy = new AddressSpace(this.sealed.fork(), this.loader.fork(), this.shared);
    for (const mapping of this.mappings) copy.add(mapping);
    return copy;
  }

  /** Returns the address, or a negated error number. */
  *map(backing: Backing, { fixed, length, protection, isShared }: MapRequest): Task<number> {
    const { offset } = backing;
    // An address mirrors a fresh offset, and so is free in every process.
    const start = fixed ?? LAYOUT.files + this.shared.reserve(length);
    const flags = MAP.FIXED | MAP.NORESERVE | (isShared ? MAP.SHARED : MAP.PRIVATE);
    const result = this.sealed.perform("mmap", start, length, protection, flags, this.shared.fd, offset);
    const end = start + pageUp(length);
    const unused = result < 0 ? [backing] : this.cut(start, end);
    if (result >= 0) this.add({ start, end, offset, isShared, backing });
    for (const each of unused) yield* each.release();
    return result;
  }

  /** Returns 0, or a negated error number. */
  *unmap(start: number, length: number): Task<number> {
    const result = this.sealed.perform("munmap", start, length);
    if (result === 0) yield* this.forget(start, start + pageUp(length));
    return result;
  }

  /** Forgets the mappings in a range, and releases what no process maps any more. */
  *forget(start: number, end: number): Task {
    for (const backing of this.cut(start, end)) yield* backing.release();
  }

  /** Returns the parts of mappings that lie in a range. */
  list(start: number, end: number): Mapping[] {
    return [...this.mappings].flatMap((mapping) => clip(mapping, start, end));
  }

  /** Returns where a byte lies that other processes may see; undefined for private memory. */
  findSharedOffset(address: number): number | undefined {
    for (const { start, end, offset, isShared } of this.mappings)
      if (isShared && address >= start && address < end) return offset + address - start;
    return undefined;
  }

  private add(mapping: Mapping): void {
    mapping.backing.users++;
    this.mappings.add(mapping);
  }

  /** Returns the backings that have lost their last mapping. */
  private cut(start: number, end: number): Backing[] {
    const unused: Backing[] = [];
    for (const mapping of this.mappings) {
      if (mapping.end <= start || mapping.start >= end) continue;
      this.mappings.delete(mapping);
      for (const rest of [...clip(mapping, 0, start), ...clip(mapping, end, Infinity)]) this.add(rest);
      if (--mapping.backing.users === 0) unused.push(mapping.backing);
    }
    return unused;
  }
}

/** Returns the part of a mapping that lies in a range, if there is one. */
function clip(mapping: Mapping, from: number, to: number): Mapping[] {
  const start = Math.max(mapping.start, from);
  const end = Math.min(mapping.end, to);
  return start < end ? [{ ...mapping, start, end, offset: mapping.offset + start - mapping.start }] : [];
}
