import { describe, expect, test } from "vitest";
import { checkBank, type BankOptions } from "../../checkers/bank.ts";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import { drawing, operation } from "./random-history.ts";
import { messagesOf, sentencesOf } from "./sentences.ts";

const reading = (...balances: HistoryValue[]): Operation[] =>
  balances.map((value, at) => operation(at, 0, "read", value, [at * 10, at * 10 + 5]));
const kindsOf = (history: readonly Operation[], options?: BankOptions): string[] => {
  const result = checkBank(history, options);
  sentencesOf(result);
  return result.violations.map(({ kind }) => kind);
};

describe("bank checker", () => {
  test("requires the same total in every read, either the given one or that of the first read", () => {
    expect(kindsOf(reading({ 0: 10, 1: 5 }, { 0: 7, 1: 8 }))).toEqual([]);
    expect(kindsOf(reading({ 0: 10, 1: 5 }, { 0: 7, 1: 9 }))).toEqual(["wrong-total"]);
    expect(kindsOf(reading({ 0: 10, 1: 5 }), { total: 16 })).toEqual(["wrong-total"]);
    expect(kindsOf(reading({ 0: 10, 1: 5 }), { initial: { 0: 15, 1: 0 } })).toEqual([]);
    expect(checkBank(reading({ 0: 10, 1: 5 }))).toMatchObject({ total: 15, reads: 1, verdict: "valid" });
  });

  test("adds decimal balances exactly", () => {
    expect(kindsOf(reading({ 0: 0.1, 1: 0.2 }, { 0: 0.3, 1: 0 }, { 0: 0.25, 1: 0.05 }))).toEqual([]);
    const result = checkBank(reading({ 0: 0.1, 1: 0.2 }, { 0: 0.1, 1: 0.1 }));
    expect(result.violations[0]?.message.params).toMatchObject({ found: 0.2, expected: 0.3, difference: 0.1 });
  });

  test("accepts balances as a list of pairs", () => {
    expect(
      kindsOf(
        reading(
          [
            [0, 10],
            [1, 5],
          ],
          [
            [1, 4],
            [0, 11],
          ],
        ),
      ),
    ).toEqual([]);
    expect(
      kindsOf(
        reading(
          [
            [0, 10],
            [1, 5],
          ],
          [
            [1, 4],
            [0, 10],
          ],
        ),
      ),
    ).toEqual(["wrong-total"]);
  });

  test("accepts a plain list of balances", () => {
    expect(kindsOf(reading([10, 5, 0], [4, 5, 6]))).toEqual([]);
    expect(kindsOf(reading([10, 5, 0], [4, 5, 7]))).toEqual(["wrong-total"]);
    expect(kindsOf(reading([10, null, 5]))).toEqual(["nil-balance"]);
    expect(kindsOf(reading([10, 5]), { initial: { 0: 8, 1: 7 } })).toEqual([]);
    expect(kindsOf(reading([10, 5, 0]), { initial: { 0: 8, 1: 7 } })).toEqual(["unexpected-key"]);
  });

  test("allows negative balances if told so", () => {
    expect(kindsOf(reading({ 0: -1, 1: 16 }))).toEqual(["negative-value"]);
    expect(kindsOf(reading({ 0: -1, 1: 16 }), { negativeBalances: true })).toEqual([]);
    expect(kindsOf(reading({ 0: 0, 1: 15 }))).toEqual([]);
  });

  test("reports missing balances and unknown accounts", () => {
    expect(kindsOf(reading({ 0: 10, 1: null }), { total: 10 })).toEqual(["nil-balance"]);
    expect(kindsOf(reading({ 0: 10, 2: 5 }), { initial: { 0: 10, 1: 5 } })).toEqual(["unexpected-key"]);
  });

  test("explains a wrong total by a transfer of the missing amount", () => {
    const history = [
      operation(0, 1, "transfer", { from: 0, to: 1, amount: 3 }, [0, 20]),
      operation(1, 0, "read", { 0: 7, 1: 5 }, [5, 10]),
      operation(2, 2, "transfer", { from: 0, to: 1, amount: 3 }, [30, 40]),
    ];
    const result = checkBank(history, { total: 15 });
    expect(result.violations[0]?.operations).toEqual([1, 0]);
    expect(messagesOf(result)).toMatchObject([
      {
        id: "anomaly-wrong-total-half-transfer",
        params: { process: 0, time: 5, found: 12, expected: 15, difference: 3, transfer: 1, since: 0 },
      },
    ]);
    expect(checkBank(history, { total: 16 }).violations[0]?.operations).toEqual([1]);
  });

  test("ignores reads without an answer, and rejects values that are not balances", () => {
    const unread = reading({ 0: 1 }, null).map((one, at) => (at === 1 ? { ...one, outcome: "info" as const } : one));
    expect(kindsOf(unread)).toEqual([]);
    expect(() => checkBank(reading(7))).toThrow(/entry 5: 7 does not contain account balances/);
    expect(() => checkBank(reading({ 0: "x" }))).toThrow(/not a pair of an account/);
    expect(() => checkBank(reading({ 0: "12.50" }))).toThrow(
      /account 0 is the text "12.50": write balances as numbers/,
    );
  });

  test(
    "agrees with a plain sum over 5,000 runs, including runs that show half-done transfers",
    { tags: ["slow"] },
    () => {
      const tally = { valid: 0, invalid: 0, unknown: 0 };
      for (let seed = 1; seed <= 5_000; seed++) {
        const draw = drawing(seed);
        const [accounts, torn, overdraft] = [2 + draw(3), draw(2) === 0, draw(3) === 0];
        const balances = Array.from({ length: accounts }, () => 5 + draw(10));
        const total = balances.reduce((sum, balance) => sum + balance, 0);
        const history: Operation[] = [];
        let valid = true;
        for (let index = 0, count = 2 + draw(10); index < count; index++) {
          const [from, to, amount] = [draw(accounts), draw(accounts), 1 + draw(4)];
          const transfers = draw(2) === 0 && (overdraft || (balances[from] ?? 0) >= amount);
          if (transfers) balances[from] = (balances[from] ?? 0) - amount;
          if (!transfers || (torn && draw(3) === 0)) {
            const sum = balances.reduce((left, balance) => left + balance, 0);
            if (sum !== total || balances.some((balance) => balance < 0)) valid = false;
            const time = history.length * 10;
            history.push(
              operation(history.length, 0, "read", Object.fromEntries(balances.entries()), [time, time + 5]),
            );
          }
          if (transfers) balances[to] = (balances[to] ?? 0) + amount;
        }
        const { verdict } = checkBank(history, { total });
        if (verdict !== (valid ? "valid" : "invalid")) expect.fail(`seed ${seed}: ${verdict}`);
        tally[verdict]++;
      }
      expect(Math.min(tally.valid, tally.invalid)).toBeGreaterThan(500);
    },
  );
});
