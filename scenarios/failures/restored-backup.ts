import { defineScenario, drawFaults, holdEverywhere, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { PlannedFault } from "../kit.ts";
import { withFreshKeys } from "../workloads/fresh-keys.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** The random faults of a round hit within this time. */
const TROUBLE = 2 * SECOND;
const STEPS = 30;

export function boundsLossUnlessDelayed({ promises }: Topology): boolean {
  return promises.some((each) => each.property === "loss-bounded" && each.unless === "delayed");
}

/**
 * Each of two rounds has random faults, then calm for longer than the bound on the loss, and then a lost disk. Other
 * scenarios seldom leave so much calm before they destroy a disk, and then every loss is allowed.
 */
export const restoredBackup = defineScenario({
  name: "restored-backup",
  summary:
    "faults interrupt the uploads of a backup; some seconds later, the disk is destroyed and the backup restored",
  expectations: holdEverywhere(boundsLossUnlessDelayed),

  plan(random) {
    const moments = random("moments");
    const faults: PlannedFault[] = [];
    let at = 0;
    for (const round of ["first", "second"]) {
      const trouble = drawFaults(random(`${round} faults`), {
        classes: ["kill", "power-loss", "partition", "connection-reset", "disk-full"],
        roles: ["node"],
        span: TROUBLE,
        longest: TROUBLE / 2,
      }).map((fault) => ({ ...fault, at: at + fault.at }));
      const faultFreeFrom = Math.max(at, ...trouble.map((fault) => fault.at + fault.lasts));
      const lost = faultFreeFrom + moments.between(3_100, 5_000) * MILLISECOND;
      const lasts = moments.between(10, 500) * MILLISECOND;
      faults.push(...trouble, {
        at: lost,
        lasts,
        duringWrite: false,
        on: { role: "node", choice: 0 },
        fault: { kind: "wipe" },
      });
      at = lost + lasts + moments.below(SECOND);
    }
    const clients = registerClients(random("clients"), {
      name: "client",
      clients: 2,
      steps: STEPS,
      keys: 8,
      bytes: [20, 200],
      pause: [0, Math.floor((2 * at) / STEPS)],
      weights: { read: 1, write: 4, delete: 0 },
      readFrom: "primary",
    });
    return {
      // With the small buffers, there is a checkpoint every few uploads. With the large one, there is none.
      cluster: { replicas: 0, engine: { writeBufferBytes: moments.pick([256, 1024, 65_536]) } },
      ...machines("ssd"),
      clients: withFreshKeys(random("keys"), clients).map((client) => ({ ...client, patience: 300 * MILLISECOND })),
      faults,
      onCall: { reaction: moments.pick([20, 500]) * MILLISECOND },
      healing: { after: at + 5 * SECOND, core: 0 },
    };
  },
});
