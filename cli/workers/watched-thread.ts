import { Worker } from "node:worker_threads";
import { readUsage, type CpuUsage } from "../../host/nodejs/processor-time.ts";
import { readTimeoutFactor, Watchdog, type Hang } from "../../host/nodejs/watchdog.ts";

/**
 * The size of V8's young generation. Most objects die when their run ends, and a smaller space would copy them first.
 */
const YOUNG_MEBIBYTES = 96;

/** The outcome of a job: its result, or why there is none (the thread hung, was stopped, or failed). */
export type ThreadOutcome<Result> =
  | { readonly kind: "result"; readonly result: Result }
  | { readonly kind: "hung"; readonly hang: Hang }
  | { readonly kind: "stopped" }
  | { readonly kind: "broken"; readonly reason: string; readonly isOutOfCpuTime?: true };

interface ResultMessage<Result> {
  readonly type: "result";
  readonly result: Result;
}

interface ErrorMessage {
  readonly type: "error";
  readonly message: string;
}

/** Sent when the program has loaded. A thread that exits before this message could not start. */
interface ReadyMessage {
  readonly type: "ready";
  /** The thread's name in the operating system, by which the watchdog reads its CPU time. */
  readonly thread: string | undefined;
}

/** The messages of every worker thread. Messages of other types are notes to its owner. */
export type FromThread<Result, Note> = ReadyMessage | ResultMessage<Result> | ErrorMessage | Note;

export interface WatchedThreadOptions<Note> {
  readonly program: URL;
  /** Milliseconds of CPU time without progress after which the thread is considered hung. */
  readonly timeout: number;
  /** The thread's `workerData`. */
  readonly shared?: SharedArrayBuffer;
  /**
   * Returns a value that changes while the thread makes progress, or undefined while it may take any amount of time.
   * Default: the number of messages that the thread has sent.
   */
  readonly heartbeat?: () => number | undefined;
  readonly onNote?: (note: Note) => void;
}

/** A worker thread that runs one job at a time, with a watchdog that detects when it hangs. */
export class WatchedThread<Job, Result, Note extends { readonly type: string }> {
  private readonly options: WatchedThreadOptions<Note>;
  private readonly worker: Worker;
  private settle: ((outcome: ThreadOutcome<Result>) => void) | undefined;
  private ended: ThreadOutcome<Result> | undefined;
  private messages = 0;
  private thread: string | undefined;

  constructor(options: WatchedThreadOptions<Note>) {
    this.options = options;
    this.worker = new Worker(options.program, {
      workerData: options.shared,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MEBIBYTES },
    });
    this.worker.on("message", (message: FromThread<Result, Note>) => {
      this.messages++;
      // The casts are safe because no `Note` may have one of these types. TypeScript cannot express that rule.
      if (message.type === "result") this.finish({ kind: "result", result: (message as ResultMessage<Result>).result });
      else if (message.type === "error") this.finish({ kind: "broken", reason: (message as ErrorMessage).message });
      else if (message.type === "ready") this.thread = (message as ReadyMessage).thread;
      else options.onNote?.(message as Note);
    });
    this.worker.on("error", (error) => {
      const reason = error instanceof Error ? error.message : String(error);
      this.over({ kind: "broken", reason: `a worker thread failed: ${reason}` });
    });
    this.worker.on("exit", (code) => {
      this.over({ kind: "broken", reason: `a worker thread ended with code ${code}` });
    });
  }

  /** Whether the thread's program has started. */
  get ready(): boolean {
    return this.messages > 0;
  }

  /**
   * Runs a job. The thread is considered hung if it reaches a limit of its {@link Watchdog} without progress.
   *
   * @param maxSeconds the CPU time for the whole job, with or without progress
   */
  run(job: Job, maxSeconds = Infinity): Promise<ThreadOutcome<Result>> {
    return this.request(job, maxSeconds) as Promise<ThreadOutcome<Result>>;
  }

  /** Like {@link run}, for any job that the thread's program knows. */
  protected async request(job: unknown, maxSeconds = Infinity): Promise<ThreadOutcome<unknown>> {
    if (this.ended !== undefined) return this.ended;
    const { timeout, heartbeat = () => this.messages } = this.options;
    const read = (): CpuUsage => readUsage(this.thread);
    const watchdog = new Watchdog(timeout * readTimeoutFactor(), read);
    const budget = maxSeconds === Infinity ? undefined : new Watchdog(1_000 * maxSeconds, read);
    let seen: number | undefined;
    const watch = setInterval(() => {
      if (budget?.check()?.spent === "computing") {
        const reason = `the job has used its ${maxSeconds} s of CPU time`;
        this.finish({ kind: "broken", reason, isOutOfCpuTime: true });
      }
      const sign = heartbeat();
      if (sign === undefined || sign !== seen) {
        seen = sign;
        watchdog.reset();
        return;
      }
      const hang = watchdog.check();
      if (hang !== undefined) this.finish({ kind: "hung", hang });
    }, watchdog.interval);
    try {
      return await new Promise<ThreadOutcome<Result>>((resolve) => {
        this.settle = resolve;
        this.worker.postMessage({ job });
      });
    } finally {
      clearInterval(watch);
    }
  }

  /** Lets the process end although this thread runs, unless it has a job. */
  unref(): void {
    this.worker.unref();
  }

  async end(): Promise<void> {
    this.finish({ kind: "stopped" });
    await this.worker.terminate();
  }

  private over(outcome: ThreadOutcome<Result>): void {
    this.ended ??= outcome;
    this.finish(outcome);
  }

  private finish(outcome: ThreadOutcome<Result>): void {
    this.settle?.(outcome);
    this.settle = undefined;
  }
}
