// n0 logs five writes that reach nobody else. A new leader replaces them with fewer entries, among them a write that
// n2 misses. n0 takes a snapshot and restarts, and then n2 asks for its vote.
import { cutOff, kill, operate, powerLoss, read, scenario, write } from "./steps.mjs";

export default scenario({
  clients: [
    ...[1, 2, 3, 4, 5].map((n) => [write(540 + 5 * n, 0, "a", `v${n}`)]),
    [write(1700, 1, "x", "v6"), read(2700, 2, "x"), read(3900, 2, "x")],
  ],
  faults: [
    cutOff(500, 1000, 0),
    powerLoss(650, 1200, 0),
    operate(800, 1, "campaign"),
    kill(1100, 2200, 2),
    operate(1900, 0, "compact"),
    kill(2000, 4000, 1),
    kill(2050, 2200, 0),
    operate(2400, 2, "campaign"),
  ],
});
