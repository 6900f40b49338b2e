import {
  CorruptionError,
  DatabaseClosedError,
  DatabaseError,
  ManifestUnavailableError,
  TableMissingError,
} from "../../engine/index.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import type { CommonEvent } from "../definition/events.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { StoredValueError } from "./stored-values.ts";

/** The reason why a node's disk or data prevents it from answering a read. */
export interface Refusal {
  /** The code for the client; see {@link ClientReply}. */
  readonly reason: string;
  /** The error code of the file system or the engine, for the trace. */
  readonly code: string;
  /** The affected file or stored value. */
  readonly file: string;
  readonly version: number | undefined;
  readonly message: string;
}

/**
 * Converts an error of the disk or the data to a refusal that the node can send to its client.
 *
 * @param directory named in the refusal if nothing more precise is known
 * @returns undefined for any other error
 */
export function refusalOf(error: unknown, directory: string): Refusal | undefined {
  if (error instanceof TableMissingError) {
    const { file, versionNumber: version, message } = error;
    return isFileSystemError(error.cause, "ESTALE")
      ? { reason: "table-stale", code: "ESTALE", file, version, message }
      : { reason: "table-missing", code: "ENOENT", file, version, message };
  }
  if (error instanceof ManifestUnavailableError) return refusal("manifest-missing", "ENOENT", error.file, error);
  if (error instanceof CorruptionError) return refusal("corruption", error.name, error.file, error);
  if (error instanceof StoredValueError) return refusal("corruption", error.name, `${error.kind} ${error.key}`, error);
  if (error instanceof DatabaseClosedError) return refusal("stopping", error.name, directory, error);
  if (error instanceof DatabaseError) return refusal("unreadable", error.name, directory, error);
  if (isFileSystemError(error)) return refusal("disk-error", error.code, error.path, error);
  return undefined;
}

/** Returns the trace event for a refused read. */
export function refusedRead(key: string, { code, file, version }: Refusal): CommonEvent {
  return { kind: "get-failed", key, file, version, code };
}

/** Returns the reply to an operation that certainly did not happen. */
export function failed(code: string, message: string): ClientReply {
  return { ok: false, outcome: "failed", code, message };
}

/** Returns the reply to an operation that may have happened, or may still happen. */
export function uncertain(code: string, message: string): ClientReply {
  return { ok: false, outcome: "unknown", code, message };
}

function refusal(reason: string, code: string, file: string, { message }: Error): Refusal {
  return { reason, code, file, version: undefined, message };
}
