import { partitionPoint } from "../../host/partition-point.ts";
import type { Duration, MonotonicTime } from "../../host/time.ts";
import type { ReplicaProgress } from "./acknowledgements.ts";

/** The lag of a replica at one step. */
export interface StepLag {
  /**
   * The time from the primary's flush of an entry until it learned that the replica had reached this step, for the
   * latest such entry.
   */
  readonly time: Duration;
  /** The size of the entries that the primary has flushed and the replica has not brought to this step. */
  readonly bytes: number;
}

/** The lags that PostgreSQL's `pg_stat_replication` reports as write_lag, flush_lag and replay_lag. */
export interface ReplicaLag {
  readonly write: StepLag;
  readonly flush: StepLag;
  readonly replay: StepLag;
}

interface Sample {
  readonly lsn: number;
  /** The size of all entries up to this one since the primary started. */
  readonly bytes: number;
  readonly at: MonotonicTime;
}

/**
 * The maximum number of flush times that are kept. A replica that is further behind is compared with the oldest one.
 */
const MAX_SAMPLES = 1_024;

/** Remembers when the primary flushed which entries, to calculate the lag of replicas. */
export class FlushTimes {
  private samples: Sample[] = [{ lsn: 0, bytes: 0, at: 0 }];

  /** Records that another `bytes` of entries, up to `lsn`, are durable on the primary. */
  flushed(lsn: number, bytes: number, at: MonotonicTime): void {
    const { samples } = this;
    samples.push({ lsn, bytes: (samples.at(-1) as Sample).bytes + bytes, at });
    if (samples.length > 2 * MAX_SAMPLES) this.samples = samples.slice(-MAX_SAMPLES);
  }

  /** Returns the size of the entries after `lsn`. */
  bytesBehind(lsn: number): number {
    const newest = this.samples.at(-1) as Sample;
    return newest.lsn <= lsn ? 0 : newest.bytes - this.at(lsn).bytes;
  }

  /** Returns when the newest entry up to `lsn` was flushed, or undefined if that is no longer known. */
  timeOf(lsn: number): MonotonicTime | undefined {
    const sample = this.at(lsn);
    return sample.at === 0 ? undefined : sample.at;
  }

  private at(lsn: number): Sample {
    const { samples } = this;
    // The first sample also stands for everything before it.
    return samples[partitionPoint(samples, (sample) => sample.lsn <= lsn, 1) - 1] as Sample;
  }
}

const NOTHING: ReplicaProgress = { received: 0, flushed: 0, applied: 0, consistent: false, streaming: false };

/** Tracks the lag of one replica. */
export class LagTracker {
  private readonly times: FlushTimes;
  private progress = NOTHING;
  private delays = { write: 0, flush: 0, replay: 0 };

  constructor(times: FlushTimes) {
    this.times = times;
  }

  /** Records the progress that the replica has reported. */
  acknowledged(progress: ReplicaProgress, at: MonotonicTime): void {
    const { times, progress: before, delays } = this;
    const delay = (lsn: number, last: number, known: Duration): Duration => {
      if (lsn <= last) return known;
      const flushed = times.timeOf(lsn);
      return flushed === undefined ? known : at - flushed;
    };
    this.delays = {
      write: delay(progress.received, before.received, delays.write),
      flush: delay(progress.flushed, before.flushed, delays.flush),
      replay: delay(progress.applied, before.applied, delays.replay),
    };
    this.progress = progress;
  }

  get lag(): ReplicaLag {
    const { times, progress, delays } = this;
    return {
      write: { time: delays.write, bytes: times.bytesBehind(progress.received) },
      flush: { time: delays.flush, bytes: times.bytesBehind(progress.flushed) },
      replay: { time: delays.replay, bytes: times.bytesBehind(progress.applied) },
    };
  }
}
