// The leader is cut off just when it has asked n1 to take over. n1 commits a write, and a client then reads from n0.
import { act, client, cutOff, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [client("user", [write(100, 0, "x", "old"), write(1060, 1, "x", "new"), read(1090, 0, "x")])],
    faults: [
      act("hand-over", 1, 1000),
      {
        ...cutOff(0, 900, 2900),
        trigger: { step: { message: "POST /take-over", edge: "delivered" }, nth: 1, by: { role: "node", choice: 1 } },
      },
    ],
  },
};
