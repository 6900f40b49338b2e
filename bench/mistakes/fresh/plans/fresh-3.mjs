// n0 takes two writes that reach nobody else. When it returns, the first thing that it hears is a heartbeat whose
// commit index covers their places in the log.
import { cutOff, operate, powerLoss, read, scenario, write } from "./steps.mjs";

export default scenario({
  clients: [[write(550, 0, "a", "v1")], [write(560, 0, "b", "v2")], [write(1000, 1, "x", "v3"), read(2200, 0, "x")]],
  faults: [cutOff(500, 1200, 0), powerLoss(650, 1600, 0), operate(800, 1, "campaign")],
});
