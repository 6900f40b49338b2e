// Chooses the jobs of fio that measured what a system file means: one small durable write, and one read of a small
// block.

import type { Message } from "../../host/text/message.ts";
import { MICROSECOND } from "../../host/time.ts";
import type { Latency } from "../system.ts";
import { readFioJobs, type FioJob } from "./fio-jobs.ts";

/** A job with larger operations measures throughput, not latency. */
const MAX_BYTES = 64 * 1_024;

/** A faster operation was served from memory: by the page cache, tmpfs or fio's engine `null`. */
const MIN_LATENCY = 5 * MICROSECOND;

/** Fio's default block size, and about what the engine reads and syncs at once. */
const DEFAULT_BYTES = 4_096;

/** The engines that wait for each operation, whatever `iodepth` says. */
const BLOCKING_ENGINE = /^(?:p?v?sync2?|mmap)$/;

/** A latency that a job has measured. */
export interface Measured {
  readonly job: string;
  readonly latency: Latency;
  readonly bytes: number;
  /** Why the latency may differ from that of a single operation. */
  readonly caveats: readonly Message[];
}

/** For each kind of operation: its latency, why the jobs that tried it are of no use, or undefined if none did. */
export type FioDisk = Readonly<Record<"sync" | "read", Measured | Message | undefined>>;

/** Returns what the output of fio says about a disk. */
export function diskOfFio(output: string): FioDisk {
  const jobs = readFioJobs(output);
  return { sync: best(jobs.map(durableWrite)), read: best(jobs.map(blockRead)) };
}

/** Of equally suitable jobs, returns the slowest, so that the order of jobs decides nothing. */
function best(results: readonly FioDisk["sync"][]): FioDisk["sync"] {
  const distance = ({ bytes }: Measured): number => Math.round(Math.abs(bytes - DEFAULT_BYTES) / DEFAULT_BYTES);
  const [first] = results
    .filter((result) => result !== undefined && "latency" in result)
    .sort(
      (a, b) =>
        a.caveats.length - b.caveats.length ||
        distance(a) - distance(b) ||
        b.latency.p50 - a.latency.p50 ||
        b.latency.p99 - a.latency.p99,
    );
  return first ?? results.find((result) => result !== undefined);
}

function durableWrite(job: FioJob): FioDisk["sync"] {
  const { write, sync, options } = job;
  if (!write.count && write.latency === undefined && sync.latency === undefined) return undefined;
  const blockSize = write.blockSize ?? DEFAULT_BYTES;
  const interval = Number(options.get("fdatasync")) || Number(options.get("fsync"));
  // sync_file_range is reported like fsync, but flushes neither metadata nor the drive's cache.
  const flushed = sync.latency !== undefined && (interval > 0 || !options.has("sync_file_range"));
  if (!flushed) {
    // O_DIRECT alone is not durable: the data may stay in the drive's cache.
    if (isOn(options.get("sync"))) return judged(job, write.latency, blockSize);
    return problem(interval > 0 ? "fio-no-percentiles" : "fio-not-synced", job);
  }
  const writesPerSync = interval || (write.count && sync.count ? Math.round(write.count / sync.count) || 1 : 1);
  // A durable write is the write and the sync after it.
  const both = write.latency && {
    p50: write.latency.p50 + sync.latency.p50,
    p99: write.latency.p99 + sync.latency.p99,
  };
  return judged(job, both, blockSize * writesPerSync);
}

function blockRead(job: FioJob): FioDisk["read"] {
  const { read, options } = job;
  if (!read.count && read.latency === undefined) return undefined;
  // Fio reads sequentially by default. Old versions print no options at all.
  const pattern = options.get("rw") ?? options.get("readwrite") ?? (options.size > 0 ? "read" : "randread");
  const result = judged(job, read.latency, read.blockSize ?? DEFAULT_BYTES);
  if (pattern.startsWith("rand") || !("latency" in result)) return result;
  const sequential = problem("fio-sequential", job);
  const direct = isOn(options.get("direct")) || options.get("buffered") === "0";
  return direct ? { ...result, caveats: [...result.caveats, sequential] } : sequential;
}

function judged(job: FioJob, latency: Latency | undefined, bytes: number): Measured | Message {
  if (job.error !== 0) return problem("fio-failed", job, { error: job.error });
  if (latency === undefined) return problem("fio-no-percentiles", job);
  if (bytes > MAX_BYTES) return problem("fio-large", job, { size: Math.round(bytes / 1_024), max: MAX_BYTES / 1_024 });
  if (latency.p50 < MIN_LATENCY) return problem("fio-memory", job, { p50: latency.p50 });
  const depth = BLOCKING_ENGINE.test(job.options.get("ioengine") ?? "") ? 1 : Number(job.options.get("iodepth"));
  return { job: job.name, latency, bytes, caveats: depth > 1 ? [problem("fio-queued", job, { depth })] : [] };
}

function isOn(option: string | undefined): boolean {
  return option !== undefined && option !== "0" && option !== "none";
}

function problem(id: string, { name }: FioJob, params: Message["params"] = {}): Message {
  return { id, params: { job: JSON.stringify(name), ...params } };
}
