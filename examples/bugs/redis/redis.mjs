import { spawnSync } from "node:child_process";
import { redisProtocol, serverDesign } from "faultline/server";

// Any redis-server on the PATH will do. It prints a line such as "Redis server v=7.0.15 sha=…".
const { stdout } = spawnSync("redis-server", ["--version"], { encoding: "utf8" });
const [, name = "Redis", number = "of an unknown version"] = /^(?:(\w+) )?server v=(\S+)/i.exec(stdout ?? "") ?? [];

export default serverDesign("redis-server", {
  ...redisProtocol,
  version: `${name} ${number}`,
  operations: ["read", "write"],
  nodes: 1,
  fileSystem: "ext4",
  // With these settings, Redis syncs its log before each reply.
  args: ["--dir", "/data", "--appendonly", "yes", "--appendfsync", "always", "--save", ""],
});
