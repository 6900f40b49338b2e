// A commit waits for one of two standbys, but the operator does not compare their logs.
import { rowDesign } from "./row-design.mjs";

export default rowDesign({ standbys: 2, isSynchronous: true, promotes: "first" });
