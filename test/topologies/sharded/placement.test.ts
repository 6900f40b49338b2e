import { expect, test } from "vitest";
import { initialRoutes, type PlacementKind, placementOf, SLOTS } from "../../../topologies/sharded/placement.ts";

const KEYS = Array.from({ length: 20_000 }, (_, index) => `user-${index}`);
const VIRTUAL_NODES = 100;

function routesOf(placement: PlacementKind, shards: number, boundaries = "", virtualNodes = VIRTUAL_NODES) {
  return initialRoutes({ placement, shards, boundaries, virtualNodes });
}

/** The owner of each key when a cluster begins with a number of groups. */
function owners(placement: PlacementKind, shards: number): number[] {
  const routes = routesOf(placement, shards);
  const { tokenOf } = placementOf(placement, shards);
  return KEYS.map((key) => routes.at(tokenOf(key)).group);
}

/** The share of keys that have another owner if the cluster has one more group. */
function moved(placement: PlacementKind, shards: number): number {
  const after = owners(placement, shards + 1);
  return owners(placement, shards).filter((group, at) => group !== after[at]).length / KEYS.length;
}

/** The standard deviation of the groups' shares, relative to their mean. */
function unevenness(placement: PlacementKind, shards: number): number {
  const all = owners(placement, shards);
  const mean = KEYS.length / shards;
  const squares = Array.from(
    { length: shards },
    (_, at) => (all.filter((group) => group === at + 1).length - mean) ** 2,
  );
  return Math.sqrt(squares.reduce((sum, square) => sum + square, 0) / shards) / mean;
}

test("slots are divided evenly, and every key has one", () => {
  const sizes = routesOf("slots", 3).routes.map(
    ({ from, to }) => parseInt(to ?? SLOTS.toString(16), 16) - (parseInt(from, 16) || 0),
  );
  expect(sizes).toEqual([5461, 5461, 5462]);
  expect(unevenness("slots", 9)).toBeLessThan(0.05);
});

test("ranges end at the given keys", () => {
  const { routes } = routesOf("ranges", 2, "g p");
  expect(routes.map(({ from, group }) => `${from}:${group}`)).toEqual([":1", "g:2", "p:1"]);
});

test("a hash ring covers all tokens, and one group may own several parts of it", () => {
  const { routes } = routesOf("ring", 3, "", 4);
  expect(routes[0]?.from).toBe("");
  routes.forEach(({ to }, index) => expect(to).toBe(routes[index + 1]?.from));
  expect(routes.length).toBe(3 * 4 + 1);
  expect(new Set(routes.map(({ group }) => group))).toEqual(new Set([1, 2, 3]));
});

test("one more group takes its own share from a ring, while modulo moves nearly all keys", { tags: ["slow"] }, () => {
  const n = 9;
  expect(moved("modulo", n)).toBeCloseTo(n / (n + 1), 1);
  // Theory: 1 / (n + 1) on average. With 100 points, single cases deviate from it by a tenth.
  expect(moved("ring", n)).toBeGreaterThan(0.7 / (n + 1));
  expect(moved("ring", n)).toBeLessThan(1.3 / (n + 1));
  const after = owners("ring", n + 1);
  for (const [at, group] of owners("ring", n).entries()) if (group !== after[at]) expect(after[at]).toBe(n + 1);
});

test("more points on a ring make the shares more equal, as theory predicts", () => {
  const n = 9;
  // Theory for v points: the square root of (n - 1) / (n v + 1), which is 0.094 here.
  expect(unevenness("ring", n)).toBeGreaterThan(0.04);
  expect(unevenness("ring", n)).toBeLessThan(0.17);
});
