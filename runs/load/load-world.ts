import { SECOND } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import { defaultConnectionOptions } from "../../sim/network/connection-options.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { LinkProfile } from "../../sim/network/profile.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { OperationRecorder } from "../clients/client.ts";
import type { Cluster } from "../cluster.ts";
import type { FaultReport } from "../faults/fault-report.ts";
import { linkProfile } from "../plans/hardware.ts";
import { PREPARATION_PROCESS, VERIFIER } from "../plans/machine-names.ts";
import { type Plan } from "../plans/plan.ts";
import type { UsedKeys } from "../clients/verification.ts";
import { runLoadClient } from "./load-client.ts";
import {
  attemptTime,
  fullLoad,
  heldUpTime,
  loadClientsOf,
  WINDOW_ROUND_TRIPS,
  type FullLoad,
  type Load,
} from "./load.ts";
import { RecoveryWatch } from "./recovery-watch.ts";
import { linkBetween, siteOfPlace } from "./sites.ts";

/** How many keys are read once more after a healing. Reading all would take longer than the load. */
const MAX_VERIFIED = 2_000;

/** Returns a TCP window with which one connection can fill a link, as an operator would set it with `tcp_rmem`. */
export function receiveWindowFor({ bandwidth, latency, jitter }: LinkProfile): number {
  const wait = WINDOW_ROUND_TRIPS * 2 * (latency + jitter);
  return Math.max(defaultConnectionOptions.receiveWindow, Math.ceil((bandwidth * wait) / SECOND));
}

/** The clients of a load in the simulated world. */
export class LoadWorld {
  readonly clients: readonly Machine[];
  private readonly load: FullLoad;
  private readonly betweenNodes: LinkProfile;
  private readonly cluster: Cluster;
  private readonly network: SimulatedNetwork;
  private readonly recorder: OperationRecorder;
  /** In the order in which the sites count them. */
  private nodes: readonly string[];
  private placed = false;

  /** @param ready whether the cluster is ready; clients wait for this */
  constructor(
    simulation: Simulation<SimulatedNetwork>,
    cluster: Cluster,
    { load, network }: Pick<Plan, "network"> & { readonly load: Load },
    recorder: OperationRecorder,
    ready: () => boolean,
  ) {
    this.load = fullLoad(load);
    this.betweenNodes = linkProfile(network);
    this.cluster = cluster;
    this.network = simulation.network;
    this.recorder = recorder;
    this.nodes = [...cluster.machines.keys()];
    const { topology, config } = cluster;
    const surroundings = {
      ...recorder,
      ready: () => ready() && this.place(),
      now: () => simulation.kernel.now,
      readersOf: (site: number) => this.nodes.filter((_, place) => load.sites?.[site]?.readsAt?.includes(place)),
      recorded: new Set<string>(),
      // The process numbers just below this one belong to the verifier.
      process: PREPARATION_PROCESS,
      recovery: load.recovery && new RecoveryWatch(load.recovery, heldUpTime(this.load)),
    };
    this.clients = loadClientsOf(load).map(({ name }) => {
      const machine = simulation.host(name, async (host) => {
        const connect = () => topology.connect(host, config, attemptTime(this.load));
        await runLoadClient(host, Array.from({ length: load.sessions ?? 1 }, connect), this.load, surroundings);
        // Kill the client, which could otherwise ask about its unanswered writes for minutes if the cluster stays down.
        if (load.recovery !== undefined) simulation.at(0, () => machine.kill());
      });
      return machine;
    });
  }

