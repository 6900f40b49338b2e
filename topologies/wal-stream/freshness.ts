import type { MonotonicTime } from "../../host/time.ts";

/** A reading of the replica's own clock, and the LSN that the primary had published shortly after it. */
interface PublishedLsn {
  readonly clock: MonotonicTime;
  readonly lsn: number;
}

/** The maximum number of readings that wait for their entries. */
const MAX_WAITING = 16;

/**
 * Tracks how old a replica's data can be at most. The replica sends its clock to the primary, which returns it with the
 * LSN that it has published. Everything acknowledged before the clock was read is included in that LSN. Once the
 * replica has applied it, its data is at least as recent as the clock reading. No clocks of different machines are
 * compared.
 */
export class Freshness {
  private readonly improved: () => void;
  private waiting: PublishedLsn[] = [];
  private asOf_: MonotonicTime | undefined;

  /** @param improved called when the data is known to be more recent than before */
  constructor(improved: () => void) {
    this.improved = improved;
  }

  /** The data includes everything that was acknowledged before this time. Undefined if nothing is known. */
  get asOf(): MonotonicTime | undefined {
    return this.asOf_;
  }

  /** Records that the data will be as recent as `clock` once all entries up to `lsn` are applied. */
  promise(clock: MonotonicTime, lsn: number): void {
    if (this.waiting.at(-1)?.clock === clock) return;
    this.waiting.push({ clock, lsn });
    if (this.waiting.length > MAX_WAITING) this.waiting.splice(MAX_WAITING / 2, 1);
  }

  /** Records that all entries up to `lsn` are applied. */
  reached(lsn: number): void {
    const { waiting } = this;
    let kept = 0;
    while (kept < waiting.length && (waiting[kept] as PublishedLsn).lsn <= lsn) kept++;
    if (kept === 0) return;
    this.asOf_ = (waiting[kept - 1] as PublishedLsn).clock;
    waiting.splice(0, kept);
    this.improved();
  }

  /** Forgets everything, because the node follows another primary now. */
  reset(): void {
    this.waiting = [];
    this.asOf_ = undefined;
  }
}
