import { clearInterval, setInterval } from "node:timers";
import { currentIncarnation, live, type SimulatedProcess } from "./node-fs/scope.ts";
import type { Outcome } from "./outcome.ts";

// Fake timers must not stop the clock that notices a hanging program.
const startClock = setInterval;
const stopClock = clearInterval;

/** A program that has not ended after this many ticks hangs. On a busy machine, ticks take longer. */
const MAX_TICKS = 40;
const TICK_MILLISECONDS = 100;

/** Thrown for a program that never ends. */
export class HangingError extends Error {
  override readonly name = "HangingError";
}

type Listener = (error: unknown) => void;
const EVENTS = ["unhandledRejection", "uncaughtException"] as const;

const failed = new WeakMap<SimulatedProcess, Listener>();

/**
 * Runs a program until it ends, as a process of its own would: an error that nobody handles ends it too.
 *
 * @param patient whether the program may take as long as it likes
 */
export async function runProgram(
  incarnation: SimulatedProcess,
  program: () => unknown,
  patient = false,
): Promise<Outcome> {
  let clock: NodeJS.Timeout | undefined;
  const ended = new Promise<Outcome>((resolve) => {
    failed.set(incarnation, (error) => {
      resolve({ error });
    });
    if (patient) return;
    let ticks = 0;
    clock = startClock(() => {
      if (++ticks === MAX_TICKS) resolve({ error: new HangingError("it never ends") });
    }, TICK_MILLISECONDS);
  });
  const run = async (): Promise<Outcome> => {
    try {
      return { value: await live(incarnation, async () => program()) };
    } catch (error) {
      return { error };
    }
  };
  const outcome = await Promise.race([run(), ended]);
  stopClock(clock);
  return outcome;
}

/** Passes unhandled errors to the program under test instead of the test runner. @returns a function that stops this */
export function catchUnhandled(): () => void {
  const restore = EVENTS.map((event) => {
    const before = process.rawListeners(event) as Listener[];
    process.removeAllListeners(event);
    const own = (error: unknown, ...rest: readonly unknown[]): void => {
      const incarnation = currentIncarnation();
      if (incarnation !== undefined) failed.get(incarnation)?.(error);
      // No program is running, so the error comes from elsewhere.
      else for (const listener of before) Reflect.apply(listener, process, [error, ...rest]);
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
