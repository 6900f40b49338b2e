// n2 misses a write, and crashes while n1, the next leader, synchronizes it. Then n1 crashes, and n0 and n2 elect a leader.
import { client, fault, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [
      client("writer", [write(100, 0, "x", "old"), write(500, 0, "x", "new")]),
      client("reader", [read(7000, 2, "x")]),
    ],
    faults: [
      fault("kill", 2, 300, 900),
      fault("kill", 0, 800, 3500),
      { ...fault("kill", 2, 1200, 2700), trigger: { step: { call: "fsync", edge: "ends" }, nth: 2 } },
      fault("kill", 1, 2800, 8000),
    ],
  },
};
