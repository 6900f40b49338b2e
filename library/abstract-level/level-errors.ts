import {
  CorruptionError,
  DatabaseExistenceError,
  DatabaseFailedError,
  DatabaseLockedError,
  isFileSystemError,
  TableMissingError,
} from "../../engine/index.ts";

/** Throws an error of the engine with the code that programs for `classic-level` look for. */
export function throwWithLevelCode(error: unknown): never {
  if (error instanceof DatabaseExistenceError)
    throw new Error(`the database ${error.exists ? "exists" : "does not exist"}: ${error.message}`, { cause: error });
  const code = codeOf(error);
  if (code === undefined) throw error;
  // An error of the file system has a code of its own, such as ENOSPC.
  throw Object.assign(isFileSystemError(error) ? new Error(error.message, { cause: error }) : (error as Error), {
    code,
  });
}

function codeOf(error: unknown): string | undefined {
  if (error instanceof DatabaseLockedError) return "LEVEL_LOCKED";
  if (error instanceof CorruptionError || error instanceof TableMissingError) return "LEVEL_CORRUPTION";
  if (error instanceof DatabaseFailedError) return codeOf(error.cause) ?? "LEVEL_IO_ERROR";
  return isFileSystemError(error) ? "LEVEL_IO_ERROR" : undefined;
}
