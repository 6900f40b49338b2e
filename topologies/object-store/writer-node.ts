import type { Duration, MonotonicTime } from "../../host/time.ts";
import type { CommonFields } from "../definition/fields.ts";
import type { ClientReply } from "../serving/protocol.ts";
import { nodeNames } from "../replication/local-disks.ts";
import type { LogEntry, Position } from "../replication/position.ts";
import type { ReplicatedStore } from "../replication/replicated-store.ts";
import { notPrimary } from "../clients/routed-client.ts";
import { trace } from "./events.ts";
import { ObjectStoreNode } from "./node.ts";
import { Primary } from "./primary.ts";

/** The mode has a primary and one standby, however many nodes a plan asks for. */
export const WRITER_NODES: readonly string[] = nodeNames({ replicas: 1, engine: {} });

/** How often in a lease's term an idle primary puts an object, and a standby asks for the next one. */
const [HEARTBEATS, POLLS] = [3, 8];
/** The share of the term for which a primary relies on its lease. It allows for clocks that are 10 % slow or fast. */
const TRUSTED_SHARE = 0.8;

/**
 * A node that acknowledges a change once the object store has it. Its own disk is only a cache. The nodes never talk to
 * each other: a standby follows the log, and seals it once it has stood still for a lease's term.
 *
 * The seal alone keeps a former primary from acknowledging changes. The lease only lets a primary answer reads without
 * asking the store: after it has begun to put an object, no standby takes over for a whole term.
 */
export class WriterNode extends ObjectStoreNode {
  /** When this node began to put its last object. */
  private renewed: MonotonicTime = 0;
  /** Whether the database has reached the end of the log since the node started. */
  private hasCaughtUp = false;

  protected get replicaStore(): ReplicatedStore | undefined {
    const { store } = this.follower;
    // A database is empty for a moment if an error of the disk has ended a download.
    return this.hasCaughtUp && store?.applied.lsn !== 0 ? store : undefined;
  }

  protected refuseAsPrimary(): ClientReply | undefined {
    const { host, settings } = this.context;
    const hasLease = host.clock.monotonic() - this.renewed < TRUSTED_SHARE * settings.leaseTerm;
    return this.primary !== undefined && hasLease ? undefined : notPrimary();
  }

  protected fieldsOf({ start, store }: Primary): CommonFields {
    return { start: start.lsn - 1, follows: start.epoch - 1, acknowledged: store.applied.lsn };
  }

  protected async work(): Promise<void> {
    await this.follower.restoreIfBehind();
    // When both nodes start together, the first gets a head start, because clients ask it first.
    const { host, settings } = this.context;
    await this.standBy((WRITER_NODES.indexOf(host.name) * settings.leaseTerm) / 2);
    for (;;) {
      await this.lead();
      await this.standBy(0);
    }
  }

  /** Follows the log until this node has sealed it. @param delay prolongs the wait for the first new object */
  private async standBy(delay: Duration): Promise<void> {
    const { follower } = this;
    const { host, settings } = this.context;
    const { clock } = host;
    // Nobody can hold a lease on an empty log.
    const wait = (await follower.open()).applied.lsn === 0 ? 0 : settings.leaseTerm;
    for (let takeover = clock.monotonic() + wait + delay; ;) {
      if (!(await follower.applyNext())) {
        this.hasCaughtUp = true;
        const left = Math.ceil(takeover - clock.monotonic());
        if (left > 0) {
          await clock.sleep(Math.min(left, Math.ceil(settings.leaseTerm / POLLS)));
          continue;
        }
        this.renewed = clock.monotonic();
        if (await follower.seal()) return;
      }
      takeover = clock.monotonic() + settings.leaseTerm;
    }
  }

  /** Serves as the primary until the node is fenced. */
  private async lead(): Promise<void> {
    const { host, settings } = this.context;
    const primary = new Primary(host, await this.follower.open());
    const { epoch, lsn } = primary.start;
    this.primary = primary;
    this.checkpoints.recount();
    trace(host, { kind: "epoch-began", epoch, after: lsn - 1, follows: epoch - 1 });
    await primary.run(
      (after, entries) => this.commit(after, entries),
      () => this.checkpointIfDue(primary.store),
      Math.ceil(settings.leaseTerm / HEARTBEATS),
    );
  }

  private async commit(after: Position, entries: readonly LogEntry[]): Promise<boolean> {
    const { host, bucket } = this.context;
    const [{ epoch }, first] = [after, after.lsn + 1];
    const began = host.clock.monotonic();
    if ((await bucket.appendLog(after, entries))?.writer !== bucket.writer) {
      this.primary = undefined;
      trace(host, { kind: "writer-fenced", epoch, lsn: first });
      return false;
    }
    this.renewed = began;
    this.checkpoints.count(entries);
    trace(host, { kind: "log-uploaded", epoch, first, lsn: after.lsn + entries.length });
    return true;
  }

  private checkpointIfDue(store: ReplicatedStore): void {
    const { checkpoints } = this;
    if (!checkpoints.isDue) return;
    this.context.host.spawn("make a checkpoint", async () => {
      // Another such task may have started since.
      const position = checkpoints.isDue ? await checkpoints.make(store) : undefined;
      if (position !== undefined) checkpoints.publish(position);
    });
  }
}
