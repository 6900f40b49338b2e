import { natsProtocol, serverDesign } from "faultline/server";
import { SECOND } from "faultline/scenarios";

const configure = ({ id, ids }, syncInterval) => `
server_name: ${id}
jetstream { store_dir: /data, sync_interval: ${syncInterval} }
cluster {
  name: cluster
  port: 6222
  routes: [${ids.map((peer) => `nats://${peer}:6222`)}]
  # One plain connection between two nodes makes runs faster, and their messages readable.
  pool_size: -1
  compression: off
}
`;

/** Returns three nodes of NATS with JetStream. prepare.sh must have built the version. */
export const nats = (version, syncInterval) =>
  serverDesign(new URL(`./installed/${version}/nats-server`, import.meta.url), {
    nodes: 3,
    port: 4222,
    fileSystem: "ext4",
    args: ["--config", "/etc/nats.conf"],
    files: (node) => ({ "/etc/nats.conf": configure(node, syncInterval) }),
    leads: natsProtocol.leads,
    clientProgram: { program: new URL("./client.mjs", import.meta.url), operations: ["add", "read-set"] },
    // A former leader may still answer a read, so reads can be stale.
    promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
  });
