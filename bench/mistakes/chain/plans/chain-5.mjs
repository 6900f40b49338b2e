// The head commits an increment and compacts its journal, but its reply to n2 is lost. It restarts, and n2 asks again.
import { client, cutBetween, fault, increment, readCounter } from "./steps.mjs";

export default {
  plan: {
    cluster: { settings: { compactAfter: 1, keptEntries: 0 } },
    clients: [
      client("user", [increment(500, 2, "c"), readCounter(5000, 0, "c")], "counter"),
      client("other", [increment(600, 1, "d")], "counter"),
    ],
    faults: [
      { ...cutBetween(0, 2, 400, 2800), trigger: { step: { message: "POST /submit", edge: "delivered" }, nth: 1 } },
      fault("kill", 0, 800, 900),
    ],
  },
};
