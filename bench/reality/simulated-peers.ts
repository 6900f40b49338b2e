/** Simulates for Faultline's designs what is measured of etcd and PostgreSQL. */
import { NOMINAL_COSTS } from "../../evaluation/costs.ts";
import type { Host } from "../../host/host.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../sim/machine.ts";
import { SimulatedNetwork } from "../../sim/network/network.ts";
import { networkProfiles } from "../../sim/network/profile.ts";
import { Simulation } from "../../sim/simulation.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import type { ClusterConfig, TopologyNode } from "../../topologies/definition/topology.ts";
import { quantile } from "../measure.ts";
import type { Variant } from "./peers.ts";
import {
  CLIENTS,
  ELECTION_TIMEOUT,
  type Hardware,
  HEARTBEAT,
  keyOf,
  PAUSE,
  PROBE_INTERVAL,
  type Sample,
  type Throughput,
  VALUE,
  WRITES,
} from "./yardstick.ts";

/**
 * The numbers of warm-up writes and measured writes. The warm-up is short, because JIT compilation does not affect
 * simulated time.
 */
const LOAD = { warmUp: 10 * CLIENTS, writes: 3_000 } as const;
const PRIMARY = { role: "primary", choice: 0 } as const;
const TICK = 20 * MILLISECOND;
/** Raft batches as it does in `faultline compare`. */
const SETTINGS = {
  tick: TICK,
  electionTicks: ELECTION_TIMEOUT / TICK,
  heartbeatTicks: HEARTBEAT / TICK,
  batchAppends: true,
};

/** The simulated machine. */
export interface Model extends Hardware {
  /** CPU time that each request costs in addition to the simulator's own. */
  readonly surcharge?: Duration;
}

interface Stage {
  readonly simulation: Simulation;
  readonly client: Host;
  readonly config: ClusterConfig;
  readonly nodes: ReadonlyMap<Machine, TopologyNode>;
}

/** Measures the latency of writes that follow each other, and then the throughput of many clients. */
export function simulateSample(variant: Variant, model: Model): Promise<Sample> {
  return simulate(variant, model, 1, async (stage) => {
    const {
      simulation: { kernel },
      client: host,
      config,
    } = stage;
    const client = variant.design.connect(host, config);
    const latencies: Duration[] = [];
    for (let number = 0; number <= WRITES; number++) {
      const begin = kernel.now;
      await client.execute({ op: "write", key: keyOf(number), value: VALUE }, PRIMARY);
      // The first write also connects.
      if (number > 0) latencies.push(kernel.now - begin);
      await host.clock.sleep(PAUSE);
    }
    return { latencies, ...(await simulateThroughput(variant, stage)) };
  });
}

function simulateThroughput({ design }: Variant, { simulation, config, nodes }: Stage): Promise<Throughput> {
  const leader = leaderOf(nodes);
  let [begun, answered] = [0, 0];
  let first = { now: 0, used: 0 };
  return new Promise((resolve) => {
    const write = async (host: Host): Promise<void> => {
      const client = design.connect(host, config);
      for (;;) {
        await client.execute({ op: "write", key: keyOf(begun++), value: VALUE }, PRIMARY);
        const [now, used] = [simulation.kernel.now, leader.cpuTime];
        if (++answered === LOAD.warmUp) first = { now, used };
        if (answered === LOAD.warmUp + LOAD.writes)
          resolve({ writes: LOAD.writes, duration: now - first.now, leaderTime: used - first.used });
      }
    };
    simulation.at(0, () => {
      for (let number = 1; number <= CLIENTS; number++) simulation.host(`client-${number}`, write);
    });
  });
}

function leaderOf(nodes: Stage["nodes"]): Machine {
  const [leader] = [...nodes].find(([, node]) => ["leader", "primary"].includes(node.inspect().role)) ?? [];
  if (leader === undefined) throw new Error("the simulated cluster has no leader");
  return leader;
}

/** Returns the time from the kill of Raft's leader until a write is acknowledged. */
export function simulateFailover(hardware: Hardware, seed: number): Promise<Duration> {
  return simulate(
    { design: raftReadIndex, nodes: 3 },
    hardware,
    seed,
    async ({ simulation, client: host, config, nodes }) => {
      const client = raftReadIndex.connect(host, config);
      const write = (number: number) => client.execute({ op: "write", key: keyOf(number), value: VALUE }, PRIMARY);
      await write(0);
      await host.clock.sleep(host.random("kill").below(HEARTBEAT));
      const leader = leaderOf(nodes);
      const killed = simulation.kernel.now;
      simulation.at(0, () => leader.kill());
      let answered: number | undefined;
      for (let number = 1; answered === undefined; number++) {
        await host.clock.sleep(PROBE_INTERVAL);
        write(number).then(
          () => (answered ??= simulation.kernel.now),
          () => undefined,
        );
      }
      return answered - killed;
    },
  );
}

async function simulate<T>(
  { design, nodes: size }: Omit<Variant, "name">,
  { syncs, roundTrips, surcharge = 0 }: Model,
  seed: number,
  measure: (stage: Stage) => Promise<T>,
): Promise<T> {
  const profile = { ...networkProfiles.rack, latency: Math.round(quantile(roundTrips, 0.5) / 2), jitter: 0 };
  const simulation = new Simulation({
    seed: String(seed),
    network: (kernel) => new SimulatedNetwork(kernel, { profile }),
  });
  const config = { replicas: size - 1, engine: {}, settings: design === raftReadIndex ? SETTINGS : {} };
  const processor = { requestPerMille: Math.round(1_000 * (1 + surcharge / NOMINAL_COSTS.request)) };
  const nodes = new Map<Machine, TopologyNode>();
  for (const { name } of design.place(config).nodes) {
    const disk = new VirtualDisk(simulation.kernel, `${name}-disk`);
    const run = (host: Host): Promise<void> => {
      disk.queue.syncTime = () => host.random("syncs").pick(syncs);
      const node = design.startNode(host, config);
      nodes.set(machine, node);
      return node.run();
    };
    const machine = simulation.host(name, run, { mounts: { local: disk }, processor });
  }
  const results: T[] = [];
  simulation.host("client", async (client) => {
    while (nodes.size < size || [...nodes.values()].some((node) => !node.inspect().ready))
      await client.clock.sleep(HEARTBEAT);
    results.push(await measure({ simulation, client, config, nodes }));
  });
  const until = (): boolean => results.length > 0;
  const { failure, crashes } = await simulation.run({ drain: new NodeDrain(), until, deadline: 600 * SECOND });
  if (results[0] === undefined)
    throw new Error(`simulated ${design.id} did not finish`, { cause: failure ?? crashes[0]?.error });
  return results[0];
}
