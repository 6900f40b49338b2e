/** The error codes that a {@link FileSystem} reports: those of Node and POSIX. */
export type FileSystemErrorCode =
  | "EACCES"
  | "EAGAIN"
  | "EBADF"
  | "EBUSY"
  | "EEXIST"
  | "EFBIG"
  | "EINVAL"
  | "EIO"
  | "EISDIR"
  | "ELOOP"
  | "EMFILE"
  | "EMLINK"
  | "ENAMETOOLONG"
  | "ENODEV"
  | "ENOENT"
  | "ENOLCK"
  | "ENOSPC"
  | "ENOTDIR"
  | "ENOTEMPTY"
  | "ENOTSUP"
  | "ENXIO"
  | "EPERM"
  | "EROFS"
  | "ESTALE"
  | "ETIMEDOUT"
  | "EXDEV";

/** Marks errors of this kind, also those of another copy of this module: a user's design brings its own. */
const MARK = Symbol.for("faultline.FileSystemError");

/** A file-system call that failed, on a simulated or a real machine. */
export class FileSystemError extends Error {
  override readonly name = "FileSystemError";
  readonly [MARK] = true;
  readonly code: FileSystemErrorCode;
  /** The call that failed, by its POSIX name: "open", "pread", "fsync". */
  readonly syscall: string;
  readonly path: string;
  /** For calls with two paths (rename, link), the second. */
  readonly destination: string | undefined;

  constructor(code: FileSystemErrorCode, syscall: string, path: string, destination?: string) {
    super(`${code}: ${syscall} '${path}'${destination === undefined ? "" : ` -> '${destination}'`}`);
    this.code = code;
    this.syscall = syscall;
    this.path = path;
    this.destination = destination;
  }

  static override [Symbol.hasInstance](value: unknown): boolean {
    return typeof value === "object" && value !== null && MARK in value;
  }
}

/** Whether `error` is a file-system error, optionally with a certain code. */
export function isFileSystemError(error: unknown, code?: FileSystemErrorCode): error is FileSystemError {
  return error instanceof FileSystemError && (code === undefined || error.code === code);
}
