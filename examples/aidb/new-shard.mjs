// The second flaw. A new shard takes over a part of the hash ring, but the keys of that part stay where they were.
import { MILLISECOND, writer } from "faultline/scenarios";

const LOSES = { kind: "violates", finding: "lost-write", withinSeeds: 5, also: ["nonlinearizable", "stale-read"] };

export default {
  summary: "an operator adds a shard to a cluster that already has data",
  expectations: { "./design.mjs": LOSES, "./with-ttl.mjs": LOSES },
  plan: (random) => ({
    cluster: { settings: { spareShards: 1 } },
    clients: [
      writer("writer", random("writer"), {
        keys: 20,
        steps: 20,
        pause: [0, 20 * MILLISECOND],
        bytes: [8, 32],
        deleteOneIn: 0,
      }),
    ],
    faults: [{ fault: { kind: "operator", action: "add-shard" }, at: 100 * MILLISECOND }],
  }),
};
