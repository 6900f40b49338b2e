import { basename } from "node:path";
import { OpenFlag } from "../../../host/file-system.ts";
import { Errno } from "../../../sim/fs/errno.ts";
import type { AnyInode, FileInode } from "../../../sim/fs/inode.ts";
import { LocalFileHandle } from "../../../sim/fs/local-file-handle.ts";
import type { OpenName } from "../../../sim/fs/open-name.ts";
import { pathOfEntry } from "../../../sim/fs/path-of.ts";
import { Descriptors, type OpenFile } from "../../crash/disk/descriptors.ts";
import { mayWrite, syncsWrites } from "../../crash/disk/open-flags.ts";
import { stamp } from "../../crash/disk/system-calls.ts";
import { systemCall } from "../../crash/disk/system-error.ts";
import type { MemoryTree } from "../../files/memory-tree.ts";
import type { ResolvedPath } from "../../files/resolve-path.ts";
import { outside } from "../process/current.ts";
import type { DeviceCalls } from "./device-calls.ts";
import type { HostedDisk } from "./hosted-disk.ts";

/** The open files of one process. Those on the disk of its node are read, written and synced by the simulator's handles. */
export class HostedFiles extends Descriptors {
  /** The file that is being truncated or closed. Those calls reach the disk with only the path that opened it. */
  current: OpenName | undefined;
  private readonly disk: HostedDisk;
  private readonly memory: MemoryTree;
  private readonly device: DeviceCalls;
  private readonly handles = new WeakMap<OpenFile, LocalFileHandle>();

  constructor(disk: HostedDisk, memory: MemoryTree, device: DeviceCalls) {
    super(disk);
    this.disk = disk;
    this.memory = memory;
    this.device = device;
  }

  isOnDevice(fd: number): boolean {
    const file = this.opened.get(fd);
    return file !== undefined && this.disk.isMounted(file.inode);
  }

  override open(path: string, flags: number, mode?: number): number {
    const fd = super.open(path, flags, mode);
    const file = this.get(fd, "open");
    const onDevice = this.disk.pathOnDevice(file.path);
    if (file.inode.type !== "file") return fd;
    if (onDevice === undefined) {
      this.memory.uses.noteOpen(file.inode, file.path, mayWrite(file.flags));
      return fd;
    }
    // The descriptor decides about appending and about permissions, and the folder serves only the simulator's watchers.
    const { mount } = this.device;
    const { root } = mount.disk.volume;
    this.handles.set(file, new LocalFileHandle(mount, onDevice, root, basename(path), file.inode, OpenFlag.READ_WRITE));
    return fd;
  }

  override close(fd: number): void {
    this.device.requireAlive();
    this.withCurrent(fd, () => super.close(fd));
  }

  override truncate(fd: number, size: number): void {
    this.withCurrent(fd, () => super.truncate(fd, size));
  }

  /** Closes the files of a process that has ended. That is no call, so no fault hits it. */
  override closeAll(): void {
    for (const { inode } of this.opened.values()) this.disk.volumeOf(inode).letGo(inode);
    this.opened.clear();
  }

  override beginSync(fd: number, syscall: "fsync" | "fdatasync"): () => void {
    const file = this.get(fd, syscall);
    const { inode } = file;
    this.memory.uses.noteSync(inode);
    if (!this.disk.isMounted(inode)) return () => undefined;
    const complete = this.device.begin(() => {
      if (inode.type === "file") return (this.handles.get(file) as LocalFileHandle).sync();
      // The folder may have been renamed since it was opened.
      return this.device.mount.syncDirectory(pathOfEntry(inode, "").replace(/(?<=.)\/$/, ""));
    });
    return () => systemCall(syscall, [], complete);
  }

  protected override find(place: ResolvedPath, flags: number): AnyInode {
    if (mayWrite(flags) && place.inode?.type === "file" && this.disk.isInHostFolder(place.path))
      throw new Errno("EROFS");
    return super.find(place, flags);
  }

  protected override readAt(file: OpenFile, inode: FileInode, buffer: Uint8Array, position: number): number {
    if (this.disk.isInHostFolder(file.path)) return outside(() => this.disk.host.read(inode, buffer, position));
    const handle = this.handles.get(file);
    this.memory.uses.noteRead(inode);
    if (handle === undefined) return super.readAt(file, inode, buffer, position);
    return this.device.perform(() => handle.read(buffer, 0, buffer.length, position));
  }

  protected override writeAt(file: OpenFile, inode: FileInode, buffer: Uint8Array, position: number): number {
    const { device, memory } = this;
    const { path, flags } = file;
    const handle = this.handles.get(file);
    device.requireAlive();
    memory.devices.get(inode)?.(buffer);
    if (memory.devices.has(inode)) return buffer.length;
    if (handle === undefined) {
      if (syncsWrites(flags)) memory.uses.noteSync(inode);
      const count = super.writeAt(file, inode, buffer, position);
      memory.volume.settleFile(inode, inode.unsynced.end);
      return count;
    }
    return this.disk.announce({ kind: "write", path, position, bytes: buffer.length, allocated: 0 }, () => {
      const count = device.perform(() => handle.write(buffer, 0, buffer.length, position));
      device.hasMetError ||= count < buffer.length;
      stamp(inode);
      if (syncsWrites(flags)) device.perform(() => handle.syncRange(position, count));
      return count;
    });
  }

  private withCurrent(fd: number, call: () => void): void {
    const file = this.opened.get(fd);
    this.current = file && this.handles.get(file)?.openName;
    try {
      call();
    } finally {
      this.current = undefined;
    }
  }
}
