import { serverDesign } from "faultline/server";

export default serverDesign(new URL("./installed/bin/consul", import.meta.url), {
  version: "Consul 1.7.3",
  nodes: 1,
  port: 8500,
  fileSystem: "ext4",
  args: [
    "agent",
    "-server",
    "-bootstrap",
    "-data-dir=/data",
    "-bind=127.0.0.1",
    "-hcl=disable_update_check=true",
    "-hcl=performance { raft_multiplier = 1 }",
  ],
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/v1/kv/${key}?raw&consistent`);
    if (status === 200 || status === 404) return { ok: true, value: status === 200 ? text : null };
  },
  async write({ key, value }, { http }) {
    if ((await http("PUT", `/v1/kv/${key}`, value)).status === 200) return { ok: true };
  },
});
