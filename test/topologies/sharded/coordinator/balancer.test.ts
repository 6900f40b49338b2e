import { describe, expect, test } from "vitest";
import { type Advice, Balancer, type TokenLoads } from "../../../../topologies/sharded/coordinator/balancer.ts";
import { initialRoutes } from "../../../../topologies/sharded/placement.ts";

/** Shows a balancer the same loads several times in a row. @returns its advice after each look */
function advice(boundaries: string, groups: number, loads: TokenLoads, polls: number): (Advice | undefined)[] {
  const balancer = new Balancer(200);
  const table = initialRoutes({ placement: "ranges", shards: groups, boundaries, virtualNodes: 1 });
  const all = Array.from({ length: groups }, (_, index) => index + 1);
  return Array.from({ length: polls }, () => balancer.advise(table, all, loads));
}

describe("the balancer", () => {
  test("splits a range that stays hot at the middle of its load", () => {
    const loads: TokenLoads = [
      ["b", 100],
      ["c", 90],
      ["d", 80],
      ["z", 60],
    ];
    expect(advice("", 1, loads, 3)).toEqual([undefined, undefined, { change: "split", at: "c" }]);
  });

  test("leaves a hot key alone, and names it", () => {
    expect(
      advice(
        "",
        1,
        [
          ["b", 500],
          ["c", 90],
        ],
        3,
      ).at(-1),
    ).toEqual({ change: "none", hotKey: "b" });
  });

  // Found by shard-chaos: it split the range at its first key, which divided no load.
  test("recognises a hot key that two groups report because its range has just moved", () => {
    const loads: TokenLoads = [
      ["b", 120],
      ["b", 110],
      ["c", 10],
    ];
    expect(advice("", 1, loads, 3).at(-1)).toEqual({ change: "none", hotKey: "b" });
  });

  test("moves a range if that evens out two groups, but not if it only moves the hot spot", () => {
    // The ranges begin at "", "h" and "p". Group 1 owns the first and the last.
    expect(
      advice(
        "h p",
        2,
        [
          ["a", 180],
          ["q", 120],
        ],
        1,
      ),
    ).toEqual([{ change: "move", at: "p", target: 2 }]);
    expect(
      advice(
        "h",
        2,
        [
          ["a", 190],
          ["b", 190],
        ],
        1,
      ),
    ).toEqual([undefined]);
  });

  test("merges neighbours of one group that have long been cold, but not after a short pause", () => {
    expect(advice("h", 1, [["a", 5]], 3)).toEqual([undefined, undefined, { change: "merge", at: "h" }]);
    expect(advice("h", 1, [["a", 30]], 5).every((each) => each === undefined)).toBe(true);
  });
});
