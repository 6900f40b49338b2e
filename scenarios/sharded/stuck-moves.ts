import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { registerClients } from "../workloads/register.ts";
import { CAREFUL } from "./expectations.ts";
import { stepOf } from "../operator-step.ts";

/** Time between two cuts: long enough for the coordinator to give up a move that makes no progress, and for another move. */
const BETWEEN = 6 * SECOND;
const CUTS = 3;
const STEPS = 60;

/**
 * A group loses its majority while a range moves to it or from it. The coordinator calls the move off, and the range stays with its
 * owner. Later the same range moves again, and must not bring back anything from the first attempt.
 */
export const stuckMoves: Scenario = {
  name: "stuck-moves",
  summary: "ranges move while one of the two groups is out of reach, so the moves are called off and begin again later",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const limits = random("limits");
    return {
      // The second group is on the last three nodes, the shard map on the first three.
      cluster: {
        replicas: 4,
        engine: {},
        settings: {
          placement: "ranges",
          shards: 2,
          boundaries: "k02 k04",
          partBytes: random("parts").pick([1, 65_536]),
        },
      },
      // Messages take so long that a move lasts about a second.
      ...machines("nvme", "cross-region"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 4,
        keys: 6,
        steps: STEPS,
        pause: [0, Math.floor((2 * CUTS * BETWEEN) / STEPS)],
        bytes: [8, 20],
        weights: { read: 2, write: 2, delete: 1 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: CUTS }, (_, index): PlannedFault[] => {
        const at = index * BETWEEN + limits.below(BETWEEN / 10);
        return [
          stepOf(at, "leader", limits.below(60), "move-shard"),
          {
            at: at + limits.between(600, 1_500) * MILLISECOND,
            lasts: 3 * SECOND,
            duringWrite: false,
            on: { role: "node", choice: 3, count: 2 },
            fault: { kind: "partition", shape: "from-nodes" },
          },
          stepOf(at + (2 * BETWEEN) / 3, "leader", limits.below(60), "move-shard"),
        ];
      }).flat(),
      healing: { after: (CUTS + 1) * BETWEEN, core: 0, rest: true },
      limit: 100 * SECOND,
    };
  },
};
