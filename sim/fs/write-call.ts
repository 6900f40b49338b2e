import { DIRECT_ALIGNMENT } from "../../host/file-arguments.ts";
import { traceDisk } from "./disk-events.ts";
import type { DiskFault } from "./disk-fault.ts";
import type { ActiveFault } from "./fault-rules.ts";
import { BufferInFlightError, Errno } from "./errno.ts";
import { affects } from "./fault-effects.ts";
import type { FileInode } from "./inode.ts";
import { LocalCall, type CallTarget } from "./local-call.ts";
import type { LocalFileSystem } from "./local-file-system.ts";
import { sameBytes, type Slab } from "./slab.ts";

/** A write of the bytes that the buffer held at the time of the call. */
export class WriteCall extends LocalCall<number> {
  onPlaced: ((position: number) => void) | undefined;
  private readonly file: FileInode;
  private readonly buffer: Uint8Array;
  private readonly offset: number;
  private readonly length: number;
  private readonly position: number;
  private readonly direct: boolean;
  private readonly start: number;
  /** The copy of the bytes; undefined once the file's log owns it. */
  private slab: Slab | undefined;
  private isCut = false;

  /** @param position -1 to append at the end that the file has when the write takes effect */
  constructor(
    mount: LocalFileSystem,
    target: CallTarget,
    file: FileInode,
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number,
    direct: boolean,
  ) {
    super(mount, "pwrite", target);
    const { volume } = mount.disk;
    this.file = file;
    this.buffer = buffer;
    this.offset = offset;
    this.length = length;
    this.position = position;
    this.direct = direct;
    this.slab = volume.slabs.copy(buffer, offset, length);
    this.start = volume.slabs.start;
    volume.hold(file);
  }

  protected override checkCaller(): void {
    const { buffer, offset, length, start } = this;
    if (sameBytes(this.slab as Slab, start, buffer, offset, length)) return;
    const position = this.at;
    const { disk, incarnation } = this.mount;
    if (disk.kernel.tracing) {
      traceDisk(disk.kernel, incarnation.host, { kind: "buffer-changed-in-flight", path: this.path, position });
    }
    throw new BufferInFlightError(this.givenPath, position, length);
  }

  override isAffectedBy(fault: DiskFault): boolean {
    const { file, at: position, length: count } = this;
    return super.isAffectedBy(fault) || affects(fault, { kind: "write", file, position, count, direct: this.direct });
  }

  protected override wasCut(): boolean {
    return this.isCut;
  }

  protected perform(injection?: ActiveFault): number {
    return this.write(this.direct, injection);
  }

  /** Takes the place of {@link submit}, for bytes that have their space already. */
  performWithoutFaults(): void {
    this.perform();
    this.over();
  }

  /** A direct write that is interrupted is treated like a cached one: a crash may keep, lose or tear it. */
  override abandon(): void {
    const { disk, incarnation } = this.mount;
    if (disk.completesWithoutCaller(incarnation)) {
      // After a power loss, the crash model decides which pages are on the disk.
      const cuts = !this.direct && incarnation.ended !== "power-loss";
      try {
        this.write(false, undefined, cuts ? disk.keptOfWrite(this.at, this.length) : this.length);
      } catch (thrown) {
        if (!(thrown instanceof Errno)) throw thrown;
      }
    }
    this.over();
  }

  /** The position of the first byte, if the write takes effect now. */
  private get at(): number {
    return this.position < 0 ? this.file.size : this.position;
  }

  /** @param max the number of bytes to write, unless a fault shortens the write */
  private write(direct: boolean, injection?: ActiveFault, max = this.length): number {
    const { kernel, volume } = this.mount.disk;
    const { file, start, at: position } = this;
    const slab = this.slab as Slab;
    // The position of an appending direct write is known only now.
    if (this.direct && position % DIRECT_ALIGNMENT !== 0) throw new Errno("EINVAL");
    const length =
      injection === undefined
        ? max
        : this.effects.moved(injection, this.path, { kind: "write", position, count: max, direct });
    this.isCut = length < max;
    const fate = injection === undefined ? undefined : this.effects.fateOf(injection, file, this.path);
    const count = volume.write(file, slab, start, length, position, direct, fate);
    this.onPlaced?.(position);
    // A write that fills the disk reports that only by its short count, and on Linux a short count means just that.
    const fault = injection?.rule.fault;
    const expected = fault?.kind === "short" && fault.followsLinux === true ? max : length;
    if (count < expected) this.mount.incarnation.noteFailedCall("ENOSPC");
    this.slab = undefined;
    const { fingerprint } = kernel;
    fingerprint.mix(file.number);
    fingerprint.mixNumber(position);
    fingerprint.mixBytes(slab.bytes, start, start + count);
    // A write that a fault loses or misdirects has an event of its own.
    if (kernel.tracing && fate === undefined) this.trace(position, slab.bytes.subarray(start, start + count));
    return count;
  }

  private trace(position: number, bytes: Uint8Array): void {
    const { mount, path, file } = this;
    const { kernel } = mount.disk;
    const isTraced = kernel.tracesWritesTo?.(this.givenPath) === true;
    if (isTraced) {
      const short = bytes.length < this.length && { asked: this.length };
      mount.report({ kind: "file-written", path, inode: file.number, position, bytes: bytes.length, ...short });
    }
    const traced = isTraced ? { disk: mount.disk, inode: file } : undefined;
    const identity = { host: mount.incarnation.host, inode: file.number };
    kernel.observer?.noteWrite(file, { path, position, bytes, change: file.unsynced.end, identity }, traced);
  }

  protected override over(): void {
    const { volume } = this.mount.disk;
    if (this.slab !== undefined) volume.slabs.release(this.slab);
    this.slab = undefined;
    volume.letGo(this.file);
  }
}
