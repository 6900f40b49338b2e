import fc from "fast-check";
import { expect, test } from "vitest";
import { ednOf, judged } from "../verdict-of.ts";

const final = (value: number) => ["ok", "read", String(value), ":final? true"] as const;

test("reads may be stale, but final ones return the sum", () => {
  const historyWithFinalReads = (...values: number[]): string =>
    ednOf(["ok", "add", "4"], ["ok", "read", "0"], ["fail", "add", "9"], ["ok", "add", "2"], ...values.map(final));
  const { verdict, violations } = judged("g-counter", historyWithFinalReads(6, 4));
  expect([verdict, violations.map(({ operations }) => operations)]).toEqual(["invalid", [[5]]]);
  expect(judged("g-counter", historyWithFinalReads(6, 6)).verdict).toBe("valid");
});

test("a final read may include any of the adds with an unknown outcome, and nothing else", () => {
  const add = fc.tuple(fc.constantFrom("ok", "info", "fail"), fc.integer({ min: -6, max: 6 }));
  fc.assert(
    fc.property(fc.array(add, { maxLength: 5 }), fc.integer({ min: -9, max: 9 }), (adds, found) => {
      const sums = adds.reduce(
        (some, [type, amount]) => [
          ...(type === "ok" ? [] : some),
          ...(type === "fail" ? [] : some.map((sum) => sum + amount)),
        ],
        [0],
      );
      const text = ednOf(...adds.map(([type, amount]) => [type, "add", String(amount)] as const), final(found));
      // Adds that may sum up to nothing leave no trace whose loss a control could show, and then the verdict is unknown.
      const verdicts = sums.includes(found) ? ["valid", ...(sums.includes(0) ? ["unknown"] : [])] : ["invalid"];
      expect(verdicts).toContain(judged("pn-counter", text).verdict);
    }),
  );
});

test("the mark may be on the invocation alone", () => {
  const text = `${ednOf(["ok", "add", "4"])}{:type :invoke :process 7 :f :read :final? true} {:type :ok :process 7 :f :read :value 3}`;
  expect(judged("g-counter", text).verdict).toBe("invalid");
});

test("without a final read, nothing is judged", () => {
  const text = ednOf(["ok", "add", "4"], ["ok", "read", "4"], ["info", "read", "nil", ":final? true"]);
  expect(judged("g-counter", text)).toMatchObject({ verdict: "unknown", unknown: { id: "unknown-no-final-read" } });
});

test("values that do not fit are refused", () => {
  expect(() => judged("g-counter", ednOf(["ok", "add", "-1"], final(-1)))).toThrow("pn-counter");
  expect(() => judged("pn-counter", ednOf(["ok", "add", "1"], final(0.5)))).toThrow("needs a whole number");
});
