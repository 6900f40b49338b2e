import { FileSystemError, type FileSystemErrorCode } from "../file-system-error.ts";

/** All codes of {@link FileSystemErrorCode}. As a record, so that the compiler reports missing ones. */
const KNOWN: Readonly<Record<Exclude<FileSystemErrorCode, "ELOOP">, true>> = {
  EACCES: true,
  EAGAIN: true,
  EBADF: true,
  EBUSY: true,
  EEXIST: true,
  EFBIG: true,
  EINVAL: true,
  EIO: true,
  EISDIR: true,
  EMFILE: true,
  EMLINK: true,
  ENAMETOOLONG: true,
  ENODEV: true,
  ENOENT: true,
  ENOLCK: true,
  ENOSPC: true,
  ENOTDIR: true,
  ENOTEMPTY: true,
  ENOTSUP: true,
  ENXIO: true,
  EPERM: true,
  EROFS: true,
  ESTALE: true,
  ETIMEDOUT: true,
  EXDEV: true,
};

/** Codes of other systems, and the code that requires the same reaction from a caller. */
const NEAREST: Readonly<Record<string, FileSystemErrorCode>> = {
  EDQUOT: "ENOSPC",
  ELOOP: "EINVAL",
  ENFILE: "EMFILE",
  ENOSYS: "ENOTSUP",
  EOPNOTSUPP: "ENOTSUP",
  ETXTBSY: "EBUSY",
  EWOULDBLOCK: "EAGAIN",
};

/**
 * Converts an error of Node into a FileSystemError. Unknown codes become EIO. The original error is the `cause`.
 *
 * @param path relative to the mount
 */
export function translateError(error: unknown, syscall: string, path: string, destination?: string): FileSystemError {
  const code = (error as { readonly code?: unknown } | undefined)?.code;
  const translated = new FileSystemError(toContractCode(code), syscall, path, destination);
  translated.cause = error;
  return translated;
}

function toContractCode(code: unknown): FileSystemErrorCode {
  if (typeof code !== "string") return "EIO";
  if (Object.hasOwn(KNOWN, code)) return code as FileSystemErrorCode;
  return Object.hasOwn(NEAREST, code) ? (NEAREST[code] as FileSystemErrorCode) : "EIO";
}
