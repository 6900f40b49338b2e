/** Simulates for Faultline's designs what is measured of etcd and PostgreSQL. Processor times are the simulator's own. */
import type { Host } from "../../host/host.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../sim/machine.ts";
import { SimulatedNetwork } from "../../sim/network/network.ts";
import { networkProfiles } from "../../sim/network/profile.ts";
import { Simulation } from "../../sim/simulation.ts";
import { raftReadIndex } from "../../topologies/raft/raft.ts";
import type { ClusterConfig, Topology, TopologyNode } from "../../topologies/topology.ts";
import { quantile } from "../measure.ts";
import { ELECTION_TIMEOUT, type Hardware, HEARTBEAT, keyOf, PAUSE, PROBE_INTERVAL, VALUE } from "./yardstick.ts";

const WRITES = 300;
const PRIMARY = { role: "primary", choice: 0 } as const;
const TICK = 20 * MILLISECOND;
const SETTINGS = { tick: TICK, electionTicks: ELECTION_TIMEOUT / TICK, heartbeatTicks: HEARTBEAT / TICK };

interface Stage {
  readonly simulation: Simulation;
  readonly client: Host;
  readonly config: ClusterConfig;
  readonly nodes: ReadonlyMap<Machine, TopologyNode>;
}

/** Returns the latencies of writes that follow each other. */
export function simulateWrites(design: Topology, nodes: number, hardware: Hardware): Promise<Duration[]> {
  return simulate(design, nodes, hardware, 1, async ({ simulation: { kernel }, client: host, config }) => {
    const client = design.connect(host, config);
    const latencies: Duration[] = [];
    for (let number = 0; number <= WRITES; number++) {
      const begin = kernel.now;
      await client.execute({ op: "write", key: keyOf(number), value: VALUE }, PRIMARY);
      // The first write also connects.
      if (number > 0) latencies.push(kernel.now - begin);
      await host.clock.sleep(PAUSE);
    }
    return latencies;
  });
}

/** Returns the time from the kill of Raft's leader until a write is acknowledged. */
export function simulateFailover(hardware: Hardware, seed: number): Promise<Duration> {
  return simulate(raftReadIndex, 3, hardware, seed, async ({ simulation, client: host, config, nodes }) => {
    const client = raftReadIndex.connect(host, config);
    const write = (number: number) => client.execute({ op: "write", key: keyOf(number), value: VALUE }, PRIMARY);
    await write(0);
    await host.clock.sleep(host.random("kill").below(HEARTBEAT));
    const [leader] = [...nodes].find(([, node]) => node.inspect().role === "leader") ?? [];
    if (leader === undefined) throw new Error("simulated Raft has no leader to kill");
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
  });
}

async function simulate<T>(
  design: Topology,
  size: number,
  { syncs, roundTrips }: Hardware,
  seed: number,
  measure: (stage: Stage) => Promise<T>,
): Promise<T> {
  const profile = { ...networkProfiles.rack, latency: Math.round(quantile(roundTrips, 0.5) / 2), jitter: 0 };
  const simulation = new Simulation({
    seed: String(seed),
    network: (kernel) => new SimulatedNetwork(kernel, { profile }),
  });
  const config = { replicas: size - 1, engine: {}, settings: design === raftReadIndex ? SETTINGS : {} };
  const nodes = new Map<Machine, TopologyNode>();
  for (const { name } of design.place(config).nodes) {
    const disk = new VirtualDisk(simulation.kernel, `${name}-disk`);
    const run = (host: Host): Promise<void> => {
      disk.queue.syncTime = () => host.random("syncs").pick(syncs);
      const node = design.startNode(host, config);
      nodes.set(machine, node);
      return node.run();
    };
    const machine = simulation.host(name, run, { mounts: { local: disk } });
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
