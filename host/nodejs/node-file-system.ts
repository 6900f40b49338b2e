import {
  close,
  closeSync,
  constants,
  copyFile,
  fstatSync,
  fsync,
  link,
  mkdir,
  open,
  readdir,
  realpath,
  realpathSync,
  rename,
  rmdir,
  stat,
  statfs,
  statSync,
  unlink,
  watch,
  type BigIntStats,
  type FSWatcher,
  type StatsFs,
} from "node:fs";
import { areConsistentFlags } from "../file-arguments.ts";
import { FileSystemError, isFileSystemError } from "../file-system-error.ts";
import {
  OpenFlag,
  type FileHandle,
  type FileLock,
  type FileStat,
  type FileSystem,
  type FileSystemStat,
  type Watcher,
  type WatchEvent,
} from "../file-system.ts";
import type { Lifetime } from "./lifetime.ts";
import { translateError } from "./node-error.ts";
import { NodeFileHandle, toFileStat } from "./node-file-handle.ts";
import { NodeFileLock } from "./node-file-lock.ts";

/** The engine's default limit for one read or write. Copying that much takes about 50 µs. */
export const DEFAULT_BLOCKING_BYTES = 128 * 1_024;

/**
 * A real directory as a mount. Paths cannot leave it with "..", but symbolic links in it are followed. Error codes are
 * those of the machine's kernel.
 */
export class NodeFileSystem implements FileSystem {
  readonly syncsSlowly = true;
  private readonly root: string;
  private readonly lifetime: Lifetime;
  private readonly onWatchFailure: (error: unknown) => void;
  private readonly blockingBytes: number;

  /**
   * @param root an existing directory
   * @param lifetime the life of the incarnation that uses the mount
   * @param onWatchFailure called when a watcher fails or its listener throws
   * @param blockingBytes buffered reads and writes up to this size run on the caller's thread; see NodeFileHandle
   * @throws FileSystemError ENOENT, ENOTDIR
   */
  constructor(
    root: string,
    lifetime: Lifetime,
    onWatchFailure: (error: unknown) => void,
    blockingBytes = DEFAULT_BLOCKING_BYTES,
  ) {
    let isDirectory: boolean;
    try {
      this.root = realpathSync(root);
      isDirectory = statSync(this.root).isDirectory();
    } catch (error) {
      throw translateError(error, "mount", root);
    }
    if (!isDirectory) throw new FileSystemError("ENOTDIR", "mount", root);
    this.lifetime = lifetime;
    this.onWatchFailure = onWatchFailure;
    this.blockingBytes = blockingBytes;
  }

  get workingDirectory(): string | undefined {
    return this.root === "/" ? process.cwd() : undefined;
  }

