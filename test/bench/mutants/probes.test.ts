import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { withProbes } from "../../../bench/mutants/probes.ts";
import { compare, foresee, watchReached } from "../../../bench/mutants/switches.ts";

const mutated = (id: number, after: string, before: string): string =>
  `(stryMutAct_9fa48("${id}") ? ${after} : (stryCov_9fa48("${id}"), ${before}))`;

/** Evaluates an expression with probes for mutants 0 and 1. @returns its value, and the mutants that would change it */
function evaluated(expression: string, values: object): unknown {
  const { code } = withProbes(expression, new Map([0, 1].map((id) => [String(id), id])));
  const list = watchReached(2);
  const switches = { stryMutAct_9fa48: () => false, stryCov_9fa48: () => 0 };
  const value: unknown = runInNewContext(code, {
    ...values,
    ...switches,
    compare_9fa48: compare,
    foresee_9fa48: foresee,
  });
  return [value, list().affected];
}

test("a mutant matters in a run only if it would change a decision", () => {
  const both = `${mutated(0, "a <= b", "a < b")} && ${mutated(1, "true", "open")}`;
  expect(evaluated(both, { a: 1, b: 2, open: true })).toEqual([true, []]);
  expect(evaluated(both, { a: 2, b: 2, open: true })).toEqual([false, [0]]);
  expect(evaluated(both, { a: 2, b: 2, open: false })).toEqual([false, []]);
  expect(evaluated(both, { a: 1, b: 2, open: false })).toEqual([false, [1]]);
});

test("a mutant that would throw matters, and the run goes on", () => {
  expect(evaluated(mutated(0, "a.b", "a?.b"), { a: undefined })).toEqual([undefined, [0]]);
});

test("a probe of a condition that awaits something is valid code", () => {
  const { code } = withProbes(`async () => ${mutated(0, "true", "await ready()")}`, new Map([["0", 0]]));
  expect(code).toContain("foresee");
  expect(runInNewContext(code)).toBeTypeOf("function");
});

test("a probe repeats no side effect", () => {
  let calls = 0;
  const next = (): number => ++calls;
  expect(evaluated(`${mutated(0, "false", "next() > 0")} && next() > 1`, { next })).toEqual([true, [0]]);
  expect(calls).toBe(2);
  expect(withProbes(mutated(0, "next() >= 0", "next() > 0"), new Map([["0", 0]])).probed).toEqual([]);
});
