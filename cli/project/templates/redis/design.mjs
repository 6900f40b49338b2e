import { redisProtocol, serverDesign } from "faultline/server";

// One node that logs each change before it replies. It promises that reads are linearizable, and that no acknowledged
// change is lost if its process is killed. Replicas would promise less, because a failover can lose changes.
export default serverDesign("redis-server", {
  ...redisProtocol,
  nodes: 1,
  fileSystem: "ext4",
  args: ["/etc/store.conf"],
  files: { "/etc/store.conf": ["dir /data", "appendonly yes", "appendfsync always", 'save ""'].join("\n") },
  // A documented limit: after a power loss, the end of the log may be damaged, and the server then does not start until
  // somebody repairs the log with redis-check-aof.
  withoutFaults: ["power-loss"], // BREAK ME: remove this line to test power losses too.
});
