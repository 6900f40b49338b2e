/** Small designs whose findings once had a misleading name. */
import { openDatabase } from "../../../engine/open.ts";
import { Codec } from "../../../host/codec.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import { SECOND } from "../../../host/time.ts";
import { decodeUtf8, encodeUtf8 } from "../../../host/utf8.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { OperationExecutor } from "../../../topologies/operations/operation-executor.ts";

const DATABASE = { host: "db", port: 7500 };

/** An application that sends a request to its database again after a timeout, although the first may still succeed. */
export const RETRYING_APPLICATION: Design = {
  promises: ["linearizable", "durable"],
  operations: ["increment", "read-counter"],
  place: () => ({ nodes: ["app", "db"].map((name) => ({ name, mounts: ["local"] })) }),
  route: () => "app",
  async serve(host, { engine }) {
    const codec = new Codec();
    if (host.name === DATABASE.host) {
      const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: engine });
      const executor = new OperationExecutor(host, database, "/db");
      host.net.serve(DATABASE.port, async (request) => codec.encode(await executor.execute(codec.decode(request))));
    }
    return async (operation) => {
      for (;;) {
        try {
          return codec.decode(await host.net.request(DATABASE, codec.encode(operation), { deadline: SECOND }));
        } catch (error) {
          if (!isNetworkError(error)) throw error;
        }
      }
    };
  },
};

/** A single node that acknowledges writes before it syncs them. */
export const UNSYNCED_NODE: Design = {
  promises: ["linearizable", "durable"],
  operations: ["read", "write"],
  place: () => ({ nodes: [{ name: "node", mounts: ["local"] }] }),
  async serve(host, { engine }) {
    const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: engine });
    return async (operation) => {
      const { op, key, value } = operation as { op: string; key: string; value: string };
      if (op === "write") await database.put(encodeUtf8(key), encodeUtf8(value), { sync: false });
      const stored = op === "read" ? await database.get(encodeUtf8(key)) : undefined;
      return { ok: true, value: stored === undefined ? null : decodeUtf8(stored) };
    };
  },
};
