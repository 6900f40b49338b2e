// The leader logs a proposal that reaches nobody. It drops the proposal when it follows the next leader, and then restarts.
import { client, cutOff, fault, hasty, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [
      client("writer", [write(100, 0, "x", "old"), write(3000, 1, "y", "other")]),
      hasty("unlucky", [write(400, 0, "x", "orphan")]),
      client("reader", [read(8000, 0, "x"), read(8100, 1, "x")]),
    ],
    faults: [cutOff(0, 300, 3500), fault("kill", 0, 6000, 6200)],
  },
};
