import { redisProtocol, serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";

const STORES = ["n0", "n1", "n2"];
export const SENTINELS = ["sentinel0", "sentinel1", "sentinel2"];
const CONFIGURATION = "/etc/redis/redis.conf";

const SENTINEL = [
  "port 26379",
  "sentinel monitor store 10.0.0.1 6379 2",
  // With the default of 30 s, no fault of a run would last until a failover.
  "sentinel down-after-milliseconds store 1000",
  "sentinel failover-timeout store 2000",
  // A sentinel that starts before the replicas would learn of them only after 10 s.
  "sentinel known-replica store 10.0.0.2 6379",
  "sentinel known-replica store 10.0.0.3 6379",
];

function configure({ id, index }, persistence) {
  if (SENTINELS.includes(id)) return SENTINEL;
  const store = [...persistence, "repl-diskless-sync-delay 0", `replica-announce-ip 10.0.0.${index + 1}`];
  return index === 0 ? store : [...store, "replicaof 10.0.0.1 6379"];
}

/** Returns the options for a primary, two replicas and three sentinels. The stores also get the lines of `persistence`. */
export const cluster = (persistence) => ({
  nodes: [...STORES, ...SENTINELS],
  clients: STORES,
  port: 6379,
  args: ({ id }) => [CONFIGURATION, ...(SENTINELS.includes(id) ? ["--sentinel"] : [])],
  files: (node) => ({ [CONFIGURATION]: ["protected-mode no", ...configure(node, persistence)].join("\n") }),
  leads: redisProtocol.leads,
  // Clients and faults begin once the replicas have their copies, and the sentinels know each other.
  async setup({ id }, { redis, connect }) {
    if (!STORES.includes(id)) return true;
    if (id !== STORES[0]) {
      // After a fault in the first start, the sentinels may have promoted this replica already.
      const [role, , , link] = (await redis("ROLE")).value ?? [];
      return role === "master" || link === "connected";
    }
    for (const sentinel of SENTINELS) {
      const { value } = await (await connect(`${sentinel}:26379`)).redis("SENTINEL", "SENTINELS", "store");
      if (value?.length !== SENTINELS.length - 1) return false;
    }
    return true;
  },
});

/** Returns that cluster with its promises. Its clients run `client.mjs` with the given arguments. */
export const redis = (promises, args = []) =>
  serverDesign("/usr/bin/redis-server", {
    ...cluster(["dir /tmp", 'save ""']),
    // Both analyses are about partitions. With this option no server crashes, so a restart cannot be the cause of a loss.
    disk: "none",
    promises: [{ property: "progress", within: 30 * SECOND }, ...promises],
    clientProgram: {
      program: new URL("./client.mjs", import.meta.url),
      operations: ["add", "read-set"],
      args: [...SENTINELS.map((id) => `--sentinel=${id}`), ...args],
    },
  });
