import { performance } from "node:perf_hooks";
import { clearInterval, setInterval } from "node:timers";
import { readUsage } from "../../host/nodejs/processor-time.ts";
import { readTimeoutFactor } from "../../host/nodejs/watchdog.ts";
import { callingOrLatestProcess, live, nextEventLoopRound, type SimulatedProcess } from "./node-fs/scope.ts";
import type { ProgramOutcome } from "./outcome.ts";

// Keep the real functions, so that fake timers in the user's test do not disable the timeout.
const startClock = setInterval;
const stopClock = clearInterval;
const readEventLoop = performance.eventLoopUtilization.bind(performance);

/** A program counts as hanging after this time. */
const TIMEOUT_SECONDS = 4;
const TICK_MILLISECONDS = 100;

/** Returns the milliseconds spent computing or with nothing to do, without those spent waiting for a processor. */
function readOwnTime(): number {
  return readUsage().process + readEventLoop().idle;
}

/** Thrown for a program that never ends. */
export class HangingError extends Error {
  override readonly name = "HangingError";
  /** The limit that the program has reached; undefined if it has nothing left to wait for. */
  readonly seconds: number | undefined;

  constructor(seconds?: number) {
    super("it never ends");
    this.seconds = seconds;
  }
}

type Listener = (error: unknown) => void;
const EVENTS = ["unhandledRejection", "uncaughtException"] as const;

/**
 * Runs the user's `setup`, `workload` or `check` as if it were a process: until it returns, an unhandled error ends it, or it times out.
 *
 * @param extra the milliseconds that the program may take beyond the default limit
 */
export async function runProgram(
  simulatedProcess: SimulatedProcess,
  program: () => unknown,
  extra = 0,
): Promise<ProgramOutcome> {
  let clock: NodeJS.Timeout | undefined;
  const ended = new Promise<ProgramOutcome>((resolve) => {
    simulatedProcess.fail = (error) => {
      resolve({ error });
    };
  });
  const seconds = extra === Infinity ? undefined : TIMEOUT_SECONDS * readTimeoutFactor();
  const giveUp = (): void => {
    void nextEventLoopRound().then(() => simulatedProcess.fail(new HangingError(seconds)));
  };
  // Without a timeout, a hanging program would empty the event loop, and Node would exit without any message.
  if (seconds === undefined) process.once("beforeExit", giveUp);
  else {
    let left = seconds * 1_000 + extra;
    let before = readOwnTime();
    clock = startClock(() => {
      const now = readOwnTime();
      // No tick counts for more than its length, because the process may have been suspended.
      left -= Math.min(TICK_MILLISECONDS, now - before);
      before = now;
      if (left <= 0) giveUp();
    }, TICK_MILLISECONDS);
  }
  const run = async (): Promise<ProgramOutcome> => {
    try {
      return { value: await live(simulatedProcess, async () => program()) };
    } catch (error) {
      return { error };
    }
  };
  const outcome = await Promise.race([run(), ended]);
  stopClock(clock);
  process.off("beforeExit", giveUp);
  return outcome;
}

/** Passes unhandled errors to the program under test instead of the test runner. @returns a function that stops this */
export function catchUnhandled(): () => void {
  const restore = EVENTS.map((event) => {
    const before = process.rawListeners(event) as Listener[];
    process.removeAllListeners(event);
    const own = (error: unknown, ...rest: readonly unknown[]): void => {
      const simulatedProcess = callingOrLatestProcess();
      // A CrashTestError comes from an earlier test that was not awaited, so pass it on to the test runner.
      const isVerdict = (error as Partial<Error> | undefined)?.name === "CrashTestError";
      if (simulatedProcess !== undefined && !isVerdict) simulatedProcess.fail(error);
      else if (before.length > 0) for (const listener of before) Reflect.apply(listener, process, [error, ...rest]);
      else throw error;
    };
    process.on(event, own);
    return () => {
      process.off(event, own);
      const meanwhile = process.rawListeners(event) as Listener[];
      process.removeAllListeners(event);
      for (const listener of [...before, ...meanwhile]) process.on(event, listener);
    };
  });
  return () => {
    for (const each of restore) each();
  };
}
