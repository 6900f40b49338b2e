import { runningTest, type RunningTest } from "./running-test.ts";

/** The names of the functions whose promises are not settled, by the test that called them. */
const pending = new WeakMap<RunningTest, string[]>();

/** The same for the calls that belong to no known test. */
const pendingInProcess: string[] = [];

/**
 * Fails the running test of Vitest, or else the process, if it ends before a verdict is there. Vitest and
 * `node --test --test-force-exit` would otherwise pass the test, and end the process before the rejection. A process
 * that runs on needs no help, because the unhandled rejection fails it.
 *
 * @param name the function whose promise it is
 * @returns a promise that settles in the same way
 */
export function requireAwait<T>(name: string, verdict: Promise<T>): Promise<T> {
  const names = pendingOfRunningTest() ?? pendingInProcess;
  if (names.push(name) === 1 && names === pendingInProcess) process.on("exit", failProcess);
  return verdict.finally(() => {
    names.splice(names.indexOf(name), 1);
    if (pendingInProcess.length === 0) process.off("exit", failProcess);
  });
}

function failProcess(code: number): void {
  // A process that fails already has a reason of its own, such as an interruption.
  if (code !== 0) return;
  process.stderr.write(`${stillRunning("process", pendingInProcess)}\n`);
  process.exitCode = 1;
}

function stillRunning(ended: string, [name = ""]: readonly string[]): string {
  return `the ${ended} ended while ${name} was still running; put 'await' or 'return' before the call`;
}

function pendingOfRunningTest(): string[] | undefined {
  const test = runningTest();
  // Of concurrent tests, the current one may be another than the caller.
  if (test?.type !== "test" || test.concurrent === true) return undefined;
  const known = pending.get(test);
  if (known !== undefined) return known;
  const names: string[] = [];
  try {
    test.context?.onTestFinished?.(() => {
      pending.delete(test);
      // A test that has timed out has failed already, for the right reason.
      if (names.length === 0 || test.context?.signal?.aborted === true) return;
      throw new Error(stillRunning("test", names));
    });
  } catch {
    // The caller is itself a hook that runs after the test.
    return undefined;
  }
  pending.set(test, names);
  return names;
}
