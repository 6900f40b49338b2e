import { defineScenario, hold, machines, MILLISECOND, SECOND, stepOf, WRITES_ALONE, type TimedFault } from "../kit.ts";
import { CAREFUL } from "./expectations.ts";
import { leaderClients } from "./leader-clients.ts";

const NODES = 3;
const MAX_HANDOVERS = 3;
/** The time between two transfers, long enough for the cluster to settle. */
const INTERVAL = 2 * SECOND;

/**
 * An operator transfers the leadership, and at that moment the old or the new leader is cut off. Then a candidate
 * starts an election that nobody hears, or the old leader keeps leading after it has asked another node to start an
 * election.
 */
export const cutHandover = defineScenario({
  name: "cut-handover",
  summary: "a leader transfers its leadership while one of the two nodes is cut off from the others",
  expectations: hold(...CAREFUL),

  plan(random) {
    const moments = random("moments");
    const handovers = moments.between(1, MAX_HANDOVERS);
    const span = (handovers + 1) * INTERVAL;
    const faults: TimedFault[] = [];
    let choice = moments.below(NODES);
    const handOver = (at: number): void => {
      faults.push(stepOf(at, "node", choice, "transfer-leader"));
    };
    handOver(200 * MILLISECOND);
    for (let handover = 1; handover <= handovers; handover++) {
      const at = handover * INTERVAL + moments.between(0, 400) * MILLISECOND;
      // Choose another node than last time, which is the leader now if all went well.
      choice = (choice + moments.between(1, NODES - 1)) % NODES;
      handOver(at);
      const on = { role: "node", choice } as const;
      // The operator's tool asks all nodes for their status, and then the leader. A slow link leaves time to cut the
      // node off between these requests.
      const latency = moments.pick([5, 10]) * MILLISECOND;
      const asked = at + 4 * latency;
      // Either the new leader receives the request to start an election, but its own messages are lost, for so long
      // that connections break and drop what was sent. Or the old leader is cut off after its request, and does not
      // hear of the election.
      const isTaker = handover === handovers && moments.chance(2, 3);
      const lasts = (isTaker ? moments.between(1_100, 1_800) : moments.between(300, 1_500)) * MILLISECOND;
      faults.push(
        { at: at - 100 * MILLISECOND, lasts, on, fault: { kind: "slow-link", latency } },
        {
          at: asked + moments.between(0, isTaker ? latency : 2 * latency),
          lasts,
          on: isTaker ? on : { role: "leader", choice: 0 },
          fault: { kind: "partition", shape: isTaker ? "outgoing" : "from-nodes" },
        },
      );
    }
    return {
      cluster: { replicas: NODES - 1, engine: {} },
      ...machines("nvme"),
      clients: leaderClients(random, {
        keys: 2,
        writers: { clients: 2, steps: 40, pause: 300 * MILLISECOND },
        readers: { clients: 2, steps: 80 },
        latecomers: { clients: 60, within: span, weights: WRITES_ALONE },
      }),
      faults: faults.sort((a, b) => a.at - b.at),
      healing: { after: span, core: moments.choice() },
    };
  },
});
