// The head logs a write that reaches nobody. The shorter chain commits another write, and the former head joins it again.
import { client, cutOff, read, write } from "./steps.mjs";

export default {
  plan: {
    clients: [
      client("user", [write(100, 0, "x", "old"), write(2000, 1, "x", "new"), read(8000, 0, "x")]),
      client("unlucky", [write(400, 0, "y", "orphan")]),
    ],
    faults: [cutOff(0, 300, 4000)],
  },
};
