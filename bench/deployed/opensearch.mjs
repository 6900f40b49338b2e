import { serverDesign } from "faultline/server";

const config = ({ id, ids }) => `node.name: ${id}
network.host: 0.0.0.0
path.data: /data
node.processors: 1
bootstrap.system_call_filter: false
discovery.type: single-node
`;

export default serverDesign("/opt/opensearch/bin/opensearch", {
  rootFolder: new URL("./root", import.meta.url),
  nodes: 1,
  port: 9200,
  preparedDisks: false,
  env: {
    OPENSEARCH_JAVA_HOME: "/usr/lib/jvm/java-17-openjdk-amd64",
    OPENSEARCH_JAVA_OPTS: "-Xms256m -Xmx256m -Xmixed -Xbatch -XX:TieredStopAtLevel=1 -Xverify:none",
    OPENSEARCH_TMPDIR: "/tmp",
  },
  files: (node) => ({ "/opt/opensearch/config/opensearch.yml": config(node) }),
  async write({ key, value }, { http }) {
    const { status } = await http("PUT", `/kv/_doc/${key}`, { value });
    if (status === 200 || status === 201) return { ok: true };
  },
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/kv/_doc/${key}?preference=_primary`);
    if (status === 200 || status === 404) return { ok: true, value: JSON.parse(text)._source?.value ?? null };
  },
});
