import { defineScenario, hold, machines, MILLISECOND, planTogether, SECOND, stepOf } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** One list in each range. */
const LISTS = ["l0", "l1", "l2", "l3"] as const;
/** Time between two moves. */
const BETWEEN = 40 * MILLISECOND;
const MOVES = 25;
/** Enough for one attempt if nothing else uses the same keys. */
const ONE_ATTEMPT = 30 * MILLISECOND;

/**
 * Writers append to one list at a time, and readers read all lists at once: no two of them may see two appends in
 * opposite orders (a long fork). In half of the runs, clients give up instead of repeating a transaction that met
 * another one. TiDB 2.1.7 failed both kinds of runs, because it repeated transactions blindly
 * (https://jepsen.io/analyses/tidb-2.1.7).
 */
export const longFork = defineScenario({
  name: "long-fork",
  summary: "clients append to lists in different ranges, which move, and read all lists at once; some never try again",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const draws = random("clients");
    const timeout = limits.pick([ONE_ATTEMPT, undefined]);
    const common = { steps: 30, pause: [0, 20 * MILLISECOND], readFrom: "primary" } as const;
    let appends = 0;
    const clients = [
      ...planTogether("writer", "list-append", draws, { ...common, clients: 3 }, () => ({
        op: "txn",
        steps: [["append", draws.pick(LISTS), ++appends]],
      })),
      ...planTogether("reader", "list-append", draws, { ...common, clients: 3 }, () => ({
        op: "txn",
        steps: LISTS.map((list) => ["r", list] as const),
      })),
    ];
    return {
      cluster: { replicas: 2, engine: {}, settings: { placement: "ranges", shards: 4, boundaries: "l1 l2 l3" } },
      ...machines("nvme", limits.pick(["rack", "region"])),
      clients: clients.map((client) => (timeout === undefined ? client : { ...client, patience: timeout })),
      faults: Array.from({ length: MOVES }, (_, index) =>
        stepOf(
          index * BETWEEN,
          "leader",
          limits.choice(),
          limits.pick(["move-shard", "move-shard", "transfer-leader"]),
        ),
      ),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
