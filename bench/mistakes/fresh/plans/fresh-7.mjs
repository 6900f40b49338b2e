// n2 lags, so it has no entry of the new term yet when it has voted for n1 and heard from it. At that moment n0,
// which cannot hear n1, asks for a vote in the same term.
import { cutLink, operate, read, scenario, sendSlowly, write } from "./steps.mjs";

export default scenario({
  settings: { entriesPerAppend: 1 },
  clients: [[1, 2, 3, 4, 5, 6].map((n) => write(500 + 10 * n, 0, "x", `v${n}`)), [read(3000, 1, "x")]],
  faults: [
    sendSlowly(450, 1500, 2, 150),
    cutLink(650, 1500, 0, 1),
    operate(670, 0, "step-down"),
    operate(700, 1, "campaign"),
    operate(920, 0, "campaign"),
  ],
});
