// n3 replaces n0 as a member. n0 and n1 take snapshots and restart, and the network then separates them from n2 and n3.
import { act, client, cutBetween, fault, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [client("user", [write(100, 0, "x", "old"), write(7000, 2, "x", "new"), read(7500, 0, "x")])],
    faults: [
      act("hand-over", 2, 300),
      act("remove-member", 0, 800),
      act("snapshot", 0, 1500),
      act("snapshot", 1, 1700),
      ...[0, 1].map((on) => fault("kill", on, 2000, 2400)),
      ...[0, 1].flatMap((one) => [2, 3].map((other) => cutBetween(one, other, 2200, 9000))),
    ],
  },
};
