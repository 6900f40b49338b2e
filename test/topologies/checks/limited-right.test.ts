import { describe, expect, test } from "vitest";
import { limitedRight, type Holding, type Right } from "../../../topologies/checks/limited-right.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";

/** What a node declares, and what its clock shows. */
interface Declared {
  readonly now?: number;
  readonly holds?: Holding;
  readonly promises?: number;
  readonly checked?: { used: number; covered: number };
}

/** Checks the states of some moments in turn. @returns the first violation */
function violationOf(more: Partial<Right>, ...moments: readonly Record<string, Declared>[]): unknown {
  const watch = limitedRight<Holding, NodeState & Declared>({
    name: "right",
    held: ({ holds }) => holds && [holds],
    promised: ({ promises }) => promises,
    checked: ({ checked }) => checked,
    ...more,
  }).watch();
  return moments
    .map((nodes) => watch.check(new Map(Object.entries(nodes)) as never, undefined, (host) => nodes[host].now ?? 0))
    .find((event) => event !== undefined);
}

describe("a holder's belief must end before its grantor's promise", () => {
  // The two clocks are far apart, and must never be compared.
  const lasting = (belief: number, promise: number, more: Partial<Right> = {}): unknown =>
    violationOf(more, {
      a: { now: 5_000, holds: { until: 5_000 + belief } },
      b: { now: 70, promises: 70 + promise },
    });

  test("even if its clock is a tenth slow from now on, and the grantor's a tenth fast", () => {
    expect(lasting(900, 1_100)).toBeUndefined();
    expect(lasting(990, 1_100)).toEqual({
      kind: "invariant-right-outlasts-promise",
      host: "a",
      other: "b",
      relied: 1_100,
      promised: 1_000,
      percent: 10,
    });
  });

  test("or as far off as the design says", () => {
    expect(lasting(1_000, 1_000, { driftPpm: 0 })).toBeUndefined();
    expect(lasting(1_001, 1_000, { driftPpm: 0 })).toMatchObject({ relied: 1_001, promised: 1_000 });
  });

  test("so a promise may be over only if the belief is", () => {
    expect(lasting(0, -Infinity)).toBeUndefined();
    expect(lasting(1, -Infinity)).toEqual({ kind: "invariant-right-unguarded", host: "a", other: "b" });
  });

  test("and a belief without an end needs a promise without one", () => {
    expect(violationOf({}, { a: { holds: {} }, b: { promises: Infinity } })).toBeUndefined();
    expect(violationOf({}, { a: { holds: {} }, b: { promises: 9 } })).toMatchObject({ host: "a", other: "b" });
  });
});

describe("two holders of an exclusive right", () => {
  const SHARED = { kind: "invariant-right-shared", host: "b", other: "a" };
  const together = (a: Holding, b: Holding): unknown =>
    violationOf({ exclusive: "at-a-time" }, { a: { now: 100, holds: a }, b: { holds: b } });

  test("overlap if each believes in it by its own clock", () => {
    expect(together({ until: 101 }, { until: 1 })).toEqual(SHARED);
    expect(together({ until: 100 }, { until: 1 })).toBeUndefined();
  });

  test("do not overlap if they hold it for different things, or act as one", () => {
    expect(together({ what: 1 }, { what: 2 })).toBeUndefined();
    expect(together({ holder: "group" }, { holder: "group" })).toBeUndefined();
    expect(together({ range: { from: "a", to: "m" } }, { range: { from: "m", to: undefined } })).toBeUndefined();
    expect(together({ range: { from: "a", to: "n" } }, { range: { from: "m", to: undefined } })).toEqual(SHARED);
  });

  test("may follow each other, unless it is given for good", () => {
    const moments = [{ a: { holds: {} } }, {}, { b: { holds: {} } }];
    expect(violationOf({ exclusive: "at-a-time" }, ...moments)).toBeUndefined();
    expect(violationOf({ exclusive: "for-good" }, ...moments)).toEqual(SHARED);
  });
});

test("a check covers only the effects that were complete when it began", () => {
  expect(violationOf({}, { a: { checked: { used: 4, covered: 4 } } })).toBeUndefined();
  expect(violationOf({}, { a: { checked: { used: 5, covered: 4 } } })).toEqual({
    kind: "invariant-right-unchecked",
    host: "a",
    used: 5,
    covered: 4,
  });
});

test("a right with an end is never passed without the clocks", () => {
  const watch = limitedRight({ name: "right", held: () => [{ until: 1 }] }).watch();
  expect(() => watch.check(new Map([["a", { ready: true, role: "none", fields: {} }]]))).toThrow("needs the clocks");
});
