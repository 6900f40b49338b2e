import { expect, test } from "vitest";
import { highestRate, RATES } from "../../../bench/reality/rates.ts";

/** Searches for the highest rate of a design that copes with up to `max` operations per second. */
function search(max: number, near?: number): { rate: number; attempts: number } {
  const run = highestRate(near);
  let [step, attempts] = [run.next(), 0];
  for (; step.done !== true; attempts++) step = run.next(step.value <= max);
  return { rate: step.value, attempts };
}

test("finds the same rate from wherever the search begins, and sooner from close by", () => {
  for (const max of [50, 100, 7_000, 60_000, 1_000_000]) {
    const highest = RATES.filter((rate) => rate <= max).at(-1) ?? 0;
    const { rate, attempts } = search(max);
    expect(rate).toBe(highest);
    expect(attempts).toBeLessThan(16);
    for (const near of [0, 100, highest, 200_000]) expect(search(max, near).rate).toBe(highest);
  }
  expect(search(7_000, 7_000).attempts).toBe(2);
});
