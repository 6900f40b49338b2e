/** What Vitest knows of the test that is running. It has no public way to that which works without importing it. */
interface RunningTest {
  readonly type?: string;
  readonly concurrent?: boolean;
  readonly context?: { readonly signal?: AbortSignal; onTestFinished?(check: () => void): void };
}

/** The names of the functions whose promises are not settled, by the test that called them. */
const pending = new WeakMap<RunningTest, string[]>();

/**
 * Fails the running test of Vitest if it ends before a verdict is there. Vitest would otherwise pass it, and end the
 * process before the rejection. node:test and plain programs need no help: they run on, and the unhandled rejection
 * fails them.
 *
 * @param name the function whose promise it is
 * @returns a promise that settles in the same way
 */
export function requireAwait<T>(name: string, verdict: Promise<T>): Promise<T> {
  const names = pendingOfRunningTest();
  if (names === undefined) return verdict;
  names.push(name);
  return verdict.finally(() => names.splice(names.indexOf(name), 1));
}

function pendingOfRunningTest(): string[] | undefined {
  const { __vitest_worker__: worker } = globalThis as {
    readonly __vitest_worker__?: { readonly current?: RunningTest };
  };
  const test = worker?.current;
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
      throw new Error(
        `the test ended while ${names[0] ?? ""} was still running; put 'await' or 'return' before the call`,
      );
    });
  } catch {
    // The caller is itself a hook that runs after the test.
    return undefined;
  }
  pending.set(test, names);
  return names;
}
