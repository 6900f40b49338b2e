import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";
import type { TimedFault } from "../kit.ts";
import { ALONE, COMMON, divergedPrimary } from "./diverged-primary.ts";

const CUT = 60 * MILLISECOND;
/** When the second node is promoted, the third fails, the first returns, and the second is lost. */
const [PROMOTED, ALONE_AGAIN, RETURNS, LOST] = [
  200 * MILLISECOND,
  400 * MILLISECOND,
  700 * MILLISECOND,
  1_000 * MILLISECOND,
];

/**
 * An old primary undoes its changes with the values of its successor, and fails before it has the entries that explain
 * them. Then the successor is lost with these entries. The old primary now has values of a timeline that no node
 * continues.
 */
export const interruptedRewind = defineScenario({
  name: "interrupted-rewind",
  summary: "an old primary fails while it undoes its changes, and the successor whose values it has taken is lost",
  // In the other modes, a primary applies nothing that it may have to undo.
  expectations: hold("wal-stream:async"),

  plan(random) {
    const moments = random("moments");
    const old = divergedPrimary(random("early"), CUT, RETURNS - CUT - ALONE);
    const inject = (choice: number, at: number, until: number, fault: TimedFault["fault"]): TimedFault => ({
      at,
      lasts: until - at,
      on: { role: "node", choice },
      fault,
    });
    const crash = (): TimedFault["fault"] => ({ kind: moments.pick(["kill", "power-loss"] as const) });
    const taken = LOST + 200 * MILLISECOND;
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines("nvme"),
      clients: [
        ...old.clients,
        ...registerClients(random("late"), {
          ...COMMON,
          name: "late",
          clients: 3,
          steps: 40,
          pause: [0, 100 * MILLISECOND],
          weights: { read: 1, write: 2, delete: 0 },
        }).map((client) => ({ ...client, patience: 100 * MILLISECOND })),
      ],
      faults: [
        ...old.faults,
        stepOf(PROMOTED, "node", 1, "promote"),
        inject(2, ALONE_AGAIN, LOST, { kind: "kill" }),
        { ...inject(0, RETURNS, taken + moments.below(SECOND), crash()), moment: { kind: "log-cut", nth: 1 } },
        inject(1, LOST, taken + moments.below(2 * SECOND), crash()),
        stepOf(LOST + 50 * MILLISECOND, "node", 2, "promote"),
      ],
      onCall: { reaction: SECOND },
      healing: { after: 5 * SECOND, core: 0, rest: true },
    };
  },
});
