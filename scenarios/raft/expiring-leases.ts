import { MILLISECOND, SECOND } from "../../host/time.ts";
import { FOR_GOOD, type PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { stepOf } from "../operator-step.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";

const LOSSES = 4;
/** The time between two losses: enough for an election, and for the leadership to return. */
const INTERVAL = 1_500 * MILLISECOND;
/** The node with the slow clock, which clients ask first. */
const SLOW = { role: "node", choice: 0 } as const;
const OTHERS = { role: "node", choice: 1, count: 2 } as const;
/** Leases allow for clocks that are wrong by this much in either direction, in parts per million. */
const MAX_DRIFT = 100_000;

/**
 * The leader's clock is as slow as it may be, and the others' are as fast. Again and again, the leader is cut off from them, and
 * clients read from it until its lease ends. That must be before the others may elect another leader, by any clock. Or the others
 * restart, and must not forget the lease.
 */
export const expiringLeases: Scenario = {
  name: "expiring-leases",
  summary: "a leader with a slow clock loses nodes with fast ones, and clients read from it until its lease ends",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    const common = { keys: 2, bytes: [8, 20], readFrom: "primary" } as const;
    const losses = Array.from({ length: LOSSES }, (_, index) => ({
      at: (index + 1) * INTERVAL + moments.below(100) * MILLISECOND,
      restarts: index % 2 === 0,
    }));
    const drift = (on: typeof SLOW | typeof OTHERS, ppm: number): PlannedFault => ({
      at: 0,
      lasts: FOR_GOOD,
      duringWrite: false,
      on,
      fault: { kind: "clock-drift", ppm },
    });
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines("nvme"),
      clients: [
        ...registerClients(random("writers"), {
          ...common,
          name: "writer",
          clients: 2,
          steps: 10,
          // Each write tells the others that the leader is alive, after the heartbeat on which the lease is based.
          pause: [0, INTERVAL],
          weights: WRITES_ALONE,
        }),
        ...losses.flatMap(({ at }, index) =>
          registerClients(random("readers"), {
            ...common,
            name: `reader-${index}`,
            clients: 50,
            steps: 1,
            // The others need some time to restart, and the lease ends about 300 ms after the last answer to a heartbeat.
            pause: [at + 150 * MILLISECOND, at + 360 * MILLISECOND],
            weights: READS_ALONE,
          }),
        ),
      ],
      faults: [
        drift(SLOW, -MAX_DRIFT),
        drift(OTHERS, MAX_DRIFT),
        ...losses.flatMap(({ at, restarts }): PlannedFault[] => [
          stepOf(at - 700 * MILLISECOND, SLOW.role, SLOW.choice, "transfer-leader"),
          restarts
            ? { at, lasts: MILLISECOND, duringWrite: false, on: OTHERS, fault: { kind: "kill" } }
            : {
                at,
                lasts: 600 * MILLISECOND,
                duringWrite: false,
                on: SLOW,
                fault: { kind: "partition", shape: "from-nodes" },
              },
        ]),
      ],
      healing: { after: (LOSSES + 2) * INTERVAL, core: moments.below(60) },
      limit: 300 * SECOND,
    };
  },
};
