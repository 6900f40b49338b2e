import type { Codec } from "../../../host/codec.ts";
import { type Configuration, decodeConfiguration } from "./configuration.ts";
import { ConfigurationHistory, type PlacedConfiguration } from "./configuration-history.ts";
import { type Entry, entryBytes, type LogPosition } from "./entry.ts";
import { RaftSafetyError, RaftUsageError } from "./errors.ts";

/**
 * A node's log in memory: all entries after the base, durable or not, the commit index, and the configurations in the
 * log.
 */
export class RaftLog {
  private readonly codec: Codec;
  /** The last entry that a snapshot covers. Invariant: `base.index <= commit`, so a snapshot is never overwritten. */
  private base_: LogPosition;
  /** Invariant: `entries[i].index === base.index + 1 + i`, and terms never decrease from the base's term on. */
  private entries: Entry[] = [];
  /** Invariant: holds the configuration at the base, and one for each entry of that kind in `entries`. */
  private configurations: ConfigurationHistory;
  /**
   * Invariant: `commit <= lastIndex`. It never decreases, and no entry up to it is replaced. It may be ahead of this
   * node's disk, because the majority that has stored an entry need not include this node.
   */
  private commit_: number;

  /**
   * @param base the last entry that a snapshot covers; everything up to it is committed
   * @param configuration the configuration in effect at the base
   */
  constructor(codec: Codec, base: LogPosition, configuration: Configuration) {
    this.codec = codec;
    this.base_ = base;
    this.configurations = new ConfigurationHistory(base.index, configuration);
    this.commit_ = base.index;
  }

  /** The position just before the first entry in the log. */
  get base(): LogPosition {
    return this.base_;
  }

  get firstIndex(): number {
    return this.base_.index + 1;
  }

  /** The index of the last entry, or of the base if the log is empty. */
  get lastIndex(): number {
    return this.base_.index + this.entries.length;
  }

  get lastTerm(): number {
    const { entries } = this;
    return entries.length === 0 ? this.base_.term : (entries[entries.length - 1] as Entry).term;
  }

  /** The last index known to be committed. */
  get commit(): number {
    return this.commit_;
  }

  /** The latest configuration in the log, which is in effect even if it is not committed. */
  get configuration(): PlacedConfiguration {
    return this.configurations.latest;
  }

  /** The latest configuration known to be committed. */
  get committedConfiguration(): PlacedConfiguration {
    return this.configurations.at(this.commit_);
  }

  /** Returns the configuration to store in a snapshot at `index`. */
  configurationAt(index: number): Configuration {
    return this.configurations.at(index).configuration;
  }

  /** @returns undefined if the entry is compacted or does not exist yet */
  termAt(index: number): number | undefined {
    const at = index - this.base_.index;
    if (at === 0) return this.base_.term;
    // Avoid reading an array at a negative index, which is slow.
    return at < 0 ? undefined : this.entries[at - 1]?.term;
  }

  entryAt(index: number): Entry | undefined {
    return index < this.firstIndex ? undefined : this.entries[index - this.firstIndex];
  }

  /** Reports whether the log has an entry with this index and term. If it does, all earlier entries match too. */
  matches(index: number, term: number): boolean {
    return this.termAt(index) === term;
  }

  /**
   * Returns the entries from `from` to `to`, or fewer if they exceed a limit, but at least one.
   *
   * @param from at least the first index
   */
  slice(from: number, to: number, maxBytes: number, maxCount: number): Entry[] {
    const start = from - this.firstIndex;
    const end = Math.min(to - this.base_.index, start + maxCount, this.entries.length);
    if (end - start === 1) return [this.entries[start] as Entry];
    let bytes = 0;
    let at = start;
    for (; at < end; at++) {
      bytes += entryBytes(this.entries[at] as Entry);
      if (bytes > maxBytes && at > start) break;
    }
    return this.entries.slice(start, at);
  }

  /**
   * Returns the position in `entries` of the first entry that the log lacks, or their number if it has them all. The
   * log is truncated only at that position, because a delayed or duplicated message must not remove later entries.
   */
  firstMissing(entries: readonly Entry[]): number {
    let at = 0;
    while (at < entries.length) {
      const { index, term } = entries[at] as Entry;
      if (!this.matches(index, term)) break;
      at++;
    }
    return at;
  }

  /** @throws RaftSafetyError if the entry does not follow the last one */
  append(entry: Entry): void {
    if (entry.index !== this.lastIndex + 1 || entry.term < this.lastTerm) {
      throw new RaftSafetyError(
        `entry ${entry.index} of term ${entry.term} cannot follow entry ${this.lastIndex} of term ${this.lastTerm}`,
      );
    }
    // Decode first: a malformed configuration must leave the log unchanged.
    if (entry.kind === "configuration") {
      this.configurations.add(entry.index, decodeConfiguration(this.codec, entry.payload));
    }
    this.entries.push(entry);
  }

  /** Removes the entries after `index`. @throws RaftSafetyError if one of them is committed */
  truncateAfter(index: number): void {
    if (index >= this.lastIndex) return;
    this.checkTruncation(index);
    this.entries.length = index - this.base_.index;
    this.configurations.truncateAfter(index);
  }

  protected checkTruncation(index: number): void {
    if (index < this.commit_) {
      throw new RaftSafetyError(
        `entries after ${index} would be overwritten, but all up to ${this.commit_} are committed`,
      );
    }
  }

  /** Advances the commit index to `index`. */
  commitTo(index: number): void {
    if (!this.advancesCommit(index)) return;
    if (index > this.lastIndex) {
      throw new RaftSafetyError(`entry ${index} cannot be committed: the log ends at ${this.lastIndex}`);
    }
    this.commit_ = index;
  }

  /** Reports whether `index` is beyond the commit index. A delayed message must not move the commit index back. */
  protected advancesCommit(index: number): boolean {
    return index > this.commit_;
  }

  /**
   * Returns the last position, at or before `index`, at which this log can match one that has `term` at `index`: the
   * last entry with the same or an earlier term. This skips a whole term per message (dissertation 3.5).
   */
  agreementHint(index: number, term: number): LogPosition {
    let at = Math.min(index, this.lastIndex);
    for (; at > this.base_.index; at--) {
      const own = this.termAt(at) as number;
      if (own <= term) return { index: at, term: own };
    }
    return at === this.base_.index ? this.base_ : { index: at, term: 0 };
  }

  /**
   * Reports whether a log that ends at `last` is at least as up-to-date as this one (the election restriction,
   * dissertation 3.6.1).
   */
  isUpToDate(last: LogPosition): boolean {
    return last.term > this.lastTerm || (last.term === this.lastTerm && last.index >= this.lastIndex);
  }

  /** Removes the entries up to `index`, which a snapshot covers. @throws RaftUsageError if `index` is not committed */
  compact(index: number): void {
    if (index <= this.base_.index) return;
    if (index > this.commit_) {
      throw new RaftUsageError(`the log cannot begin after ${index}: only entries up to ${this.commit_} are committed`);
    }
    const term = this.termAt(index) as number;
    this.entries = this.entries.slice(index - this.base_.index);
    this.base_ = { index, term };
    this.configurations.compact(index);
  }

  /** Replaces the whole log with a snapshot. @param base must lie beyond the commit index */
  restore(base: LogPosition, configuration: Configuration): void {
    this.base_ = base;
    this.entries = [];
    this.configurations = new ConfigurationHistory(base.index, configuration);
    this.commit_ = base.index;
  }
}
