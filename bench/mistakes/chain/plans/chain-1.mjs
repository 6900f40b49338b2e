// The tail stands still while a lease is on its way to it. It wakes up after its removal, cut off from the other nodes.
import { client, cutOff, fault, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [client("user", [write(100, 0, "x", "old"), write(1700, 0, "x", "new"), read(2150, 2, "x")])],
    faults: [
      { ...fault("pause", 2, 500, 2000), trigger: { step: { message: "POST /heartbeat", edge: "sent" }, nth: 1 } },
      cutOff(2, 1000, 3000),
    ],
  },
};
