import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, registerClients, SECOND, violates } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * A replica is cut off from the other nodes while writes continue, and still is when the primary is lost. To clients
 * and the operator it looks like the other replica. As written, only one replica has acknowledged each write, and the
 * evaluated document does not say which replica to promote.
 */
export const stalePromotion = defineScenario({
  name: "stale-promotion",
  summary: "one replica is cut off from the other nodes, then the primary is lost, and an operator promotes a replica",
  claims: ["WS-8"],
  expectations: [["wal-stream:semi:as-written", violates("lost-write", "WS-8", 20)], ...hold(...CAREFUL, "single")],

  plan(random) {
    const faults = random("faults");
    const cut = faults.between(20 * MILLISECOND, 60 * MILLISECOND);
    const lost = cut + faults.between(30 * MILLISECOND, 100 * MILLISECOND);
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 3,
        keys: 48,
        steps: 30,
        pause: [0, 10 * MILLISECOND],
        bytes: [20, 100],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: [
        {
          at: cut,
          lasts: FOR_GOOD,
          on: { role: "replica", choice: faults.choice() },
          fault: { kind: "partition", shape: "from-nodes" },
        },
        {
          at: lost,
          lasts: FOR_GOOD,
          duringWrite: true,
          on: { role: "primary", choice: 0 },
          fault: { kind: faults.pick(["kill", "power-loss"] as const) },
        },
      ],
      onCall: { reaction: 200 * MILLISECOND },
      healing: { after: 60 * SECOND, core: 0 },
    };
  },
});
