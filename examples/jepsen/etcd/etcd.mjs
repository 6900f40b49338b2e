import { etcdProtocol, serverDesign } from "faultline/server";

// With one processor and fewer heartbeats, a run makes far fewer system calls.
const env = { GOMAXPROCS: "1" };

/** Returns three nodes of etcd, whose clients run `client.go` with the given arguments. */
export const etcd = (args) =>
  serverDesign(new URL("./installed/server/bin/etcd", import.meta.url), {
    nodes: 3,
    port: 2379,
    fileSystem: "ext4",
    env,
    args: ({ id, ids }) => [
      `--name=${id}`,
      "--data-dir=/data",
      "--heartbeat-interval=200",
      `--initial-cluster=${ids.map((peer) => `${peer}=http://${peer}:2380`)}`,
      `--initial-advertise-peer-urls=http://${id}:2380`,
      "--listen-peer-urls=http://0.0.0.0:2380",
      `--advertise-client-urls=http://${id}:2379`,
      "--listen-client-urls=http://0.0.0.0:2379",
    ],
    leads: etcdProtocol.leads,
    oneLeaderPerEpoch: true,
    clientProgram: {
      program: new URL("./installed/client", import.meta.url),
      operations: ["add", "read-set"],
      args,
      env,
    },
  });
