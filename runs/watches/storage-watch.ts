import type { DiskCounters } from "../../sim/fs/disk-counters.ts";
import { filesByPath } from "../../sim/fs/path-of.ts";
import { readFileStart } from "../../sim/fs/read-file-start.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { DisksOfRun } from "../../topologies/definition/compiled-program.ts";
import { toleratesCrashes } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Cluster } from "../cluster.ts";
import type { StorageCount } from "../results/tested.ts";
import { storesData } from "../../topologies/blocks/services.ts";

/**
 * Notices whether data had a way to survive a crash. All simulated nodes share one JavaScript heap, so a variable of a
 * design's module survives every power loss, and a design that keeps its data there would seem durable.
 */
export class StorageWatch implements DisksOfRun {
  /** Only a real program is watched for this. */
  hasSynced = false;
  private readonly cluster: Cluster;
  private readonly disks: readonly { readonly counters: DiskCounters }[];
  private readonly watchesSyncs: boolean;
  private syncs = 0;
  private calls = 0;
  private hasWritten = false;
  private readonly watchedNodes: readonly string[];
  /** The watched nodes that have stored nothing yet, with the number of writes that their disks have had. */
  private readonly emptyNodes: Map<string, number>;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.disks = [...cluster.disks.values()];
    this.watchesSyncs = realProgramOf(cluster.topology) !== undefined;
    this.watchedNodes = listWatchedNodes(cluster);
    this.emptyNodes = new Map(this.watchedNodes.map((node) => [node, 0]));
  }

  /** Call after each step with the host that ran. Writes before a node is ready hold no client data, so are ignored. */
  stepped(host: string | undefined): void {
    if (this.emptyNodes.size > 0) this.noteWritesOfNodes(host);
    if (this.watchesSyncs && !this.hasSynced) this.noteSyncs(host);
    if (this.hasWritten) return;
    let calls = this.cluster.serviceWrites;
    for (const { counters } of this.disks) calls += counters.writes + counters.syncs;
    if (calls === this.calls) return;
    this.calls = calls;
    this.hasWritten = this.mayBeServing(host);
  }

  *readFiles(): Iterable<Uint8Array> {
    for (const { volume } of this.cluster.disks.values())
      for (const file of filesByPath(volume).values()) yield readFileStart(volume, file);
  }

  /** Returns which nodes have stored something. An application need not. */
  countByNode(): StorageCount[] {
    const states = this.cluster.inspect();
    const stores = this.watchedNodes.filter((name) => states.get(name)?.role !== "application");
    return stores.map((name) => ({ name, count: Number(!this.emptyNodes.has(name)) }));
  }

  /**
   * Whether the data could have survived a crash: a node wrote to a disk or a service, or the fault model never crashes
   * all nodes at once and the nodes exchanged messages.
   */
  hasStored(network: SimulatedNetwork): boolean {
    if (this.hasWritten) return true;
    const { topology, machines } = this.cluster;
    if ((["kill", "power-loss"] as const).some((kind) => topology.faultModel.within.get(kind) === "any")) return false;
    // Without a crash in the fault model, memory is as good as a disk.
    if (!toleratesCrashes(topology.faultModel)) return true;
    const nodes = [...machines.keys()];
    return nodes.some((from) => nodes.some((to) => from !== to && network.counters({ from, to }).sent > 0));
  }

  private mayBeServing(host: string | undefined): boolean {
    return host === undefined || this.cluster.sample().get(host)?.ready !== false;
  }

  private noteSyncs(host: string | undefined): void {
    let syncs = 0;
    for (const { counters } of this.disks) syncs += counters.syncs;
    this.hasSynced = syncs > this.syncs && this.mayBeServing(host);
    this.syncs = syncs;
  }

  /** A step of one host cannot write to the disk of another. */
  private noteWritesOfNodes(host: string | undefined): void {
    if (host !== undefined) this.noteWrites(host);
    else for (const node of this.emptyNodes.keys()) this.noteWrites(node);
  }

  private noteWrites(node: string): void {
    const before = this.emptyNodes.get(node);
    const writes = this.cluster.localDisks.get(node)?.counters.writes ?? 0;
    if (before === undefined || writes === before) return;
    if (this.cluster.sample().get(node)?.ready === true) this.emptyNodes.delete(node);
    else this.emptyNodes.set(node, writes);
  }
}

/**
 * Returns the nodes that a user may take for replicas with their own copies. A node beside a shared disk or a service that
 * stores data needs no copy. Only users' designs define `failover`.
 */
function listWatchedNodes({ topology, disks, localDisks }: Cluster): string[] {
  const hasCommonStorage = disks.size > localDisks.size || topology.services?.some(storesData) === true;
  return topology.failover === undefined || hasCommonStorage || localDisks.size < 2 ? [] : [...localDisks.keys()];
}
