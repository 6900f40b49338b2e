import { Condition, Mutex } from "../../engine/index.ts";
import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { awaitRoom } from "../replication/await-room.ts";
import { isFullDisk } from "../replication/disk-error.ts";
import type { FreshReader } from "../operations/position.ts";
import type { ChangeExecutor } from "./change-executor.ts";
import { isDiskError } from "./disk-error.ts";
import type { EpochHistory } from "./epoch-history.ts";
import { trace } from "./events.ts";
import type { Founding } from "./founding.ts";
import { Freshness } from "./freshness.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { Metadata } from "./metadata.ts";
import type { NodeContext } from "./node-context.ts";
import type { NodeData } from "./node-data.ts";
import type { Primary } from "./primary.ts";
import type { ReadOwner } from "./reads.ts";
import type { ReplicaOwner } from "./receiver.ts";
import type { Replica } from "./replica.ts";

/** The time between two checks of a full disk. */
const RETRY: Duration = 50 * MILLISECOND;

/** What a node is doing. */
export type NodePhase = "starting" | "replica" | "primary" | "full" | "failed" | "stopping";

/**
 * The roles of a node, one after the other, and its copy of the data. All changes to these run one at a time.
 */
export class NodeRoles implements ReplicaOwner, ReadOwner, FreshReader {
  readonly context: NodeContext;
  readonly progressed = new Condition();
  readonly freshness = new Freshness(() => this.progressed.notify());
  readonly data: NodeData;
  private readonly founding: Founding;
  private readonly changes = new Mutex();
  private phase_: NodePhase = "starting";
  private primary_: Primary | undefined;
  private executor_: ChangeExecutor | undefined;
  private replica_: Replica | undefined;

  constructor(context: NodeContext, founding: Founding) {
    this.context = context;
    this.founding = founding;
    this.data = new context.parts.NodeData(context, this.progressed, this.freshness);
  }

  get phase(): NodePhase {
    return this.phase_;
  }

  /** Executes changes while the node is the primary. */
  get executor(): ChangeExecutor | undefined {
    return this.executor_;
  }

  get replica(): Replica | undefined {
    return this.replica_;
  }

  get copy(): LocalCopy | undefined {
    return this.data.copy;
  }

  get readable(): LocalCopy | undefined {
    const { copy } = this.data;
    if (copy?.consistent !== true) return undefined;
    if (this.phase_ === "primary") return this.leads ? copy : undefined;
    return this.phase_ === "replica" ? copy : undefined;
  }

  get leads(): boolean {
    return this.primary_?.serving === true;
  }

  get primaryHint(): string | undefined {
    return this.phase_ === "replica" ? this.replica_?.primary : undefined;
  }

  get history(): EpochHistory {
    return this.data.history;
  }

  /** The primary on this node; undefined in any other role. */
  get primary(): Primary | undefined {
    return this.primary_?.ended === false ? this.primary_ : undefined;
  }

  /** For invariants only. */
  inspect(): {
    /** See {@link Founding.heard}. */
    readonly heardEpoch: number;
  } {
    return { heardEpoch: this.founding.heard };
  }

  /** See {@link Freshness.asOf}. */
  get asOf(): MonotonicTime | undefined {
    return this.freshness.asOf;
  }

  get now(): MonotonicTime {
    return this.context.host.clock.monotonic();
  }

  get rewinding(): boolean {
    return this.phase_ === "replica" && this.replica_?.receiver?.rewinding === true;
  }

  ping(): void {
    this.replica_?.receiver?.ping();
  }

  follow(history: EpochHistory): Promise<boolean> {
    return this.alone(() => this.data.follow(history));
  }

  leaveBranch(epoch: number): Promise<boolean> {
    return this.alone(() => this.data.leaveBranch(epoch));
  }

  nextGeneration(): number {
    return this.data.nextGeneration();
  }

  install(generation: number, cluster: number, history: EpochHistory): Promise<boolean> {
    return this.alone(async () => this.phase_ === "replica" && this.data.install(generation, cluster, history));
  }

  distrust(): void {
    void this.alone(() => this.discardCopy());
  }

  /**
   * Handles a failure. After a full disk the node continues once there is room. Other disk errors stop it until an
   * operator steps in. Any other error is a bug and ends the process.
   */
  fail(error: unknown): void {
    if (this.phase_ === "failed" || this.phase_ === "full" || this.phase_ === "stopping") return;
    if (!isDiskError(error)) {
      this.context.host.fatal(error);
      return;
    }
    const full = isFullDisk(error);
    this.phase_ = full ? "full" : "failed";
    trace(this.context.host, { kind: full ? "disk-full" : "node-failed", reason: (error as Error).message });
    this.context.host.spawn("give up", async () => {
      await this.changes.run(() => this.end("disk-failed"));
      if (!full) return;
      await this.changes.run(() => this.data.close());
      await this.begin();
    });
  }

