import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, stepOf } from "../kit.ts";
import { bankClients } from "../workloads/bank.ts";
import { counterClients } from "../workloads/counter.ts";
import { registerClients } from "../workloads/register.ts";
import { setClients } from "../workloads/set.ts";
import { CAREFUL } from "./expectations.ts";

/** Time between two moves. Each takes less than that. */
const BETWEEN = 40 * MILLISECOND;
const MOVES = 30;

/**
 * Moves ranges all the time, and nothing else. In Dgraph 1.1.1, this alone was enough to lose half of all inserts and
 * to change the total of the accounts (https://jepsen.io/analyses/dgraph-1.1.1).
 */
export const movingAccounts = defineScenario({
  name: "moving-accounts",
  summary: "nothing fails, but ranges move all the time under transfers, inserts and deletions",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const operator = random("operator");
    const common = { clients: 2, steps: 25, pause: [0, 20 * MILLISECOND], readFrom: "primary" } as const;
    const drawn = drawCluster(limits);
    return {
      ...drawn,
      // The longer messages take, the more clients meet a range in the middle of its move.
      network: limits.pick(["region", "cross-region"]),
      cluster: {
        ...drawn.cluster,
        settings: {
          placement: "ranges",
          shards: 6,
          boundaries: "a2 a3 k01 k02 l s",
          partBytes: random("parts").pick([1, 65_536]),
        },
      },
      clients: [
        ...bankClients(random("bank"), {
          ...common,
          readOneIn: 3,
          accounts: 4,
          balance: 20,
          amount: [1, 10],
          headStart: 20 * MILLISECOND,
        }),
        ...setClients(random("set"), { ...common, readOneIn: 3, keys: 2 }),
        ...counterClients(random("counter"), { ...common, readOneIn: 3, keys: 2, delta: [1, 5] }),
        ...registerClients(random("register"), {
          ...common,
          keys: 4,
          bytes: [8, limits.pick([20, 2_000])],
          weights: { read: 2, write: 2, delete: 2 },
        }),
        ...registerClients(random("replica readers"), {
          ...common,
          name: "replica-reader",
          keys: 4,
          bytes: [8, 20],
          weights: { read: 4, write: 1, delete: 0 },
          readFrom: "replica",
        }),
      ],
      faults: Array.from({ length: MOVES }, (_, index) =>
        stepOf(index * BETWEEN, "leader", operator.choice(), "move-shard"),
      ),
      // At the end, all data is read and compared.
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
