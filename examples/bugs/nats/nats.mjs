import { natsProtocol, serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";

const cluster = (ids) => `cluster {
  name: cluster, port: 6222, routes: [${ids.map((id) => `nats://${id}:6222`)}], pool_size: -1, compression: off
}`;
const configure = ({ id, ids }) => `
server_name: ${id}
jetstream { store_dir: /data, sync_interval: always }
${ids.length > 1 ? cluster(ids) : ""}`;

/** Returns nodes with one stream, which has a replica on each. install.sh must have built the version. */
export const nats = (version, nodes, fileSystem) =>
  serverDesign(new URL(`./installed/${version}/nats-server`, import.meta.url), {
    ...natsProtocol,
    version: `NATS ${version}`,
    operations: ["read", "write"],
    nodes,
    fileSystem,
    args: ["--config", "/etc/nats.conf"],
    files: (node) => ({ "/etc/nats.conf": configure(node) }),
    // A former leader may still answer a read, so reads can be stale.
    promises: ["values-written", "durable", { property: "progress", within: 30 * SECOND }],
    // Both bugs take the stream as a whole. Creating it again lets later reads show which messages are gone.
    async write(operation, client) {
      const result = await natsProtocol.write(operation, client);
      if (result?.unavailable !== undefined) await natsProtocol.setup({ ids: nodes }, client);
      return result;
    },
  });

export default nats("2.15.3", ["n0"], "posix");
