// n1 and n3 miss a write. n1 catches up with a snapshot, takes over the leadership, and then synchronizes n3.
import { act, client, fault, read, write } from "./steps.mjs";

export default {
  plan: {
    cluster: { settings: { snapshotAfter: 50, keptEntries: 0 } },
    clients: [
      client("writer", [write(100, 0, "x", "old"), write(600, 0, "x", "new"), write(2500, 1, "y", "other")]),
      client("reader", [read(5000, 3, "x")]),
    ],
    faults: [
      fault("kill", 1, 400, 1200),
      fault("kill", 3, 400, 3000),
      act("snapshot", 0, 800),
      act("hand-over", 1, 2000),
    ],
  },
};
