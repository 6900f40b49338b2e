import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, SECOND } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";
import { leaderClients } from "./leader-clients.ts";

const NODES = 3;
/** When the leader is cut off. By then, the node that the faults are planned for has become the leader. */
const LOST = 800 * MILLISECOND;

/**
 * A leader is cut off for longer than an election takes, while clients still reach it, or it pauses. It returns with
 * log entries that no other node has, is corrected by the new leader, and restarts. Then another node is lost.
 */
export const returningLeader = defineScenario({
  name: "returning-leader",
  summary: "a leader is cut off or pauses, returns with a diverged log, and restarts",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const [leader, other] = random("nodes").shuffle([0, 1, 2]) as [number, number, number];
    const lasts = moments.between(1_000, 2_500) * MILLISECOND;
    const restarts = LOST + lasts + moments.between(50, 2_000) * MILLISECOND;
    const span = restarts + SECOND;
    const shared = { duringWrite: false, on: { role: "node", choice: leader } } as const;
    return {
      cluster: { replicas: NODES - 1, engine: {} },
      ...machines(moments.pick(["nvme", "ssd"])),
      clients: leaderClients(random, {
        keys: 3,
        writers: { clients: 4, steps: 20, pause: 200 * MILLISECOND },
        readers: { clients: 3, steps: 40 },
        latecomers: { clients: 24, within: span, weights: { read: 1, write: 2, delete: 0 } },
      }),
      faults: [
        { ...shared, at: 200 * MILLISECOND, lasts: 0, fault: { kind: "operator", action: "transfer-leader" } },
        {
          ...shared,
          at: LOST,
          lasts,
          fault: moments.pick([
            { kind: "partition", shape: "from-nodes" },
            { kind: "partition", shape: "from-nodes" },
            { kind: "partition", shape: "outgoing" },
            { kind: "clog" },
          ] as const),
        },
        // The leader may pause as well. When it resumes, it must not treat old information as current.
        ...(moments.chance(1, 2)
          ? [{ ...shared, at: LOST + MILLISECOND, lasts: lasts - 300 * MILLISECOND, fault: { kind: "pause" } as const }]
          : []),
        {
          ...shared,
          at: restarts,
          lasts: moments.between(1, 100) * MILLISECOND,
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
        {
          at: restarts + moments.between(0, 500) * MILLISECOND,
          lasts: FOR_GOOD,
          on: { role: "node", choice: other },
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
      ],
      healing: { after: span + 4 * SECOND, core: moments.choice() },
    };
  },
});
