import { createHook, type AsyncHook } from "node:async_hooks";
import { setTimeout } from "node:timers";
import { callingProcess, nextEventLoopRound, type SimulatedProcess } from "./node-fs/scope.ts";

// Keep the real function, because the user's test may install fake timers.
const startTimer = setTimeout;

/** The maximum time to wait for background work after the workload has returned. */
const MAX_MILLISECONDS = 1_000;
const POLL_MILLISECONDS = 2;

/** A program that polls the disk is never idle, so give up after this many rounds of the event loop. */
const MAX_ROUNDS = 4;

/** Waits for file system calls that the program did not await, and for calls that they trigger. Ignores timers. */
export async function finishCalls(simulatedProcess: SimulatedProcess): Promise<void> {
  for (let round = 0; round < MAX_ROUNDS && simulatedProcess.pending > 0; round++) await nextEventLoopRound();
}

/** Node has no public way to ask a timer for its state. */
export interface Timer {
  readonly _destroyed?: boolean;
  readonly _repeat?: number | null;
  readonly _idleTimeout?: number;
  readonly _timerArgs?: readonly unknown[];
  _onTimeout?(...args: readonly unknown[]): void;
  hasRef(): boolean;
  close(): void;
}

/**
 * Tracks work that a program has started but not awaited, such as a compaction after its last save. A real process
 * would live until that work is done, and could crash in the middle of it.
 */
export class Background {
  private readonly simulatedProcess: SimulatedProcess;
  private readonly timers: Timer[] = [];
  private readonly hook: AsyncHook;

  /** @param watchesTimers whether to wait for timers too. This needs an async hook, which slows down every promise. */
  constructor(simulatedProcess: SimulatedProcess, watchesTimers: boolean) {
    this.simulatedProcess = simulatedProcess;
    this.hook = createHook({
      init: (_id, type, _trigger, resource) => {
        if (type === "Timeout" && callingProcess() === simulatedProcess) this.timers.push(resource as Timer);
      },
    });
    if (watchesTimers) this.hook.enable();
  }

  /** Waits until the program is idle. @returns false if it has calls or timers that last too long to wait for */
  async finish(): Promise<boolean> {
    for (let waited = 0; ; waited += POLL_MILLISECONDS) {
      await nextEventLoopRound();
      const waiting = this.timers.filter((timer) => timer._destroyed !== true && timer.hasRef() && !timer._repeat);
      const isBusy = this.simulatedProcess.pending > 0;
      if (!isBusy && waiting.length === 0) return true;
      const endsSoon = isBusy || waiting.some(({ _idleTimeout = 0 }) => _idleTimeout <= MAX_MILLISECONDS);
      if (!endsSoon || waited > MAX_MILLISECONDS) return false;
      await new Promise((resolve) => startTimer(resolve, POLL_MILLISECONDS));
    }
  }

  /**
   * Runs the timers at once for which {@link finish} does not wait: intervals, and those that keep no process alive. Most
   * of them only guard or measure, and running them tells those from a compaction.
   */
  async fireRemainingTimers(): Promise<void> {
    for (const timer of this.timers) {
      if (timer._destroyed === true) continue;
      timer._onTimeout?.(...(timer._timerArgs ?? []));
      if (!timer._repeat) timer.close();
    }
    this.timers.length = 0;
    await this.finish();
  }

  stop(): void {
    this.hook.disable();
  }
}
