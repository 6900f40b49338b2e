import { OpenFlag, type FileHandle, type FileLock, type FileStat } from "../../../host/file-system.ts";
import { never } from "../../incarnation.ts";
import { BufferInFlightError, Errno } from "../errno.ts";
import type { CachedInode } from "./mount-cache.ts";
import { DIRECT_ALIGNMENT, isTransfer } from "../../../host/file-arguments.ts";
import { callerOf } from "./remote-calls.ts";
import type { SharedFileSystem } from "./shared-file-system.ts";
import { sameBytes, Slab } from "../slab.ts";

/** A file opened on a shared disk. */
export class SharedFileHandle implements FileHandle {
  readonly cached: CachedInode;
  private readonly mount: SharedFileSystem;
  private readonly path: string;
  private readonly directory: number;
  private readonly name: string;
  private flags: number;
  private closed = false;

  constructor(
    mount: SharedFileSystem,
    path: string,
    directory: number,
    name: string,
    cached: CachedInode,
    flags: number,
  ) {
    this.mount = mount;
    this.path = path;
    this.directory = directory;
    this.name = name;
    this.cached = cached;
    this.flags = flags;
  }

  get inode(): number {
    return this.cached.inode;
  }

  read(buffer: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    const { mount, cached } = this;
    const { client, incarnation } = mount;
    const direct = (this.flags & OpenFlag.DIRECT) !== 0;
    return mount.perform("pread", this.path, undefined, async () => {
      this.checkOpen();
      if (!isTransfer(buffer, offset, length, position, direct)) throw new Errno("EINVAL");
      if (length === 0) return () => 0;
      if ((this.flags & OpenFlag.READ) === 0) throw new Errno("EBADF");
      const caller = callerOf(incarnation, "pread", this.path);
      // Read into a separate array, because the caller's buffer must not change before the call completes.
      let content: Uint8Array = new Uint8Array(length);
      let count: number;
      if (direct) {
        content = await client.data.readDirect(cached, length, position, caller);
        count = content.length;
      } else {
        count = await client.data.read(cached.inode, content, 0, length, position, caller);
      }
      return () => {
        buffer.set(content.subarray(0, count), offset);
        mount.client.parts.kernel.fingerprint.mixBytes(content, 0, count);
        return count;
      };
    });
  }

  write(
    buffer: Uint8Array,
    offset: number,
    length: number,
    position: number,
    onPlaced?: (position: number) => void,
  ): Promise<number> {
    const { mount, cached, path } = this;
    const { client, incarnation } = mount;
    const direct = (this.flags & OpenFlag.DIRECT) !== 0;
    if (!incarnation.alive) return never();
    const valid = isTransfer(buffer, offset, length, position, direct);
    const slab = new Slab(valid ? length : 0);
    if (valid) slab.bytes.set(buffer.subarray(offset, offset + length));
    return mount.perform("pwrite", path, undefined, async () => {
      this.checkOpen();
      if (!valid) throw new Errno("EINVAL");
      if ((this.flags & OpenFlag.WRITE) === 0) throw new Errno("EBADF");
      const caller = callerOf(incarnation, "pwrite", path);
      const append = (this.flags & OpenFlag.APPEND) !== 0;
      // Ask the server for the end of the file. Another client may still append meanwhile: NFS has no atomic append.
      if (append) await client.ask({ kind: "getattr", inode: cached.inode }, caller);
      const at = append ? cached.size : position;
      if (direct && at % DIRECT_ALIGNMENT !== 0) throw new Errno("EINVAL");
      const bytes = Uint8Array.from(slab.bytes);
      if (length > 0) {
        if (direct) await client.data.writeDirect(cached, bytes, at, caller);
        else client.data.write(cached, bytes, at);
        if (client.options.sync) await client.data.commit(cached.inode, caller);
      }
      return () => {
        if (!sameBytes(slab, 0, buffer, offset, length)) throw new BufferInFlightError(path, at, length);
        client.watchers.announce(this.directory, { type: "change", name: this.name });
        client.parts.kernel.fingerprint.mixBytes(bytes);
        onPlaced?.(at);
        return length;
      };
    });
  }

  sync(): Promise<void> {
    const { mount, cached } = this;
    return mount.perform("fsync", this.path, undefined, async () => {
      this.checkOpen();
      await mount.client.data.commit(cached.inode, callerOf(mount.incarnation, "fsync", this.path));
      return () => undefined;
    });
  }

  datasync(): Promise<void> {
    return this.sync();
  }

  truncate(length: number): Promise<void> {
    const { mount, cached } = this;
    return mount.perform("ftruncate", this.path, undefined, async () => {
      this.checkOpen();
      if (!Number.isSafeInteger(length) || length < 0 || (this.flags & OpenFlag.WRITE) === 0) throw new Errno("EINVAL");
      const caller = callerOf(mount.incarnation, "ftruncate", this.path);
      await mount.client.data.truncate(cached, length, caller);
      return () => undefined;
    });
  }

  setDirect(isDirect: boolean): void {
    this.flags = isDirect ? this.flags | OpenFlag.DIRECT : this.flags & ~OpenFlag.DIRECT;
  }

  setAppend(appends: boolean): void {
    this.flags = appends ? this.flags | OpenFlag.APPEND : this.flags & ~OpenFlag.APPEND;
  }

  /**
   * As in Linux, the holder of a lock sees what the previous holder wrote: the server's grant carries the file's
   * attributes, and a release first sends the unsent writes ("Using file locks with NFS" in nfs(5)).
   */
  lock(isShared: boolean): Promise<FileLock> {
    const { mount, cached } = this;
    return mount.perform("flock", this.path, undefined, async (caller) => {
      this.checkOpen();
      return await mount.takeLock(cached, isShared, caller);
    });
  }

  stat(): Promise<FileStat> {
    const { mount, cached } = this;
    return mount.perform("stat", this.path, undefined, async () => {
      this.checkOpen();
      const known = await mount.client.attributes(cached.inode, callerOf(mount.incarnation, "stat", this.path));
      return () => mount.statOf(known);
    });
  }

  close(): Promise<void> {
    const { mount, cached } = this;
    if (!mount.incarnation.alive) return never();
    const open = !this.closed;
    this.closed = true;
    return mount.perform("close", this.path, undefined, async () => {
      if (!open) throw new Errno("EBADF");
      mount.handles.delete(this);
      await mount.client.data.closed(cached, callerOf(mount.incarnation, "close", this.path));
      mount.client.data.takeFailure(cached);
      return () => undefined;
    });
  }

  private checkOpen(): void {
    if (this.closed) throw new Errno("EBADF");
  }
}
