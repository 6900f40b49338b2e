// The leader's messages are slow, so a write begins and ends while n2 waits for a read index. A second read arrives
// at n2 after that write, but before the index.
import { read, scenario, sendSlowly, write } from "./steps.mjs";

export default scenario({
  clients: [[write(400, 0, "x", "v1"), write(1040, 0, "x", "v2")], [read(1000, 2, "x")], [read(1180, 2, "x")]],
  faults: [sendSlowly(600, 1500, 0, 100)],
});
