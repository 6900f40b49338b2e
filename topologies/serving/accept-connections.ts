import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Connection, Listener } from "../../host/network.ts";

/**
 * Accepts connections on a port in a task of its own until the listener is closed.
 *
 * @param task the name of the task
 * @param take called for each connection; it must not wait, but hand the connection to another task
 * @throws NetworkError EADDRINUSE
 */
export function acceptConnections(
  host: Host,
  port: number,
  task: string,
  take: (connection: Connection) => void,
): Listener {
  const listener = host.net.listen(port);
  host.spawn(task, async () => {
    for (;;) {
      let connection: Connection;
      try {
        connection = await listener.accept();
      } catch (error) {
        if (isNetworkError(error)) return;
        throw error;
      }
      take(connection);
    }
  });
  return listener;
}
