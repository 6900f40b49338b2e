import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/** When the operator changes the members. By then, the node that the faults are planned for has become the leader. */
const CHANGED_AT = 800 * MILLISECOND;

/**
 * A change of members takes effect when it is in the log. The leader is cut off before any other node has it, so the
 * next leader overwrites it, and the old one must return to the members that it had before.
 */
export const undoneChange = defineScenario({
  name: "undone-change",
  summary: "a leader begins a change of members and is cut off, so that its successor overwrites the change",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const founders = moments.pick([3, 4]);
    const leader = moments.below(founders);
    const on = { role: "node", choice: leader } as const;
    // The node after the founders is a spare.
    const change = moments.pick([
      stepOf(CHANGED_AT, "node", founders, "add-node"),
      stepOf(CHANGED_AT, "node", moments.below(founders), "remove-node"),
    ]);
    const latency = 20 * MILLISECOND;
    const from = { at: CHANGED_AT - 100 * MILLISECOND, duringWrite: false, on } as const;
    return {
      cluster: { replicas: founders, engine: {}, settings: { founders } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 3,
        steps: 15,
        keys: 4,
        bytes: [20, 100],
        pause: [0, 400 * MILLISECOND],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: [
        stepOf(100 * MILLISECOND, "node", leader, "transfer-leader"),
        { ...from, lasts: SECOND, fault: { kind: "slow-link", latency } },
        change,
        {
          ...from,
          // The operator's tool asks all nodes for their status, then the leader, which asks the others.
          at: CHANGED_AT + moments.between(3 * latency, 6 * latency),
          lasts: moments.between(1_000, 2_000) * MILLISECOND,
          // The leader still receives the confirmations, but what it sends is lost.
          fault: { kind: "partition", shape: "outgoing" },
        },
      ],
      healing: { after: 4 * SECOND, core: moments.choice(), rest: true },
    };
  },
});
