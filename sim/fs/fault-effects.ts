import type { RandomStream } from "../../host/random.ts";
import type { DataEntry, WriteFate } from "./data-entry.ts";
import type { DiskEvent } from "./disk-events.ts";
import { canInject, INJECTED_ERRORS, type DiskFault, type SyncFailureFault } from "./disk-fault.ts";
import type { ActiveFault } from "./fault-rules.ts";
import type { Damage, DurableImage } from "./durable-image.ts";
import { Errno } from "./errno.ts";
import type { DirectoryInode, FileInode } from "./inode.ts";
import type { ByteRange } from "./page.ts";
import { pathOfInode } from "./path-of.ts";
import { isSpared } from "./power-loss/sparing.ts";
import { findCuts, type Transfer } from "./transfer-cuts.ts";
import type { Volume } from "./volume.ts";

/** What a transfer or sync covers, which decides whether a fault would have any effect on it. */
export type FaultedRange =
  | (Transfer & { readonly file: FileInode })
  | { readonly kind: "sync"; readonly unsynced: boolean };

/** Whether a fault would have any effect on a call that covers `range`. */
export function affects(fault: DiskFault, range: FaultedRange): boolean {
  switch (fault.kind) {
    case "error":
      return canInject(fault, range.kind === "read" ? INJECTED_ERRORS.pread : INJECTED_ERRORS.pwrite);
    case "short":
      return range.kind !== "sync" && findCuts(fault, range).count > 0;
    case "lost-write":
    case "misdirected-write":
      return range.kind === "write" && range.count > 0;
    case "bit-rot":
      return range.kind === "read" && rottable(fault.position, range) !== undefined;
    case "lying-sync":
      return range.kind === "sync" && range.unsynced;
    default:
      return true;
  }
}

/**
 * Returns the part of a read in which a bit can flip: the bytes that are on the disk, or only the byte that the fault
 * names.
 */
function rottable(
  chosen: number | undefined,
  { file, position, count }: { readonly file: FileInode; readonly position: number; readonly count: number },
): { readonly from: number; readonly to: number } | undefined {
  const to = Math.min(position + count, file.unsynced.durableSize);
  if (chosen === undefined) return position < to ? { from: position, to } : undefined;
  return chosen >= position && chosen < to ? { from: chosen, to: chosen + 1 } : undefined;
}

/** Applies the faults that do more than make a call fail. */
export class FaultEffects {
  private readonly volume: Volume;
  private readonly emit: (event: DiskEvent) => void;

  /** @param emit adds an event to the trace */
  constructor(volume: Volume, emit: (event: DiskEvent) => void) {
    this.volume = volume;
    this.emit = emit;
  }

  /** Returns how many bytes a transfer moves: all that were asked for, unless the fault makes transfers short. */
  moved(injection: ActiveFault | undefined, path: string, transfer: Transfer): number {
    const { kind, count: asked } = transfer;
    if (injection?.rule.fault.kind !== "short") return asked;
    const { first, step, count } = findCuts(injection.rule.fault, transfer);
    if (count === 0) return asked;
    const moved = first + (injection.random.between(1, count) - 1) * step;
    this.emit({ kind: "transfer-short", call: kind === "read" ? "pread" : "pwrite", path, asked, moved });
    return moved;
  }

  /** Returns what a fault does to a write on its way to the disk; undefined if the write reaches it normally. */
  fateOf(injection: ActiveFault | undefined, file: FileInode, path: string): WriteFate | undefined {
    const fault = injection?.rule.fault;
    if (fault?.kind === "lost-write") return new LostWrite(this.volume, file, path, this.emit);
    if (injection === undefined || fault?.kind !== "misdirected-write") return undefined;
    return new MisdirectedWrite(this.volume, file, path, this.emit, injection.random, fault.to);
  }

  /** Flips a bit on the disk within the range that is about to be read. */
  rot(injection: ActiveFault | undefined, file: FileInode, path: string, position: number, count: number): void {
    const fault = injection?.rule.fault;
    if (injection === undefined || fault?.kind !== "bit-rot") return;
    const place = rottable(fault.position, { file, position, count });
    if (place === undefined) return;
    const at = injection.random.between(place.from, place.to - 1);
    this.rotAt(file, path, at, fault.bit ?? injection.random.below(8));
  }

  /** Flips one bit of a file on the disk. */
  rotAt(file: FileInode, path: string, position: number, bit: number): Damage {
    const { kernel, cache } = this.volume;
    const damage = file.unsynced.durable.rot(position, bit, file.number, kernel.event);
    cache.discard(file, position, 1);
    this.emit({ kind: "bit-rotted", path, position, bit });
    return damage;
  }

  /**
   * Applies a fault to the sync of a file.
   *
   * @param position end of the part of the file's log that the sync covers
   * @returns whether the sync must do nothing and report success
   * @throws Errno if the fault makes the sync fail
   */
  sync(
    injection: ActiveFault | undefined,
    file: FileInode,
    path: string,
    position: number,
    range?: ByteRange,
  ): boolean {
    return this.faultedSync(injection, path, ({ mode, evictsAtExit }) => {
      const fate = new LostWrite(this.volume, file, path, this.emit);
      if (isSpared(this.volume, file)) this.volume.settleFile(file, position, range);
      else this.volume.misplaceFile(file, position, fate, range);
      if (mode === "marked-clean") file.lostWrites++;
      if (evictsAtExit === true) this.volume.cache.dropAtExit(file);
    });
  }

