import { SECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { SimulatedNetwork } from "../../sim/network/network.ts";
import type { Cluster } from "../cluster.ts";

/** For how long a cluster must be idle. */
const WINDOW: Duration = SECOND;
/** Allows more packets than the idle rate, because clocks drift and a window may begin and end with a heartbeat. */
const MARGIN = 1.5;

/** What has been counted up to a moment. */
interface Counted {
  /** True time. */
  readonly time: number;
  /** The packets on each link. */
  readonly packets: readonly number[];
  /** The writes and syncs on each disk. */
  readonly writes: readonly number[];
}

/**
 * Waits for a second in which a cluster does nothing but send heartbeats. Work that is repeated for ever, such as a
 * copy that never counts as done, returns no wrong value and leaves nothing behind, so it shows only here.
 */
export class IdleWatch {
  private readonly network: SimulatedNetwork;
  private readonly rate: number;
  private readonly links: readonly { readonly from: string; readonly to: string }[];
  private readonly disks: readonly (readonly [host: string, disk: VirtualDisk])[];
  private begun: Counted | undefined;
  private work: readonly TraceEvent[] = [];

  /** @param rate the packets per second that an idle node may send to another */
  constructor(network: SimulatedNetwork, { machines, localDisks }: Cluster, rate: number) {
    this.network = network;
    this.rate = rate;
    const nodes = [...machines.keys()];
    this.links = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : [{ from, to }])));
    this.disks = [...localDisks];
  }

  /**
   * Returns what the cluster did in the last complete window beyond heartbeats; undefined before the first one is over.
   *
   * @param now true time
   */
  sample(now: number): readonly TraceEvent[] | undefined {
    const { begun } = this;
    if (begun !== undefined && now - begun.time < WINDOW) return this.work.length === 0 ? undefined : this.work;
    const counted = {
      time: now,
      packets: this.links.map((link) => this.network.counters(link).sent),
      writes: this.disks.map(([, { counters }]) => counters.writes + counters.syncs),
    };
    this.begun = counted;
    if (begun === undefined) return undefined;
    this.work = this.between(begun, counted);
    return this.work;
  }

  private between(before: Counted, after: Counted): TraceEvent[] {
    const max = Math.ceil((MARGIN * this.rate * (after.time - before.time)) / SECOND);
    const talk = this.links.flatMap(({ from, to }, at) => {
      const count = (after.packets[at] ?? 0) - (before.packets[at] ?? 0);
      return count > max ? [{ kind: "leftover-traffic", host: from, to, count, most: max }] : [];
    });
    const writes = this.disks.flatMap(([host], at) => {
      const count = (after.writes[at] ?? 0) - (before.writes[at] ?? 0);
      return count > 0 ? [{ kind: "leftover-writes", host, count }] : [];
    });
    return [...talk, ...writes];
  }
}
