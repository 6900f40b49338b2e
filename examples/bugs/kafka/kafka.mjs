import { fileURLToPath } from "node:url";
import { serverDesign } from "faultline/server";
import { requests } from "./protocol.mjs";

const CLASS_PATH = fileURLToPath(new URL("./installed/4.4.0/*", import.meta.url));

const SETTINGS = [
  "process.roles=broker,controller",
  "node.id=1",
  "controller.quorum.voters=1@localhost:9093",
  "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
  "controller.listener.names=CONTROLLER",
  "log.dirs=/data",
  // Kafka syncs each message before it acknowledges it.
  "log.flush.interval.messages=1",
  // After a restart, the broker serves only when its former session has expired. By default, that takes 9 s.
  "broker.session.timeout.ms=500",
  "broker.heartbeat.interval.ms=100",
  // These only save time.
  "num.network.threads=1",
  "num.io.threads=1",
  "background.threads=1",
  "log.cleaner.dedupe.buffer.size=2097152",
  "log.index.size.max.bytes=4096",
];

const JAVA_OPTIONS = ["-Xverify:none", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", CLASS_PATH];

export default serverDesign("java", {
  version: "Kafka 4.4.0",
  nodes: 1,
  port: 9092,
  fileSystem: "ext4",
  args: [...JAVA_OPTIONS, "kafka.Kafka", "/etc/server.properties"],
  files: {
    "/etc/server.properties": SETTINGS.join("\n"),
    // Kafka starts only in a folder that has this file, which kafka-storage.sh would write.
    "meta.properties": "version=1\nnode.id=1\ncluster.id=ZmF1bHRsaW5lLWthZmthMQ\ndirectory.id=ZmF1bHRsaW5lLWthZmthMg\n",
  },
  ...requests,
});
