import type { Host } from "../host/host.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../host/time.ts";
import { Cluster } from "../runs/cluster.ts";
import { InvariantWatch } from "../runs/invariant-watch.ts";
import { SimulatedNetwork } from "../sim/network/network.ts";
import { Simulation } from "../sim/simulation.ts";
import { ObservedTrace } from "../sim/trace.ts";
import type { ClientOperation } from "../topologies/operation.ts";
import { nodeNames } from "../topologies/replication/local-disks.ts";
import type { ClusterClient, ClusterConfig, Topology } from "../topologies/topology.ts";
import { print, rate } from "./measure.ts";
import { profiled } from "./profile.ts";

const THREE_NODES: ClusterConfig = { replicas: 2, engine: {} };
const LIKENESS = {
  disks: { local: "nvme", shared: "network" },
  mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
} as const;
/**
 * Virtual seconds to run before measuring. The first ten seconds of a design take five times as long as later ones, because V8
 * has not compiled its code yet. A search for violations runs for minutes in the same threads, so compiled code is what counts.
 */
const WARM_UP = 90;
const ROUNDS = 5;

/** The operations that the client repeats. */
export interface Load {
  readonly operationsPerSecond: number;
  /** The name of the operations in a heading, such as "changes a second". */
  readonly what: string;
  /** Returns the next operation. @param host provides random numbers */
  next(host: Host, key: string): ClientOperation;
}

interface Result {
  readonly events: number;
  readonly operations: number;
  readonly fingerprint: string;
}

/** Returns a write of a new value to a key. */
export function writeOf(key: string): ClientOperation {
  return { op: "write", key, value: "v".padEnd(100) };
}

/** Returns a read or a write, each half of the time. */
export function readOrWriteOf(host: Host, key: string): ClientOperation {
  return host.random("kinds").chance(1, 2) ? { op: "read", key } : writeOf(key);
}

/** Starts operations on a thousand registers at a fixed rate, whether or not earlier ones have been answered. */
async function operate(
  host: Host,
  client: ClusterClient,
  load: Load,
  ready: () => boolean,
  done: () => void,
): Promise<void> {
  while (!ready()) await host.clock.sleep(10 * MILLISECOND);
  for (;;) {
    await host.clock.sleep(SECOND / load.operationsPerSecond);
    host.spawn("operation", async () => {
      const key = `key-${host.random("keys").below(1000)}`;
      await client.execute(load.next(host, key), { role: "primary", choice: 0 });
      done();
    });
  }
}

/** Simulates a cluster and a client, and checks the invariants at every step. */
async function simulate(
  topology: Topology,
  load: Load,
  virtualSeconds: number,
  config: ClusterConfig,
): Promise<Result> {
  const invariants = new InvariantWatch(new ObservedTrace([]), topology.invariants, {
    hosts: nodeNames(config),
    tracesChanges: true,
    replicated: true,
  });
  const world = new Simulation({
    seed: "1",
    trace: invariants,
    network: (kernel) => new SimulatedNetwork(kernel),
  });
  const cluster = new Cluster(world, world.network, topology, config, LIKENESS);
  let operations = 0;
  world.host("client", (host) =>
    operate(
      host,
      topology.connect(host, config),
      load,
      () => cluster.ready,
      () => operations++,
    ),
  );
  const inspect = (): ReturnType<Cluster["inspect"]> => cluster.inspect();
  const { events, crashes, fingerprint } = await world.run({
    drain: new NodeDrain(),
    until: () => {
      invariants.stepped(undefined, world.kernel.now, inspect);
      return false;
    },
    deadline: virtualSeconds * SECOND,
  });
  for (const { error } of crashes) throw error;
  if (invariants.broken.length > 0) throw new Error(`broken: ${JSON.stringify(invariants.broken)}`);
  return { events, operations, fingerprint };
}

/** Measures each design, then profiles one of them. */
export async function measure(
  topologies: readonly Topology[],
  inDetail: Topology,
  load: Load,
  virtualSeconds: number,
  config = THREE_NODES,
): Promise<void> {
  for (const topology of topologies) {
    await simulate(topology, load, WARM_UP, config);
    let result: Result = { events: 0, operations: 0, fingerprint: "" };
    const times: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      // Use processor time, because it does not depend on other programs on the machine.
      const before = process.cpuUsage();
      result = await simulate(topology, load, virtualSeconds, config);
      const { user, system } = process.cpuUsage(before);
      times.push((user + system) / 1e6);
    }
    const time = times.sort((a, b) => a - b)[ROUNDS >> 1] ?? 0;
    console.log(
      `${topology.id}, ${nodeNames(config).length} nodes, ${load.operationsPerSecond} ${load.what}, invariants on, ${virtualSeconds} virtual seconds`,
    );
    print([
      ["virtual seconds per second of processor time", (virtualSeconds / time).toFixed(0)],
      ["events", `${rate(result.events / time)}, ${((time / result.events) * 1e6).toFixed(2)} µs each`],
      ["events per operation", (result.events / result.operations).toFixed(1)],
      ["fingerprint", result.fingerprint],
    ]);
  }
  const shares = await profiled(async () => {
    await simulate(inDetail, load, virtualSeconds, config);
  });
  console.log("where the time goes");
  print(shares.map(([part, share]) => [part, `${(share * 100).toFixed(0)} %`]));
}
