import { describe, expect, test } from "vitest";
import { FaultAtlas } from "../../../runs/faults/fault-atlas.ts";
import type { Fault } from "../../../runs/faults/fault.ts";
import { sharedDiskAsWritten } from "../../../topologies/shared-disk/as-written.ts";
import { tolerates, type FaultKind, type FaultLimit } from "../../../topologies/definition/fault-model.ts";
import { planned, FaultyCluster, type FaultyOptions } from "../support/faulty-cluster.ts";

function atlas(nodes: number, ...within: readonly [FaultKind, FaultLimit][]): FaultAtlas {
  return new FaultAtlas({ within: new Map(within) }, nodes);
}

describe("the fault atlas", () => {
  test("allows any number of faults of a kind without a limit, and none of a kind that the model does not name", () => {
    const any = atlas(3, ["kill", "any"]);
    any.began("kill", ["a", "b"]);
    expect(any.allows("kill", ["c"])).toBe(true);
    expect(any.allows("pause", ["c"])).toBe(false);
  });

  test("allows fewer than half of the nodes at a time if the limit is a minority", () => {
    for (const [nodes, max] of [
      [1, 0],
      [2, 0],
      [3, 1],
      [4, 1],
      [5, 2],
    ] as const) {
      const hosts = ["a", "b", "c", "d", "e"];
      for (let count = 1; count <= nodes; count++) {
        expect(atlas(nodes, ["kill", "minority"]).allows("kill", hosts.slice(0, count))).toBe(count <= max);
      }
    }
  });

  test("allows as many hosts at a time as the limit says, and does not count the same host twice", () => {
    const two = atlas(5, ["kill", 2], ["pause", 1]);
    two.began("kill", ["a"]);
    expect(two.allows("kill", ["a", "b"])).toBe(true);
    two.began("kill", ["b"]);
    expect(two.allows("kill", ["a"])).toBe(true);
    expect(two.allows("kill", ["c"])).toBe(false);
    // Each kind has its own limit.
    expect(two.allows("pause", ["c"])).toBe(true);
    two.ended("kill", ["a"]);
    expect(two.allows("kill", ["c"])).toBe(true);
  });

  test("counts a host until the last fault that hit it has ended", () => {
    const one = atlas(3, ["kill", 1]);
    one.began("kill", ["a"]);
    one.began("kill", ["a"]);
    one.ended("kill", ["a"]);
    expect(one.allows("kill", ["b"])).toBe(false);
    one.ended("kill", ["a"]);
    expect(one.allows("kill", ["b"])).toBe(true);
  });

  test("counts lasting damage over the whole run, whatever caused it", () => {
    const one = atlas(3, ["bit-rot", 1], ["wipe", 1], ["disk-error", 1]);
    one.began("bit-rot", ["a"]);
    one.ended("bit-rot", ["a"]);
    expect(one.allows("bit-rot", ["a"])).toBe(true);
    expect(one.allows("bit-rot", ["b"])).toBe(false);
    // Two hosts without data count as two, however they lost it.
    expect(one.allows("wipe", ["b"])).toBe(false);
    expect(one.allows("disk-error", ["b"])).toBe(true);
  });

  test("computes a minority for each current electorate", () => {
    let electorates: string[][] = [["a"]];
    const moving = new FaultAtlas({ within: new Map([["wipe", "minority"]]) }, 5, () => electorates);
    expect(moving.allows("wipe", ["a"])).toBe(false);
    // A host outside an electorate cannot take anything away from it.
    expect(moving.allows("wipe", ["b", "c", "d", "e"])).toBe(true);
    electorates = [["a", "b"]];
    expect(moving.allows("wipe", ["b"])).toBe(false);
    electorates = [["a", "b", "c"]];
    expect(moving.allows("wipe", ["b"])).toBe(true);
    moving.began("wipe", ["b"]);
    expect(moving.allows("wipe", ["b"])).toBe(true);
    expect(moving.allows("wipe", ["c"])).toBe(false);
    // A member change is in progress, so either electorate may be the next.
    electorates = [
      ["a", "b", "c", "d", "e"],
      ["a", "b", "c", "d"],
    ];
    expect(moving.allows("wipe", ["e"])).toBe(true);
    expect(moving.allows("wipe", ["d"])).toBe(false);
  });

  test("allows every step of an operator", () => {
    expect(atlas(3).allows("operator", ["a", "b", "c"])).toBe(true);
  });
});

describe("a fault beyond the fault model", () => {
  const REPLICA = { role: "replica" } as const;
  const first: Fault = { kind: "kill" };

  async function injected(options: FaultyOptions): Promise<FaultyCluster> {
    const world = new FaultyCluster(
      sharedDiskAsWritten,
      [
        planned(first, { at: 10, lasts: 100, on: REPLICA }),
        planned(first, { at: 20, lasts: 100, on: { ...REPLICA, choice: 1 } }),
        planned({ kind: "pause" }, { at: 30, lasts: 100 }),
        planned(first, { at: 200, lasts: 100, on: { ...REPLICA, choice: 1 } }),
      ],
      options,
    );
    await world.run(async () => {
      await world.until(60);
      expect(world.machine("replica-1").running).toBe(false);
      expect(world.machine("primary").paused).toBe(options.unbounded === true);
      await world.until(250);
      expect(world.machine("replica-2").running).toBe(false);
    });
    return world;
  }

  test("is withheld, and the next one within the model hits again", async () => {
    const world = await injected({ model: { within: new Map([["kill", 1]]) } });
    expect(world.nemesis.reports().map(({ fate, beyond }) => [fate, beyond])).toEqual([
      ["fired", false],
      // The fault picks the only replica that is still up, which would be one too many.
      ["withheld", false],
      ["withheld", false],
      ["fired", false],
    ]);
  });

  test("hits in an unbounded run, and is marked", async () => {
    const world = await injected({ model: { within: new Map([["kill", 1]]) }, unbounded: true });
    expect(world.nemesis.reports().map(({ fate, beyond }) => [fate, beyond])).toEqual([
      ["fired", false],
      ["fired", true],
      ["fired", true],
      ["fired", false],
    ]);
  });

  test("is never due to the number of clients, but the model must name the kind of fault", async () => {
    const on = { role: "client", choice: 0, count: 2 } as const;
    const cut = planned({ kind: "partition", shape: "from-nodes" }, { at: 10, on });
    const world = new FaultyCluster(sharedDiskAsWritten, [cut, planned({ kind: "clog" }, { on })], {
      model: { within: new Map([["partition", 0]]) },
    });
    await world.run(() => world.until(50));
    // The model does not name this kind of fault, so it allows no host to be hit.
    expect(world.fates).toEqual(["vain", "withheld"]);
  });
});

test("a model that is built from a list of kinds allows them on any number of hosts", () => {
  expect([...tolerates("kill", "pause").within]).toEqual([
    ["kill", "any"],
    ["pause", "any"],
  ]);
});
