// A key is deleted while n2 is cut off, and the leader compacts its log, so n2 learns of the deletion only through a
// snapshot.
import { cutOff, operate, read, remove, scenario, write } from "./steps.mjs";

export default scenario({
  clients: [[write(400, 0, "x", "v1"), write(2300, 0, "y", "v2"), remove(2350, 0, "x"), read(5000, 2, "x")]],
  faults: [cutOff(600, 2800, 2), operate(2500, 0, "compact")],
});
