import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { SMALL_ENGINE, PROFILED } from "../profile/profile-plan.ts";
import { ALL_NODES, defineScenario, machines, SECOND, holdEverywhere } from "../kit.ts";
import type { ClientPlan, ClientStep, RandomStream, Scenario } from "../kit.ts";
import { inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

/** A merge of tables usually follows several flushes, and the profile has seen only the first of those. */
const CLEANUPS = 12;
const MIN_WRITES = 150;
const MAX_WRITES = 700;
/** The writes of a cluster cost several times as much as those of one node. */
const CLUSTER_WRITES = 80;
/**
 * Clients may work in bursts. A run then lasts long enough for work that timers start, and a Go program gets more of its
 * pauses, which are limited to a share of its time.
 */
const BURST_PERIOD = SECOND;

/**
 * A read races with a flush or a compaction only if both are under way at once. Most runs have no fault, because a
 * fault would excuse a read that fails, which is how a table that was removed too early shows.
 */
export function busyClientsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  return defineScenario({
    name: "busy-clients",
    summary: "many clients read and write at the same time, while the store flushes and compacts",
    expectations: holdEverywhere(),
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      const after = 30 * SECOND;
      const isSlow = design.faultModel.within.has("disk-slow") && limits.chance(1, 8);
      return {
        ...machines("nvme"),
        cluster: { replicas: 2, engine: SMALL_ENGINE, settings: PROFILED.settings },
        clients: drawClients(random("clients"), design, profile),
        faults: isSlow ? [inject(0, after, ALL_NODES, { kind: "disk-slow", factor: 10 })] : [],
        onCall: PROFILED.onCall,
        healing: { after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

function drawClients(random: RandomStream, design: ProfiledDesign, { nodes, storage }: DesignProfile): ClientPlan[] {
  const [workload = "register"] = supportedWorkloads(design);
  const { writesUntilCleanup = 0, valueBytes } = storage;
  const wanted = Math.min(MAX_WRITES, Math.max(MIN_WRITES, CLEANUPS * writesUntilCleanup));
  const writes = nodes === 1 ? wanted : CLUSTER_WRITES;
  const bytes = writesUntilCleanup > 0 ? valueBytes * random.pick([1, 2, 4]) : 20;
  const { change, read } = keyedOperations(workload, bytes);
  const mayDelete = workload === "register" && (design.operations?.includes("delete") ?? true);
  const deletesInEight = mayDelete ? random.pick([0, 1]) : 0;
  const keys = random.pick([10, 30, 60]);
  const readsPerWrite = random.between(1, 3);
  const clients = Array.from({ length: random.between(4, 10) }, (): ClientStep[] => []);
  const burstWrites = Math.ceil(writes / random.pick(nodes === 1 ? [1, 6, 12, 12] : [1, 3]));
  const drawKey = (): string => `k${random.below(keys)}`;
  for (let place = 0; place < writes; place++) {
    const at = Math.floor(place / burstWrites) * BURST_PERIOD;
    const key = drawKey();
    const changed = random.chance(deletesInEight, 8) ? ({ op: "delete", key } as const) : change(key);
    // A flush moves the key that was just written, and a compaction moves the older ones.
    const reads = Array.from({ length: readsPerWrite }, () => read(random.chance(1, 2) ? key : drawKey()));
    clients[place % clients.length]?.push(...[changed, ...reads].map((operation) => ({ at, wait: 0, operation })));
  }
  return clients.map((steps, place) => ({ name: `client-${place + 1}`, workload, steps }));
}
