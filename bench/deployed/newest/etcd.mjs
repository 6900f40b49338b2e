// etcd promises linearizable operations, and syncs each change on a majority before its reply.
import { etcdProtocol, serverDesign } from "faultline/server";

export default serverDesign(new URL("./installed/etcd", import.meta.url), {
  ...etcdProtocol,
  operations: ["read", "write", "delete"],
  nodes: 3,
  fileSystem: "ext4",
  // With one processor and fewer heartbeats, a run makes far fewer system calls.
  env: { GOMAXPROCS: "1" },
  args: ({ id, ids }) => [
    `--name=${id}`,
    "--data-dir=/data/etcd",
    "--heartbeat-interval=200",
    // A run writes little, so only small limits let a replica need a snapshot.
    "--snapshot-count=50",
    "--snapshot-catchup-entries=10",
    `--initial-cluster=${ids.map((peer) => `${peer}=http://${peer}:2380`)}`,
    `--initial-advertise-peer-urls=http://${id}:2380`,
    "--listen-peer-urls=http://0.0.0.0:2380",
    `--advertise-client-urls=http://${id}:2379`,
    "--listen-client-urls=http://0.0.0.0:2379",
  ],
});
