import { etcdProtocol, serverDesign } from "faultline/server";

export default serverDesign(new URL("./installed/etcd", import.meta.url), {
  ...etcdProtocol,
  version: "etcd 3.7.5",
  operations: ["read", "write"],
  nodes: 1,
  fileSystem: "ext4",
  args: ["--data-dir=/data"],
});
