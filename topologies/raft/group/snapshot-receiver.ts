import { type CopyPart, CopyReceiver, SnapshotError } from "../../replication/copy-receiver.ts";
import { isDamage } from "./disk-error.ts";
import type { DriverContext } from "./driver.ts";
import { SnapshotProtocolError, type SnapshotBegin, type SnapshotPart } from "./snapshot-protocol.ts";
import { DATA } from "./storage.ts";

/** A snapshot arrived exactly as sent but cannot be read, so the sender's own data is damaged. */
export class DamagedCopyError extends SnapshotError {
  override readonly name = "DamagedCopyError";

  constructor(cause: unknown) {
    super(`the copy cannot be read: ${(cause as Error).message}`, { cause });
  }
}

/** Receives a snapshot from a leader. */
export class SnapshotReceiver extends CopyReceiver<DriverContext> {
  /** @param generation the number of the new copy, which must not be in use */
  constructor(context: DriverContext, generation: number) {
    super(context, DATA, generation);
  }

  /**
   * Receives and verifies a snapshot. It is durable when this resolves.
   *
   * @param receive returns the next part, or undefined at the end of the connection
   * @returns whether the snapshot is complete
   * @throws SnapshotError, FileSystemError, and any error of opening the copy
   */
  async run(begin: SnapshotBegin, receive: () => Promise<SnapshotPart | undefined>): Promise<boolean> {
    const { index, indexTerm, digest, files } = begin;
    try {
      return await this.receive({ applied: { epoch: indexTerm, lsn: index }, digest, files }, async () => {
        const part = await receive();
        return part === undefined ? undefined : partOf(part);
      });
    } catch (error) {
      if (isDamage(error)) throw new DamagedCopyError(error);
      throw error;
    }
  }
}

function partOf(part: SnapshotPart): CopyPart {
  if (part.kind === "piece" || part.kind === "end") return part;
  throw new SnapshotProtocolError(`'${part.kind}' in the middle of a copy`);
}
