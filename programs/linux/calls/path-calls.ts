/** The calls that take a path. */

import { posix } from "node:path";
import { fail, refuse } from "../abi/errors.ts";
import { encodeStat, encodeStatx, type FileStatus } from "../abi/file-status.ts";
import { O, USER } from "../abi/flags.ts";
import { has, int, packWords } from "../abi/words.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import { CURRENT_DIRECTORY } from "../kernel/files/files.ts";
import { readSystemLink } from "../kernel/files/system-files.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { tolerate, type SystemCall, type SystemCalls, type Task } from "../kernel/task.ts";

const AT = { REMOVEDIR: 0x200, EMPTY_PATH: 0x1000 } as const;
const EXECUTABLE = { asked: 1, bits: 0o111 } as const;
const FILE_SYSTEM_TYPE = { local: 0xef53, shared: 0x6969, memory: 0x102_1994 } as const;
const STATFS = { bytes: 120, blockBytes: 4096, inodes: 1 << 20, longestName: 255 } as const;

export function createPathCalls(kernel: LinuxKernel): SystemCalls {
  const groups = { ...createLookupCalls(kernel), ...createChangingCalls(kernel) };
  const calls: Readonly<Record<keyof typeof groups, SystemCall>> = groups;
  const inCwd =
    (call: SystemCall, count: number): SystemCall =>
    (...args) =>
      call(CURRENT_DIRECTORY, ...args.slice(0, count), 0);
  return {
    ...calls,
    open: inCwd(calls.openat, 3),
    creat: (at, mode) => calls.openat(CURRENT_DIRECTORY, at, O.CREAT | O.WRONLY | O.TRUNC, mode),
    stat: inCwd(calls.newfstatat, 2),
    lstat: inCwd(calls.newfstatat, 2),
    access: inCwd(calls.faccessat, 2),
    faccessat2: calls.faccessat,
    readlink: inCwd(calls.readlinkat, 3),
    mkdir: inCwd(calls.mkdirat, 2),
    unlink: inCwd(calls.unlinkat, 1),
    rmdir: (at) => calls.unlinkat(CURRENT_DIRECTORY, at, AT.REMOVEDIR),
    rename: (from, to) => calls.renameat(CURRENT_DIRECTORY, from, CURRENT_DIRECTORY, to),
    // This is how Linux answers for a file system that knows none of the flags, such as NFS.
    renameat2: (fromFd, from, toFd, to, flags) =>
      int(flags) === 0 ? calls.renameat(fromFd, from, toFd, to) : refuse("EINVAL", "renameat2 with a flag"),
    link: (from, to) => calls.linkat(CURRENT_DIRECTORY, from, CURRENT_DIRECTORY, to),
    chmod: inCwd(calls.fchmodat, 2),
    chown: inCwd(calls.fchownat, 3),
    lchown: inCwd(calls.fchownat, 3),
  };
}

/** The program owns every file, and cannot give one away. */
export function checkOwner(user: number, group: number): void {
  if ([user, group].some((id) => int(id) !== USER && int(id) !== -1)) fail("EPERM");
}

export function* writeFileSystemStatus(kernel: LinuxKernel, path: string | undefined, at: number): Task {
  const { files, launch } = kernel;
  const isOnDisk = path !== undefined && files.isOnDisk(path);
  const { totalBytes, freeBytes } = isOnDisk
    ? yield* files.call("statfs")
    : { totalBytes: 1 << 30, freeBytes: 1 << 30 };
  const { bytes, blockBytes, inodes, longestName } = STATFS;
  const [total = 0, free = 0] = [totalBytes, freeBytes].map((size) =>
    Math.floor(Math.min(size, Number.MAX_SAFE_INTEGER) / blockBytes),
  );
  const type = FILE_SYSTEM_TYPE[isOnDisk ? launch.mount : "memory"];
  kernel.memory.write(
    at,
    Buffer.concat([packWords(type, blockBytes, total, free, free, inodes, inodes, 0, longestName, blockBytes)], bytes),
  );
}

export function* changeDirectory(kernel: LinuxKernel, path: string): Task {
  if ((yield* kernel.files.stat(path)).type !== "directory") fail("ENOTDIR");
  kernel.process.cwd = posix.resolve(path);
}

