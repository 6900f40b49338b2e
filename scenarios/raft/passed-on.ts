import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { CAREFUL as CAREFUL_SHARDED } from "../sharded/expectations.ts";
import { setClients } from "../workloads/set.ts";
import { CAREFUL } from "./expectations.ts";

const FAILURES = 5;
/** The time between two failures: more than an election takes. */
const BETWEEN = 1_500 * MILLISECOND;
/** Enough for two attempts. */
const TIMEOUT = 30 * MILLISECOND;
/** After this time, clients have found out that they cannot reach the leader. */
const KNOWN = 300 * MILLISECOND;

/**
 * Clients cannot reach the leader, so other nodes pass their changes on to it. The leader fails before it answers, and the clients give
 * up before there is another one, which may still carry the changes out.
 */
export const passedOn: Scenario = {
  name: "passed-on",
  summary: "the leader fails while other nodes pass on the changes of clients that cannot reach it and soon give up",
  claims: [],
  expectations: new Map(hold(...CAREFUL, ...CAREFUL_SHARDED)),

  plan(random) {
    const moments = random("moments");
    const faults = Array.from({ length: FAILURES }, (_, index): PlannedFault[] => {
      const at = index * BETWEEN;
      const on = { role: "leader", choice: 0 } as const;
      return [
        { at, lasts: BETWEEN, duringWrite: false, on, fault: { kind: "partition", shape: "from-clients" } },
        {
          at: at + KNOWN + moments.below(BETWEEN / 3),
          lasts: moments.between(50, 300) * MILLISECOND,
          duringWrite: false,
          // A change is on its way into the log of each node.
          moment: { kind: "sync-ends", nth: 1 },
          on,
          fault: { kind: "kill" },
        },
      ];
    });
    // Elements show which change was carried out, while many others have unknown results.
    const clients = setClients(random("set"), {
      clients: 8,
      keys: 2,
      steps: 80,
      pause: [0, 200 * MILLISECOND],
      readFrom: "primary",
      readOneIn: 6,
    });
    return {
      cluster: { replicas: 2, engine: {}, settings: { shards: 1 } },
      // The others get a change long before the leader has it on its own disk.
      ...machines("ssd", "rack"),
      clients: clients.map((client) => ({ ...client, patience: TIMEOUT })),
      faults: faults.flat(),
      healing: { after: 20 * SECOND, core: 0 },
      limit: 100 * SECOND,
    };
  },
};
