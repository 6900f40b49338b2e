// A commit waits for the only standby, which runs alone after its promotion.
import { rowDesign } from "./row-design.mjs";

export default rowDesign({ standbys: 1, isSynchronous: true, promotes: "newest" });
