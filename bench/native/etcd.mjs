// Three nodes of Debian's package etcd-server, unchanged.
import { serverDesign } from "faultline/server";

export default serverDesign("/usr/bin/etcd", {
  nodes: 3,
  port: 2379,
  fileSystem: "ext4",
  env: ({ id, ids }) => ({
    GOMAXPROCS: "1",
    ETCD_NAME: id,
    ETCD_DATA_DIR: "/data",
    ETCD_INITIAL_CLUSTER: ids.map((peer) => `${peer}=http://${peer}:2380`).join(),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${id}:2380`,
    ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380",
  }),
  leads: (line) => (/became \S+ at term/.test(line) ? line.includes("became leader") : undefined),
  async read({ key }, { http }) {
    const { status, text } = await http("POST", "/v3/kv/range", { key: btoa(key) });
    if (status === 200) return { ok: true, value: JSON.parse(text).kvs?.map(({ value = "" }) => atob(value))[0] };
  },
  async write({ key, value }, { http }) {
    const { status } = await http("POST", "/v3/kv/put", { key: btoa(key), value: btoa(value) });
    if (status === 200) return { ok: true };
  },
});
