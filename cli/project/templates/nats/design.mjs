import { natsProtocol, serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";

const cluster = (ids) => `cluster { name: cluster, port: 6222, routes: [${ids.map((id) => `nats://${id}:6222`)}] }`;
const configure = ({ id, ids }) =>
  `server_name: ${id}\njetstream { store_dir: /data }\n${ids.length > 1 ? cluster(ids) : ""}`;

// A stream with three replicas promises to keep each acknowledged change. A former leader may still answer, so reads can be stale.
// Old versions break that promise: 2.9.10, which Debian 12 has, loses concurrent updates even without faults.
export default serverDesign("nats-server", {
  ...natsProtocol,
  nodes: 3,
  fileSystem: "ext4",
  args: ["--config", "/etc/nats.conf"],
  files: (node) => ({ "/etc/nats.conf": configure(node) }),
  promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
  // A documented limit: JetStream syncs only every two minutes, unless it has "sync_interval: always" (version 2.10 or later).
  withoutFaults: ["power-loss"], // BREAK ME: remove this line to test power losses too.
});
