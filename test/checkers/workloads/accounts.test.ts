import { describe, expect, test } from "vitest";
import { operationsOf, type HistoryEntry, type HistoryValue } from "../../../checkers/history.ts";
import { checkAccounts } from "../../../checkers/workloads/accounts.ts";

type Did = readonly [
  process: number,
  type: HistoryEntry["type"],
  f: "deposit" | "transfer" | "read",
  value?: HistoryValue,
];

/** Returns the kinds of violations in a history of accounts. */
function judged(...entries: readonly Did[]): string[] {
  const history = entries.map(([process, type, f, value], time): HistoryEntry => ({
    process,
    type,
    f,
    key: undefined,
    value,
    time,
  }));
  return checkAccounts(operationsOf(history)).violations.map(({ kind }) => kind);
}

const deposit = (keys: readonly string[], amount: number, ends: "ok" | "info" = "ok"): Did[] => [
  [0, "invoke", "deposit", { keys, amount }],
  [0, ends, "deposit", { keys, amount }],
];
const finds = (balances: Record<string, number>): Did[] => [
  [1, "invoke", "read"],
  [1, "ok", "read", balances],
];

describe("reads of accounts", () => {
  test("find the sum of several deposits", () => {
    const paid = [...deposit(["a"], 10), ...deposit(["b"], 5)];
    expect(judged(...paid, ...finds({ a: 10, b: 5 }))).toEqual([]);
    expect(judged(...paid, ...finds({ a: 10, b: 0 }))).toEqual(["wrong-total"]);
  });

  test("are not checked against the total if they read only some accounts, but balances must not be negative", () => {
    expect(judged(...deposit(["a", "b"], 10), ...finds({ a: 10 }))).toEqual([]);
    expect(judged(...deposit(["a", "b"], 10), ...finds({ a: -1 }))).toEqual(["negative-value"]);
  });

  test("find a deposit only once in an account that it names twice", () => {
    expect(judged(...deposit(["a", "a", "b"], 10), ...finds({ a: 10, b: 10 }))).toEqual([]);
  });

  test("find all or nothing of a deposit that is in progress", () => {
    const during = (balances: Record<string, number>): string[] => {
      const [begin, end] = deposit(["a", "b"], 10) as [Did, Did];
      return judged(begin, ...finds(balances), end);
    };
    expect(during({ a: 0, b: 0 })).toEqual([]);
    expect(during({ a: 10, b: 10 })).toEqual([]);
    expect(during({ a: 10, b: 0 })).toEqual(["wrong-total"]);
  });

  test("keep finding an unacknowledged deposit once one of them has found it", () => {
    const unknown = deposit(["a", "b"], 10, "info");
    expect(judged(...unknown, ...finds({ a: 0, b: 0 }), ...finds({ a: 10, b: 10 }))).toEqual([]);
    expect(judged(...unknown, ...finds({ a: 10, b: 10 }), ...finds({ a: 0, b: 0 }))).toEqual(["wrong-total"]);
  });

  test("find nothing before a deposit, and all of it afterwards", () => {
    expect(judged(...finds({ a: 0, b: 0 }), ...deposit(["a", "b"], 10))).toEqual([]);
    expect(judged(...deposit(["a", "b"], 10), ...finds({ a: 0, b: 0 }))).toEqual(["wrong-total"]);
    expect(judged(...finds({ a: 1, b: 0 }), ...deposit(["a", "b"], 10))).toEqual(["wrong-total"]);
  });

  test("see every transfer that was acknowledged before, although none changes the total", () => {
    const transfer = { from: "a", to: "b", amount: 3 };
    const [begin, end]: Did[] = [
      [0, "invoke", "transfer", transfer],
      [0, "ok", "transfer", transfer],
    ] as const;
    const paid = deposit(["a", "b"], 10);
    const [before, after] = [finds({ a: 10, b: 10 }), finds({ a: 7, b: 13 })];
    expect(judged(...paid, begin, end, ...after)).toEqual([]);
    expect(judged(...paid, begin, end, ...before)).toEqual(["nonlinearizable"]);
    expect(judged(...paid, ...after, begin, end)).toEqual(["nonlinearizable"]);
    for (const read of [before, after]) {
      expect(judged(...paid, begin, ...read, end)).toEqual([]);
      expect(judged(...paid, begin, [0, "info", "transfer", transfer], ...read)).toEqual([]);
    }
    expect(judged(...paid, begin, [0, "fail", "transfer", transfer], ...after)).toEqual(["nonlinearizable"]);
  });
});
