import { etcdProtocol, serverDesign } from "faultline/server";

export const options = {
  ...etcdProtocol,
  operations: ["read", "write"],
  fileSystem: "ext4",
  env: { ETCD_UNSUPPORTED_ARCH: "wasm" },
  args: ({ id, ids }) => [
    `--name=${id}`,
    "--data-dir=/data",
    `--initial-cluster=${ids.map((peer) => `${peer}=http://${peer}:2380`)}`,
    `--initial-advertise-peer-urls=http://${id}:2380`,
    "--listen-peer-urls=http://0.0.0.0:2380",
  ],
};

export default serverDesign(new URL("./etcd.wasm", import.meta.url), options);
