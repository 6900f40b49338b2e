import { CorruptionError, TableMissingError } from "../../../engine/index.ts";
import { isStorageError } from "../../replication/disk-error.ts";
import { LogCorruptionError } from "../../replication/log-errors.ts";
import { SealedFileError } from "../../replication/sealed-file.ts";
import { ForeignDatabaseError, MalformedEntryError } from "../../replication/store-errors.ts";
import { StoredValueError } from "../../operations/stored-values.ts";
import { UnusableDataError } from "./storage.ts";

/** Reports whether a disk, or the data on it, caused an error. */
export function isDiskError(error: unknown): boolean {
  return isStorageError(error) || isDamage(error);
}

/**
 * Reports whether an error means that stored data is damaged. Retrying does not help then: the data must come from
 * other nodes. A log that ends in a torn record after a crash is not damaged.
 */
export function isDamage(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) if (isDamageItself(cause)) return true;
  return false;
}

function isDamageItself(error: Error): boolean {
  return (
    error instanceof CorruptionError ||
    error instanceof ForeignDatabaseError ||
    error instanceof LogCorruptionError ||
    error instanceof MalformedEntryError ||
    error instanceof SealedFileError ||
    error instanceof StoredValueError ||
    error instanceof TableMissingError ||
    error instanceof UnusableDataError
  );
}
