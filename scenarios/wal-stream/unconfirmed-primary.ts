import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

const ROUNDS = 4;
const INTERVAL = 2 * SECOND;
const STEPS = 40;

/**
 * A primary loses power right after a write, and a replica goes down at the same time. When the primary is back, it does not know what
 * it had published, and may have to wait for that replica. Until then, it must not confirm that the other one is up to date.
 */
export const unconfirmedPrimary: Scenario = {
  name: "unconfirmed-primary",
  summary: "a primary loses power right after a write, and returns before a replica that went down with it",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    const common = { keys: 4, steps: STEPS, bytes: [20, 100] } as const;
    const pause = [0, Math.floor((2 * ROUNDS * INTERVAL) / STEPS)] as const;
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines(moments.pick(["nvme", "ssd"])),
      clients: [
        ...registerClients(random("writers"), {
          ...common,
          name: "writer",
          clients: 2,
          pause,
          weights: WRITES_ALONE,
          readFrom: "primary",
        }),
        ...registerClients(random("readers"), {
          ...common,
          name: "reader",
          clients: 3,
          pause,
          weights: READS_ALONE,
          readFrom: { role: "replica", fresh: moments.pick([100, 500]) * MILLISECOND },
        }),
      ],
      faults: Array.from({ length: ROUNDS }, (_, round): PlannedFault[] => {
        const at = round * INTERVAL + moments.between(100, 400) * MILLISECOND;
        const during = (kind: "kill" | "power-loss", on: PlannedFault["on"], lasts: number): PlannedFault => ({
          // Both wait for the same write, and strike within a few milliseconds.
          at: at + moments.below(4 * MILLISECOND),
          lasts: lasts * MILLISECOND,
          duringWrite: true,
          on,
          fault: { kind },
        });
        return [
          during("power-loss", { role: "primary", choice: 0 }, moments.between(1, 20)),
          during("kill", { role: "replica", choice: moments.below(60) }, moments.between(500, 1_200)),
        ];
      })
        .flat()
        .sort((a, b) => a.at - b.at),
      onCall: { reaction: 5 * SECOND },
      healing: { after: 30 * SECOND, core: 0 },
      limit: 300 * SECOND,
    };
  },
};
