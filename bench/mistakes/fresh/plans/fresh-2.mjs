// After a restart, n1 does not know what is committed. It is elected by n2, which lags and answers slowly, so a read
// is confirmed long before the first entry of the new term is committed.
import { kill, operate, read, scenario, sendSlowly, write } from "./steps.mjs";

export default scenario({
  settings: { entriesPerAppend: 1 },
  clients: [[1, 2, 3, 4, 5].map((n) => write(500 + 20 * n, 0, "x", `v${n}`)), [read(1460, 1, "x")]],
  faults: [
    kill(400, 900, 2),
    kill(800, 2500, 0),
    kill(800, 900, 1),
    sendSlowly(1000, 2500, 2, 100),
    operate(1100, 1, "campaign"),
  ],
});
