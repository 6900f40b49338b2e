import { defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, type PlannedFault } from "../kit.ts";
import { counterClients } from "../workloads/counter.ts";
import { listAppendClients } from "../workloads/list-append.ts";
import { onSharedMachines } from "../workloads/shared-machines.ts";
import { CAREFUL as CAREFUL_SHARDED } from "../sharded/expectations.ts";
import { CAREFUL } from "./expectations.ts";

const CUTS = 12;
/** The time between two cuts. */
const BETWEEN = 250 * MILLISECOND;

/**
 * A cluster remembers fewer client sessions than there are clients, and clients lose the answers to their changes. By
 * the time they ask again, their session may have expired, so nobody knows whether the change was carried out.
 */
export const expiredSessions = defineScenario({
  name: "expired-sessions",
  summary: "clients lose the answers to their changes, and ask again after the cluster has forgotten their sessions",
  expectations: hold(...CAREFUL, ...CAREFUL_SHARDED),

  plan(random) {
    const moments = random("moments");
    const common = {
      clients: 3,
      keys: 3,
      steps: 30,
      pause: [0, 100 * MILLISECOND],
      readFrom: "primary",
      readOneIn: 5,
    } as const;
    const faults = Array.from({ length: CUTS }, (_, index): PlannedFault[] => {
      const at = index * BETWEEN + moments.below(BETWEEN);
      return [
        {
          at,
          lasts: moments.between(1_100, 2_000) * MILLISECOND,
          duringWrite: true,
          on: { role: "client", choice: moments.choice() },
          fault: { kind: "clog" },
        },
        stepOf(at, "node", moments.choice(), "transfer-leader"),
        stepOf(at, "leader", moments.choice(), "move-shard"),
      ];
    });
    return {
      cluster: {
        replicas: 2,
        engine: {},
        // The third group owns nothing at first, so it does not know which sessions have expired.
        settings: { sessions: moments.between(3, 5), placement: "ranges", shards: 3, boundaries: "l1" },
      },
      // With slower links, a partition more often drops the response to a change that was applied.
      ...machines("nvme", "region"),
      clients: onSharedMachines(
        [
          ...counterClients(random("counter"), { ...common, delta: [1, 5] }),
          ...listAppendClients(random("list-append"), { ...common, length: [1, 2], appendsPerKey: 20 }),
        ],
        // With several changes in progress, a session must remember the answers to all of them.
        random("machines").pick([1, 2, 3]),
      ),
      faults: faults.flat().sort((a, b) => a.at - b.at),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
});
