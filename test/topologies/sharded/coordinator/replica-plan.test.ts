import { describe, expect, test } from "vitest";
import { drained, filled } from "../../../../topologies/sharded/coordinator/replica-plan.ts";

const NODES = ["a", "b", "c", "d"];
const GROUPS = new Map([
  [0, ["a", "b", "c"]],
  [1, ["b", "c", "a"]],
  [2, ["a", "b"]],
]);

describe("an empty node", () => {
  test("gets its share of the replicas from the nodes with the most", () => {
    expect(filled(GROUPS, NODES, "d")).toEqual([
      { group: 0, from: "a", to: "d" },
      { group: 1, from: "b", to: "d" },
    ]);
  });

  test("gets none if it has its share already", () => {
    expect(filled(GROUPS, NODES, "c")).toMatchObject({ code: "has-its-share" });
  });
});

describe("a node to be emptied", () => {
  test("gives each replica to the emptiest node without one of the same group", () => {
    expect(drained(GROUPS, NODES, "a")).toEqual([
      { group: 0, from: "a", to: "d" },
      { group: 1, from: "a", to: "d" },
      { group: 2, from: "a", to: "c" },
    ]);
  });

  test("keeps all if one of them has nowhere to go, or if it has none", () => {
    expect(drained(GROUPS, NODES.slice(0, 3), "a")).toMatchObject({ code: "too-few-nodes" });
    expect(drained(GROUPS, NODES, "d")).toMatchObject({ code: "no-member" });
  });
});
