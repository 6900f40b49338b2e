// A commit waits for one of two standbys, and the operator promotes the one with the longer log.
import { rowDesign } from "./row-design.mjs";

export default rowDesign({ standbys: 2, isSynchronous: true, promotes: "newest" });
