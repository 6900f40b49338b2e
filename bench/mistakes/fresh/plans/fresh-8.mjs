// While n2 is down and the leader's disk stalls, only n1 can sync a write. Then the leader loses power, and forms a
// majority with n2.
import { kill, powerLoss, read, scenario, stallDisk, write } from "./steps.mjs";

export default scenario({
  clients: [[write(400, 0, "x", "v1"), write(600, 0, "x", "v2")], [read(2500, 2, "x")]],
  faults: [kill(500, 1000, 2), stallDisk(550, 850, 0), kill(750, 3000, 1), powerLoss(800, 1000, 0)],
});
