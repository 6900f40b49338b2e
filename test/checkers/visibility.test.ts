import { describe, expect, test } from "vitest";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import { checkComments, checkSequential } from "../../checkers/visibility.ts";
import { operation } from "./random-history.ts";
import { messagesOf, sentencesOf } from "./sentences.ts";

const write = (value: number, from: number, until: number, rest: Partial<Operation> = {}) =>
  operation(0, 0, "write", value, [from, until], rest);
const read = (value: HistoryValue, from = 50) => operation(0, 1, "read", value, [from, from + 1]);
const history = (...operations: Operation[]) => operations.map((one, index) => ({ ...one, index }));

describe("comments", () => {
  const kindsOf = (...operations: Operation[]): number => sentencesOf(checkComments(history(...operations))).length;

  test("a read that returns a comment must return all that completed before it was written", () => {
    expect(kindsOf(write(7, 1, 2), write(8, 3, 4), read([7, 8]))).toBe(0);
    expect(kindsOf(write(7, 1, 2), write(8, 3, 4), read([7]))).toBe(0);
    expect(kindsOf(write(7, 1, 2), write(8, 3, 4), read([]))).toBe(0);
    const result = checkComments(history(write(7, 1, 2), write(8, 3, 4), read([8])));
    expect(result.violations[0]?.operations).toEqual([2, 0, 1]);
    expect(messagesOf(result)).toMatchObject([
      { id: "anomaly-missing-predecessor", params: { value: "8", key: "—", missing: "7" } },
    ]);
  });

  test("concurrent and unknown comments may be missing", () => {
    expect(kindsOf(write(7, 1, 4), write(8, 3, 5), read([8]))).toBe(0);
    expect(kindsOf(write(7, 1, Infinity), write(8, 3, 4), read([8]))).toBe(0);
    expect(kindsOf(write(7, 1, 2, { outcome: "fail" }), write(8, 3, 4), read([8]))).toBe(0);
  });

  test("a read must not return a comment that nobody wrote, that failed, or that was written later", () => {
    for (const other of [write(9, 3, 4), write(8, 3, 4, { outcome: "fail" }), write(8, 60, 61)]) {
      const result = checkComments(history(write(7, 1, 2), other, read([7, 8])));
      expect(messagesOf(result)).toMatchObject([{ id: "anomaly-unwritten-comment", params: { value: "8", key: "—" } }]);
    }
    expect(kindsOf(write(7, 1, Infinity), read([7]))).toBe(0);
  });

  test("each key has comments of its own", () => {
    expect(kindsOf(write(7, 1, 2, { key: "a" }), write(8, 3, 4, { key: "b" }), { ...read([8]), key: "b" })).toBe(0);
  });
});

test("sequential: nothing may be missing after the first key that a read found", () => {
  const verdicts = [
    [null, null],
    [null, "k1"],
    ["k2", "k1"],
    [5, [null, "a", "a"]],
    ["k2", null],
    [5, ["a", null, "a"]],
  ]
    .map((value) => checkSequential(history(read(value))))
    .map((result) => [result.verdict, sentencesOf(result).length]);
  expect(verdicts).toEqual([
    ["valid", 0],
    ["valid", 0],
    ["valid", 0],
    ["valid", 0],
    ["invalid", 1],
    ["invalid", 1],
  ]);
  expect(() => checkSequential(history(read("k1")))).toThrow("which is not a list");
});
