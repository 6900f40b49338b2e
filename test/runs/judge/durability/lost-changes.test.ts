import { describe, expect, test } from "vitest";
import { operationsOf, type HistoryEntry, type HistoryValue } from "../../../../checkers/history.ts";
import { lostAppends, lostIncrements } from "../../../../runs/judge/durability/lost-changes.ts";

type Did = readonly [type: HistoryEntry["type"], f: string, value?: HistoryValue];

const history = (...entries: readonly Did[]) =>
  operationsOf(entries.map(([type, f, value], time) => ({ process: 0, type, f, key: "k", value, time })));

const kinds = (found: readonly { readonly kind: string }[]): string[] => found.map(({ kind }) => kind);

describe("a counter", () => {
  const ending = (value: number, ...before: readonly Did[]) =>
    kinds(
      lostIncrements(
        history(["invoke", "add", 5], ["ok", "add", 5], ...before, ["invoke", "read"], ["ok", "read", value]),
      ),
    );

  test("must have every acknowledged increment at the end", () => {
    expect(ending(5)).toEqual([]);
    expect(ending(0)).toEqual(["lost-write"]);
    expect(ending(10)).toEqual(["lost-write"]);
  });

  test("may have one that failed with an unknown outcome, but not one that was refused", () => {
    const unknown = operationsOf([
      { process: 1, type: "invoke", f: "add", key: "k", value: 2, time: 0 },
      { process: 1, type: "info", f: "add", key: "k", value: 2, time: 1 },
      { process: 0, type: "invoke", f: "read", key: "k", value: undefined, time: 2 },
      { process: 0, type: "ok", f: "read", key: "k", value: 2, time: 3 },
    ]);
    expect(lostIncrements(unknown)).toEqual([]);
    expect(ending(7, ["invoke", "add", 2], ["fail", "add", 2])).toEqual(["lost-write"]);
  });

  test("is not judged by a read that began before the last increment had ended", () => {
    expect(
      kinds(lostIncrements(history(["invoke", "read"], ["ok", "read", 0], ["invoke", "add", 5], ["ok", "add", 5]))),
    ).toEqual([]);
  });
});

test("a list must have every element whose transaction was acknowledged", () => {
  const ending = (list: HistoryValue, outcome: "ok" | "fail" = "ok") =>
    kinds(
      lostAppends(
        history(
          ["invoke", "txn", [["append", "x", 1]]],
          [outcome, "txn", [["append", "x", 1]]],
          ["invoke", "txn", [["r", "x", null]]],
          ["ok", "txn", [["r", "x", list]]],
        ),
      ),
    );
  expect(ending([1])).toEqual([]);
  expect(ending([])).toEqual(["lost-element"]);
  expect(ending(null)).toEqual(["lost-element"]);
  expect(ending(null, "fail")).toEqual([]);
});
