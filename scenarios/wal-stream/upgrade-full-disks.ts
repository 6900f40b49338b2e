import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { registerClients } from "../workloads/register.ts";
import { UPGRADES } from "./upgrade-to-raft.ts";

/** The most attempts of an operator, and the time between two of them. */
const ATTEMPTS = 4;
const INTERVAL = SECOND;

/**
 * An operator moves the cluster to Raft, and disks are full for a moment meanwhile. So nodes fail to carry out a step, perhaps after
 * others have, and must go on as before until somebody repeats it.
 */
export const upgradeFullDisks: Scenario = {
  name: "upgrade-full-disks",
  summary: "an operator moves the cluster from WAL streaming to Raft, and disks are full at that moment",
  claims: [],
  expectations: new Map(hold(...UPGRADES)),

  plan(random) {
    const moments = random("moments");
    const attempts = moments.pick([1, 1, ATTEMPTS]);
    const faults = Array.from({ length: attempts }, (_, attempt): PlannedFault[] => {
      const at = attempt * INTERVAL + moments.between(100, 300) * MILLISECOND;
      return [
        {
          at,
          lasts: 0,
          duringWrite: false,
          on: { role: "node", choice: 0 },
          fault: { kind: "operator", action: "upgrade-to-raft" },
        },
        {
          at: at + moments.between(-30, moments.pick([2, 60])) * MILLISECOND,
          lasts: moments.between(1, moments.pick([10, 300])) * MILLISECOND,
          duringWrite: false,
          on: { role: "node", choice: moments.below(60), count: moments.pick([1, 1, 3]) },
          fault: { kind: "disk-full" },
        },
      ];
    });
    return {
      cluster: { replicas: 2, engine: { writeBufferBytes: moments.pick([512, 65_536]) } },
      ...machines(moments.pick(["nvme", "ssd"])),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 4,
        keys: 8,
        steps: 20,
        pause: [0, Math.floor((2 * ATTEMPTS * INTERVAL) / 20)],
        bytes: [20, 1_000],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: faults.flat().sort((a, b) => a.at - b.at),
      onCall: { reaction: moments.pick([200, 2_000]) * MILLISECOND },
      healing: { after: ATTEMPTS * INTERVAL + 10 * SECOND, core: moments.below(60), rest: true },
      limit: 300 * SECOND,
    };
  },
};
