import { MILLISECOND, type Duration } from "../../host/time.ts";
import { StreamCaller, type NodeStatus } from "./control-protocol.ts";
import { WAL_STREAM_MARKS } from "./marks.ts";
import type { Metadata } from "./metadata.ts";
import { peersOf, type NodeContext } from "./node-context.ts";

/** How often an empty node asks whether the others are empty too. */
const RETRY: Duration = 50 * MILLISECOND;

/** What a node asks the other nodes before it takes on a role. */
export class Founding {
  protected readonly context: NodeContext;
  private readonly caller: StreamCaller;
  private heard_ = 0;

  constructor(context: NodeContext) {
    this.context = context;
    this.caller = new StreamCaller(context.host, context.config);
  }

  /** The highest epoch that another node of this cluster has reported to {@link laterEpoch}. */
  get heard(): number {
    return this.heard_;
  }

  /**
   * Decides whether this node founds the cluster. An empty disk is not enough, since it may be a replacement. Only the
   * first node founds a cluster, and only if every other node confirms that it is empty too.
   */
  async mayFound(): Promise<boolean> {
    const { context } = this;
    const { host, nodes } = context;
    const peers = peersOf(context);
    if (nodes[0] !== host.name) return false;
    while (!host.stop.requested) {
      const others = await this.caller.statuses(peers);
      if (others.some(({ cluster }) => cluster !== 0)) return false;
      if (this.areAll(others.length, peers.length)) {
        host.recorder?.decided("cluster", "founded", { emptyPeers: others.length, peers: peers.length });
        return true;
      }
      await host.clock.sleep(RETRY);
    }
    return false;
  }

  /**
   * Returns the latest epoch that another node leads, follows or has promised, if it is later than this node's.
   *
   * @param when a primary asks when it starts, and later whenever it misses a replica
   */
  async laterEpoch({ cluster, history }: Metadata, when: "start" | "later"): Promise<number | undefined> {
    const peers = peersOf(this.context);
    const others = await this.caller.statuses(peers);
    if (when === "start" && others.length === 0 && peers.length > 0) {
      this.context.host.trace(WAL_STREAM_MARKS.restartedCutOff.event);
    }
    const latest = others
      .filter((other: NodeStatus) => other.cluster === cluster)
      .reduce((max, { epoch, promised }) => Math.max(max, epoch, promised), 0);
    this.heard_ = Math.max(this.heard_, latest);
    // A full disk may have kept the node from storing an earlier answer, and the others may be silent now.
    return this.heard_ > history.last ? this.heard_ : undefined;
  }

  /** Reports whether enough nodes have answered. All must: a silent one may have the data. */
  private areAll(answers: number, peers: number): boolean {
    return answers === peers;
  }
}