  open(path: string, flags: number): Promise<FileHandle> {
    return this.lifetime.during(async () => {
      if (!areConsistentFlags(flags)) throw new FileSystemError("EINVAL", "open", path);
      const direct = (flags & OpenFlag.DIRECT) !== 0;
      if (direct && !("O_DIRECT" in constants)) throw new FileSystemError("ENOTSUP", "open", path);
      const real = this.resolve("open", path);
      let fd: number;
      try {
        fd = await call<number>("open", path, (done) => open(real, toNodeFlags(flags), 0o666, done));
      } catch (error) {
        // The flags are consistent, so EINVAL means that this file system does not support direct transfers.
        if (direct && isFileSystemError(error, "EINVAL")) throw new FileSystemError("ENOTSUP", "open", path);
        throw error;
      }
      // POSIX systems allow opening a directory for reading. fstat does not access the disk, so it does not need the
      // thread pool.
      if ((flags & OpenFlag.WRITE) === 0 && fstatSync(fd).isDirectory()) {
        closeSync(fd);
        throw new FileSystemError("EISDIR", "open", path);
      }
      return new NodeFileHandle(fd, path, flags, this.lifetime, this.blockingBytes);
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.lifetime.during(() => {
      const [realFrom, realTo] = [this.resolve("rename", from, to), this.resolve("rename", to)];
      if (realFrom === this.root || realTo === this.root) throw new FileSystemError("EBUSY", "rename", from, to);
      return call("rename", from, (done) => rename(realFrom, realTo, done), to);
    });
  }

  link(existing: string, created: string): Promise<void> {
    return this.lifetime.during(() => {
      const [realExisting, realCreated] = [this.resolve("link", existing, created), this.resolve("link", created)];
      return call("link", existing, (done) => link(realExisting, realCreated, done), created);
    });
  }

  clone(existing: string, created: string): Promise<void> {
    return this.lifetime.during(async () => {
      const [from, to] = [this.resolve("copyfile", existing, created), this.resolve("copyfile", created)];
      const mode = constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE;
      await call<void>("copyfile", existing, (done) => copyFile(from, to, mode, done), created);
      await syncPath(to, created, constants.O_RDONLY);
    });
  }

  realPath(path: string): Promise<string> {
    return this.lifetime.during(() => {
      const real = this.resolve("realpath", path);
      return call("realpath", path, (done) => realpath.native(real, done));
    });
  }

  unlink(path: string): Promise<void> {
    return this.lifetime.during(() => {
      const real = this.resolve("unlink", path);
      return call("unlink", path, (done) => unlink(real, done));
    });
  }

  readdir(path: string): Promise<string[]> {
    return this.lifetime.during(async () => {
      const real = this.resolve("readdir", path);
      return (await call<string[]>("readdir", path, (done) => readdir(real, done))).sort();
    });
  }

  mkdir(path: string): Promise<void> {
    return this.lifetime.during(() => {
      const real = this.resolve("mkdir", path);
      return call("mkdir", path, (done) => mkdir(real, done));
    });
  }

  rmdir(path: string): Promise<void> {
    return this.lifetime.during(() => {
      const real = this.resolve("rmdir", path);
      if (real === this.root) throw new FileSystemError("EBUSY", "rmdir", path);
      return call("rmdir", path, (done) => rmdir(real, done));
    });
  }

  stat(path: string): Promise<FileStat> {
    return this.lifetime.during(async () => {
      const real = this.resolve("stat", path);
      return toFileStat(await call<BigIntStats>("stat", path, (done) => stat(real, { bigint: true }, done)));
    });
  }

  tryStat(path: string): FileStat | undefined {
    if (this.lifetime.ended) return undefined;
    try {
      return toFileStat(statSync(this.resolve("stat", path), { bigint: true }));
    } catch {
      // The caller repeats the call with stat(), which reports the error.
      return undefined;
    }
  }

  statfs(): Promise<FileSystemStat> {
    return this.lifetime.during(async () => {
      const found = await call<StatsFs & { frsize?: number }>("statfs", "/", (done) => statfs(this.root, done));
      // The counts are in fragments. Older versions of Node give only the block size, which is mostly the same.
      const { blocks, bavail, bsize, frsize = bsize } = found;
      return { totalBytes: blocks * frsize, freeBytes: bavail * frsize };
    });
  }

  syncDirectory(path: string): Promise<void> {
    return this.lifetime.during(async () => {
      const real = this.resolve("fsync", path);
      try {
        await syncPath(real, path, constants.O_RDONLY | constants.O_DIRECTORY);
      } catch (error) {
        if (isFileSystemError(error, "EINVAL"))
          error.message += ": this file system cannot sync directories, so files could vanish; use a local disk";
        throw error;
      }
    });
  }

  watch(path: string, listener: (event: WatchEvent) => void): Watcher {
    if (this.lifetime.ended) return { close: () => undefined };
    const real = this.resolve("watch", path);
    let watcher: FSWatcher;
    try {
      watcher = watch(real, (type, name) => {
        if (name === null) return;
        try {
          listener({ type, name });
        } catch (error) {
          this.onWatchFailure(error);
        }
      });
    } catch (error) {
      throw translateError(error, "watch", path);
    }
    watcher.on("error", (error) => this.onWatchFailure(translateError(error, "watch", path)));
    const forget = this.lifetime.hold(() => watcher.close());
    return {
      close: () => {
        forget();
        watcher.close();
      },
    };
  }

  lock(path: string): Promise<FileLock> {
    return this.lifetime.during(() => NodeFileLock.take(this.resolve("flock", path), path, this.lifetime));
  }

  private resolve(syscall: string, path: string, destination?: string): string {
    if (!path.startsWith("/") || path.includes("\0") || `${path}/`.includes("/../")) {
      throw new FileSystemError("EINVAL", syscall, path, destination);
    }
    return /^\/+$/.test(path) ? this.root : this.root + path;
  }
}

/** @param path the name for errors */
async function syncPath(real: string, path: string, flags: number): Promise<void> {
  const fd = await call<number>("open", path, (done) => open(real, flags, done));
  try {
    await call<void>("fsync", path, (done) => fsync(fd, done));
  } finally {
    await call<void>("close", path, (done) => close(fd, done));
  }
}

function call<T>(
  syscall: string,
  path: string,
  start: (done: (error: NodeJS.ErrnoException | null, value: T) => void) => void,
  destination?: string,
): Promise<T> {
  return new Promise((resolve, reject) => {
    start((error, value) => {
      if (error) reject(translateError(error, syscall, path, destination));
      else resolve(value);
    });
  });
}

function toNodeFlags(flags: number): number {
  const access = flags & OpenFlag.READ_WRITE;
  let bits =
    access === OpenFlag.READ_WRITE
      ? constants.O_RDWR
      : access === OpenFlag.WRITE
        ? constants.O_WRONLY
        : constants.O_RDONLY;
  if (flags & OpenFlag.CREATE) bits |= constants.O_CREAT;
  if (flags & OpenFlag.EXCLUSIVE) bits |= constants.O_EXCL;
  if (flags & OpenFlag.TRUNCATE) bits |= constants.O_TRUNC;
  if (flags & OpenFlag.APPEND) bits |= constants.O_APPEND;
  if (flags & OpenFlag.DIRECT) bits |= constants.O_DIRECT;
  return bits;
}
