import type { Attempt } from "../challenges/attempt.ts";
import type { Session } from "../playground/session.ts";
import type {
  CellAnswer,
  CellEngine,
  Engine,
  EngineAnswer,
  LiveEngine,
  MeasureAnswer,
  MeasuringEngine,
  NoAnswer,
  OnProgress,
  Referee,
  RulingAnswer,
  ShrinkAnswer,
  StretchAnswer,
} from "./engine.ts";
import {
  WARM_UP,
  type CellRequest,
  type FromEngineRoom,
  type MeasureRequest,
  type ShrinkProgress,
  type StretchRequest,
  type ToEngineRoom,
  type WorkerRequest,
} from "./messages.ts";

/** The part of `Worker` that is used here. */
type WorkerLike = Pick<Worker, "postMessage" | "terminate" | "onmessage" | "onerror">;

/**
 * Executes requests in a web worker, one at a time. A new request cancels the current one. Since a run cannot be
 * interrupted from within, cancelling terminates its worker, and the next request starts another.
 */
export class EngineRoom implements Engine, LiveEngine, Referee, CellEngine, MeasuringEngine {
  private readonly startWorker: () => Promise<WorkerLike>;
  private idle: WorkerLike | undefined;
  /** Cancels the current request. */
  private stop: (() => void) | undefined;
  private lastStretch: Promise<unknown> = Promise.resolve();

  /** @param startWorker rejects if no worker can be started; the page shows the reason */
  constructor(startWorker: () => Promise<WorkerLike>) {
    this.startWorker = startWorker;
  }

  run(request: ToEngineRoom, onProgress: OnProgress): Promise<EngineAnswer> {
    return this.ask(request, (message) => {
      if (message.type === "progress") onProgress(message.events, message.phase);
      return message.type === "done" ? message : undefined;
    });
  }

  warmUp(): void {
    if (this.idle !== undefined || this.stop !== undefined) return;
    // If no worker can be started, the next request tries again and reports the reason.
    this.startWorker().then(
      (worker) => {
        worker.postMessage(WARM_UP);
        this.keep(worker);
      },
      () => undefined,
    );
  }

  shrink(request: Omit<ToEngineRoom, "wanted">, onProgress: (progress: ShrinkProgress) => void): Promise<ShrinkAnswer> {
    return this.ask({ ...request, wanted: "shrunk" }, (message) => {
      if (message.type === "smaller") onProgress(message);
      return message.type === "shrunk" ? message : undefined;
    });
  }

  stretch(request: StretchRequest): Promise<StretchAnswer> {
    const answer = this.lastStretch.then(() =>
      this.ask(request, (message) => (message.type === "stretch" ? message : undefined)),
    );
    this.lastStretch = answer;
    return answer;
  }

  judge(attempt: Attempt): Promise<RulingAnswer> {
    return this.ask({ wanted: "ruling", ...attempt }, (message) => (message.type === "ruled" ? message : undefined));
  }

  judgeSession(session: Session): Promise<EngineAnswer> {
    return this.ask({ wanted: "judgement", session }, (message) => (message.type === "done" ? message : undefined));
  }

  runCell(request: CellRequest): Promise<CellAnswer> {
    return this.ask(request, (message) => (message.type === "counted" ? message : undefined));
  }

  measure(request: MeasureRequest, onRun: () => void): Promise<MeasureAnswer> {
    return this.ask(request, (message) => {
      if (message.type === "ran") onRun();
      return message.type === "measured" ? message : undefined;
    });
  }

  /** Cancels the current request. */
  cancel(): void {
    this.stop?.();
  }

  /**
   * @param take extracts the result from a worker's message, or returns undefined for other messages, such as progress
   */
  private ask<Result>(
    request: WorkerRequest,
    take: (message: FromEngineRoom) => Result | undefined,
  ): Promise<Result | NoAnswer> {
    this.cancel();
    return new Promise((resolve) => {
      let worker: WorkerLike | undefined;
      const settle = (answer: Result | NoAnswer): void => {
        if (this.stop === stop) this.stop = undefined;
        resolve(answer);
      };
      const stop = (): void => {
        worker?.terminate();
        settle({ type: "cancelled" });
      };
      this.stop = stop;
      const refuse = (reason: string): void => {
        worker?.terminate();
        if (this.idle === worker) this.idle = undefined;
        settle({ type: "refused", reason });
      };
      const begin = (started: WorkerLike): void => {
        if (this.stop !== stop) {
          // The request was cancelled while the worker started.
          this.keep(started);
          return;
        }
        worker = started;
        started.onmessage = ({ data }: MessageEvent<FromEngineRoom>) => {
          const answer = data.type === "refused" ? data : take(data);
          if (answer === undefined) return;
          this.keep(started);
          settle(answer);
        };
        started.onerror = (event) => {
          event.preventDefault();
          refuse(event.message);
        };
        started.postMessage(request);
      };
      const { idle } = this;
      this.idle = undefined;
      if (idle !== undefined) begin(idle);
      else
        this.startWorker().then(begin, (error: unknown) =>
          refuse(error instanceof Error ? error.message : String(error)),
        );
    });
  }

  /** Keeps a worker for the next request, or terminates it if another worker is idle, because each uses much memory. */
  private keep(worker: WorkerLike): void {
    if (this.idle === undefined) this.idle = worker;
    else worker.terminate();
  }
}
