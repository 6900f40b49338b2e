import { etcdProtocol, serverDesign } from "faultline/server";

// Three nodes promise that every operation is linearizable, and that no acknowledged change is lost, even if all lose power.
export default serverDesign("etcd", {
  ...etcdProtocol,
  nodes: 3,
  fileSystem: "ext4",
  args: ({ id, ids }) => [
    `--name=${id}`,
    "--data-dir=/data/etcd",
    "--election-timeout=500",
    `--initial-cluster=${ids.map((peer) => `${peer}=http://${peer}:2380`)}`,
    `--initial-advertise-peer-urls=http://${id}:2380`,
    "--listen-peer-urls=http://0.0.0.0:2380",
    `--advertise-client-urls=http://${id}:2379`,
    "--listen-client-urls=http://0.0.0.0:2379",
  ],
});
