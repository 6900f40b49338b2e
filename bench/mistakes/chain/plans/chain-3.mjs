// n2 leaves the chain and joins it twice. The second time, it has missed a write, and cannot reach the other replicas.
import { act, client, cutBetween, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [client("user", [write(100, 0, "x", "old"), write(3950, 0, "x", "new"), read(5000, 2, "x")])],
    faults: [act("rotate", 2, 300), act("rotate", 2, 3000), cutBetween(1, 2, 3000, 6000), cutBetween(0, 2, 3000, 6000)],
  },
};
