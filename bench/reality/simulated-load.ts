import { NodeDrain } from "../../host/nodejs/drain.ts";
import { partitionPoint } from "../../host/partition-point.ts";
import { MICROSECOND, SECOND, type Duration } from "../../host/time.ts";
import type { FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import { expectedOperations, LOAD_CLIENTS, type Load } from "../../runs/load/load.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import { PLAN_SCHEMA, type Plan } from "../../runs/plans/plan.ts";
import { buildWorld } from "../../runs/world.ts";
import { ObservedTrace } from "../../sim/trace.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import { overlap, type Span } from "./machine-time.ts";
import { latenciesOf, type Conditions } from "./real-load.ts";

/** The number of writes with which the simulated CPU time of a write is found. */
const SAMPLE = 1_000;
const ROUNDS = 3;
/** The simulated CPU time of handling a message; see sim/network/host-stack.ts. */
const MESSAGE_COST: Duration = 5 * MICROSECOND;
/** How long a simulation goes on after its last write, including the time until the cluster is ready. */
const TIMEOUT: Duration = 2 * SECOND;

const databases = new PreparedDatabases();

/**
 * Three nodes with logs of the default size. The default sizes are small, so that hunts for bugs soon come to a full log.
 */
export const CONFIG: ClusterConfig = {
  replicas: 2,
  engine: {},
  settings: { segmentBytes: 16 << 20, keptBytes: 64 << 20 },
};

/** Simulates a load on a machine with these conditions. @returns the latency of each write */
export async function simulate(design: Topology, load: Load, conditions: Conditions): Promise<readonly Duration[]> {
  const sample = { ...load, warmUp: 0, duration: Math.min(SECOND, Math.round((SAMPLE * SECOND) / load.rate)) };
  // Calibrate the processor cost by iteration. A higher cost makes more writes queue and share a message and an fsync,
  // which in turn lowers the cost per write.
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
 * @param slower how many times more CPU time everything takes than the simulator assumes
 * @returns the latency of each write, and the CPU time of the node that needed most
 */
async function run(
  design: Topology,
  load: Load,
  conditions: Conditions,
  slower: number,
): Promise<{ readonly latencies: readonly Duration[]; readonly busiest: Duration }> {
  const { roundTrips } = conditions;
  // Add the time to handle a message. Pings need hardly any processing, so the measured round trips do not include it.
  const latency = roundTrips.reduce((sum, each) => sum + each, 0) / roundTrips.length / 2 + MESSAGE_COST * slower;
  // Use no jitter. Packets of a connection arrive in order, so each would be delayed by the slowest packet before it.
  const network = { latency: Math.round(latency), jitter: 0 };
  const plan: Plan = {
    schema: PLAN_SCHEMA,
    scenario: "reality",
    topology: design.id,
    seed: 1,
    cluster: CONFIG,
    // These disk types are placeholders: fsync takes the measured times, and no disk is shared.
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
  const database = await databases.disksFor(design, plan, drain);
  const world = buildWorld(design, plan, { trace: new ObservedTrace([]), database });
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
  const busiest = Math.max(...[...cluster.machines.values()].map(({ cpuTime }) => cpuTime));
  return { latencies: latenciesOf(operations), busiest };
}

/**
 * Returns faults that pause the simulated processes when the real processes were paused. A stall of the whole machine
 * thus pauses all of them at once.
 */
function pausesIn({ nodes, clientPauses }: Conditions): PlannedFault[] {
  const affects = (pauses: readonly Span[], on: FaultSubject): PlannedFault[] =>
    pauses.map(([from, to]) => {
      const at = Math.max(0, Math.round(from));
      return { at, lasts: Math.round(to - from), duringWrite: false, on, fault: { kind: "pause" } };
    });
  const ofNodes = nodes.flatMap(({ role, pauses }, place) => {
    // Match nodes by role and not by name, because a different node may lead in the simulation.
    const choice = nodes.slice(0, place).filter((other) => other.role === role).length;
    return affects(pauses, { role: role === "none" ? "node" : role, choice });
  });
  const ofClients = affects(clientPauses, { role: "client", choice: 0, count: LOAD_CLIENTS.length });
  return [...ofNodes, ...ofClients].sort((a, b) => a.at - b.at);
}

/**
 * Returns a function from the start time of an fsync to its duration, which is that of the latest real fsync that any
 * node had begun by then. All nodes share one disk, and its slow periods last a while.
 */
function syncTimesOf({ nodes }: Conditions): (at: number) => Duration {
  const syncs = nodes
    .flatMap(({ syncs: spans, pauses }) =>
      spans.map((span) => ({ begin: span[0], length: Math.round(span[1] - span[0] - overlap(span, pauses)) })),
    )
    .sort((a, b) => a.begin - b.begin);
  const end = syncs.at(-1)?.begin ?? 0;
  return (at) => {
    // The simulation may run longer than the real load did, so the measured times repeat.
    const time = end === 0 ? 0 : Math.max(0, at) % end;
    return syncs[partitionPoint(syncs, ({ begin }) => begin <= time, 1) - 1]?.length ?? 0;
  };
}
