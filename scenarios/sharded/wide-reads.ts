import { bankClients, defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, type TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** Time between two moves. */
const BETWEEN = 40 * MILLISECOND;
const MOVES = 40;

/**
 * Cuts clients off while they read accounts in several ranges, one after the other. The ranges that they have read move
 * to other groups meanwhile, and must stay protected from transfers until the clients have read the others
 * (cockroach#60521, cockroach#28793).
 */
export const wideReads = defineScenario({
  name: "wide-reads",
  summary: "clients are cut off in the middle of reads of several ranges, which move to other groups meanwhile",
  expectations: hold(...CAREFUL),

  plan(random) {
    const operator = random("operator");
    const cuts = random("cuts");
    return {
      cluster: {
        replicas: 2,
        engine: {},
        settings: { placement: "ranges", shards: 4, boundaries: "a1 a2 a3" },
      },
      ...machines("nvme", "region"),
      clients: bankClients(random("bank"), {
        clients: 6,
        steps: 25,
        pause: [0, 10 * MILLISECOND],
        readFrom: "primary",
        readOneIn: 2,
        accounts: 4,
        balance: 20,
        amount: [1, 10],
        headStart: 20 * MILLISECOND,
      }),
      faults: Array.from({ length: MOVES }, (_, index): TimedFault[] => {
        const at = index * BETWEEN;
        const move = stepOf(at, "leader", operator.choice(), "move-shard");
        const cut: TimedFault = {
          at: at + cuts.below(BETWEEN),
          lasts: cuts.between(200, 500) * MILLISECOND,
          on: { role: "client", choice: cuts.choice() },
          fault: { kind: "clog" },
        };
        return index % 3 === 0 ? [move, cut] : [move];
      }).flat(),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
