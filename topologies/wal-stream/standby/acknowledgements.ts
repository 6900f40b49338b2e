import type { SyncMode } from "../../clients/client-interface.ts";
import { Acknowledgements, type ReplicaProgress } from "../acknowledgements.ts";
import type { Publication } from "../publication.ts";

/**
 * Tracks the acknowledgements of a standby. An operator can tell the primary not to wait for them, like PostgreSQL with
 * an empty `synchronous_standby_names`. That instruction is not stored: after a restart the primary waits again, which
 * is always safe.
 */
export class StandbyAcknowledgements extends Acknowledgements {
  /** Set while the primary runs alone. */
  private publication: Publication | undefined;
  private lastAlone = 0;

  get isAlone(): boolean {
    return this.publication !== undefined;
  }

  /** The last LSN that did not wait for the standby; 0 if all did. */
  get aloneUpTo(): number {
    return this.publication?.admitted ?? this.lastAlone;
  }

  /** Lets a primary publish without waiting for the standby, until the standby has caught up. */
  runAlone(publication: Publication): void {
    this.publication = publication;
    publication.advance();
  }

  override set(node: string, progress: ReplicaProgress): void {
    super.set(node, progress);
    if (!progress.streaming) return;
    this.lastAlone = this.aloneUpTo;
    this.publication = undefined;
  }

  override reached(level: SyncMode): number {
    return this.isAlone ? Number.POSITIVE_INFINITY : super.reached(level);
  }

  /** Reports whether the standby is connected and has all entries up to an LSN on its disk. */
  hasFlushed(lsn: number): boolean {
    return [...this.all.values()].some(({ streaming, flushed }) => streaming && flushed >= lsn);
  }
}
