import type { SyncMode } from "../clients/client-interface.ts";
import type { Publication } from "./publication.ts";
import type { AcknowledgementPoint } from "./settings.ts";

/** The progress of a replica. Each number is an LSN. */
export interface ReplicaProgress {
  readonly received: number;
  readonly flushed: number;
  readonly applied: number;
  /** Whether the replica reported its data as consistent. An invariant checks that `streaming` implies this. */
  readonly consistent: boolean;
  /** Whether the replica has caught up and its data is consistent. Only then do its acknowledgements count. */
  readonly streaming: boolean;
}

/**
 * Tracks what the replicas have acknowledged, and how far that satisfies each acknowledgement level. A primary that runs
 * alone needs no acknowledgements. That state is not stored: after a restart the primary waits again, which is always safe.
 */
export class Acknowledgements {
  /** The names of all replicas that changes may wait for, connected or not. */
  protected readonly configured: readonly string[];
  /** Those of them at another site than the primary, one of which a semi-synchronous change waits for. */
  private readonly distant: readonly string[];
  protected readonly point: AcknowledgementPoint;
  private readonly progress = new Map<string, ReplicaProgress>();
  /** Set while the primary runs alone. */
  private publication: Publication | undefined;
  private lastAlone = 0;

  constructor(configured: readonly string[], point: AcknowledgementPoint, site: readonly string[] = []) {
    this.configured = configured;
    this.distant = configured.filter((node) => !site.includes(node));
    this.point = point;
  }

  get isAlone(): boolean {
    return this.publication !== undefined;
  }

  /** The last LSN that did not wait for replicas because the primary ran alone; 0 if there is none. */
  get aloneUpTo(): number {
    return this.publication?.admitted ?? this.lastAlone;
  }

  /** Lets a primary publish without waiting for replicas, until one has caught up. */
  runAlone(publication: Publication): void {
    this.publication = publication;
    publication.advance();
  }

  set(node: string, progress: ReplicaProgress): void {
    this.progress.set(node, progress);
    if (this.distant.includes(node) && this.hasCaughtUp(progress)) this.waitAgain();
  }

  /** Ends the time in which the primary runs alone. */
  waitAgain(): void {
    this.lastAlone = this.aloneUpTo;
    this.publication = undefined;
  }

  /** Lists the replicas that count, and have all entries up to an LSN on their disks. */
  listHolders(lsn: number): string[] {
    return this.configured.filter((node) => {
      const progress = this.progress.get(node);
      return progress !== undefined && this.counts(progress) && progress.flushed >= lsn;
    });
  }

  /**
   * Forgets a replica that has disconnected: it may return with less data than it acknowledged, for example after
   * losing its disk or rewinding its log (MongoDB SERVER-16570).
   */
  remove(node: string): void {
    this.progress.delete(node);
  }

  /** The progress of the connected replicas, by name. */
  get all(): ReadonlyMap<string, ReplicaProgress> {
    return this.progress;
  }

  /** Returns the LSN up to which all entries are acknowledged as this level requires. */
  reached(level: SyncMode): number {
    if (this.isAlone) return Number.POSITIVE_INFINITY;
    switch (level) {
      case "async":
        return Number.POSITIVE_INFINITY;
      case "semi":
        return this.distant.reduce((max, node) => Math.max(max, this.acknowledged(node)), 0);
      case "full":
        // Wait for every configured replica, not only the connected ones. Otherwise a change could count as replicated
        // everywhere while it is on one disk only.
        return this.configured.reduce((min, node) => Math.min(min, this.acknowledged(node)), Number.POSITIVE_INFINITY);
    }
  }

  /** Reports whether a primary that runs alone should wait for replicas again. A slow replica may still be streaming. */
  protected hasCaughtUp(progress: ReplicaProgress): boolean {
    return this.counts(progress) && progress[this.point] >= this.aloneUpTo;
  }

  /** Reports whether a replica's acknowledgements count. */
  private counts(progress: ReplicaProgress): boolean {
    return progress.streaming;
  }

  private acknowledged(node: string): number {
    const progress = this.progress.get(node);
    return progress !== undefined && this.counts(progress) ? progress[this.point] : 0;
  }
}
