import { serverDesign } from "faultline/server";

const config = ({ id, ids }) => `node.name: ${id}
network.host: 0.0.0.0
path.data: /data
bootstrap.system_call_filter: false
discovery.seed_hosts: [${ids}]
cluster.initial_cluster_manager_nodes: [${ids}]
`;

export default serverDesign("/opt/opensearch/bin/opensearch", {
  rootFolder: new URL("./root", import.meta.url),
  nodes: 3,
  port: 9200,
  preparedDisks: false,
  env: {
    OPENSEARCH_JAVA_HOME: "/usr/lib/jvm/java-17-openjdk-amd64",
    OPENSEARCH_JAVA_OPTS: "-Xms256m -Xmx256m",
    OPENSEARCH_TMPDIR: "/tmp",
  },
  files: (node) => ({ "/opt/opensearch/config/opensearch.yml": config(node), "/proc/sys/vm/max_map_count": "262144\n" }),
  async write({ key, value }, { http }) {
    const { status } = await http("PUT", `/kv/_doc/${key}`, { value });
    if (status === 200 || status === 201) return { ok: true };
  },
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/kv/_doc/${key}?preference=_primary`);
    if (status === 200 || status === 404) return { ok: true, value: JSON.parse(text)._source?.value ?? null };
  },
});
