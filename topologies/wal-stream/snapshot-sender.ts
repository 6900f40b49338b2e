import { removeDirectory } from "../../engine/base/file-io.ts";
import { filesToSend, sendFiles } from "../replication/copy-sender.ts";
import { trace } from "./events.ts";
import { DATA } from "./local-copy.ts";
import type { Primary } from "./primary.ts";
import type { Sender } from "./sender.ts";
import type { StreamMessage } from "./stream-protocol.ts";

/**
 * Sends a replica a copy of all data while writes continue. The log after the copy is kept until the replica has it.
 */
export class SnapshotSender {
  protected readonly primary: Primary;
  private readonly sender: Sender;

  constructor(primary: Primary, sender: Sender) {
    this.primary = primary;
    this.sender = sender;
  }

  /**
   * @param send resolves when there is room for more
   * @throws any error of creating, reading or sending the checkpoint
   */
  async run(send: (message: StreamMessage) => Promise<void>, why: string): Promise<void> {
    const { primary } = this;
    const { host, settings } = primary.context;
    const { replica } = this.sender;
    const fs = host.fs("local");
    // Use a new directory each time: when a replica reconnects, its previous checkpoint may still be in progress. The
    // next start removes what a crash leaves.
    const directory = DATA.checkpoint(`${replica}-${host.clock.monotonic()}`);
    this.keepLog(primary.copy.store.applied.lsn);
    trace(host, { kind: "full-sync-began", replica, reason: why });
    await primary.publication.settled();
    const { applied, digest } = await primary.copy.store.checkpoint(directory);
    this.keepLog(applied.lsn);
    try {
      const files = await filesToSend(fs, directory);
      const { epoch, history } = primary;
      await send({ kind: "snapshot", epoch, history, applied, digest, files });
      const checksums = await sendFiles(fs, directory, files, settings.chunkBytes, (piece) =>
        send({ kind: "chunk", ...piece }),
      );
      await send({ kind: "snapshot-end", checksums });
      const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
      trace(host, { kind: "full-sync-sent", replica, lsn: applied.lsn, files: files.length, bytes });
    } finally {
      await removeDirectory(fs, directory);
    }
  }

  /**
   * Keeps the log from before the checkpoint is made. If it were trimmed in between, the replica could not continue
   * from the copy.
   */
  private keepLog(lsn: number): void {
    this.sender.keepLog(lsn);
  }
}
