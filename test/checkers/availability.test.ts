import { describe, expect, test } from "vitest";
import { longestOutageOf } from "../../checkers/availability.ts";
import type { Operation } from "../../checkers/history.ts";
import { operation } from "./random-history.ts";

type Given = readonly [invoked: number, completed: number, outcome?: Operation["outcome"], rest?: Partial<Operation>];
const history = (...given: Given[]): Operation[] =>
  given.map(([invoked, completed, outcome = "ok", rest], at) =>
    operation(at, at, "read", null, [invoked, completed], { outcome, key: "x", ...rest }),
  );
const info = "info" as const;

describe("availability", () => {
  test("an outage lasts from the first unanswered request to the next success", () => {
    const given = history([0, 5], [10, 20, "fail"], [30, 100], [110, 112]);
    expect(longestOutageOf(given)).toEqual({ from: 10, to: 100, ended: true });
    // There was no request between 5 and 200.
    expect(longestOutageOf(history([0, 5], [200, 203]))).toEqual({ from: 0, to: 5, ended: true });
    expect(longestOutageOf(history([0, 5], [2, 9], [20, 26]))).toEqual({ from: 20, to: 26, ended: true });
    expect(longestOutageOf(history([0, 5], [3, 40]))).toEqual({ from: 5, to: 40, ended: true });
    expect(longestOutageOf([])).toBeUndefined();
  });

  test("an unanswered operation counts as one request, and an outage may last until the end", () => {
    expect(longestOutageOf(history([0, Infinity, info], [10, 12], [500, 501]))).toMatchObject({
      from: 0,
      to: 12,
    });
    expect(longestOutageOf(history([0, 5], [10, Infinity, info], [90, Infinity, info]))).toEqual({
      from: 10,
      to: 90,
      ended: false,
    });
  });
});
