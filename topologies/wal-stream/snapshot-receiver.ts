import { type CopyPart, CopyReceiver, SnapshotError } from "../replication/copy-receiver.ts";
import { trace } from "./events.ts";
import { DATA } from "./local-copy.ts";
import type { NodeContext } from "./node-context.ts";
import type { SnapshotBegin, StreamMessage } from "./stream-protocol.ts";

/** Receives a full copy of the primary's data. */
export class SnapshotReceiver extends CopyReceiver<NodeContext> {
  /** @param generation the number of the new copy, which must not be in use */
  constructor(context: NodeContext, generation: number) {
    super(context, DATA, generation);
  }

  /**
   * Receives and verifies a copy. It is durable when this resolves.
   *
   * @param receive returns the next message, or undefined at the end of the connection
   * @returns whether the copy is complete
   * @throws SnapshotError, FileSystemError, and any error of opening the copy
   */
  run(begin: SnapshotBegin, receive: () => Promise<StreamMessage | undefined>): Promise<boolean> {
    const { applied, files } = begin;
    const { host } = this.context;
    trace(host, {
      kind: "full-sync-receiving",
      lsn: applied.lsn,
      files: files.length,
      generation: this.generation,
    });
    return this.receive(begin, () => nextPart(receive));
  }
}

/**
 * Returns the next part of the copy. Entries that arrive during the copy are skipped, because the primary sends them
 * again afterwards.
 */
async function nextPart(receive: () => Promise<StreamMessage | undefined>): Promise<CopyPart | undefined> {
  for (;;) {
    const message = await receive();
    switch (message?.kind) {
      case undefined:
        return undefined;
      case "chunk":
        return { ...message, kind: "piece" };
      case "snapshot-end":
        return { kind: "end", checksums: message.checksums };
      case "entries":
        continue;
      default:
        throw new SnapshotError(`'${message?.kind ?? ""}' in the middle of a copy`);
    }
  }
}
