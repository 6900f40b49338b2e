import type { Host } from "../../../host/host.ts";
import { nodeNames } from "../../replication/local-disks.ts";
import type { ClusterConfig } from "../../definition/topology.ts";
import type { NodeStatus } from "../control-protocol.ts";
import { Failover, refusal, type FailoverRequest } from "../failover.ts";

/**
 * A failover by the operator on call, after which the promoted node runs without its standby. The other node cannot
 * acknowledge changes meanwhile, because it would need the promoted node's acknowledgements.
 *
 * Two nodes cannot tell a lost partner from a broken link, so the operator has the third vote, like the monitor of
 * pg_auto_failover: they remember which node may have changes that the other lacks, and never go on without that node.
 * There must be only one such operator.
 */
export class LoneFailover extends Failover {
  /** The nodes that may have acknowledged changes alone. Before the first poll, that must be assumed of both nodes. */
  protected required: readonly string[];
  /** The round in which a node was last told to run alone. */
  private since = 0;

  constructor(host: Host, config: ClusterConfig) {
    super(host, config, "semi");
    this.required = nodeNames(config);
  }

  override async poll(): Promise<NodeStatus[]> {
    const seen = await super.poll();
    // A primary of an earlier epoch may not have noticed yet that its standby has left.
    const isInSync = seen.some(({ standby, epoch }) => standby === "synchronous" && epoch >= this.since);
    // What was only on a lost disk is gone, and waiting does not bring it back.
    const empty = seen.filter(({ cluster }) => cluster === 0).map(({ node }) => node);
    this.required = isInSync ? [] : this.required.filter((node) => !empty.includes(node));
    return seen;
  }

  override isHealthy(seen: readonly NodeStatus[]): boolean {
    return seen.some(({ standby, whole, epoch }) => standby !== undefined && whole && epoch >= this.since);
  }

  protected override check(seen: readonly NodeStatus[], request: FailoverRequest): void {
    super.check(seen, request);
    this.demandRequired(seen);
  }

  protected override choose(candidates: readonly NodeStatus[]): NodeStatus {
    this.demandRequired(candidates);
    return super.choose(candidates);
  }

  protected override promote(node: string, promised: number, by: string): Promise<void> {
    // Record the node before sending the request, because the promotion may succeed although its answer is lost.
    this.required = [node];
    this.since = promised;
    return super.promote(node, promised, by, { alone: true });
  }

  /** @throws OperationError unless all required nodes are among these, and can use their data */
  private demandRequired(statuses: readonly NodeStatus[]): void {
    const missing = this.required.find((name) => !statuses.some(({ node, whole }) => node === name && whole));
    if (missing === undefined) return;
    throw refusal("too-few-nodes", `${missing} may have changes that the other node lacks; bring it back first`);
  }
}
