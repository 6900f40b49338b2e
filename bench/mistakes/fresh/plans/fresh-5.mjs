// An increment reaches n1, which takes over before n0 has committed the entry, so n0 repeats the request to
// the new leader.
import { increment, kill, operate, readCounter, scenario, sendSlowly } from "./steps.mjs";

export default scenario({
  workload: "counter",
  clients: [[increment(600, 0, "c"), readCounter(2000, 1, "c")]],
  faults: [
    kill(450, 1500, 2),
    sendSlowly(500, 1500, 1, 100),
    operate(640, 0, "step-down"),
    operate(660, 1, "campaign"),
  ],
});
