import { redisProtocol, serverDesign } from "faultline/server";

export const REDIS = "/usr/bin/redis-server";

/** With these settings, Redis syncs its log before each reply. */
export const DURABLE = ["dir /data", "appendonly yes", "appendfsync always", 'save ""'];

/** @satisfies {import("faultline/server").ServerOptions} */
export const options = { ...redisProtocol, operations: ["read", "write", "delete"], fileSystem: "ext4" };

export default serverDesign(REDIS, {
  ...options,
  nodes: 1,
  args: ["/etc/redis/redis.conf"],
  files: { "/etc/redis/redis.conf": DURABLE.join("\n") },
});
