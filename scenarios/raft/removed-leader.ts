import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

const NODES = 4;
/** When the operator removes the leader. By then, the node that the faults are planned for has become the leader. */
const REMOVED_AT = 800 * MILLISECOND;

/**
 * An operator removes the leader, which needs the agreement of the other nodes. It is cut off while it asks for it, so
 * that it may be the only one to know the result, and another node is lost.
 */
export const removedLeader = defineScenario({
  name: "removed-leader",
  summary: "an operator removes the leader of four nodes, it is cut off before all know, and another node is lost",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const [leader, lost] = random("nodes").shuffle([0, 1, 2, 3]) as [number, number, number, number];
    const on = { role: "node", choice: leader } as const;
    const latency = moments.pick([20, 50]) * MILLISECOND;
    // The operator's tool asks all nodes for their status, then the leader, which asks the others. All of this uses the
    // slow link.
    const cut = REMOVED_AT + moments.between(2 * latency, 9 * latency);
    return {
      cluster: { replicas: NODES - 1, engine: {} },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 3,
        steps: 20,
        keys: 4,
        bytes: [20, 100],
        pause: [0, 300 * MILLISECOND],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: [
        stepOf(100 * MILLISECOND, "node", leader, "transfer-leader"),
        {
          at: REMOVED_AT - 100 * MILLISECOND,
          lasts: SECOND,
          on,
          fault: { kind: "slow-link", latency },
        },
        stepOf(REMOVED_AT, "node", leader, "remove-node"),
        {
          at: cut,
          lasts: SECOND,
          on,
          // The leader still receives the confirmations, but what it sends is lost.
          fault: { kind: "partition", shape: "outgoing" },
        },
        {
          at: cut,
          lasts: FOR_GOOD,
          on: { role: "node", choice: lost },
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
      ],
      healing: { after: cut + 2 * SECOND, core: moments.choice() },
    };
  },
});
