import { Client } from "./client.ts";
import { type Cluster, NODES } from "./cluster.ts";
import type { Network } from "./network.ts";

/** The successor overwrites "shared". The others are written in one phase each, so that no later write hides a loss. */
const KEYS = ["shared", "three-nodes", "two-nodes", "one-node"];

/**
 * Follows the default schedule of the simulated scenarios: one replica drops out, then the other, then the primary, and the replicas
 * return without it. Each step waits for the one before, and none for a time.
 *
 * @returns the history
 */
export async function losePrimary(cluster: Cluster, network: Network, fault: "partition" | "crash"): Promise<string> {
  const client = new Client(cluster);
  const { primary } = cluster;
  const replicas = NODES.filter((node) => node !== primary) as [number, number];
  let away: readonly number[] = [];

  /** Lets the fault hit these nodes, and then ends it for the others. */
  async function inject(...nodes: number[]): Promise<void> {
    if (fault === "partition") return network.isolate(...nodes);
    for (const node of nodes) {
      network.ports.delete(node);
      await cluster.program(node).stop();
    }
    await cluster.start(away.filter((node) => !nodes.includes(node)));
    away = nodes;
  }

  async function writeAndRead(node: number, keys: readonly string[], options = { alone: false }): Promise<void> {
    for (const key of keys) {
      await client.write(node, key, options);
      await client.read(node, key, options);
    }
  }

  await writeAndRead(primary, ["shared", "three-nodes"]);
  for (const node of replicas) {
    await cluster.program(node).until(async () => {
      if ((await cluster.read(node, "three-nodes", false)) === null) throw new Error("it lags");
    });
  }
  await inject(replicas[0]);
  await writeAndRead(primary, ["shared", "two-nodes"]);
  await inject(...replicas);
  await writeAndRead(primary, ["one-node"], { alone: true });
  await inject(primary);
  const successor = await cluster.failOver(replicas);
  await writeAndRead(successor, ["shared"]);

  // Clients that know of no successor ask the former primary, which has restarted or is still cut off from the nodes.
  if (fault === "crash") await cluster.start([primary]);
  await Promise.all(KEYS.map((key) => client.read(primary, key, { alone: fault === "partition" })));
  for (const key of KEYS) await client.read(successor, key, { final: true });
  return client.history;
}
