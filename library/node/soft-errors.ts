import type { RunningTest } from "../../host/nodejs/running-test.ts";

/**
 * `expect.soft` does not throw, but adds its error to the test's result, where it would stand without a seed and once
 * for each run. @returns a function that takes the errors from there which have been added since now
 */
export function followSoftErrors(test: RunningTest | undefined): () => Error[] {
  // Of concurrent tests, the running one may be another than the caller.
  const result = test?.concurrent === true ? undefined : test?.result;
  if (result === undefined) return () => [];
  const { state, errors: { length } = [] } = result;
  return () => {
    const added = result.errors?.splice(length) ?? [];
    if (added.length > 0) result.state = state;
    return added.map((fields) => Object.assign(new Error("of a soft assertion"), fields));
  };
}
