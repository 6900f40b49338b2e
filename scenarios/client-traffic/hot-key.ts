import { COMMON_FAULTS, defineScenario, drawCluster, drawFaults, MILLISECOND, SECOND, holdEverywhere } from "../kit.ts";
import { registerClients } from "../workloads/register.ts";

/**
 * Many reads of one key overlap with its writes. Some bugs show only while a single write is under way, such as a read
 * that returns the new value from one replica just before another returns the old one; with several keys, few reads
 * meet that moment.
 */
export const hotKey = defineScenario({
  name: "hot-key",
  summary: "clients read and write a single key without a pause, while some machines are slow or fail",
  expectations: holdEverywhere(),

  plan(random) {
    const limits = random("limits");
    const common = { keys: 1, bytes: [8, 8], readFrom: limits.pick(["primary", "replica"] as const) } as const;
    const span = 100 * MILLISECOND;
    const drawn = drawCluster(limits);
    return {
      ...drawn,
      // Measurements use this setting, so hunts must test it.
      cluster: { ...drawn.cluster, settings: { batchAppends: random("batching").chance(1, 2) } },
      // Priorities keep some machines late at every step, so that a write reaches the replicas at very different times.
      priorities: limits.below(2) === 0,
      clients: registerClients(random("clients"), {
        ...common,
        clients: limits.between(3, 6),
        steps: 30,
        pause: [0, limits.pick([0, MILLISECOND])],
        weights: { read: 4, write: 1, delete: 0 },
      }),
      faults: drawFaults(random("faults"), {
        classes: COMMON_FAULTS,
        roles: ["replica", "node", "client"],
        span,
        longest: span,
      }),
      onCall: { reaction: span },
      healing: { after: 5 * SECOND, core: random("core").choice() },
    };
  },
});
