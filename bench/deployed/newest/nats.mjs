// A stream with three replicas keeps the last message of each subject, as a bucket of NATS's key-value store does.
import { SECOND } from "faultline/scenarios";
import { natsProtocol, serverDesign } from "faultline/server";

const configure = ({ id, ids }) => `
server_name: ${id}
jetstream { store_dir: /data, sync_interval: always }
cluster { name: cluster, port: 6222, routes: [${ids.map((peer) => `nats://${peer}:6222`)}], pool_size: -1, compression: off }
`;

export default serverDesign(new URL("./installed/nats-server", import.meta.url), {
  ...natsProtocol,
  operations: ["read", "write"],
  nodes: 3,
  fileSystem: "ext4",
  env: { GOMAXPROCS: "1" },
  args: ["--config", "/etc/nats.conf"],
  files: (node) => ({ "/etc/nats.conf": configure(node) }),
  // A former leader may still answer a read, so reads can be stale.
  promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
});
