import { expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { memoryAt, memoryDifferences, type Memory } from "../../../explain/baseline/memory.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";

class Locks {
  readonly held: Set<string>;

  constructor(keys: readonly string[]) {
    this.held = new Set(keys);
  }
}

async function memoryWith(more: object): Promise<Memory> {
  const single = topologyNamed("single") as Topology;
  const startNode: Topology["startNode"] = (host, config) => {
    const node = single.startNode(host, config);
    return { run: () => node.run(), inspect: () => ({ ...node.inspect(), ...more }) };
  };
  const plan = drawPlan(scenarios.get("register") as Scenario, "single", 1);
  return (await memoryAt({ ...single, startNode }, plan, 50, { drain: new NodeDrain() })) as Memory;
}

test("a lock that one baseline keeps to itself is found, and a field that only one has is not", async () => {
  const own = await memoryWith({ locks: new Locks(["k"]), renamed: 1 });
  const twin = await memoryWith({ locks: new Locks([]) });
  expect(memoryDifferences(own, twin, undefined)).toMatchObject([{ path: "locks.held.size", own: "1", twin: "0" }]);
});

test("a lock that is missing from a list is spelled out, and a digest is shown only if nothing else differs", async () => {
  const own = await memoryWith({ sum: { low: -1660328126 }, used: 1, table: { locks: [] } });
  const twin = await memoryWith({ sum: { low: 503872682 }, used: 2, table: { locks: [["k", 7]] } });
  expect(memoryDifferences(own, twin, undefined)).toMatchObject([
    { path: "table.locks.length", own: "0", twin: "1" },
    { path: "table.locks.0", own: "–", twin: "(k, 7)" },
    { path: "used" },
  ]);
  const bare = await memoryWith({ sum: { low: 503872682 } });
  expect(memoryDifferences(own, bare, undefined)).toMatchObject([{ path: "sum.low" }]);
});
