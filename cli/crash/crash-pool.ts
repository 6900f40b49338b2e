import { describeHang } from "../../host/nodejs/watchdog.ts";
import type { CrashJob, CrashJobResult, CrashNote } from "./crash-messages.ts";
import { ThreadPool } from "../workers/thread-pool.ts";
import { WatchedThread } from "../workers/watched-thread.ts";

export interface CrashPoolOptions {
  readonly workers: number;
  readonly program: URL;
  /** Milliseconds of CPU time without a report after which a worker is ended. Default: one minute. */
  readonly timeout?: number;
  /** Stops the pool when the user interrupts the command. */
  readonly interrupted?: AbortSignal;
}

export interface CrashPoolListener {
  result(result: CrashJobResult): void;
  /** @param tried the number of cases that all running jobs have tried */
  progress(tried: number): void;
}

const DEFAULT_TIMEOUT = 60_000;

/** A worker thread exited, hung, or failed to carry out its job. */
export class CrashWorkerError extends Error {
  override readonly name = "CrashWorkerError";
}

/** A worker thread of a crash exploration. */
class CrashThread extends WatchedThread<CrashJob, CrashJobResult, CrashNote> {
  /** The number of cases that the current job has reported so far. */
  tried = 0;

  constructor(program: URL, timeout: number, onProgress: () => void) {
    const onNote = ({ tried }: CrashNote): void => {
      this.tried = tried;
      onProgress();
    };
    super({ program, timeout, onNote });
  }

  override async run(job: CrashJob): ReturnType<WatchedThread<CrashJob, CrashJobResult, CrashNote>["run"]> {
    try {
      return await super.run(job);
    } finally {
      this.tried = 0;
    }
  }
}

/** Runs the jobs of a crash exploration on worker threads. */
export class CrashPool {
  private readonly pool: ThreadPool<CrashJob, CrashJobResult, CrashThread>;
  private readonly threads: CrashThread[] = [];
  private onProgress: () => void = () => undefined;

  constructor({ workers, program, timeout = DEFAULT_TIMEOUT, interrupted }: CrashPoolOptions) {
    this.pool = new ThreadPool(
      workers,
      () => {
        const thread = new CrashThread(program, timeout, () => this.onProgress());
        this.threads.push(thread);
        return thread;
      },
      interrupted,
    );
  }

  /**
   * Runs the jobs in order on the next free worker, until there are no more or {@link stop} is called.
   *
   * @throws CrashWorkerError
   */
  async run(jobs: Iterator<CrashJob>, listener: CrashPoolListener): Promise<void> {
    this.onProgress = () => listener.progress(this.threads.reduce((sum, { tried }) => sum + tried, 0));
    await this.pool.run(
      { [Symbol.iterator]: () => jobs },
      (result) => listener.result(result),
      (job, { outcome }) => {
        const reason = outcome.kind === "hung" ? describeHang(outcome.hang) : outcome.reason;
        throw new CrashWorkerError(`${job.workload}, seed ${job.seed} (${job.kind}): ${reason}`);
      },
    );
  }

  /** Ends all threads, so that a run in progress returns early. */
  stop(): Promise<void> {
    return this.pool.stop();
  }
}
