/** The numbers of WASI preview 1, from its file typenames.witx. */

export const WASI_MODULE = "wasi_snapshot_preview1";
/** The module of the calls that `faultline build` adds to WASI. */
export const EXTENSION_MODULE = "faultline";

// prettier-ignore
export const ERRNO = {
  EACCES: 2, EAGAIN: 6, EBADF: 8, EBUSY: 10, EEXIST: 20, EFAULT: 21, EFBIG: 22, EINVAL: 28, EIO: 29, EISDIR: 31,
  EMFILE: 33, EMLINK: 34, ENAMETOOLONG: 37, ENODEV: 43, ENOENT: 44, ENOLCK: 46, ENOSPC: 51, ENOSYS: 52, ENOTDIR: 54,
  ENOTEMPTY: 55, ENOTSUP: 58, ENXIO: 60, EPERM: 63, EROFS: 69, ESPIPE: 70, ESTALE: 72, ETIMEDOUT: 73, EXDEV: 75,
  ENOTCAPABLE: 76, EADDRINUSE: 3, EADDRNOTAVAIL: 4, ECONNABORTED: 13, ECONNREFUSED: 14, ECONNRESET: 15,
  EHOSTUNREACH: 23, EINPROGRESS: 26, EMSGSIZE: 35, ENOTCONN: 53, EPIPE: 64,
} as const;

export const FILE_TYPE = { unknown: 0, stream: 2, directory: 3, file: 4 } as const;
export const FD_FLAG = { APPEND: 1, DSYNC: 2, NONBLOCK: 4, SYNC: 16 } as const;
export const OPEN_FLAG = { CREATE: 1, DIRECTORY: 2, EXCLUSIVE: 4, TRUNCATE: 8 } as const;
export const RIGHT = { READ: 1 << 1, WRITE: 1 << 6, ALL: (1 << 30) - 1 } as const;
export const WHENCE = { START: 0, CURRENT: 1, END: 2 } as const;
export const SHUTDOWN = { READ: 1, WRITE: 2 } as const;
export const [STDIN, STDOUT, STDERR] = [0, 1, 2] as const;

/** The operations of Linux's flock(2). */
export const LOCK = { SHARED: 1, EXCLUSIVE: 2, NONBLOCKING: 4, UNLOCK: 8 } as const;

/** A descriptor's number tells whether it is a file, a socket, or the ticket of a call for which a goroutine waits. */
export const FIRST_SOCKET = 1 << 20;
export const FIRST_TICKET = 1 << 30;

/**
 * The disk's root is preopened under two names: its mount point, and "/".
 * Go resolves relative paths in the first preopened directory, but C and Rust resolve them in "/", so their relative
 * paths would fail without the second name.
 */
export const PREOPENED = { MOUNT_POINT: 3, ROOT: 4 } as const;

/** A call that fails with an error number, which the program is free to handle. */
export class CallError extends Error {
  override readonly name = "CallError";
  readonly code: keyof typeof ERRNO;

  constructor(code: keyof typeof ERRNO) {
    super(code);
    this.code = code;
  }
}
