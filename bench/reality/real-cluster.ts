import { fork, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createNetworkedNodeHost, type NetworkedNodeHost } from "../../host/nodejs/node-host.ts";
import { SystemPorts } from "../../host/nodejs/system-ports.ts";
import { LOAD_CLIENTS } from "../../runs/load/load.ts";
import type { ClusterConfig, Topology } from "../../topologies/topology.ts";
import { onLoopback, type FromNode, type NodeOrder, type ToNode } from "./node-process.ts";

/** The argument that makes the benchmark's own file run a node. */
export const NODE_ARGUMENT = "--run-node";

/** The host that measures round trips. */
export const OBSERVER = "observer";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Nodes on this machine, each in a process and a folder of its own. They talk over TCP on 127.0.0.1. */
export class RealCluster {
  private readonly folder: string;
  readonly nodes: readonly string[];
  private readonly hosts: readonly string[];
  private readonly processes: ChildProcess[] = [];
  private readonly clients: NetworkedNodeHost[] = [];
  private readonly ports = new SystemPorts();

  private constructor(folder: string, nodes: readonly string[]) {
    this.folder = mkdtempSync(join(folder, "faultline-reality-"));
    this.nodes = nodes;
    this.hosts = [...nodes, ...LOAD_CLIENTS, OBSERVER];
  }

  /** Starts a cluster, lets `use` work with it, and removes everything afterwards, also if the benchmark is interrupted. */
  static async with<T>(
    folder: string,
    design: Topology,
    config: ClusterConfig,
    use: (cluster: RealCluster) => Promise<T>,
  ): Promise<T> {
    const nodes = design.place(config).nodes.map(({ name }) => name);
    const cluster = new RealCluster(folder, nodes);
    const interrupted = (): void => void cluster.end().then(() => process.exit(1));
    for (const signal of SIGNALS) process.on(signal, interrupted);
    try {
      await Promise.all(nodes.map((name) => cluster.start({ design: design.id, name, config })));
      return await use(cluster);
    } finally {
      await cluster.end();
      for (const signal of SIGNALS) process.off(signal, interrupted);
    }
  }

  /** Creates a host for a client in this process. */
  client(name: string): NetworkedNodeHost {
    const host = createNetworkedNodeHost({ name, mounts: {} }, onLoopback(this.hosts, this.ports));
    this.clients.push(host);
    return host;
  }

  /** Resolves when the node serves. */
  private start(order: Pick<NodeOrder, "design" | "name" | "config">): Promise<void> {
    const child = fork(process.argv[1] as string, [NODE_ARGUMENT]);
    this.processes.push(child);
    const send = (to: ChildProcess, message: ToNode): void => void (to.connected && to.send(message));
    send(child, { kind: "start", order: { ...order, hosts: this.hosts, folder: this.folder } });
    return new Promise((resolve, reject) => {
      child.on("message", (message: FromNode) => {
        if (message.kind === "ready") resolve();
        else {
          this.ports.learn(message.change);
          for (const other of this.processes) if (other !== child) send(other, message);
        }
      });
      child.on("error", reject);
      child.on("exit", (code) => reject(new Error(`${order.name} ended with code ${code}`)));
    });
  }

  /** Kills the nodes: nobody needs their data any more. */
  private async end(): Promise<void> {
    await Promise.all(this.clients.map((host) => host.end()));
    await Promise.all(
      this.processes.map((child) => {
        if (child.exitCode !== null || child.signalCode !== null) return undefined;
        const exited = new Promise((resolve) => child.once("exit", resolve));
        child.kill("SIGKILL");
        return exited;
      }),
    );
    rmSync(this.folder, { recursive: true, force: true });
  }
}