  /**
   * Chooses the keys to read after the healing: those whose acknowledged writes are closest to the beginning of a
   * fault, since these are most likely to be lost.
   */
  keysToVerify(faults: readonly FaultReport[]): UsedKeys {
    const injected = faults.flatMap(({ injection }) => (injection === undefined ? [] : [injection.from]));
    const distances = new Map<string, number>();
    for (const { by, readOnly, outcome, key, completed } of this.recorder.log.operations) {
      if (by !== "client" || readOnly || outcome !== "ok" || key === undefined) continue;
      const distance = injected.reduce((min, time) => Math.min(min, Math.abs(time - completed)), Infinity);
      distances.set(key, Math.min(distance, distances.get(key) ?? Infinity));
    }
    const nearest = [...distances].sort(([, a], [, b]) => (a === b ? 0 : a - b)).slice(0, MAX_VERIFIED);
    return new Map([["register", new Set(nearest.map(([key]) => key))]]);
  }

  /** Whether the primaries are where the load waits for them. */
  get isLed(): boolean {
    if (this.load.leader !== "awaited") return true;
    const primaries = this.primaries();
    return primaries.length > 0 && primaries.every((node) => this.siteOf(node) === this.siteOf(this.nodes[0] ?? ""));
  }

  /** Returns the index of a node's site; undefined for another machine, and if the load has no sites. */
  siteOf(node: string): number | undefined {
    const { sites } = this.load;
    const place = this.nodes.indexOf(node);
    return sites === undefined || place < 0 ? undefined : siteOfPlace(sites, place);
  }

  /** Sets the properties of the links that differ from the plan's network, before clients first use them. */
  private place(): true {
    if (this.placed) return true;
    this.placed = true;
    const { leader, storageNetwork } = this.load;
    // In a design with several primaries, the first stands for all.
    const [primary = this.nodes[0] ?? ""] = this.primaries();
    if (leader === "placed") this.nodes = [primary, ...this.nodes.filter((node) => node !== primary)];
    for (const node of this.nodes) this.putAt(this.siteOf(node), node);
    for (const { name, site } of loadClientsOf(this.load)) {
      if (site === undefined) this.putNear(primary, name);
      else this.putAt(site, name);
    }
    // The verifier reads one key after the other, which would take minutes from another region.
    if (this.load.sites?.some(({ to }) => to !== undefined) === true)
      for (const node of this.nodes) this.link(VERIFIER, node, linkProfile("rack"));
    const server = this.cluster.sharedDisk?.server.host;
    if (server !== undefined && storageNetwork !== undefined) {
      this.putAt(this.siteOf(primary), server);
      this.link(server, primary, linkProfile(storageNetwork));
    }
    return true;
  }

  /** Gives a machine the links from a site to all nodes. None is quicker than `least`. */
  private putAt(site: number | undefined, machine: string, least?: LinkProfile): void {
    const { sites } = this.load;
    if (sites === undefined || site === undefined) return;
    for (const [place, node] of this.nodes.entries()) {
      const link = linkBetween(sites, site, siteOfPlace(sites, place));
      if (link === undefined || node === machine) continue;
      const profile = linkProfile(link);
      this.link(machine, node, least !== undefined && least.latency >= profile.latency ? least : profile);
    }
  }

  /** Gives a client the load's network to the primary. */
  private putNear(primary: string, client: string): void {
    const { network } = this.load;
    const profile = linkProfile(network === "primary-rack" ? "rack" : network);
    this.putAt(this.siteOf(primary), client, profile);
    // If clients are farther from the primary than its peers are, use the clients' link profile for all nodes.
    const isNear =
      network === "primary-rack" || (typeof network === "object" && profile.latency <= this.betweenNodes.latency);
    for (const node of isNear ? [primary] : this.nodes) this.link(client, node, profile);
  }

  private link(one: string, other: string, profile: LinkProfile): void {
    this.network.override({ from: one, to: other }, profile);
    this.network.override({ from: other, to: one }, profile);
  }

  /** Returns the nodes that accept changes now. */
  private primaries(): string[] {
    const states = this.cluster.inspect();
    const roles = this.cluster.topology.roles.filter(({ role }) => role === "primary" || role === "leader");
    return roles.flatMap((role) => role.holders(states));
  }
}
