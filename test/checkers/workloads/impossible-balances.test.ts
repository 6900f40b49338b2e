import { expect, test } from "vitest";
import type { HistoryEntry, HistoryValue } from "../../../checkers/history.ts";
import { wronglyOverdrawn } from "../../../checkers/workloads/impossible-balances.ts";
import { recorded } from "../../runs/support/recorded.ts";

const entry = (process: number, type: HistoryEntry["type"], f: string, value: HistoryValue): HistoryEntry => {
  return { process, type, f, key: undefined, value, time: 0, ...(type === "fail" ? { error: "overdrawn" } : {}) };
};
const pair = (process: number, f: string, value: HistoryValue, ends: HistoryEntry["type"] = "ok") =>
  [entry(process, "invoke", f, value), entry(process, ends, f, value)] as const;

const paidIn = pair(0, "deposit", { keys: ["a", "b"], amount: 10 });
const takenOut = pair(1, "transfer", { from: "a", to: "b", amount: 4 });
const refused = (amount: number) => pair(2, "transfer", { from: "a", to: "b", amount }, "fail");

const found = (...history: readonly HistoryEntry[]) =>
  wronglyOverdrawn(recorded(history, () => ({ workload: "bank" }))).map(({ operations, message }) => [
    operations,
    message.params["least"],
  ]);

test("a transfer is refused wrongly if its account certainly held enough all the time", () => {
  expect(found(...paidIn, ...refused(10))).toEqual([[[1, 0], 10]]);
  expect(found(...paidIn, ...refused(11))).toEqual([]);
  expect(found(...paidIn, ...takenOut, ...refused(6))).toEqual([[[2, 1], 6]]);
  expect(found(...paidIn, ...takenOut, ...refused(7))).toEqual([]);
});

test("changes that may have come before or after it excuse the refusal", () => {
  const [asked, answered] = refused(10);
  const [begins, ends] = takenOut;
  expect(found(paidIn[0], asked, paidIn[1], answered)).toEqual([]);
  expect(found(...paidIn, begins, asked, answered, ends)).toEqual([]);
  expect(found(...paidIn, asked, begins, answered, ends)).toEqual([]);
  expect(found(...paidIn, begins, { ...ends, type: "info" }, asked, answered)).toEqual([]);
  expect(found(...paidIn, asked, answered, begins, ends)).toEqual([[[1, 0], 10]]);
});
