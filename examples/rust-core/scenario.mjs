import { COMMON_FAULTS, drawFaults, MILLISECOND, reader, writer } from "faultline/scenarios";

export default {
  summary: "one client writes a key, and others read it from all nodes, while machines and the network fail",
  expectations: {
    "./design.mjs": "holds",
    "./hasty-reads.mjs": { kind: "violates", finding: "nonlinearizable" },
  },
  plan: (random) => ({
    clients: [
      writer("writer", random("writer"), {
        keys: 1,
        steps: 15,
        pause: [0, 5 * MILLISECOND],
        bytes: [8, 32],
        deleteOneIn: 0,
      }),
      reader("reader-1", random("reader-1"), { keys: 1, steps: 30, pause: [0, 2 * MILLISECOND], readFrom: "primary" }),
      reader("reader-2", random("reader-2"), { keys: 1, steps: 30, pause: [0, 2 * MILLISECOND], readFrom: "replica" }),
    ],
    faults: [
      // Most writes reach all nodes at nearly the same time. This one stays on the first node for a while.
      {
        fault: { kind: "held-messages", message: "put" },
        on: { role: "replica", count: 2 },
        at: 10 * MILLISECOND,
        lasts: 20 * MILLISECOND,
      },
      { fault: "power-loss", on: "node", at: 40 * MILLISECOND },
      ...drawFaults(random("faults"), {
        classes: COMMON_FAULTS,
        roles: ["node"],
        span: 50 * MILLISECOND,
        longest: 50 * MILLISECOND,
      }),
    ],
  }),
};
