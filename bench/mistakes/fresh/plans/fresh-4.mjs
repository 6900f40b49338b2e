// n1 compacts its whole log, including a write that n2 has missed. Then the leader fails, and n2 asks n1 for its
// vote.
import { kill, operate, read, scenario, write } from "./steps.mjs";

export default scenario({
  clients: [[write(500, 0, "x", "v1"), read(1400, 2, "x"), read(2800, 2, "x")]],
  faults: [kill(400, 900, 2), operate(700, 1, "compact"), kill(800, 3000, 0), operate(1100, 2, "campaign")],
});
