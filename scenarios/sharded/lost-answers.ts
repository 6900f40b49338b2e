import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, stepOf, type PlannedFault } from "../kit.ts";
import { counterClients } from "../workloads/counter.ts";
import { listAppendClients } from "../workloads/list-append.ts";
import { onSharedMachines } from "../workloads/shared-machines.ts";
import { CAREFUL } from "./expectations.ts";

/** How often a client is cut off, and how many ranges are moved in that time. */
const CUTS = 6;
const MOVES = 20;
/** Time between two cuts. */
const BETWEEN = 500 * MILLISECOND;

/**
 * Cuts clients off right after they have sent a change, for long enough that they repeat it. By then the range has
 * another owner, which must know that the change was carried out (yugabyte#32697, and a common bug in first versions of
 * sharded stores).
 */
export const lostAnswers = defineScenario({
  name: "lost-answers",
  summary: "clients lose the answers to their changes, and ask again when the range has another owner",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const steps = 30;
    const common = {
      clients: 2,
      keys: 3,
      steps,
      pause: [0, 50 * MILLISECOND],
      readFrom: "primary",
      readOneIn: 5,
    } as const;
    const drawn = drawCluster(limits);
    const operator = random("operator");
    const cuts = Array.from({ length: CUTS }, (_, index): PlannedFault => ({
      at: index * BETWEEN,
      lasts: limits.between(1_200, 2_000) * MILLISECOND,
      duringWrite: true,
      on: { role: "client", choice: limits.choice() },
      fault: { kind: "clog" },
    }));
    const moves = Array.from({ length: MOVES }, (_, index) =>
      stepOf(Math.floor((index * CUTS * BETWEEN) / MOVES), "leader", operator.choice(), "move-shard"),
    );
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        settings: {
          placement: "ranges",
          shards: 2,
          boundaries: "k01 l1",
          partBytes: random("parts").pick([1, 65_536]),
        },
      },
      clients: onSharedMachines(
        [
          ...counterClients(random("counter"), { ...common, delta: [1, 5] }),
          ...listAppendClients(random("list-append"), { ...common, length: [1, 2], appendsPerKey: 20 }),
        ],
        // With several changes in progress, a session must remember the answers to all of them.
        random("machines").pick([1, 2, 3]),
      ),
      faults: [...cuts, ...moves].sort((a, b) => a.at - b.at),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
