import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { registerClients } from "../workloads/register.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { CAREFUL as CAREFUL_SHARDED } from "../sharded/expectations.ts";
import { stepOf } from "../operator-step.ts";
import { CAREFUL } from "./expectations.ts";

const ROUNDS = 3;
/** The time between two rounds. */
const INTERVAL = 2 * SECOND;

/** The time between two moves of ranges, in a design that has any. */
const BETWEEN_MOVES = 250 * MILLISECOND;

/**
 * What a node sends is on its way for seconds, and meanwhile the node restarts. Its old appends, votes and answers arrive when the
 * others, and its own new process, have long moved on. So do the steps of moves that have ended since.
 */
export const lateMessages: Scenario = {
  name: "late-messages",
  summary: "one node after another restarts, and its old messages arrive seconds later",
  claims: [],
  expectations: new Map(hold(...CAREFUL, ...CAREFUL_SHARDED)),

  plan(random) {
    const moments = random("moments");
    const faults = Array.from({ length: ROUNDS }, (_, round): PlannedFault[] => {
      const at = round * INTERVAL + moments.between(100, 600) * MILLISECOND;
      const shared = {
        duringWrite: false,
        on: { role: moments.pick(["leader", "leader", "node"] as const), choice: moments.below(60) },
      };
      const lasts = moments.between(50, 250) * MILLISECOND;
      return [
        {
          ...shared,
          at,
          lasts,
          fault: { kind: "late-packets", delay: moments.between(300, 3_000) * MILLISECOND },
        },
        {
          ...shared,
          at: at + Math.floor(lasts / 2),
          lasts: moments.between(1, 100) * MILLISECOND,
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
      ];
    });
    const operator = random("operator");
    const moves = Array.from({ length: (ROUNDS * INTERVAL) / BETWEEN_MOVES }, (_, index) =>
      stepOf(index * BETWEEN_MOVES, "leader", operator.below(60), "move-shard"),
    );
    return {
      cluster: {
        replicas: moments.pick([2, 2, 4]),
        engine: {},
        settings: { placement: "ranges", shards: 3, boundaries: "k01 k02 k03" },
      },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 5,
        steps: 40,
        keys: 4,
        bytes: [20, 100],
        pause: [0, 300 * MILLISECOND],
        weights: { read: 1, write: 2, delete: 0 },
        readFrom: "primary",
      }),
      faults: [...faults.flat(), ...moves].sort((a, b) => a.at - b.at),
      healing: { after: ROUNDS * INTERVAL + 5 * SECOND, core: moments.below(60) },
      limit: 300 * SECOND,
    };
  },
};
