import type { Host } from "../../../host/host.ts";
import { SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";

/** How often a client that cannot reach the leader checks whether it can again. */
const POLL_INTERVAL: Duration = SECOND;

/** What a client knows about the leader of a group of nodes, and whether it can reach it. */
export class KnownLeader {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly find: () => Promise<string | undefined>;
  private place = 0;
  private unreachable = false;
  private polledAt: MonotonicTime = -Infinity;

  /**
   * @param nodes the hosts of the group's nodes, the likeliest leader first
   * @param find returns the leader that answers this host, if there is one
   */
  constructor(host: Host, nodes: readonly string[], find: () => Promise<string | undefined>) {
    this.host = host;
    this.nodes = nodes;
    this.find = find;
  }

  /** The place among the nodes of the one to ask: the supposed leader, or one that passes requests on to it. */
  get index(): number {
    return this.place;
  }

  /** Whether the leader was unreachable, so that other nodes must forward requests to it. */
  get relays(): boolean {
    return this.unreachable;
  }

  /** Chooses the node to ask next after a failed attempt. */
  reconsider({ code, primary }: { readonly code: string; readonly primary?: string | undefined }): void {
    const hinted = primary === undefined ? -1 : this.nodes.indexOf(primary);
    // An unreachable node may still be the leader, and other nodes may reach it.
    if (code === "timeout" || code === "unreachable" || code === "connection-lost") this.unreachable = true;
    if (hinted >= 0 && !this.unreachable) this.place = hinted;
    else this.place = (this.place + 1) % this.nodes.length;
  }

  /** Returns to direct requests once the leader answers this host. Call this before each request, which does not wait for that. */
  poll(): void {
    const now = this.host.clock.monotonic();
    if (!this.unreachable || now - this.polledAt < POLL_INTERVAL) return;
    this.polledAt = now;
    this.host.spawn("look for the leader", async () => {
      const found = await this.find();
      if (found === undefined) return;
      this.place = this.nodes.indexOf(found);
      this.unreachable = false;
    });
  }
}