  /** Steps down because another node knows a later epoch. */
  stepDown(epoch: number): void {
    void this.alone(async () => {
      const { primary } = this;
      if (primary === undefined || primary.epoch >= epoch) return;
      trace(this.context.host, { kind: "stepped-down", epoch: primary.epoch, later: epoch });
      await this.end("stepped-down");
      await this.data.promise(epoch, "");
      this.becomeReplica();
    });
  }

  /** Runs periodic work. */
  tick(now: MonotonicTime): void {
    this.primary_?.tick(now);
    this.replica_?.tick(now);
  }

  /** Opens the data and resumes the node's last role. */
  async begin(): Promise<void> {
    for (;;) {
      try {
        this.phase_ = "starting";
        await this.changes.run(() => this.open());
        return;
      } catch (error) {
        if (!isDiskError(error)) throw error;
        if (!isFullDisk(error)) {
          this.fail(error);
          return;
        }
        this.phase_ = "full";
      }
      await awaitRoom(this.context.host, RETRY);
    }
  }

  private async open(): Promise<void> {
    const { context, data, founding } = this;
    const { host } = context;
    if (host.stop.requested) return;
    const current = await data.open();
    if (current === undefined) {
      if (await founding.mayFound()) this.becomePrimary(await data.found());
      else this.becomeReplica();
      return;
    }
    if (current.role === "replica" || data.copy === undefined) {
      this.becomeReplica();
      return;
    }
    const later = await founding.laterEpoch(current, "start");
    host.recorder?.decided("primary-role", later === undefined ? "resumed" : "given-up", {
      epoch: current.history.last,
      promised: current.promised,
      latestEpochHeard: founding.heard,
    });
    if (later === undefined) {
      this.becomePrimary(current);
      return;
    }
    trace(host, { kind: "stepped-down", epoch: current.history.last, later });
    await data.promise(later, "");
    this.becomeReplica();
  }

  becomePrimary({ cluster, history }: Metadata): void {
    const { context } = this;
    const { copy } = this.data;
    if (copy === undefined) throw new TypeError("a primary needs data");
    const { parts, settings } = context;
    const primary = new parts.Primary(context, copy, { cluster, history }, new parts.Retention(settings), (error) =>
      this.fail(error),
    );
    this.primary_ = primary;
    this.executor_ = new parts.ChangeExecutor(primary);
    this.phase_ = "primary";
    // Repeat where the epoch began, because a crash may have prevented the event "epoch-began" from being traced.
    const { last: epoch, lastStart: after, beforeLast: follows } = history;
    trace(context.host, { kind: "became-primary", epoch, last: copy.log.last.lsn, after, follows });
    primary.start((epoch) => this.stepDown(epoch));
  }

  becomeReplica(): void {
    const known = this.replica_?.primary;
    this.replica_ = new this.context.parts.Replica(this, known);
    this.phase_ = "replica";
    trace(this.context.host, { kind: "became-replica", epoch: this.history.last });
    this.replica_.start();
  }

  /** Ends the current role. Resolves when nothing is appended to the log any more. */
  async end(code: string): Promise<void> {
    const { primary_: primary, replica_: replica } = this;
    this.executor_ = undefined;
    await primary?.end(code);
    this.primary_ = undefined;
    await replica?.end();
    this.progressed.notify();
  }

  /** Connects to the primary anew, to get a copy of all data that replaces the current one. */
  async renewCopy(): Promise<void> {
    await this.replica_?.end();
    await this.data.renew();
    this.becomeReplica();
  }

  /** Stops using the data, so that all of it is copied again. */
  async discardCopy(): Promise<void> {
    if (this.phase_ !== "replica" || this.copy === undefined) return;
    await this.replica_?.end();
    await this.data.distrust();
    this.becomeReplica();
  }

  /** Ends the current role and closes the data. */
  async stop(): Promise<void> {
    this.phase_ = "stopping";
    await this.changes.run(async () => {
      await this.end("stopped");
      const failure = await this.data.close();
      if (isDiskError(failure))
        trace(this.context.host, { kind: "database-close-failed", reason: (failure as Error).message });
    });
  }

  /**
   * Runs a change of the node's state exclusively. A disk error fails the node instead of the caller.
   *
   * @param whenFailed provides the result after a disk error. Without it, the promise never settles, which stops a
   *   caller that belongs to the role that has just ended
   */
  async alone<T>(change: () => Promise<T>, whenFailed?: () => T): Promise<T> {
    const outcome = await this.changes.run(async () => {
      try {
        return { value: await change() };
      } catch (error) {
        if (!isDiskError(error)) throw error;
        this.fail(error);
        return undefined;
      }
    });
    if (outcome !== undefined) return outcome.value;
    return whenFailed === undefined ? new Promise<T>(() => undefined) : whenFailed();
  }
}
