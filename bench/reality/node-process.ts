import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { FileSystem } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import { createNetworkedNodeHost } from "../../host/nodejs/node-host.ts";
import type { NodeAddresses } from "../../host/nodejs/node-network.ts";
import { SystemPorts, type PortChange } from "../../host/nodejs/system-ports.ts";
import type { Duration } from "../../host/time.ts";
import type { ClusterConfig, NodeState } from "../../topologies/topology.ts";
import { DESIGNS } from "./designs.ts";
import { machineTime, processorTime, type Span } from "./machine-time.ts";
import { PauseWatch } from "./pauses.ts";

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

/** What the benchmark tells a node. */
export type ToNode =
  { readonly kind: "start"; readonly order: NodeOrder } | { readonly kind: "port"; readonly change: PortChange };

/** What a node tells the benchmark. */
export type FromNode =
  | { readonly kind: "port"; readonly change: PortChange }
  /** The node serves its clients. */
  | { readonly kind: "ready" };

/** Returns each request as it is, to measure round trips. */
export const ECHO_PORT = 7_998;
/** Answers with a {@link NodeUsage} in JSON. */
export const USAGE_PORT = 7_999;

/** What a node has used since it was last asked. */
export interface NodeUsage {
  readonly role: NodeState["role"];
  /** When each sync of a file began and ended. */
  readonly syncs: readonly Span[];
  /** When the process stood still. */
  readonly pauses: readonly Span[];
  readonly processorTime: Duration;
}

/** Milliseconds between two looks at a node that starts. */
const READY_POLL = 10;

/** Returns the addresses of hosts that all run on this machine. */
export function onLoopback(hosts: readonly string[], ports: SystemPorts): NodeAddresses {
  return Object.fromEntries(hosts.map((name) => [name, { address: "127.0.0.1", ports }]));
}

/** Runs a node in this process until it is killed, or the benchmark is gone. */
export function runNodeProcess(): void {
  const send = (message: FromNode): void => void process.send?.(message);
  const ports = new SystemPorts((change) => send({ kind: "port", change }));
  process.on("message", (message: ToNode) => {
    if (message.kind === "port") ports.learn(message.change);
    else start(message.order, ports, () => send({ kind: "ready" }));
  });
}

function start({ design, name, hosts, config, folder }: NodeOrder, ports: SystemPorts, ready: () => void): void {
  // The benchmark was killed and cannot clean up any more.
  process.on("disconnect", () => {
    rmSync(folder, { recursive: true, force: true });
    process.exit(1);
  });
  const local = join(folder, name);
  mkdirSync(local);
  const host = createNetworkedNodeHost({ name, mounts: { local } }, onLoopback(hosts, ports));
  const node = DESIGNS.find(({ id }) => id === design)?.startNode(host, config);
  if (node === undefined) throw new Error(`no design '${design}'`);
  reportUsage(host, () => node.inspect().role);
  host.spawn("node", () => node.run());
  const poll = setInterval(() => {
    if (!node.inspect().ready) return;
    clearInterval(poll);
    ready();
  }, READY_POLL);
}

function reportUsage(host: Host, role: () => NodeState["role"]): void {
  let syncs: Span[] = [];
  let before = processorTime();
  const pauses = new PauseWatch();
  watchSyncs(host.fs("local"), (sync) => syncs.push(sync));
  host.net.serve(ECHO_PORT, async (request) => request);
  host.net.serve(USAGE_PORT, async () => {
    const now = processorTime();
    const usage: NodeUsage = { role: role(), syncs, pauses: pauses.take(), processorTime: now - before };
    syncs = [];
    before = now;
    return Buffer.from(JSON.stringify(usage));
  });
}

/** Passes on when each sync of a file began and ended. */
function watchSyncs(fs: FileSystem, synced: (sync: Span) => void): void {
  const open = fs.open.bind(fs);
  fs.open = async (path, flags) => {
    const file = await open(path, flags);
    const datasync = file.datasync.bind(file);
    file.datasync = async () => {
      const begin = machineTime();
      await datasync();
      synced([begin, machineTime()]);
    };
    return file;
  };
}
