import { defineScenario, FOR_GOOD, hold, machines, SECOND } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

/** One replica is down while clients send requests. The primary and the other replica keep running. */
export const replicaLost = defineScenario({
  name: "replica-lost",
  summary: "one replica is lost for good; the primary and the other replica keep working",
  claims: ["WS-9", "WS-10"],
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const faults = random("faults");
    const common = { keys: 8, pause: [0, SECOND], bytes: [100, 200], readFrom: "primary" } as const;
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines(limits.pick(["nvme", "ssd"]), limits.pick(["rack", "region"])),
      clients: [
        ...registerClients(random("writers"), {
          ...common,
          name: "writer",
          clients: 12,
          steps: 10,
          weights: WRITES_ALONE,
        }),
        ...registerClients(random("readers"), {
          ...common,
          name: "reader",
          clients: 6,
          steps: 10,
          weights: READS_ALONE,
        }),
      ],
      faults: [
        {
          at: faults.between(SECOND, 2 * SECOND),
          lasts: FOR_GOOD,
          on: { role: "replica", choice: faults.choice() },
          fault: { kind: faults.pick(["kill", "power-loss"] as const) },
        },
      ],
      healing: { after: 60 * SECOND, core: 0 },
    };
  },
});
