import { FileSystemError, type FileSystemErrorCode } from "../../host/file-system-error.ts";

/**
 * The reason why an operation on a volume failed. The layer that knows the call and its path converts it into a
 * {@link FileSystemError}. It does not extend Error, since failed lookups are common and need no stack trace.
 */
export class Errno {
  readonly code: FileSystemErrorCode;
  /** The kernel event that caused the failure, such as the unlink behind an ENOENT; 0 if there is none. */
  readonly cause: number;

  constructor(code: FileSystemErrorCode, cause = 0) {
    this.code = code;
    this.cause = cause;
  }
}

/**
 * A caller changed a buffer while a call was still using it. On a real machine the change may or may not reach the
 * disk, so this is always a bug of the caller.
 */
export class BufferInFlightError extends Error {
  override readonly name = "BufferInFlightError";
  readonly path: string;
  /** The position in the file at which the call was to write. */
  readonly position: number;
  readonly length: number;

  constructor(path: string, position: number, length: number) {
    super(
      `the buffer of a write to '${path}' (bytes ${position} to ${position + length}) was changed before the write completed; ` +
        `copy it, or wait for the write`,
    );
    this.path = path;
    this.position = position;
    this.length = length;
  }
}

const CODES: readonly FileSystemErrorCode[] = [
  "EACCES",
  "EAGAIN",
  "EBADF",
  "EBUSY",
  "EEXIST",
  "EFBIG",
  "EINVAL",
  "EIO",
  "EISDIR",
  "EMFILE",
  "EMLINK",
  "ENAMETOOLONG",
  "ENODEV",
  "ENOENT",
  "ENOLCK",
  "ENOSPC",
  "ENOTDIR",
  "ENOTEMPTY",
  "ENOTSUP",
  "ENXIO",
  "EPERM",
  "EROFS",
  "ESTALE",
  "ETIMEDOUT",
  "EXDEV",
  "ELOOP",
];

const NUMBERS: ReadonlyMap<string, number> = new Map(CODES.map((code, index) => [code, index + 1]));

/** Returns the number that stands for a code in the fingerprint; 0 stands for success. */
export function errnoNumber(code: FileSystemErrorCode): number {
  return NUMBERS.get(code) ?? CODES.length + 1;
}

/** Runs `action` and converts an {@link Errno} into the error that callers see. */
export function withContext<T>(syscall: string, path: string, destination: string | undefined, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof Errno) throw new FileSystemError(error.code, syscall, path, destination);
    throw error;
  }
}
