// The leader reaches only the observer, and gets a write. The other two members elect a leader of their own.
import { client, cutBetween, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [
      client("writer", [write(100, 0, "x", "old"), write(400, 0, "x", "new")]),
      client("reader", [read(4000, 1, "x")]),
    ],
    faults: [0, 3].flatMap((one) => [1, 2].map((other) => cutBetween(one, other, 300, 5000))),
  },
};
