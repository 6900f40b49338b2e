import {
  defineScenario,
  dependentClients,
  drawCluster,
  hold,
  MILLISECOND,
  registerGroups,
  SECOND,
  holdEverywhere,
} from "../kit.ts";
import type { Fault, FaultSubject, PlannedFault } from "../kit.ts";

const SPAN = 12 * SECOND;
/** Outlasts every outage, so that a node that returns finds clients that still wait for it. */
const LONG_TIMEOUT = 10 * SECOND;

/**
 * Machines fail for seconds: long enough for an operator to replace the primary, for leases to end, and for data to
 * become too old. Then they return and continue where they were. Some replicas are promoted although the primary
 * serves.
 */
export const longOutages = defineScenario({
  name: "long-outages",
  summary: "machines pause or are cut off until others have taken over, and then return",
  expectations: [...hold("shared-disk:careful"), ...holdEverywhere()],

  plan(random) {
    const limits = random("limits");
    const faults = random("faults");
    const steps = limits.between(20, 40);
    const pause = Math.floor((2 * SPAN) / steps);
    const mixed = { keys: limits.between(1, 4), steps, pause: [0, pause], bytes: [8, limits.pick([20, 200])] } as const;
    const streams = { random, limits };
    const registers = registerGroups(streams, mixed);
    const drawn = drawCluster(limits);
    const inject = (): PlannedFault => {
      const promotes = faults.chance(1, 4);
      return {
        at: faults.below(SPAN),
        lasts: promotes ? 0 : faults.between(300, faults.pick([2_000, 8_000])) * MILLISECOND,
        duringWrite: faults.chance(1, 2),
        on: promotes
          ? { role: "replica", choice: faults.choice() }
          : faults.pick<FaultSubject>([
              { role: "primary", choice: 0 },
              { role: "primary", choice: 0 },
              { role: "replica", choice: faults.choice() },
              { role: "node", choice: faults.choice(), count: 2 },
            ]),
        fault: promotes
          ? { kind: "operator", action: "promote" }
          : faults.pick<Fault>([
              { kind: "pause" },
              { kind: "pause" },
              { kind: "partition", shape: faults.pick(["isolate", "from-nodes", "from-clients"]) },
              { kind: "slow-link", latency: faults.pick([100, 400]) * MILLISECOND },
              { kind: "kill" },
              { kind: "power-loss" },
            ]),
      };
    };
    // A plan has at most one resync, because a replica cannot be promoted while it copies all data.
    const resync: PlannedFault = {
      at: faults.below(SPAN),
      lasts: 0,
      duringWrite: true,
      on: { role: "replica", choice: faults.choice() },
      fault: { kind: "operator", action: "resync" },
    };
    const injections = Array.from({ length: faults.between(2, 8) }, inject);
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        replicas: limits.pick([2, 2, 2, 4]),
        // Supervisors replace a primary within the outages, and a shared disk's tables lose their leases.
        settings: {
          lease: limits.pick([400, 3_000]) * MILLISECOND,
          leaseTerm: 3 * SECOND,
          leaseInterval: SECOND,
          leasePatience: SECOND,
          // Measurements use this setting, so hunts must test it.
          batchAppends: random("batching").chance(1, 2),
        },
      },
      // Some clients soon turn to another node. Others wait for one that does not answer, and may get an old answer.
      clients: [
        ...registers("register", limits.between(2, 3), 2, "primary"),
        ...registers("session", limits.between(1, 2), 3, { role: "replica", fresh: "session" }),
        ...registers("bounded", 1, 5, { role: "replica", fresh: limits.pick([200, 2_000]) * MILLISECOND }),
        ...registers("lenient", 1, 5, "replica"),
        ...dependentClients(streams, mixed, 2),
      ].map((client) => ({
        ...client,
        patience: limits.chance(1, 2) ? LONG_TIMEOUT : limits.pick([300, 1_000]) * MILLISECOND,
      })),
      faults: [...injections, ...(faults.chance(1, 2) ? [resync] : [])].sort((a, b) => a.at - b.at),
      onCall: { reaction: limits.pick([50, 500]) * MILLISECOND },
      healing: { after: 2 * SPAN, core: faults.choice() },
    };
  },
});
