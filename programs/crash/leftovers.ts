/** Tracks the timers that a library leaves behind after a crash test, so that they cannot write to the disk of the next test. */
import { createHook } from "node:async_hooks";
import type { Timer } from "./background.ts";
import { callingProcess, nextEventLoopRound, releaseContexts } from "./node-fs/scope.ts";

/** From Node 24 on, AsyncLocalStorage needs no async hooks, so disabling it after a test would gain nothing. */
const USES_HOOKS = Number.parseInt(process.versions.node, 10) < 24;

/** The timers and immediates that programs have started. The references are weak, since each holds a whole disk. */
let started: WeakRef<Timer>[] = [];

/** The hook stays enabled between tests while programs have pending timers, because each timer may start another. */
const hook = createHook({
  init(_id, type, _trigger, resource) {
    if ((type === "Timeout" || type === "Immediate") && callingProcess() !== undefined) {
      started.push(new WeakRef(resource as Timer));
    }
  },
});

/** Call this before a test. */
export function watchLeftovers(): void {
  if (USES_HOOKS) hook.enable();
}

/**
 * Call this after a test. It disables the AsyncLocalStorage that maps calls to simulated processes, unless a program
 * has left a timer behind. Without its context, that timer would use the disk of the next test.
 */
export async function releaseIfIdle(): Promise<void> {
  if (!USES_HOOKS) return;
  // After this round, a program that still polls the disk waits for an immediate.
  await nextEventLoopRound();
  started = started.filter((timer) => timer.deref()?._destroyed === false);
  if (started.length > 0) return;
  hook.disable();
  releaseContexts();
}
