import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Host } from "../../../host/host.ts";
import { SECOND } from "../../../host/time.ts";
import { Cluster, type ClusterMachines } from "../../../runs/cluster.ts";
import { SimulatedNetwork } from "../../../sim/network/network.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { RetainedTrace, type TraceRecord } from "../../../sim/trace.ts";
import type { Answer, ClusterClient, ReadTarget } from "../../../topologies/clients/client-interface.ts";
import type { ClientOperation } from "../../../topologies/operations/operation.ts";
import type { ClusterConfig, Topology } from "../../../topologies/definition/topology.ts";

const LIKENESS: ClusterMachines = {
  disks: { local: "ssd", shared: "network" },
  mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
};

/** A trace that can run an action at the moment an event is reported. */
class WatchedTrace extends RetainedTrace {
  /** Tests poll these counts thousands of times, which would take long if each poll searched the records. */
  readonly counts = new Map<string, number>();
  private readonly actions = new Map<string, () => void>();

  /** Runs `action` once, when the next event of this kind is traced. */
  when(kind: string, action: () => void): void {
    this.actions.set(kind, action);
  }

  override record(record: TraceRecord): void {
    super.record(record);
    this.counts.set(record.data.kind, (this.counts.get(record.data.kind) ?? 0) + 1);
    const action = this.actions.get(record.data.kind);
    this.actions.delete(record.data.kind);
    action?.();
  }
}

/** A client with a method for each operation on registers. */
export class RegisterClient {
  private readonly client: ClusterClient;

  constructor(client: ClusterClient) {
    this.client = client;
  }

  read(key: string, target: ReadTarget): Promise<Answer> {
    return this.client.execute({ op: "read", key }, target);
  }

  write(key: string, value: string): Promise<Answer> {
    return this.execute({ op: "write", key, value });
  }

  delete(key: string): Promise<Answer> {
    return this.execute({ op: "delete", key });
  }

  execute(operation: ClientOperation): Promise<Answer> {
    return this.client.execute(operation, { role: "primary", choice: 0 });
  }
}

/** A topology on simulated machines with one client, whose program is the test. */
export class TestCluster {
  readonly trace = new WatchedTrace();
  readonly simulation: Simulation<SimulatedNetwork>;
  readonly cluster: Cluster;

  constructor(topology: Topology, config: ClusterConfig, seed = "1", likeness = LIKENESS) {
    this.simulation = new Simulation({ seed, trace: this.trace, network: (kernel) => new SimulatedNetwork(kernel) });
    this.cluster = new Cluster(this.simulation, this.simulation.network, topology, config, likeness);
  }

  /** Returns how many events of a kind the nodes have traced so far. */
  count(kind: string): number {
    return this.trace.counts.get(kind) ?? 0;
  }

  /** Runs the test's program as a client once all nodes are up, and then ends the simulation. */
  async run(program: (client: RegisterClient, host: Host) => Promise<void>): Promise<void> {
    const { cluster } = this;
    const machine = this.simulation.host("client", async (host) => {
      while (!cluster.ready) await host.clock.sleep(SECOND / 100);
      await program(new RegisterClient(cluster.topology.connect(host, cluster.config)), host);
    });
    const result = await this.simulation.run({
      drain: new NodeDrain(),
      until: () => machine.mainFinished || machine.crashes.length > 0,
      deadline: 1000 * SECOND,
    });
    if (result.failure !== undefined) throw result.failure;
    for (const crash of result.crashes) throw crash.error;
    if (result.end !== "done") throw new Error("the client's program did not end");
  }
}
