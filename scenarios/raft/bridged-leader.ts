import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, registerClients } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * An even number of nodes splits into two sides that reach each other only through one node. Together with the larger
 * side, this node forms a majority whose members all reach each other, so the cluster must make progress. That includes
 * the case in which the old leader is on the smaller side and the node in the middle still hears it.
 */
export const bridgedLeader = defineScenario({
  name: "bridged-leader",
  summary: "a majority of nodes reach one another; one of them reaches the rest too, where the former leader may be",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const at = moments.between(200, 500) * MILLISECOND;
    return {
      cluster: { replicas: moments.pick([3, 5]), engine: {} },
      ...machines("nvme", moments.pick(["rack", "region"])),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 4,
        steps: 20,
        keys: 4,
        bytes: [20, 100],
        pause: [0, 100 * MILLISECOND],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: [
        {
          at,
          lasts: FOR_GOOD,
          on: { role: "replica", choice: moments.choice() },
          fault: { kind: "partition", shape: "bridge" },
        },
      ],
      healing: { after: at + moments.between(1_000, 3_000) * MILLISECOND, core: moments.choice() },
    };
  },
});
