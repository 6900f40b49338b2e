import { SECOND, type Duration, type MonotonicTime } from "../../../host/time.ts";
import type { PeerInspection } from "../core/inspection.ts";
import type { SnapshotNeed } from "../core/ready.ts";
import type { RaftDriver } from "./driver.ts";
import type { SnapshotSender } from "./snapshot-sender.ts";

/** How long a member may take to catch up after a snapshot. If the transfer took longer, its duration applies. */
const CATCH_UP: Duration = 10 * SECOND;
/**
 * How long the log is kept for a member that does not answer. While it installs a snapshot, its disk may be too busy
 * for answers.
 */
export const SILENCE: Duration = 10 * SECOND;

/** A snapshot that a member has received, or may have. */
interface ReceivedCopy {
  readonly member: string;
  /** The term of the leader that sent it. */
  readonly term: number;
  readonly index: number;
  /** The deadline until which the log is kept for the member. */
  readonly until: MonotonicTime;
}

/**
 * Sends snapshots to members that need entries from before the beginning of the log. Keeps the log that follows a
 * snapshot until the member has caught up.
 */
export class SnapshotTransfers {
  private readonly driver: RaftDriver;
  private readonly senders = new Set<SnapshotSender>();
  /** The indexes after which transfers in progress need the log, by transfer. */
  private readonly kept = new Map<string, number>();
  /** The snapshots from which a member may still continue. */
  private readonly received = new Set<ReceivedCopy>();

  constructor(driver: RaftDriver) {
    this.driver = driver;
  }

  /** For invariants only. */
  inspect(): {
    /** The snapshots that this node is sending. */
    readonly copies: Iterable<Pick<SnapshotSender, "need" | "index">>;
    /** For how many snapshots the log is kept while they are being sent. */
    readonly copiesKeptFor: number;
  } {
    return { copies: this.senders, copiesKeptFor: this.kept.size };
  }

  /**
   * The index after which transfers, and members that continue from a snapshot, need the log; Infinity if there are
   * none.
   */
  get logKeptAfter(): number {
    let index = Math.min(...this.kept.values());
    for (const copy of this.received) index = Math.min(index, this.neededAfter(copy));
    return index;
  }

  /** Sends a snapshot, and reports the result to the core. */
  send(need: SnapshotNeed): void {
    // A late acknowledgement ends the core's wait for a transfer, so it may ask again. The running one answers that too.
    if (this.latestTo(need.to)?.need.term === need.term) return;
    const { driver } = this;
    const { host, parts } = driver.context;
    const { store } = driver.storage;
    const began = driver.now();
    const sender = new parts.SnapshotSender(driver, need);
    this.senders.add(sender);
    host.spawn(`snapshot to ${need.to}`, async () => {
      let index: number | undefined;
      try {
        index = await sender.run();
      } catch (error) {
        if (driver.storage.store === store && !driver.replacing) driver.failed(error);
      }
      const isLatest = this.latestTo(need.to) === sender;
      this.senders.delete(sender);
      // Keep the log even without an acknowledgement. The reply may be lost, or the follower may have reached this
      // index through delayed entries. It may also still be installing an earlier snapshot. The deadline for the
      // earlier snapshot stays unchanged: if each failed transfer extended it, a member with a full disk would fill the
      // leader's disk too.
      if (index !== undefined) this.release(({ member }) => member === need.to);
      if (sender.index !== undefined) this.keepForCopy(need, sender.index, began);
      // Without an answer, the core's next probe shows whether the member has installed it.
      if (!sender.answered) index = sender.index;
      // Report only the latest transfer to this member. The core would mistake the failure of an older transfer for a
      // failure of the latest, and start another transfer, which would abort the latest, and so on for ever.
      if (isLatest) driver.snapshotSent(need.to, index);
    });
  }

  /** Reports whether this node still leads the term of a transfer, and has heard the receiver within a time. */
  hears(need: SnapshotNeed, within: Duration): boolean {
    const peer = this.peerIn(need.term, need.to);
    return peer !== undefined && this.isHeard(peer, within);
  }

  /** Keeps the log after `index` for a transfer, or releases it if `index` is undefined. */
  keepLog(holder: string, index: number | undefined): void {
    if (index === undefined) this.kept.delete(holder);
    else this.kept.set(holder, Math.max(index, this.driver.core.log.base.index));
  }

  /** Releases the log for members that have caught up. Call it about once per tick. @returns whether there was any */
  releaseCaughtUp(): boolean {
    return this.release((copy) => this.neededAfter(copy) === Infinity);
  }

  /** Releases the log. The snapshots that it was kept for are useless once another snapshot replaces the log. */
  releaseAll(): void {
    this.kept.clear();
    this.received.clear();
  }

  /**
   * Keeps the log for a member that has received a snapshot, until the member has caught up. Otherwise, while clients
   * write much, the entries that it needs next would be deleted before it asks for them, and it would be sent one
   * snapshot after the other.
   *
   * @param began when the transfer began
   */
  private keepForCopy({ to, term }: SnapshotNeed, index: number, began: MonotonicTime): void {
    const now = this.driver.now();
    this.received.add({ member: to, term, index, until: now + Math.max(CATCH_UP, now - began) });
  }

  /** Releases the log for some of the received snapshots. @returns whether there was any */
  private release(isOver: (copy: ReceivedCopy) => boolean): boolean {
    let released = false;
    for (const copy of this.received) if (isOver(copy)) released = this.received.delete(copy);
    return released;
  }

  /** Returns the last entry that a member has; Infinity if it has caught up, does not answer, or is too slow. */
  private neededAfter({ member, term, index, until }: ReceivedCopy): number {
    const { driver } = this;
    const peer = this.peerIn(term, member);
    if (peer === undefined || peer.match >= driver.core.commit || driver.now() > until) return Infinity;
    return this.isHeard(peer, SILENCE) ? Math.max(peer.match, index) : Infinity;
  }

  private isHeard({ heardAt }: PeerInspection, within: Duration): boolean {
    const { driver } = this;
    return (driver.coreState().now - heardAt) * driver.context.settings.tick < within;
  }

  private latestTo(member: string): SnapshotSender | undefined {
    return [...this.senders].findLast(({ need }) => need.to === member);
  }

  /** Returns the progress of a member; undefined unless this node leads the given term. */
  private peerIn(term: number, member: string): PeerInspection | undefined {
    const core = this.driver.coreState();
    return core.term === term ? core.peers.find(({ id }) => id === member) : undefined;
  }
}
