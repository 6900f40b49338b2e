import type { DiskFault } from "./disk-fault.ts";
import type { ActiveFault } from "./fault-rules.ts";
import { affects } from "./fault-effects.ts";
import type { FileInode } from "./inode.ts";
import { LocalCall, type CallTarget } from "./local-call.ts";
import type { LocalFileSystem } from "./local-file-system.ts";

/** A read, which fills the caller's buffer when it completes. */
export class ReadCall extends LocalCall<number> {
  private readonly file: FileInode;
  private readonly buffer: Uint8Array;
  private readonly offset: number;
  private readonly length: number;
  private readonly position: number;
  private readonly direct: boolean;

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
    super(mount, "pread", target);
    this.file = file;
    this.buffer = buffer;
    this.offset = offset;
    this.length = length;
    this.position = position;
    this.direct = direct;
    mount.disk.volume.hold(file);
  }

  override isAffectedBy(fault: DiskFault): boolean {
    const { file, position } = this;
    const count = Math.max(0, Math.min(this.length, file.size - position));
    return super.isAffectedBy(fault) || affects(fault, { kind: "read", file, position, count, direct: this.direct });
  }

  protected perform(injection?: ActiveFault): number {
    const { kernel, volume } = this.mount.disk;
    const { file, buffer, offset, position, direct } = this;
    const available = Math.min(this.length, file.size - position);
    const length =
      injection === undefined
        ? this.length
        : this.effects.moved(injection, this.path, { kind: "read", position, count: available, direct });
    if (injection !== undefined) this.effects.rot(injection, file, this.path, position, length);
    const count = direct
      ? volume.readDirect(file, buffer, offset, length, position)
      : volume.read(file, buffer, offset, length, position);
    if (file.unsynced.durable.damaged) this.effects.noticeDamage(file, this.path, buffer, offset, count, position);
    kernel.link(file.changedBy);
    const { fingerprint } = kernel;
    fingerprint.mix(file.number);
    fingerprint.mixNumber(position);
    fingerprint.mixBytes(buffer, offset, offset + count);
    return count;
  }

  /** Does nothing, since a dead caller cannot see the result. */
  override abandon(): void {
    this.over();
  }

  protected override over(): void {
    this.mount.disk.volume.letGo(this.file);
  }
}
