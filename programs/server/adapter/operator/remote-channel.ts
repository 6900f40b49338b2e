import type { Host } from "../../../../host/host.ts";
import { isNetworkError } from "../../../../host/network-error.ts";
import type { ByteChannel } from "../../../program.ts";
import { NoReplyError } from "../byte-stream.ts";

/** Returns a channel to another machine at once, as a pool needs it. Its first use waits for the connection. */
export function openRemoteChannel({ net }: Host, node: string, port: number): ByteChannel {
  let isClosed = false;
  const connection = net.connect({ host: node, port }).catch((error: unknown) => {
    throw isNetworkError(error) ? new NoReplyError(`cannot connect to ${node}:${port}`) : error;
  });
  const established = connection.catch(() => undefined);
  return {
    async send(bytes) {
      const channel = await connection;
      // A client that has given up on connecting never sends its request.
      if (isClosed) throw new NoReplyError("the connection was closed");
      await channel.send(bytes);
    },
    receive: async () => (await connection).receive(),
    close() {
      isClosed = true;
      void established.then((channel) => channel?.close());
    },
  };
}
