import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";
import type { TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** The steps of operators during which the coordinator fails, and the changes that they begin. */
const CHANGES = [
  { action: "split-shard", duringChange: "split" },
  { action: "merge-shards", duringChange: "merge" },
  { action: "move-shard", duringChange: "move" },
] as const;
/** Time between two failures: more than an election takes. */
const BETWEEN = 700 * MILLISECOND;
const FAILURES = 6;

/**
 * One coordinator after the other fails while it changes the shards, at any step of the change. The next one must
 * finish what it finds (redis#12336, tikv#6460, yugabyte#8148).
 */
export const failingCoordinator = defineScenario({
  name: "failing-coordinator",
  summary: "one coordinator after the other fails while it splits, merges or moves shards",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    return {
      cluster: {
        replicas: 2,
        engine: {},
        settings: {
          placement: "ranges",
          shards: 3,
          boundaries: "k01 k02 k04",
          partBytes: random("parts").pick([1, 65_536]),
        },
      },
      ...machines("nvme", "region"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 3,
        keys: 6,
        steps: 45,
        pause: [0, 200 * MILLISECOND],
        bytes: [8, 20],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: FAILURES }, (_, index): TimedFault[] => {
        const { action, duringChange } = limits.pick(CHANGES);
        // The moment within the change depends on this time, too.
        const at = index * BETWEEN + limits.below(BETWEEN / 2);
        return [
          stepOf(at, "leader", limits.choice(), action),
          {
            at,
            lasts: limits.between(50, 300) * MILLISECOND,
            duringChange,
            on: { role: "coordinator", choice: 0 },
            fault: { kind: limits.pick(["kill", "pause"] as const) },
          },
        ];
      }).flat(),
      healing: { after: 20 * SECOND, core: 0, rest: true },
      limit: 100 * SECOND,
    };
  },
});
