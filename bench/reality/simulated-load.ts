import { NodeDrain } from "../../host/nodejs/drain.ts";
import { partitionPoint } from "../../host/partition-point.ts";
import { MICROSECOND, SECOND, type Duration } from "../../host/time.ts";
import type { FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import { expectedOperations, LOAD_CLIENTS, type Load } from "../../runs/load/load.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import { PLAN_SCHEMA, type Plan } from "../../runs/plan.ts";
import { buildWorld } from "../../runs/world.ts";
import { ObservedTrace } from "../../sim/trace.ts";
import type { ClusterConfig, Topology } from "../../topologies/topology.ts";
import { overlap, type Span } from "./machine-time.ts";
import { latenciesOf, type Conditions } from "./real-load.ts";

/** The number of writes with which the simulated processor time of a write is found. */
const SAMPLE = 1_000;
const ROUNDS = 3;
/** The simulated processor time of handling a message; see sim/network/host-stack.ts. */
const MESSAGE_COST: Duration = 5 * MICROSECOND;
/** How long a simulation goes on after its last write, including the time until the cluster is ready. */
const TIMEOUT: Duration = 2 * SECOND;

const databases = new PreparedDatabases();

/** Three nodes with logs of the usual size. The default sizes are small, so that hunts for bugs soon come to a full log. */
export const CONFIG: ClusterConfig = {
  replicas: 2,
  engine: {},
  settings: { segmentBytes: 16 << 20, keptBytes: 64 << 20 },
};

/** Simulates a load on a machine with these conditions. @returns the latency of each write */
export async function simulate(design: Topology, load: Load, conditions: Conditions): Promise<readonly Duration[]> {
  const sample = { ...load, warmUp: 0, duration: Math.min(SECOND, Math.round((SAMPLE * SECOND) / load.rate)) };
  // The more writes wait, the more of them share a message and a sync. So how many share them depends on the cost that is looked for.
  let slower = 1;
  for (let round = 0; round < ROUNDS; round++) {
    const { busiest } = await run(design, sample, conditions, slower);
    slower *= (conditions.writeCost * expectedOperations(sample)) / busiest;
  }
  return (await run(design, load, conditions, slower)).latencies;
}

/**
 * Carries out a load.
 *
 * @param slower how many times more processor time everything takes than the simulator assumes
 * @returns the latency of each write, and the processor time of the node that needed most
 */
async function run(
  design: Topology,
  load: Load,
  conditions: Conditions,
  slower: number,
): Promise<{ readonly latencies: readonly Duration[]; readonly busiest: Duration }> {
  const { roundTrips } = conditions;
  // A node handles a message before it goes on. Pings need hardly any work, so their round trips do not contain this time.
  const latency = roundTrips.reduce((sum, each) => sum + each, 0) / roundTrips.length / 2 + MESSAGE_COST * slower;
  // Without a random part: packets of a connection arrive in order, so each would wait for the slowest one before it.
  const network = { latency: Math.round(latency), jitter: 0 };
  const plan: Plan = {
    schema: PLAN_SCHEMA,
    scenario: "reality",
    topology: design.id,
    seed: 1,
    cluster: CONFIG,
    // Syncs take as long as the measured ones, and nothing is shared.
    disks: { local: "nvme", shared: "network" },
    mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
    clients: [],
    load: { ...load, network },
    network,
    // A node is a Node process, whose code runs on one thread.
    processors: { cores: 1, costPerMille: Math.max(1, Math.round(1_000 * slower)) },
    faults: pausesIn(conditions),
    unbounded: true,
    limit: (load.warmUp ?? 0) + (load.duration ?? 0) + TIMEOUT,
  };
  const drain = new NodeDrain();
  const prepared = await databases.disksFor(design, plan, drain);
  const world = buildWorld(design, plan, { trace: new ObservedTrace([]), prepared });
  const { simulation, cluster, operations } = world;
  const syncTime = syncTimesOf(conditions);
  for (const { queue } of cluster.localDisks.values()) {
    queue.syncTime = () => syncTime(simulation.kernel.now - (world.faultsFrom() ?? 0));
  }
  const { failure, crashes } = await simulation.run({ drain, until: () => world.finished(), deadline: plan.limit });
  const [crash] = crashes;
  if (failure !== undefined || crash !== undefined) {
    throw new Error(failure?.message ?? `${crash?.host} crashed: ${String(crash?.error)}`);
  }
  const busiest = Math.max(...[...cluster.machines.values()].map(({ processorTime }) => processorTime));
  return { latencies: latenciesOf(operations), busiest };
}

/**
 * Lets the simulated processes stand still when the real ones did. What suspends the whole machine so strikes all of them at once.
 */
function pausesIn({ nodes, clientPauses }: Conditions): PlannedFault[] {
  const strikes = (pauses: readonly Span[], on: FaultSubject): PlannedFault[] =>
    pauses.map(([from, to]) => {
      const at = Math.max(0, Math.round(from));
      return { at, lasts: Math.round(to - from), duringWrite: false, on, fault: { kind: "pause" } };
    });
  const ofNodes = nodes.flatMap(({ role, pauses }, place) => {
    // Another node may lead in the simulation.
    const choice = nodes.slice(0, place).filter((other) => other.role === role).length;
    return strikes(pauses, { role: role === "none" ? "node" : role, choice });
  });
  const ofClients = strikes(clientPauses, { role: "client", choice: 0, count: LOAD_CLIENTS.length });
  return [...ofNodes, ...ofClients].sort((a, b) => a.at - b.at);
}

/**
 * Returns a function that gives the time of a sync from when it begins: it takes as long as the last one that any node had begun by
 * then. All nodes use the same disk, and when it is slow, it stays so for a while.
 */
function syncTimesOf({ nodes }: Conditions): (at: number) => Duration {
  const syncs = nodes
    .flatMap(({ syncs: spans, pauses }) =>
      spans.map((span) => ({ begin: span[0], length: Math.round(span[1] - span[0] - overlap(span, pauses)) })),
    )
    .sort((a, b) => a.begin - b.begin);
  const end = syncs.at(-1)?.begin ?? 0;
  return (at) => {
    // What a load leaves behind may take longer than the real one.
    const time = end === 0 ? 0 : Math.max(0, at) % end;
    return syncs[partitionPoint(syncs, ({ begin }) => begin <= time, 1) - 1]?.length ?? 0;
  };
}
