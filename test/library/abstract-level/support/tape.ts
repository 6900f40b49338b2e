import assert from "node:assert/strict";
import { it } from "vitest";

/** The assertions of the test runner `tape` that the suite of abstract-level uses. */
interface Assertions {
  plan(count: number): void;
  end(): void;
  is(actual: unknown, expected: unknown, message?: string): void;
  isNot(actual: unknown, expected: unknown, message?: string): void;
  same(actual: unknown, expected: unknown, message?: string): void;
  ok(value: unknown, message?: string): void;
  pass(message?: string): void;
  fail(message?: unknown): void;
  throws(action: () => void, matches?: unknown, message?: string): void;
  doesNotThrow(action: () => void): void;
  test: TapeTest;
}

type TapeTest = (name: string, run: (t: Assertions) => unknown) => void;

/**
 * Runs a test for `tape` as a test of vitest. A test ends when its function has returned, its promise has resolved, and it has made
 * the planned number of assertions or called end().
 */
export const tapeTest: TapeTest = (name, run) => {
  it(name, async () => {
    await runTape(run);
  });
};

async function runTape(run: (t: Assertions) => unknown): Promise<void> {
  const inner: (() => Promise<void>)[] = [];
  let planned: number | undefined;
  let made = 0;
  await new Promise<void>((resolve, reject) => {
    let ended = false;
    const check = (assertion: () => void): void => {
      try {
        assertion();
        made++;
        if (planned !== undefined && made > planned) assert.fail(`planned ${planned} assertions, and made more`);
      } catch (error) {
        reject(error);
      }
      if (made === planned) resolve();
    };
    const t: Assertions = {
      plan: (count) => void (planned = count),
      end: () => {
        ended = true;
        resolve();
      },
      is: (actual, expected, message) => check(() => assert.equal(actual, expected, message)),
      isNot: (actual, expected, message) => check(() => assert.notEqual(actual, expected, message)),
      same: (actual, expected, message) => check(() => assert.deepEqual(actual, expected, message)),
      ok: (value, message) => check(() => assert.ok(value, message)),
      pass: () => check(() => undefined),
      fail: (message) => check(() => assert.fail(message instanceof Error ? message : String(message))),
      throws: (action, matches) =>
        check(() => {
          if (matches === undefined) assert.throws(action);
          else assert.throws(action, matches as (error: unknown) => boolean);
        }),
      doesNotThrow: (action) => check(() => assert.doesNotThrow(action)),
      test: (_name, innerRun) => void inner.push(() => runTape(innerRun)),
    };
    const returned = run(t);
    if (!(returned instanceof Promise)) return;
    returned.then(() => {
      // A promise ends its test, except that planned assertions may still follow.
      if (!ended && (planned === undefined || made >= planned)) resolve();
    }, reject);
  });
  for (const each of inner) await each();
}
