import type { Timer } from "../host/clock.ts";
import { isFileSystemError } from "../host/file-system-error.ts";
import { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import type { BackgroundWork } from "./background-work.ts";
import type { EngineContext } from "./base/context.ts";
import { DatabaseError } from "./base/errors.ts";
import type { EngineState } from "./engine-state.ts";
import { GarbageSample } from "./garbage-sample.ts";
import type { TableFile } from "./table/table-file.ts";

/** From this share of garbage on, a compaction is due. It then writes at most three bytes for each byte that it frees. */
const MAX_GARBAGE = 1 / 4;
/** A small sample suffices to show that there is hardly any garbage, which is the usual result. */
const [FIRST_SAMPLE, SECOND_SAMPLE] = [16, 64];
/** A sample waits for such a pause of the writes, but no longer than the second duration. */
const [MIN_PAUSE, MAX_WAIT] = [50 * MILLISECOND, 5 * SECOND];
/** Large values make a sample costly. So the pause grows with the bytes that the last one has read, in nanoseconds for each. */
const PAUSE_PER_BYTE = 100;

/**
 * Starts the compactions that free the space of deleted keys and released snapshots. Deletions are so small that they
 * hardly fill a memtable or a level, so the usual compactions would not come.
 */
export class SpaceReclaimer {
  private readonly context: EngineContext;
  private readonly state: EngineState;
  private readonly background: BackgroundWork;
  private readonly flush: () => Promise<void>;
  private timer: Timer | undefined;
  private pause: Duration = MIN_PAUSE;
  private isDue = false;
  private isRunning = false;

  /** @param flush writes the memtable to a table, since only there can its deletions meet the values */
  constructor(context: EngineContext, state: EngineState, background: BackgroundWork, flush: () => Promise<void>) {
    this.context = context;
    this.state = state;
    this.background = background;
    this.flush = flush;
  }

  get idle(): boolean {
    return !this.isRunning;
  }

  /** Notes that something may have become garbage. */
  schedule(): void {
    if (this.timer === undefined && this.mayWork()) this.awaitPause(this.context.host.clock.monotonic() + MAX_WAIT);
  }

  /** Starts at once what is scheduled. */
  hurry(): void {
    if (this.timer === undefined) return;
    this.timer.cancel();
    this.timer = undefined;
    this.isDue = true;
    if (this.isRunning || !this.mayWork()) return;
    this.isRunning = true;
    this.context.host.spawn("reclaim-space", () => this.run());
  }

  /** Call it after the database is closed and its background work has stopped. */
  async stop(): Promise<void> {
    this.timer?.cancel();
    this.state.changed.notify();
    while (this.isRunning) await this.state.changed.wait();
  }

  private mayWork(): boolean {
    const { standalone, health, options } = this.context;
    return standalone && !health.isClosed && !health.failed && this.state.versions.current.size >= options.tableBytes;
  }

  private awaitPause(deadline: number): void {
    const { clock } = this.context.host;
    const { lastSequence } = this.state.versions;
    this.timer = clock.timer(this.pause, () => {
      const isWriting = this.state.versions.lastSequence !== lastSequence;
      if (isWriting && clock.monotonic() < deadline) this.awaitPause(deadline);
      else this.hurry();
    });
  }

  private async run(): Promise<void> {
    try {
      while (this.isDue && this.mayWork()) {
        if (!this.background.idle) {
          await this.state.changed.wait();
          continue;
        }
        this.isDue = false;
        const tables = await this.findGarbage();
        if (tables.length > 0) await this.compact(tables);
      }
    } catch (error) {
      // A failed flush or compaction reports itself, and a damaged block fails the reads that need it.
      if (!(error instanceof DatabaseError) && !isFileSystemError(error)) throw error;
    } finally {
      this.isRunning = false;
      this.state.changed.notify();
    }
  }

  /** Returns tables with garbage, or none if a compaction would free too little. */
  private async findGarbage(): Promise<TableFile[]> {
    const { context, state } = this;
    const version = state.versions.current.acquire();
    try {
      const sample = new GarbageSample(context, state, version);
      const first = await sample.take(FIRST_SAMPLE);
      const { share, tables } = first.share < MAX_GARBAGE / 3 ? first : await sample.take(SECOND_SAMPLE);
      this.pause = Math.max(MIN_PAUSE, PAUSE_PER_BYTE * sample.valueBytes);
      this.isDue ||= sample.isOutdated;
      const isWorthIt = share >= MAX_GARBAGE && share * version.size >= context.options.tableBytes;
      return isWorthIt && !sample.isOutdated ? [...tables] : [];
    } finally {
      version.release();
      this.background.collectSoon();
    }
  }

  private async compact(tables: readonly TableFile[]): Promise<void> {
    const { versions } = this.state;
    await this.flush();
    const before = versions.current.size;
    const ranges = tables.map(({ smallest, largest }) => ({ from: smallest.userKey, to: largest.userKey }));
    for (const compacted of this.background.compactWhole(ranges, "garbage")) await compacted;
    // In a large database, a sample meets only some of the tables.
    this.isDue ||= versions.current.size < before;
  }
}
