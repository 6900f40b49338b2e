import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { Fault, TimedFault } from "../kit.ts";

const OUTAGES: readonly Fault[] = [
  { kind: "kill" },
  { kind: "power-loss" },
  { kind: "pause" },
  { kind: "partition", shape: "isolate" },
];
const STEPS = 50;

/**
 * Each outage is long enough for the operator on call to let the other node run alone. The next outage begins before,
 * while or after the returning node catches up. That node may take over only once it has caught up. Random faults
 * seldom last so long.
 */
export const alternatingOutages = defineScenario({
  name: "alternating-outages",
  summary: "two machines fail in turn, and one returns at about the time when the other fails",
  expectations: hold("wal-stream:standby"),

  plan(random) {
    const moments = random("moments");
    const first = moments.below(2);
    const faults: TimedFault[] = [];
    let at = moments.between(300, 600) * MILLISECOND;
    for (let turn = 0; turn < 3; turn++) {
      const lasts = moments.between(5_000, 8_000) * MILLISECOND;
      const on = { role: "node", choice: first + turn } as const;
      const isLost = turn === 2 && moments.chance(1, 2);
      faults.push({ at, lasts, on, fault: isLost ? { kind: "wipe" } : moments.pick(OUTAGES) });
      at += lasts + moments.pick([-100, moments.below(500), 2_000]) * MILLISECOND;
    }
    return {
      cluster: { replicas: 1, engine: {}, settings: moments.pick([{}, { keptBytes: 256, segmentBytes: 256 }]) },
      ...machines(moments.pick(["nvme", "ssd"])),
      clients: registerClients(random("clients"), {
        name: "client",
        clients: 3,
        steps: STEPS,
        keys: 20,
        bytes: [20, 100],
        pause: [0, Math.floor((2 * at) / STEPS)],
        weights: { read: 2, write: 3, delete: 0 },
        readFrom: moments.pick(["primary", { role: "replica", fresh: "session" }]),
      }).map((client) => ({ ...client, patience: 300 * MILLISECOND })),
      faults,
      onCall: { reaction: moments.pick([50, 500]) * MILLISECOND },
      healing: { after: at + 5 * SECOND, core: 0, rest: true },
    };
  },
});
