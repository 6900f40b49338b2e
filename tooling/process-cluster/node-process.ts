import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../../host/host.ts";
import { createNetworkedNodeHost } from "../../host/nodejs/node-host.ts";
import type { NodeAddresses } from "../../host/nodejs/node-network.ts";
import { SystemPorts, type PortChange } from "../../host/nodejs/system-ports.ts";
import type { ClusterConfig, NodeState, Topology, TopologyNode } from "../../topologies/definition/topology.ts";

/** The argument that makes a program run a node: see {@link runNodeProcess}. */
export const NODE_ARGUMENT = "--run-node";

/** Everything that the process of a node has to know. */
export interface NodeOrder {
  readonly design: string;
  readonly name: string;
  /** All hosts, including clients. */
  readonly hosts: readonly string[];
  readonly config: ClusterConfig;
  /** The folder of the whole cluster. The node has one of its own in it. */
  readonly folder: string;
}

export type NodeStatus = Pick<NodeState, "ready" | "role">;

/** What the parent tells a node. */
export type ToNode =
  | { readonly kind: "start"; readonly order: NodeOrder }
  | { readonly kind: "port"; readonly change: PortChange };

/** What a node tells its parent. */
export type FromNode =
  | { readonly kind: "port"; readonly change: PortChange }
  | { readonly kind: "status"; readonly status: NodeStatus };

/** Milliseconds between two looks at a node. */
const STATUS_INTERVAL = 50;

/** Returns the addresses of hosts that all run on this machine. */
export function onLoopback(hosts: readonly string[], ports: SystemPorts): NodeAddresses {
  return Object.fromEntries(hosts.map((name) => [name, { address: "127.0.0.1", ports }]));
}

/**
 * Runs a node in this process until it is killed, or its parent is gone.
 *
 * @param prepare called before the node runs
 */
export function runNodeProcess(designs: readonly Topology[], prepare?: (host: Host, node: TopologyNode) => void): void {
  const send = (message: FromNode): void => void process.send?.(message);
  const ports = new SystemPorts((change) => send({ kind: "port", change }));
  const start = ({ design, name, hosts, config, folder }: NodeOrder): void => {
    // The parent was killed and cannot clean up any more.
    process.on("disconnect", () => {
      rmSync(folder, { recursive: true, force: true });
      process.exit(1);
    });
    const local = join(folder, name);
    mkdirSync(local, { recursive: true });
    const host = createNetworkedNodeHost({ name, mounts: { local } }, onLoopback(hosts, ports));
    const node = designs.find(({ id }) => id === design)?.startNode(host, config);
    if (node === undefined) throw new Error(`no design '${design}'`);
    prepare?.(host, node);
    host.spawn("node", () => node.run());
    let told: NodeStatus | undefined;
    setInterval(() => {
      const { ready, role } = node.inspect();
      if (ready !== told?.ready || role !== told.role) send({ kind: "status", status: (told = { ready, role }) });
    }, STATUS_INTERVAL);
  };
  process.on("message", (message: ToNode) => {
    if (message.kind === "port") ports.learn(message.change);
    else start(message.order);
  });
}
