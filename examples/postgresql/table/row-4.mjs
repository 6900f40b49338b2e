// A commit waits for no standby.
import { rowDesign } from "./row-design.mjs";

export default rowDesign({ standbys: 2, isSynchronous: false, promotes: "newest" });
