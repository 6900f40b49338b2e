// Valkey may lose writes in a failover, unless all stores have synced them. So each change waits for that, with WAITAOF.
import { SECOND } from "faultline/scenarios";
import { redisProtocol, serverDesign } from "faultline/server";
import { cluster } from "../../../examples/jepsen/redis/redis.mjs";

const WAIT_MILLISECONDS = 500;

async function write(operation, client) {
  const result = await redisProtocol.write(operation, client);
  if (!result?.ok) return result;
  const { value } = await client.redis("WAITAOF", 1, 2, WAIT_MILLISECONDS);
  if (value?.[0] === 1 && value[1] === 2) return { ok: true };
}

export default serverDesign(new URL("./installed/valkey/bin/valkey-server", import.meta.url), {
  ...cluster(["dir /data", "appendonly yes", "appendfsync always", 'save ""']),
  fileSystem: "ext4",
  // A former primary may still answer a read, so reads can be stale.
  promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
  read: async (operation, client) =>
    (await client.redis("ROLE")).value?.[0] === "master" ? redisProtocol.read(operation, client) : { unavailable: "not the primary" },
  write,
});
