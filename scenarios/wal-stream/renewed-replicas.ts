import { defineScenario, FOR_GOOD, hold, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { PlannedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";

const ROUNDS = 8;
/** The time between two copies. */
const INTERVAL = 500 * MILLISECOND;

/**
 * An operator replaces all data of replicas again and again while clients write. Logs are short and the replicas' disks
 * slow, so that they often trim a log when its copy is replaced. Their connections fail, and new ones take long if
 * packets are lost.
 */
export const renewedReplicas = defineScenario({
  name: "renewed-replicas",
  summary: "replicas with slow disks and a bad network get new copies of all data again and again",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const replicas = { duringWrite: false, on: { role: "replica", choice: 0, count: 2 } } as const;
    const either = (): Pick<PlannedFault, "duringWrite" | "on" | "lasts"> => ({
      duringWrite: false,
      lasts: 0,
      on: { role: "replica", choice: moments.choice() },
    });
    const perMillion = moments.pick([0, 100_000, 200_000]);
    const faults = Array.from({ length: ROUNDS }, (_, round): PlannedFault[] => [
      {
        ...either(),
        at: round * INTERVAL + moments.between(100, 200) * MILLISECOND,
        fault: { kind: "operator", action: "resync" },
      },
      {
        ...either(),
        at: round * INTERVAL + moments.between(200, 500) * MILLISECOND,
        fault: { kind: "connection-reset" },
      },
    ]);
    return {
      cluster: {
        replicas: 2,
        engine: {},
        settings: { keptBytes: 512, mostKeptBytes: moments.pick([2_048, 65_536]), segmentBytes: 256 },
      },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 4,
        steps: 40,
        keys: 12,
        bytes: [100, 400],
        pause: [0, 240 * MILLISECOND],
        weights: { read: 1, write: 6, delete: 1 },
        readFrom: "primary",
      }),
      faults: [
        { ...replicas, at: 0, lasts: FOR_GOOD, fault: { kind: "disk-slow", factor: moments.pick([30, 100]) } },
        ...(perMillion === 0
          ? []
          : [{ ...replicas, at: 0, lasts: FOR_GOOD, fault: { kind: "packet-loss", perMillion } } as const]),
        ...faults.flat(),
      ],
      healing: { after: ROUNDS * INTERVAL + 2 * SECOND, core: moments.choice(), rest: true },
    };
  },
});
