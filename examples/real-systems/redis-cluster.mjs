// A sharded cluster: three primaries divide the keys, and each has one asynchronous replica.
import { redisProtocol, serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";

const SHARDS = 3;
const SLOTS = 16_384;
const CONFIGURATION = [
  "dir /data",
  "appendonly yes",
  "appendfsync always",
  'save ""',
  "protected-mode no",
  "repl-diskless-sync-delay 0",
  "cluster-enabled yes",
  // With the default of 15 s, no fault of the table would last until a failover.
  "cluster-node-timeout 1000",
  // The other shards go on serving while one has no primary.
  "cluster-require-full-coverage no",
  // A replica may take over although it has restarted and not reached its primary since.
  "cluster-replica-validity-factor 0",
];

async function joinAsPrimary(shard, { redis }) {
  const [from, to] = [shard, shard + 1].map((border) => Math.floor((border * SLOTS) / SHARDS));
  await redis("CLUSTER", "ADDSLOTSRANGE", from, to - 1);
  return true;
}

async function joinAsReplica(shard, { redis, connect }) {
  const [role, , , link] = (await redis("ROLE")).value ?? [];
  if (role === "slave") return link === "connected";
  const primary = await connect(`n${shard}:6379`);
  await redis("CLUSTER", "REPLICATE", (await primary.redis("CLUSTER", "MYID")).value);
  return false;
}

export default serverDesign("redis-server", {
  ...redisProtocol,
  operations: ["read", "write", "delete"],
  nodes: 2 * SHARDS,
  fileSystem: "ext4",
  args: ["/etc/redis.conf"],
  files: { "/etc/redis.conf": CONFIGURATION.join("\n") },
  // Redis Cluster documents that a failover can lose acknowledged writes.
  promises: ["values-written", { property: "progress", within: 30 * SECOND }],
  // Any replica answers reads, as in the document. Without this command, it would send the client to its primary.
  async read(operation, client) {
    await client.redis("READONLY");
    return await redisProtocol.read(operation, client);
  },
  async setup({ index, ids }, client) {
    await client.redis("CLUSTER", "MEET", "10.0.0.1", 6379);
    const hasJoined = await (index < SHARDS ? joinAsPrimary : joinAsReplica)(index % SHARDS, client);
    // A node votes only for a replica that it knows, so the faults must not begin before all know each other's roles.
    const { value: members = "" } = await client.redis("CLUSTER", "NODES");
    return hasJoined && members.match(/\bslave\b/g)?.length === ids.length - SHARDS;
  },
  actions: {
    async "rewrite-log"(id, { ask }) {
      const reply = await ask(id, ({ redis }) => redis("BGREWRITEAOF"));
      return reply?.value !== undefined;
    },
  },
});