function createLookupCalls(kernel: LinuxKernel) {
  const { files } = kernel;
  const stat = (fd: number, at: number, flags: number): Task<FileStatus> => {
    if (!has(flags, AT.EMPTY_PATH) || (at !== 0 && kernel.memory.read(at, 1)[0] !== 0))
      return files.stat(files.readPath(fd, at));
    return int(fd) === CURRENT_DIRECTORY
      ? files.stat(kernel.process.cwd)
      : kernel.process.descriptors.findAny(fd).stat();
  };
  return {
    *openat(fd, at, flags, mode) {
      const description = yield* files.open(files.readPath(fd, at), int(flags), mode);
      return kernel.process.descriptors.add(description, flags);
    },
    *newfstatat(fd, at, resultAt, flags) {
      const status = yield* stat(fd, at, flags);
      kernel.memory.write(resultAt, encodeStat(status));
    },
    *statx(fd, at, flags, _wanted, resultAt) {
      const status = yield* stat(fd, at, flags);
      kernel.memory.write(resultAt, encodeStatx(status));
    },
    *faccessat(fd, at, mode) {
      const { permissions } = yield* stat(fd, at, 0);
      if (has(mode, EXECUTABLE.asked) && !has(permissions, EXECUTABLE.bits)) fail("EACCES");
    },
    *readlinkat(fd, at, resultAt, room) {
      const target = readSystemLink(kernel, files.readPath(fd, at));
      if (target !== undefined) return kernel.memory.write(resultAt, Buffer.from(target).subarray(0, int(room)));
      // The disk has no symbolic links, so whatever exists is not one.
      yield* stat(fd, at, 0);
      return fail("EINVAL");
    },
    *statfs(at, resultAt) {
      const path = files.readPath(CURRENT_DIRECTORY, at);
      yield* files.stat(path);
      yield* writeFileSystemStatus(kernel, path, resultAt);
    },
    chdir: (at) => changeDirectory(kernel, files.readPath(CURRENT_DIRECTORY, at)),
    getcwd(at, room) {
      const path = Buffer.from(`${kernel.process.cwd}\0`);
      return path.length > room ? fail("ERANGE") : kernel.memory.write(at, path);
    },
  } satisfies SystemCalls;
}

function createChangingCalls(kernel: LinuxKernel) {
  const { files, unixSockets } = kernel;
  return {
    *mkdirat(fd, at, mode) {
      const path = files.readPath(fd, at);
      if (!files.isOnDisk(path) && (yield* tolerate("ENOENT", files.stat(path))) !== undefined) fail("EEXIST");
      files.preparePermissions(path, mode & ~kernel.process.umask);
      yield* files.call("change", "mkdir", files.placeOf(path));
      files.setPermissions(path, mode & ~kernel.process.umask);
    },
    *unlinkat(fd, at, flags) {
      const path = files.readPath(fd, at);
      if (!unixSockets.delete(path))
        yield* files.call("change", has(flags, AT.REMOVEDIR) ? "rmdir" : "unlink", files.placeOf(path));
      files.permissions.delete(posix.resolve(path));
    },
    renameat: (fromFd, from, toFd, to) => files.rename(files.readPath(fromFd, from), files.readPath(toFd, to)),
    linkat: (fromFd, from, toFd, to) =>
      files.call("link", files.placeOf(files.readPath(fromFd, from)), files.placeOf(files.readPath(toFd, to))),
    *truncate(at, size) {
      const file = (yield* files.open(files.readPath(CURRENT_DIRECTORY, at), O.WRONLY)).retain();
      try {
        yield* file instanceof TreeFile ? file.truncate(size) : fail("EINVAL");
      } finally {
        yield* file.release();
      }
    },
    *fchmodat(fd, at, mode) {
      const path = files.readPath(fd, at);
      yield* files.stat(path);
      files.setPermissions(path, mode);
    },
    *fchownat(fd, at, user, group) {
      yield* files.stat(files.readPath(fd, at));
      checkOwner(user, group);
    },
    umask(mask) {
      const { umask } = kernel.process;
      kernel.process.umask = mask & 0o777;
      return umask;
    },
  } satisfies SystemCalls;
}
