// The first flaw. Nothing tells a replica that a key has changed, so it answers with the old value for ever.
import { COMMON_FAULTS, drawFaults, MILLISECOND, reader, SECOND, writer } from "faultline/scenarios";

export default {
  summary: "one client changes a few keys, and others read them while machines and the network fail",
  expectations: {
    "./design.mjs": { kind: "violates", finding: "stale-read", withinSeeds: 5, also: ["no-convergence"] },
    "./with-ttl.mjs": "holds",
  },
  plan: (random) => ({
    // The run must last several times as long as the promised bound, or no read could be too old.
    clients: [
      writer("writer", random("writer"), {
        keys: 3,
        steps: 12,
        pause: [0, 500 * MILLISECOND],
        bytes: [8, 32],
        deleteOneIn: 5,
      }),
      reader("cached", random("cached"), { keys: 3, steps: 40, pause: [0, 200 * MILLISECOND], readFrom: "replica" }),
      reader("direct", random("direct"), { keys: 3, steps: 20, pause: [0, 400 * MILLISECOND], readFrom: "primary" }),
    ],
    faults: [
      { fault: "power-loss", on: "primary", at: 2 * SECOND },
      ...drawFaults(random("faults"), {
        classes: COMMON_FAULTS,
        roles: ["primary", "replica", "coordinator"],
        span: 3 * SECOND,
        longest: 300 * MILLISECOND,
      }),
    ],
  }),
};
