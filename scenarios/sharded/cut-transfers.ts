import { bankClients, defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, type TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** Time between two cuts. */
const BETWEEN = 60 * MILLISECOND;
const CUTS = 16;

/**
 * Cuts clients off in the middle of transfers between shards. Others end these transfers for them, and then the clients
 * come back and continue (scalardb#2135, cockroach#46596, cockroach#37866). In half of the runs, ranges move meanwhile.
 */
export const cutTransfers = defineScenario({
  name: "cut-transfers",
  summary: "clients are cut off in the middle of transfers between shards, and others end the transfers for them",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    // Most cuts last longer than others wait for a lock before they end the transfer that holds it.
    const lockTimeout = limits.pick([50, 200]) * MILLISECOND;
    const cuts = Array.from({ length: CUTS }, (_, index): TimedFault => ({
      at: index * BETWEEN + limits.below(BETWEEN),
      lasts: limits.between(100, 400) * MILLISECOND,
      on: { role: "client", choice: limits.choice() },
      fault: { kind: "clog" },
    }));
    const moves = Array.from({ length: limits.pick([0, CUTS]) }, (_, index) =>
      stepOf(index * BETWEEN, "leader", limits.choice(), "move-shard"),
    );
    return {
      cluster: {
        replicas: 2,
        engine: {},
        settings: { placement: "ranges", shards: 3, boundaries: "a1 a2", lockPatience: lockTimeout },
      },
      // With slower links, a partition more often interrupts a transfer.
      ...machines("nvme", "region"),
      clients: bankClients(random("bank"), {
        clients: 5,
        steps: 40,
        pause: [0, 10 * MILLISECOND],
        readFrom: "primary",
        readOneIn: 2,
        accounts: 3,
        balance: 20,
        amount: [1, 10],
        headStart: 20 * MILLISECOND,
      }),
      faults: [...cuts, ...moves].sort((a, b) => a.at - b.at),
      healing: { after: 20 * SECOND, core: 0, rest: true },
      limit: 100 * SECOND,
    };
  },
});
