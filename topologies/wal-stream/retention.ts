import type { ReplicatedLog } from "../replication/replicated-log.ts";
import type { WalStreamSettings } from "./settings.ts";

/** A connection to a replica that needs the log from some entry on. */
export interface LogHolder {
  readonly replica: string;
  /** Ends the connection. */
  end(code: string): void;
}

/** Decides how much of its log a node keeps. */
export class Retention {
  protected readonly settings: WalStreamSettings;
  private readonly holds = new Map<LogHolder, number>();

  constructor(settings: WalStreamSettings) {
    this.settings = settings;
  }

  /**
   * Keeps the entries after `lsn` for a replica that is connected or receiving a copy. Replaces the holder's previous
   * position.
   */
  hold(holder: LogHolder, lsn: number): void {
    this.holds.set(holder, lsn);
  }

  release(holder: LogHolder): void {
    this.holds.delete(holder);
  }

  /** For invariants only. */
  inspect(): {
    /** The LSN after which the log is kept for each holder. */
    readonly holds: ReadonlyMap<LogHolder, number>;
  } {
    return { holds: this.holds };
  }

  /** The connections for which the log is kept. */
  get holders(): Iterable<LogHolder> {
    return this.holds.keys();
  }

  /** The lowest LSN after which some holder needs all entries; undefined if there are no holders. */
  get needed(): number | undefined {
    let min: number | undefined;
    for (const lsn of this.holds.values()) if (min === undefined || lsn < min) min = lsn;
    return min;
  }

  /** Reports whether the log is large enough to delete some of it. */
  isDue(log: ReplicatedLog): boolean {
    return log.bytes > this.settings.keptBytes + this.settings.segmentBytes;
  }

  /**
   * Returns the LSN of the first entry to keep.
   *
   * @param durable the last LSN that the data includes after a crash, without the log
   */
  firstKept(log: ReplicatedLog, durable: number): number {
    const held = this.held(log.startOfLast(this.settings.keptBytes));
    // Above the limit, the log is kept for nobody: a replica that never returns must not fill the disk.
    const capped = Math.max(held, log.startOfLast(this.settings.mostKeptBytes));
    return Math.min(capped, durable + 1);
  }

  /** Returns the holders that would lose entries they need. */
  lost(firstKept: number): LogHolder[] {
    return [...this.holds].filter(([, lsn]) => lsn + 1 < firstKept).map(([holder]) => holder);
  }

  /**
   * Returns the LSN of the first entry to keep for the holders.
   *
   * @param kept the first entry to keep without any holder
   */
  protected held(kept: number): number {
    const { needed } = this;
    return needed === undefined ? kept : Math.min(kept, needed + 1);
  }
}
