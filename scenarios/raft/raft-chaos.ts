import { CHAOS_FAULTS, defineScenario, drawChaos, drawCluster, hold, MILLISECOND, withOperatorSteps } from "../kit.ts";
import { dependentClients, registerGroups } from "../workloads/mixed.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * Random faults for Raft: short logs force leaders to send full copies, disks are lost, leadership is transferred, and
 * there are three to seven nodes. Clients read from the leader and from followers, with and without session guarantees
 * and staleness bounds.
 */
export const raftChaos = defineScenario({
  name: "raft-chaos",
  summary: "elections, lost disks, short logs and leadership transfers on three to seven nodes, among all other faults",
  expectations: hold(...CAREFUL, "raft:stale-reads"),

  plan(random) {
    const limits = random("limits");
    const hands = random("operator");
    const steps = limits.between(15, 50);
    const pause = limits.pick([1, 10, 50]) * MILLISECOND;
    const keys = limits.between(1, 4);
    const bytes = [8, limits.pick([20, 200, 2000])] as const;
    const common = { keys, steps, pause: [0, pause], bytes } as const;
    const registers = registerGroups({ random, limits }, common);
    const drawn = drawCluster(limits);
    const keptBytes = limits.pick([512, 4_096, 262_144]);
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        replicas: limits.pick([2, 2, 2, 3, 4, 6]),
        settings: {
          keptBytes,
          segmentBytes: Math.min(limits.pick([256, 4_096]), keptBytes),
          chunkBytes: limits.pick([256, 32_768]),
          sessions: limits.pick([8, 1_024]),
        },
      },
      clients: [
        ...registers("register", limits.between(1, 3), 2, "primary"),
        ...registers("session", limits.between(0, 2), 3, { role: "replica", fresh: "session" }),
        ...registers("bounded", limits.between(0, 1), 5, { role: "replica", fresh: 200 * MILLISECOND }),
        ...dependentClients({ random, limits }, common, 2),
      ],
      // An operator transfers the leadership to a random node.
      ...withOperatorSteps(
        hands,
        drawChaos(random("faults"), {
          steps,
          pause,
          classes: [...CHAOS_FAULTS, "wipe", "wipe", "bit-rot", "disk-full"],
          rest: true,
        }),
        {
          oneIn: 2,
          max: 4,
          draw: () => ({
            on: { role: "node", choice: hands.choice() },
            fault: { kind: "operator", action: "transfer-leader" },
          }),
        },
      ),
    };
  },
});
