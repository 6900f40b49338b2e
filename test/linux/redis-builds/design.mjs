// OLD and NEW are the paths of two builds of Redis or Valkey. MODE is "rollback", "cluster" or "mixed".
import { redisProtocol, serverDesign } from "faultline/server";

const { OLD, NEW, MODE } = process.env;
const DURABLE = ["dir /data", "appendonly yes", "appendfsync always", 'save ""', "auto-aof-rewrite-min-size 4kb"];
const CLUSTER = ["cluster-enabled yes", "cluster-node-timeout 1000", "repl-diskless-sync-delay 0"];

/** The first node has all slots, and the others are its replicas. */
const cluster = {
  nodes: 3,
  clients: "first",
  async setup({ index }, { redis, connect }) {
    if (index === 0) {
      await redis("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
      return /cluster_state:ok/.test((await redis("CLUSTER", "INFO")).value ?? "");
    }
    await redis("CLUSTER", "MEET", "10.0.0.1", 6379);
    const id = (await (await connect("n0:6379")).redis("CLUSTER", "MYID")).value;
    if ((await redis("ROLE")).value?.[0] !== "slave") await redis("CLUSTER", "REPLICATE", id);
    return (await redis("ROLE")).value?.[3] === "connected";
  },
};

const modes = {
  rollback: { nodes: 1, upgradeFrom: OLD, rollback: true, delete: redisProtocol.delete },
  cluster: { ...cluster, upgradeFrom: OLD },
  mixed: { ...cluster, programs: { n0: OLD } },
};

export default serverDesign(NEW, {
  port: 6379,
  fileSystem: "ext4",
  args: ["/etc/r.conf"],
  files: { "/etc/r.conf": [...DURABLE, "protected-mode no", ...(MODE === "rollback" ? [] : CLUSTER)].join("\n") },
  read: redisProtocol.read,
  write: redisProtocol.write,
  ...modes[MODE],
});
