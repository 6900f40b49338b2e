import { fileURLToPath } from "node:url";
import { createDesign } from "../../zookeeper/zookeeper.mjs";

/** Returns a single ZooKeeper, without the two exceptions with which examples/zookeeper avoids its bugs. */
export const zookeeper = (version) =>
  createDesign(1, ["snapshot.trust.empty=false"], {
    version: `ZooKeeper ${version}`,
    classPath: fileURLToPath(new URL(`./installed/${version}/*`, import.meta.url)),
    removeAtStart: [],
  });

export default zookeeper("3.8.0");