  /**
   * Applies a fault to the sync of a directory.
   *
   * @param order the sync covers the metadata operations before this number
   */
  syncDirectory(injection: ActiveFault | undefined, directory: DirectoryInode, path: string, order: number): boolean {
    return this.faultedSync(injection, path, ({ sparesDirectories }) => {
      if (sparesDirectories === true) return;
      if (isSpared(this.volume, directory)) this.volume.settleDirectory(directory, order);
      else this.volume.misplaceDirectory(directory, order);
    });
  }

  /** Reports a read that returned damaged bytes. */
  noticeDamage(
    file: FileInode,
    path: string,
    buffer: Uint8Array,
    offset: number,
    count: number,
    position: number,
  ): void {
    const { durable } = file.unsynced;
    if (!durable.damaged) return;
    const damage = durable.shownBy(buffer, offset, count, position);
    if (damage === undefined) return;
    this.volume.kernel.link(damage.event);
    this.emit({ kind: "damage-read", path, position: damage.position, damage: damage.kind });
  }

  private faultedSync(
    injection: ActiveFault | undefined,
    path: string,
    markClean: (fault: SyncFailureFault) => void,
  ): boolean {
    const fault = injection?.rule.fault;
    if (fault?.kind === "lying-sync") {
      this.emit({ kind: "sync-lied", path });
      return true;
    }
    if (fault?.kind !== "sync-failure") return false;
    const { mode, code = "EIO" } = fault;
    if (mode !== "stays-dirty") markClean(fault);
    this.emit({ kind: "sync-failed", path, code, mode });
    throw new Errno(code);
  }
}

class LostWrite implements WriteFate {
  protected readonly volume: Volume;
  protected readonly file: FileInode;
  protected readonly path: string;
  protected readonly emit: (event: DiskEvent) => void;

  constructor(volume: Volume, file: FileInode, path: string, emit: (event: DiskEvent) => void) {
    this.volume = volume;
    this.file = file;
    this.path = path;
    this.emit = emit;
  }

  applyTo(image: DurableImage, entry: DataEntry): void {
    const { path, volume, file } = this;
    const { position, length } = entry;
    image.lose(entry, "lost-write", file.number, volume.kernel.event);
    this.emit({ kind: "write-lost", path, inode: file.number, position, length });
  }
}

class MisdirectedWrite extends LostWrite {
  private readonly random: RandomStream;
  private readonly to: { readonly path: string; readonly position: number } | undefined;

  constructor(
    volume: Volume,
    file: FileInode,
    path: string,
    emit: (event: DiskEvent) => void,
    random: RandomStream,
    to: { readonly path: string; readonly position: number } | undefined,
  ) {
    super(volume, file, path, emit);
    this.random = random;
    this.to = to;
  }

  override applyTo(image: DurableImage, entry: DataEntry): void {
    const { volume, file, path } = this;
    const { kernel, cache } = volume;
    const { position, slab, start, length } = entry;
    const target = this.to === undefined ? this.draw(position) : this.chosen(this.to);
    image.lose(entry, "misdirected-write", file.number, kernel.event);
    if (target === undefined || slab === undefined) {
      // The write lands outside every file.
      this.emit({ kind: "write-misdirected", path, position, length, to: "", toPosition: 0 });
      return;
    }
    const { victim, at } = target;
    const { durable } = victim.unsynced;
    const content = slab.bytes.subarray(start, start + Math.min(length, durable.size - at));
    durable.overwrite(content, at, victim.number, kernel.event, (page) => cache.holds(victim, page));
    const to = pathOfInode(volume, victim);
    this.emit({ kind: "write-misdirected", path, position, length: content.length, to, toPosition: at });
  }

  private chosen({
    path,
    position,
  }: {
    path: string;
    position: number;
  }): { victim: FileInode; at: number } | undefined {
    let inode;
    try {
      inode = this.volume.resolve(path);
    } catch (thrown) {
      if (thrown instanceof Errno) return undefined;
      throw thrown;
    }
    return inode.type === "file" && position < inode.unsynced.durableSize ? { victim: inode, at: position } : undefined;
  }

  /** Draws any sector on the disk except the intended one. */
  private draw(position: number): { victim: FileInode; at: number } | undefined {
    const { sectorBytes } = this.volume.options;
    const sectors = (file: FileInode): number => Math.ceil(file.unsynced.durableSize / sectorBytes);
    const files: FileInode[] = [];
    let all = 0;
    for (const inode of this.volume.inodes.values()) {
      if (inode.type !== "file" || inode.unsynced.durableSize === 0) continue;
      files.push(inode);
      all += sectors(inode);
    }
    if (all === 0) return undefined;
    let left = this.random.below(all);
    for (const victim of files) {
      if (left >= sectors(victim)) {
        left -= sectors(victim);
        continue;
      }
      const isIntended = victim === this.file && left === Math.floor(position / sectorBytes);
      if (!isIntended) return { victim, at: left * sectorBytes };
      return sectors(victim) > 1 ? { victim, at: ((left + 1) % sectors(victim)) * sectorBytes } : undefined;
    }
    return undefined;
  }
}
