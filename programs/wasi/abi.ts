/** The numbers of WASI preview 1, from its file typenames.witx. */

import type { ErrorCode } from "../process/calls.ts";

export const WASI_MODULE = "wasi_snapshot_preview1";
/** The module of the calls that `faultline build` adds to WASI. */
export const EXTENSION_MODULE = "faultline";

// prettier-ignore
export const ERRNO = {
  EACCES: 2, EAGAIN: 6, EBADF: 8, EBUSY: 10, EEXIST: 20, EFAULT: 21, EFBIG: 22, EINVAL: 28, EIO: 29, EISDIR: 31,
  EMFILE: 33, EMLINK: 34, ENAMETOOLONG: 37, ENODEV: 43, ENOENT: 44, ENOLCK: 46, ENOSPC: 51, ENOSYS: 52, ENOTDIR: 54,
  ENOTEMPTY: 55, ENOTSUP: 58, ENXIO: 60, EPERM: 63, EROFS: 69, ESPIPE: 70, ESTALE: 72, ETIMEDOUT: 73, EXDEV: 75,
  ENOTCAPABLE: 76, EADDRINUSE: 3, EADDRNOTAVAIL: 4, ECONNABORTED: 13, ECONNREFUSED: 14, ECONNRESET: 15,
  EHOSTUNREACH: 23, EINPROGRESS: 26, EMSGSIZE: 35, ENOTCONN: 53, EPIPE: 64, ELOOP: 32,
} as const satisfies Record<ErrorCode, number>;

export const FILE_TYPE = { unknown: 0, stream: 2, directory: 3, file: 4 } as const;
export const SHUTDOWN = { READ: 1, WRITE: 2 } as const;
