/**
 * A log cannot show that its own end is missing, so a standalone writer notes its last synced write in another file. The
 * note is written after the sync, so it is true however old it is. It is itself synced only once for each log: the death
 * of the process leaves the exact note, and a power loss leaves one that proves at least that the log was not empty.
 *
 * The file has the session (8 bytes), the sequence number (8), and a masked CRC-32C of both (4).
 */

import { type FileHandle, OpenFlag } from "../host/file-system.ts";
import { isFileSystemError } from "../host/file-system-error.ts";
import { getFixed32, getFixed64, putFixed32, putFixed64 } from "./base/coding.ts";
import type { EngineContext } from "./base/context.ts";
import { crc32c, maskCrc } from "./base/crc32c.ts";
import { CorruptionError } from "./base/errors.ts";
import { ifThere, readSmallFile, writeFully } from "./base/file-io.ts";
import { logName } from "./base/file-names.ts";
import type { VersionState } from "./version/version-state.ts";

export const SYNCED_NAME = "faultline.synced";

const [SEQUENCE_AT, CHECKSUM_AT, MARK_BYTES] = [8, 16, 20];

export class SyncedMark {
  private readonly context: EngineContext;
  private readonly bytes = new Uint8Array(MARK_BYTES);
  private handle: FileHandle | undefined;
  /** The number of the last log for which the note is durable. */
  private durableLog: number | undefined;

  constructor(context: EngineContext) {
    this.context = context;
  }

  /** Notes that a write in a log is durable. The write stays so if this fails, so an error of the disk is only traced. */
  async write(session: number, sequence: number, log: number): Promise<void> {
    const { context, bytes } = this;
    putFixed64(bytes, 0, session);
    putFixed64(bytes, SEQUENCE_AT, sequence);
    putFixed32(bytes, CHECKSUM_AT, checksumOf(bytes));
    try {
      this.handle ??= await context.fs.open(context.path(SYNCED_NAME), OpenFlag.WRITE | OpenFlag.CREATE);
      await writeFully(this.handle, bytes, 0, MARK_BYTES, 0);
      if (log === this.durableLog) return;
      await this.handle.datasync();
      if (this.durableLog === undefined) await context.fs.syncDirectory(context.directory);
      this.durableLog = log;
    } catch (error) {
      if (!isFileSystemError(error)) throw error;
      context.trace({ kind: "file-update-failed", file: SYNCED_NAME, reason: error.message });
    }
  }

  /** Call it once the manifest says where the logs end. */
  async remove(): Promise<void> {
    await ifThere(this.context.fs.unlink(this.context.path(SYNCED_NAME)));
  }

  async close(): Promise<void> {
    await this.handle?.close();
  }
}

/** Returns the last write that the session of a manifest is known to have synced, or 0. */
export async function readSyncedMark(context: EngineContext, { session, closedLogs }: VersionState): Promise<number> {
  if (session === undefined || closedLogs !== undefined) return 0;
  const bytes = await ifThere(readSmallFile(context.fs, context.path(SYNCED_NAME), MARK_BYTES));
  const isIntact = bytes?.length === MARK_BYTES && getFixed32(bytes, CHECKSUM_AT) === checksumOf(bytes);
  return isIntact && getFixed64(bytes, 0) === session ? getFixed64(bytes, SEQUENCE_AT) : 0;
}

/**
 * @param logged the last write that was found in the logs, or 0
 * @param log the number of the newest log
 * @throws CorruptionError unless the tables or the logs have the synced write
 */
export function checkSynced(synced: number, { flushedSequence }: VersionState, logged: number, log: number): void {
  const found = Math.max(flushedSequence, logged);
  if (found >= synced) return;
  throw new CorruptionError(logName(log), undefined, `it ends with write ${found}, but write ${synced} was synced`);
}

function checksumOf(bytes: Uint8Array): number {
  return maskCrc(crc32c(bytes, 0, CHECKSUM_AT));
}
