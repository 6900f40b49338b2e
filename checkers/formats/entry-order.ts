import { NumberColumn } from "../support/number-column.ts";
import { msg, type Translatable } from "../../host/text/translatable.ts";
import { EntryClock } from "./entry-clock.ts";
import { HistoryFormatError } from "./format-error.ts";
import { missing, unexpected, type OperationRecord } from "./operation-record.ts";

/**
 * The field that orders entries independently of their lines: a time in nanoseconds, a time in another unit, or an
 * index. An entry's value of that field is called its place.
 */
type Guide = "nanoseconds" | "time" | "index";

/** Returns whether a time is not a whole number, or counts milliseconds or microseconds from 1970 in this century. */
function hasOtherUnit(time: number | string | undefined): boolean {
  const number = time === undefined || time === "" ? NaN : Number(time);
  if (Number.isNaN(number)) return false;
  return !Number.isInteger(number) || [1e3, 1e6].some((unit) => number > 1e9 * unit && number < 4.1e9 * unit);
}

/**
 * Finds out whether the times of entries, or what stands in for them, give another order than their lines. This is so
 * if the files of several clients were joined. The first entry decides what gives the order.
 *
 * An index that ascends through the file overrules the times. Jepsen gives an invocation the time for which it was
 * scheduled, which may be seconds before it began. Ordered by that time, a stale read would seem to overlap the write.
 */
export class EntryOrder {
  private readonly clock = new EntryClock();
  private guide: Guide | undefined;
  private started = false;
  /** Whether the times are not in nanoseconds, so that they only give the order. */
  private inOtherUnit = false;
  private first: number | undefined;
  private last = -Infinity;
  private firstBack: number | undefined;
  /**
   * Whether the place decreased at a line of a known process. In concatenated files, it decreases only at a new
   * process.
   */
  private interleaved = false;
  /** The first line at which the place decreases within one process. If there is such a line, the guide is unusable. */
  private wrong: number | undefined;
  /** The index of the last entry; undefined once an entry has had none, or no higher one than the entry before it. */
  private lastIndex: number | undefined = -Infinity;
  /**
   * The error for a process whose invocations go back in time. It is thrown only if no ascending index overrules the
   * times.
   */
  private contradicted: HistoryFormatError | undefined;
  /** The last place of each process, and that of its last invocation. */
  private readonly lastOf = new Map<number, number>();
  private readonly lastInvocations = new Map<number, number>();
  /** The place of each entry. It is filled only if the guide is not "nanoseconds". */
  private readonly column = new NumberColumn("any");

  /** Whether entries have times in nanoseconds. */
  get timed(): boolean {
    return this.guide === "nanoseconds";
  }

  /** Whether times go back, but every entry has a higher index than the one before it. */
  get overruled(): boolean {
    return this.lastIndex !== undefined && this.outOfOrder !== undefined;
  }

  /**
   * The first line at which the place decreases within one process, or else the first line at which it decreases at
   * all.
   */
  get outOfOrder(): number | undefined {
    if (this.guide === undefined || (this.guide === "index" && this.wrong !== undefined)) return undefined;
    return this.wrong ?? this.firstBack;
  }

  /** Whether the guide gives another order than the lines, and one that no process contradicts. */
  get differs(): boolean {
    return this.guide !== undefined && this.firstBack !== undefined && this.wrong === undefined && !this.overruled;
  }

  /** The places of the entries, if they are not the times of the operations. */
  get places(): NumberColumn | undefined {
    return this.guide === undefined || this.timed ? undefined : this.column;
  }

  /**
   * Adds an entry. Call {@link place} for each position that it takes.
   *
   * @param whole whether the entry is part of a whole operation, which may be on any line
   * @returns its time in nanoseconds, if entries have one
   * @throws HistoryFormatError if it has a time and others have none, if a whole operation has no valid time, or if a
   *   process invoked operations in another order
   */
  // oxlint-disable-next-line complexity
  add(record: OperationRecord, process: number, line: number, whole: boolean): number | undefined {
    const { type, index = -Infinity } = record;
    this.lastIndex = !whole && index > (this.lastIndex ?? Infinity) ? index : undefined;
    if (this.lastIndex === undefined && this.contradicted !== undefined) throw this.contradicted;
    if (!this.started) this.inOtherUnit = hasOtherUnit(record.time);
    const time = this.inOtherUnit ? undefined : record.time;
    const order =
      this.inOtherUnit && record.time !== undefined ? ({ by: "time", place: record.time } as const) : record.order;
    if (!this.started) {
      this.started = true;
      this.guide = time === undefined ? order?.by : "nanoseconds";
    }
    if (this.timed !== (time !== undefined)) {
      throw new HistoryFormatError(
        line,
        this.timed
          ? msg`the entry has no time, unlike the entries before it`
          : msg`the entry has a time, unlike the entries before it`,
      );
    }
    // Nothing but times gives the order of whole operations. In the order of their lines, none would overlap.
    if (whole && !this.timed && order?.by !== "time") throw new HistoryFormatError(line, missing("time"));
    // A field that only some entries have cannot order the history.
    if (!this.timed && order?.by !== this.guide) this.guide = undefined;
    if (this.guide === undefined) return undefined;
    const given = time ?? order?.place ?? 0;
    const place = this.clock.nanosecondsOf(given);
    if (place === undefined) {
      if (this.timed || whole) throw new HistoryFormatError(line, unexpected("time", given));
      // Only an invalid `time` is an error. Any other field that cannot be parsed is just not used for ordering.
      this.guide = undefined;
      return undefined;
    }
    this.first ??= place;
    if (place < this.last) {
      this.firstBack ??= line;
      if (this.lastOf.has(process)) this.interleaved = true;
    }
    this.last = place;
    if (place < (this.lastOf.get(process) ?? -Infinity)) this.wrong ??= line;
    this.lastOf.set(process, place);
    if (type === "invoke") {
      const invoked = this.lastInvocations.get(process) ?? -Infinity;
      this.lastInvocations.set(process, place);
      if (place < invoked && !whole) {
        // In concatenated files, the index restarts at its first value. An index that drops to another value does not
        // number entries.
        if (this.guide === "index" && place !== this.first) this.guide = undefined;
        else this.contradicted ??= new HistoryFormatError(line, this.contradiction(process));
        if (this.lastIndex === undefined && this.contradicted !== undefined) throw this.contradicted;
      }
    }
    return this.timed ? place : undefined;
  }

  /** Takes the next position in the history for the entry that was added last. */
  place(): void {
    if (this.places !== undefined) this.column.push(this.last);
  }

  /** @throws HistoryFormatError if each of several joined files counts its entries by itself */
  requireOrder(): void {
    if (this.guide !== "index" || !this.differs) return;
    const { length } = this.column;
    const distinct = new Set(Array.from({ length }, (_, at) => this.column.at(at)));
    if (distinct.size === length) return;
    if (this.interleaved) {
      // The index numbers operations, or the entries of each client, so it does not order the history.
      this.guide = undefined;
      return;
    }
    throw new HistoryFormatError(
      this.firstBack ?? 1,
      msg`the index begins again here: files were joined, and without times nothing gives the order of their operations`,
    );
  }

  /**
   * Says that a process invoked this operation before its previous one. Either the files of clients with the same
   * process were joined, or a clock was set back. Lines and times give different orders then, and so different
   * verdicts.
   */
  private contradiction(process: number): Translatable {
    const guide = this.guide === "index" ? msg`index` : msg`time`;
    return msg`by its ${guide}, process ${process} invoked this operation before its previous one: give each client its own process if files were joined, or leave out the ${guide} if the order of the lines counts`;
  }
}
