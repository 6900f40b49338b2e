/**
 * Two copies and a witness. With one replica, `semi` would stop when either copy is lost. Like Patroni's
 * `synchronous_mode`, the other copy goes on alone, but only after the lease has recorded it as the sole complete one.
 * The other node cannot take over until that record is cleared, so no single failure loses an acknowledged change.
 */
import type { Host } from "../../../host/host.ts";
import type { Duration } from "../../../host/time.ts";
import type { ClusterConfig } from "../../definition/topology.ts";
import { Acknowledgements } from "../acknowledgements.ts";
import type { NodeStatus } from "../control-protocol.ts";
import { epochFor } from "../epoch-history.ts";
import { trace } from "../events.ts";
import { refusal, type FailoverRequest } from "../failover.ts";
import type { Primary } from "../primary.ts";
import { AutomaticFailover } from "./automatic-failover.ts";
import type { Lease } from "./lease.ts";
import type { ReplicaWatch } from "./replica-watch.ts";

/** Leaves it to {@link adjustToReplica} when the primary waits again: under load, a distant replica never has everything. */
export class PairAcknowledgements extends Acknowledgements {
  protected override hasCaughtUp(): boolean {
    return false;
  }
}

/**
 * Lets a primary run alone if its replica has not kept up for the time `patience`, and makes it wait again once the
 * replica does. Call right after each check of the watch.
 */
export async function adjustToReplica(watch: ReplicaWatch, lease: Lease, timeout: Duration): Promise<void> {
  const { primary } = watch;
  const { acknowledgements, context } = primary;
  const { host } = context;
  if (watch.listSteady(1).length > 0) {
    // The record stays until the next check shows that the replica also has the last changes that did not wait for it.
    if (acknowledgements.isAlone) acknowledgements.waitAgain();
    else if (lease.sole !== "" && (await recordSole(primary, lease, "")))
      trace(host, { kind: "supervisor-step", step: "waits-for-replica", subject: "" });
    return;
  }
  if (acknowledgements.isAlone) return;
  const isDue = lease.sole === host.name || host.clock.monotonic() - watch.keptUpAt >= timeout;
  // Write the record even if it seems to be there, because a request to clear it may still be on its way.
  if (!isDue || !(await recordSole(primary, lease, host.name))) return;
  trace(host, { kind: "supervisor-step", step: "runs-alone", subject: "" });
  acknowledgements.runAlone(primary.publication);
}

async function recordSole({ epoch }: Primary, lease: Lease, sole: string): Promise<boolean> {
  return (await lease.holder()) === "this-node" && lease.epoch === epoch && lease.take(epoch, sole);
}

/** A supervisor's failover in which the lease stands in for the promise of a missing node. */
export class PairFailover extends AutomaticFailover {
  private readonly lease: Lease;
  /** The nodes whose disks were empty when this failover began. Waiting would not bring their changes back. */
  private empty: readonly string[] = [];
  private isLone = false;

  constructor(host: Host, config: ClusterConfig, lease: Lease) {
    super(host, config, "semi");
    this.lease = lease;
  }

  protected override needed(): number {
    return 1;
  }

  protected override check(seen: readonly NodeStatus[], request: FailoverRequest): void {
    super.check(seen, request);
    this.begun = Math.max(this.begun, this.lease.epoch);
    this.empty = seen.filter(({ cluster }) => cluster === 0).map(({ node }) => node);
    this.demandSole(seen.filter(({ whole }) => whole));
  }

  protected override choose(candidates: readonly NodeStatus[]): NodeStatus {
    this.demandSole(candidates);
    this.isLone = candidates.length === 1;
    return super.choose(candidates);
  }

  protected override async promote(node: string, promised: number, by: string): Promise<void> {
    // Record the epoch first. If this node paused now, the other one could run alone in an earlier epoch, and the late
    // promotion would undo its changes.
    if (this.isLone && !(await this.lease.take(epochFor(this.nodes.indexOf(node), promised), node))) {
      throw refusal("overtaken", "the lease could not be renewed");
    }
    await super.promote(node, promised, by);
  }

  /** @throws OperationError if the only node with all changes is not among these */
  private demandSole(statuses: readonly NodeStatus[]): void {
    const { sole } = this.lease;
    if (sole === "" || this.empty.includes(sole) || statuses.some(({ node }) => node === sole)) return;
    throw refusal("too-few-nodes", `${sole} may have changes that the other node lacks; bring it back first`);
  }
}
