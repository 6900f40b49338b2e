// n0 and n1 cannot hear each other, and both campaign twice. n2 votes for n1 in the first term and for n0 in the
// second, but its replies arrive only when both are in the second term.
import { cutLink, operate, read, scenario, sendSlowly, write } from "./steps.mjs";

export default scenario({
  clients: [[write(400, 0, "x", "v1"), write(2500, 0, "x", "v2"), read(2700, 1, "x")]],
  faults: [
    cutLink(600, 1500, 0, 1),
    sendSlowly(600, 1500, 2, 250),
    operate(680, 0, "step-down"),
    operate(700, 1, "campaign"),
    operate(740, 0, "campaign"),
    operate(780, 0, "campaign"),
    operate(820, 1, "campaign"),
  ],
});
