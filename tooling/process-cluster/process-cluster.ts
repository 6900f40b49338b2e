import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { formatEndpoint } from "../../host/network.ts";
import { createNetworkedNodeHost, type NetworkedNodeHost } from "../../host/nodejs/node-host.ts";
import { type PortChange, SystemPorts } from "../../host/nodejs/system-ports.ts";
import type { ClusterConfig, Topology } from "../../topologies/definition/topology.ts";
import { cleaningUp } from "./cleaning-up.ts";
import { NODE_ARGUMENT, onLoopback, type FromNode, type NodeStatus, type ToNode } from "./node-process.ts";

/** Milliseconds for what takes about one second on an idle machine. Only a cluster that is stuck needs them. */
const TIMEOUT = 600_000;

export interface ClusterPlan {
  /** Where the cluster creates its own folder. */
  readonly parent: string;
  readonly design: Topology;
  readonly config: ClusterConfig;
  /** The hosts that run in this process. */
  readonly clients: readonly string[];
}

interface RunningNode {
  readonly child: ChildProcess;
  /** The ports on which it listens, by endpoint. */
  readonly ports: Map<string, PortChange>;
  status: NodeStatus | undefined;
}

/**
 * Nodes on this machine, each in a process and a folder of its own. They talk over TCP on 127.0.0.1, on ports that the
 * system chooses. A node's process runs the same program as this one, with {@link NODE_ARGUMENT}.
 */
export class ProcessCluster {
  readonly nodes: readonly string[];
  private readonly plan: ClusterPlan;
  private readonly folder: string;
  private readonly running = new Map<string, RunningNode>();
  private readonly clients: NetworkedNodeHost[] = [];
  private readonly ports = new SystemPorts();
  private failure: Error | undefined;

  private constructor(plan: ClusterPlan) {
    this.plan = plan;
    this.folder = mkdtempSync(join(plan.parent, "faultline-cluster-"));
    this.nodes = plan.design.place(plan.config).nodes.map(({ name }) => name);
  }

  /** Starts a cluster, lets `use` work with it, and removes everything afterwards, also after an interrupt. */
  static with<T>(plan: ClusterPlan, use: (cluster: ProcessCluster) => Promise<T>): Promise<T> {
    const cluster = new ProcessCluster(plan);
    const work = async (): Promise<T> => {
      for (const name of cluster.nodes) cluster.start(name);
      await cluster.until("all nodes are ready", () => cluster.isReady);
      return use(cluster);
    };
    return cleaningUp(work, () => cluster.end());
  }

  get isReady(): boolean {
    return this.nodes.every((name) => this.running.get(name)?.status?.ready === true);
  }

  /** The node that says that it takes writes. */
  get leader(): string | undefined {
    return this.nodes.find((name) => {
      const status = this.running.get(name)?.status;
      return status?.ready === true && (status.role === "leader" || status.role === "primary");
    });
  }

  /** Creates a host for a client in this process. */
  client(name: string): NetworkedNodeHost {
    const host = createNetworkedNodeHost({ name, mounts: {} }, onLoopback(this.hosts, this.ports));
    this.clients.push(host);
    return host;
  }

  /** Waits for a condition. @throws Error if it takes far too long, or a node ends by itself */
  async until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    for (const deadline = performance.now() + TIMEOUT; ; await sleep(10)) {
      if (this.failure !== undefined) throw this.failure;
      if (await isSo()) return;
      if (performance.now() > deadline) throw new Error(`waited ${TIMEOUT / 1_000} s in vain until ${what}`);
    }
  }

  /** Starts a node, which finds the files of its last incarnation. */
  start(name: string): void {
    const child = fork(process.argv[1] as string, [NODE_ARGUMENT]);
    const node: RunningNode = { child, ports: new Map(), status: undefined };
    for (const other of this.running.values())
      for (const change of other.ports.values()) send(child, { kind: "port", change });
    this.running.set(name, node);
    const { design, config } = this.plan;
    send(child, { kind: "start", order: { design: design.id, name, config, hosts: this.hosts, folder: this.folder } });
    const isCurrent = (): boolean => this.running.get(name) === node;
    child.on("message", (message: FromNode) => {
      if (!isCurrent()) return;
      if (message.kind === "status") node.status = message.status;
      else {
        node.ports.set(formatEndpoint(message.change.endpoint), message.change);
        this.announce(message.change, node);
      }
    });
    child.on("error", (error) => (this.failure ??= error));
    child.on("exit", (code, signal) => {
      if (isCurrent()) this.failure ??= new Error(`${name} ended by itself with ${signal ?? `code ${code}`}`);
    });
  }

  /** Sends SIGKILL to nodes, all at once. @returns how many have died of it */
  async kill(names: readonly string[]): Promise<number> {
    const deaths = names.map(async (name) => {
      const node = this.running.get(name);
      if (node === undefined) return false;
      this.running.delete(name);
      // The system may give these ports to any other program.
      for (const { endpoint } of node.ports.values()) this.announce({ endpoint, port: undefined }, node);
      if (!node.child.kill("SIGKILL")) return false;
      await once(node.child, "exit");
      return node.child.signalCode === "SIGKILL";
    });
    return (await Promise.all(deaths)).filter(Boolean).length;
  }

  private get hosts(): readonly string[] {
    return [...this.nodes, ...this.plan.clients];
  }

  private announce(change: PortChange, from: RunningNode): void {
    this.ports.learn(change);
    for (const other of this.running.values()) if (other !== from) send(other.child, { kind: "port", change });
  }

  private async end(): Promise<void> {
    await Promise.all(this.clients.map((host) => host.end()));
    await this.kill(this.nodes);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function send(to: ChildProcess, message: ToNode): void {
  // A node that has died meanwhile is noticed by its exit.
  to.send(message, () => undefined);
}
