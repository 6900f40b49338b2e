import { createDesign } from "./zookeeper.mjs";

export default createDesign(1, ["forceSync=no"]);
