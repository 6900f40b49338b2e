import { executionAsyncResource } from "node:async_hooks";
import type { Drain, DrainOptions } from "../drain.ts";

/** Kept here because a simulation may forbid it to other code while its steps run. */
const nextTick = process.nextTick.bind(process);
/**
 * Its reactions are microtasks, like those of `queueMicrotask`, but without the resource that Node creates for each of
 * those.
 */
const settled = Promise.resolve();

// Each step needs one of Node's objects for a tick. Keep one of them alive: once the garbage collector finds none, V8
// forgets their shape, and from then on creates them in its slowest way.
nextTick(() => Object.assign(nextTick, { kept: executionAsyncResource() }));

/** Holds what ended a run early. An object, because code can throw anything, even undefined. */
interface Failure {
  readonly error: unknown;
}

/**
 * Runs steps on Node's event loop. Node calls a `process.nextTick` callback only when the microtask queue is empty,
 * however long its chains are, so each step runs in such a callback. Do not await a run from within one of its own
 * steps: it would wait for itself.
 */
export class NodeDrain implements Drain {
  async run(step: () => boolean, options: DrainOptions): Promise<void> {
    if (!Number.isSafeInteger(options.batch) || options.batch < 1) {
      throw new RangeError(`a drain's batch must be a whole number of steps, at least 1, got ${options.batch}`);
    }
    const finished = await awaitTurn();
    const giveBack = takeOverUnhandledRejections();
    try {
      await runSteps(step, options, giveBack.listen);
    } finally {
      giveBack.restore();
      finished();
    }
  }
}

/** Resolves when the latest run on this thread has ended. */
let lastRun: Promise<void> = Promise.resolve();

/** Waits until the earlier runs on this thread have ended. Call the returned function at the end of this run. */
export async function awaitTurn(): Promise<() => void> {
  const previous = lastRun;
  let finished!: () => void;
  lastRun = new Promise((resolve) => (finished = resolve));
  await previous;
  return finished;
}

function runSteps(
  step: () => boolean,
  options: DrainOptions,
  listen: (listener: (reason: unknown) => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let left = 0;
    let more = true;
    let failure: Failure | undefined;

    const fail = (error: unknown): void => {
      failure ??= { error };
      more = false;
    };

    listen((reason) => {
      try {
        options.onUnhandledRejection(reason);
      } catch (error) {
        fail(error);
      }
    });

    const beginBatch = (): void => {
      left = options.batch;
      try {
        options.onBatch(true);
      } catch (error) {
        fail(error);
      }
      void settled.then(queueTick);
    };

    // Queue the tick from a microtask, never from a tick: ticks that are queued together run back to back, and the
    // reactions of the first would run only after the second.
    const queueTick = (): void => {
      nextTick(tick);
    };

    const tick = (): void => {
      if (!more || left === 0) {
        endBatch();
        return;
      }
      try {
        do {
          left--;
          more = step();
        } while (more && left > 0 && options.wasIdle?.() === true);
      } catch (error) {
        fail(error);
      }
      void settled.then(queueTick);
    };

    const endBatch = (): void => {
      try {
        options.onBatch(false);
      } catch (error) {
        fail(error);
      }
      // Node reports unhandled rejections when both queues are empty: between this tick and the immediate.
      setImmediate(more ? beginBatch : end);
    };

    const end = (): void => {
      if (failure === undefined) resolve();
      else reject(failure.error);
    };

    // Start from a separate immediate, so that the caller's ticks and microtasks are not part of the first batch.
    setImmediate(beginBatch);
  });
}

/**
 * Removes the process's listeners for unhandled rejections during a run, so that only the run notices its own.
 * Listeners that others add in the meantime stay.
 */
function takeOverUnhandledRejections(): {
  readonly listen: (listener: (reason: unknown) => void) => void;
  readonly restore: () => void;
} {
  const before = process.rawListeners("unhandledRejection") as NodeJS.UnhandledRejectionListener[];
  process.removeAllListeners("unhandledRejection");
  let own: NodeJS.UnhandledRejectionListener = () => undefined;
  return {
    listen(listener) {
      own = (reason) => listener(reason);
      process.on("unhandledRejection", own);
    },
    restore() {
      process.removeListener("unhandledRejection", own);
      const meanwhile = process.rawListeners("unhandledRejection") as NodeJS.UnhandledRejectionListener[];
      process.removeAllListeners("unhandledRejection");
      for (const listener of [...before, ...meanwhile]) process.on("unhandledRejection", listener);
    },
  };
}
