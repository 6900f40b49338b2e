import { traceDisk } from "./disk-events.ts";
import type { DiskFault } from "./disk-fault.ts";
import type { ActiveFault } from "./fault-rules.ts";
import { Errno } from "./errno.ts";
import { affects } from "./fault-effects.ts";
import type { DirectoryInode, FileInode } from "./inode.ts";
import { LocalCall, type CallTarget } from "./local-call.ts";
import type { LocalFileSystem } from "./local-file-system.ts";
import type { ByteRange } from "./page.ts";

/** The file's count of lost writes when a handle last reported them. See {@link FileInode.lostWrites}. */
interface WriteReports {
  lostWrites: number;
}

abstract class AnySyncCall extends LocalCall<void> {
  /** False for a call that cannot report an error. No program could survive its failure, so none is injected. */
  canFail = true;

  protected abstract get hasUnsynced(): boolean;

  override isAffectedBy(fault: DiskFault): boolean {
    if (!this.canFail && fault.kind !== "lying-sync") return false;
    return super.isAffectedBy(fault) || affects(fault, { kind: "sync", unsynced: this.hasUnsynced });
  }

  /** Without this record, a story could not tell a sync that was under way from one that is missing. */
  protected reportInterruption(inode?: number): void {
    const { kernel } = this.mount.disk;
    if (!kernel.tracing || kernel.tracesWritesTo?.(this.givenPath) !== true) return;
    this.mount.report({ kind: "sync-interrupted", path: this.path, ...(inode !== undefined && { inode }) });
  }
}

/** Makes the directory operations durable that were done before the call. */
export class DirectorySyncCall extends AnySyncCall {
  private readonly order: number;
  private readonly directory: DirectoryInode | undefined;

  /** @param directory by default, the one that has the path when the call completes */
  constructor(mount: LocalFileSystem, path: string, directory?: DirectoryInode) {
    super(mount, "fsync", path);
    this.order = mount.disk.volume.order;
    this.directory = directory;
  }

  protected get hasUnsynced(): boolean {
    return ((this.directory ?? this.mount.knownDirectory(this.path))?.unsynced.length ?? 0) > 0;
  }

  protected perform(injection?: ActiveFault): void {
    const { kernel, volume } = this.mount.disk;
    kernel.fingerprint.mixString(this.path);
    const directory = this.directory ?? volume.resolveDirectory(this.path);
    if (injection !== undefined && this.effects.syncDirectory(injection, directory, this.path, this.order)) return;
    volume.syncDirectory(directory, this.order);
    this.mount.report({ kind: "directory-synced", path: this.path });
  }

  protected override interrupted(): void {
    this.reportInterruption();
  }
}

/** Makes the data durable that the file had when the call was made. Later writes stay unsynced. */
export class SyncCall extends AnySyncCall {
  private readonly file: FileInode;
  private readonly position: number;
  private readonly order: number;
  private readonly reports: WriteReports;
  private readonly range: ByteRange | undefined;

  /** @param reports the handle's record of the lost writes that it has reported */
  constructor(mount: LocalFileSystem, target: CallTarget, file: FileInode, reports: WriteReports, range?: ByteRange) {
    super(mount, "fsync", target);
    const { volume } = mount.disk;
    this.file = file;
    this.reports = reports;
    this.range = range;
    this.position = file.unsynced.end;
    this.order = volume.order;
    volume.hold(file);
  }

  protected get hasUnsynced(): boolean {
    return this.file.unsynced.base < this.position;
  }

  protected perform(injection?: ActiveFault): void {
    const { kernel, volume } = this.mount.disk;
    const { file, reports, range } = this;
    if (injection !== undefined) {
      try {
        if (this.effects.sync(injection, file, this.path, this.position, range)) return;
      } finally {
        reports.lostWrites = file.lostWrites;
      }
    }
    const { base } = file.unsynced;
    volume.syncFile(file, this.position, this.order, range);
    if (reports.lostWrites !== file.lostWrites) {
      reports.lostWrites = file.lostWrites;
      throw new Errno("EIO");
    }
    kernel.fingerprint.mix(file.number);
    kernel.fingerprint.mixNumber(file.unsynced.durableSize);
    if (range !== undefined) {
      this.mount.report({
        kind: "range-synced",
        path: this.path,
        inode: file.number,
        position: range.from,
        bytes: range.to - range.from,
      });
    } else if (kernel.tracing) {
      traceDisk(kernel, this.mount.incarnation.host, {
        kind: "file-synced",
        path: this.path,
        inode: file.number,
        size: file.unsynced.durableSize,
      });
      kernel.observer?.noteSync(file, base, this.position);
    }
  }

  protected override interrupted(): void {
    this.reportInterruption(this.file.number);
  }

  protected override over(): void {
    this.mount.disk.volume.letGo(this.file);
  }
}
