import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { stepOf } from "../operator-step.ts";
import { registerClients } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

const ABSENCES = 2;
const INTERVAL = 7 * SECOND;
const STEPS = 25;

/**
 * A node needs a copy of all data when it returns over a slow link. Meanwhile, the other two nodes lead in turn, so a leader may still be
 * sending a copy of an earlier term when it has to send one again.
 */
export const changingLeaders: Scenario = {
  name: "changing-leaders",
  summary: "the leadership moves to and fro while a node that was away gets a full copy over a slow link",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    return {
      cluster: { replicas: 2, engine: {}, settings: { keptBytes: 512, segmentBytes: 256 } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 4,
        steps: STEPS,
        keys: 12,
        bytes: [1_000, 40_000],
        pause: [0, 2 * Math.floor((ABSENCES * INTERVAL) / STEPS)],
        weights: { read: 1, write: 4, delete: 0 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: ABSENCES }, (_, absence): PlannedFault[] => {
        const at = absence * INTERVAL + moments.between(100, 600) * MILLISECOND;
        const lasts = moments.between(500, 900) * MILLISECOND;
        const choice = moments.below(3);
        const shared = { duringWrite: false, on: { role: "node", choice } } as const;
        const latency = moments.between(50, 250) * MILLISECOND;
        const returns = at + lasts;
        return [
          { ...shared, at, lasts, fault: { kind: "partition", shape: "from-nodes" } },
          { ...shared, at: returns, lasts: 5 * SECOND, fault: { kind: "slow-link", latency } },
          // Each leader has enough time to begin a copy, but often not to finish it.
          ...Array.from({ length: 4 }, (__, turn) => {
            const away = returns + (turn + 1) * SECOND + moments.between(0, 500) * MILLISECOND;
            const other = (choice + 1 + (turn % 2)) % 3;
            return [
              stepOf(away, "node", other, "transfer-leader"),
              stepOf(away + moments.between(100, 400) * MILLISECOND, "node", 3 - choice - other, "transfer-leader"),
            ];
          }).flat(),
        ];
      })
        .flat()
        .sort((a, b) => a.at - b.at),
      healing: { after: ABSENCES * INTERVAL, core: moments.below(60) },
      limit: 300 * SECOND,
    };
  },
};
