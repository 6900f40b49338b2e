/** What Vitest knows of the test that is running. It has no public way to that which works without importing it. */
export interface RunningTest {
  readonly type?: string;
  readonly concurrent?: boolean;
  readonly context?: { readonly signal?: AbortSignal; onTestFinished?(check: () => void): void };
  readonly result?: { state: string; errors?: object[] };
}

export function runningTest(): RunningTest | undefined {
  return (globalThis as { __vitest_worker__?: { current?: RunningTest } }).__vitest_worker__?.current;
}
