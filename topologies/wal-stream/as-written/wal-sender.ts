import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import type { Connection } from "../../../host/network.ts";

/** The port on which the primary waits for replicas. */
export const WAL_PORT = 7400;

/** An entry could not be sent to a replica. */
export class SendError extends Error {
  override readonly name = "SendError";
}

/**
 * The document's `WalSender`: sends each entry to all connected replicas and waits for none of them. An entry has no
 * position, so a replica that joins later or misses an entry never notices.
 */
export class WalSender {
  private readonly host: Host;
  private readonly replicas = new Set<Connection>();

  constructor(host: Host) {
    this.host = host;
  }

  /** Accepts replicas until the node ends. */
  start(): void {
    const listener = this.host.net.listen(WAL_PORT);
    this.host.spawn("accept replicas", async () => {
      for (;;) this.replicas.add(await listener.accept());
    });
  }

  /** Sends an entry. @throws SendError if a connection has failed; the other replicas may have the entry or not */
  async sendEntry(entry: Uint8Array): Promise<void> {
    for (const replica of [...this.replicas]) {
      try {
        await replica.send(entry);
      } catch (error) {
        if (!isNetworkError(error)) throw error;
        this.replicas.delete(replica);
        throw new SendError(`the entry did not reach ${replica.peer.host}: ${error.message}`);
      }
    }
  }
}
