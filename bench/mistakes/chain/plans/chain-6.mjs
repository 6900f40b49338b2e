// The head loses the master, which removes it. It does not learn of that, and passes a write on to the new head.
import { client, cutBetween, MASTER, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [
      client("user", [
        write(100, 0, "x", "old"),
        write(1400, 1, "y", "other"),
        write(1500, 0, "x", "new"),
        read(1700, 1, "x"),
      ]),
    ],
    faults: [cutBetween(0, MASTER, 300, 4000)],
  },
};
