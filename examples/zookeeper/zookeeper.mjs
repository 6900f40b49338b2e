import { serverDesign } from "faultline/server";
import { requests } from "./protocol.mjs";

// The manifest of the first jar names the libraries. The second prints the log.
const CLASS_PATH = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar";
const MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

const SETTINGS = [
  "dataDir=/data",
  "clientPort=2181",
  "tickTime=500",
  "initLimit=10",
  "syncLimit=4",
  "maxClientCnxns=0",
  "admin.enableServer=false",
  "metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider",
  // A run writes little, so only small limits let it grow a log file, and take a snapshot.
  "preAllocSize=16",
  "snapCount=100",
  // ZooKeeper does not sync its first snapshot; see README.md.
  "snapshot.trust.empty=true",
];

// These only save time. Without the last two, ZooKeeper logs a stack for each client that leaves, and its session's end.
const JAVA_OPTIONS = [
  "-Xverify:none",
  "-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error",
  "-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.ZooKeeperServer=warn",
];

// ZooKeeper does not start with a log that ends within its header; see README.md.
const LOG_HEADER_BYTES = 16;
const LOGS_WITHOUT_HEADER = {
  folder: "version-2",
  when: ({ name, size }) => name.startsWith("log.") && size < LOG_HEADER_BYTES,
};

function listPeers(ids) {
  return ids.length === 1 ? [] : ids.map((id, index) => `server.${index + 1}=${id}:2888:3888`);
}

// A leader has its epoch only once a quorum supports it. The epoch is the upper half of a zxid.
function leads(line) {
  const [, epoch] = /Have quorum of supporters.* zxid: 0x(\w+)\w{8}$/.exec(line) ?? [];
  if (epoch !== undefined) return { epoch: Number.parseInt(epoch, 16) };
  return / - (LEADING|FOLLOWING|LOOKING)$/.test(line) ? line.endsWith("LEADING") : undefined;
}

export function createDesign(nodes, moreSettings = [], { classPath = CLASS_PATH, ...options } = {}) {
  return serverDesign("java", {
    nodes,
    port: 2181,
    gracefulStop: true,
    fileSystem: "ext4",
    args: [...JAVA_OPTIONS, "-cp", classPath, MAIN, "/etc/zoo.cfg"],
    files: ({ index, ids }) => ({
      "/etc/zoo.cfg": [...SETTINGS, ...listPeers(ids), ...moreSettings].join("\n"),
      myid: `${index + 1}\n`,
    }),
    removeAtStart: [LOGS_WITHOUT_HEADER],
    leads,
    oneLeaderPerEpoch: nodes > 1,
    ...requests,
    ...options,
  });
}
