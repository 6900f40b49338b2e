import { describe, expect, test } from "vitest";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { KnownNodes } from "../../../runs/faults/fault-guard.ts";
import type { FaultFate } from "../../../runs/faults/fault-report.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";
import { planned, FaultyCluster } from "../support/faulty-cluster.ts";

describe("hidden damage counts when an operator changes the members", () => {
  const ROT = planned({ kind: "bit-rot", bits: 1 }, { at: 100, on: { role: "node", choice: 1 } });

  function removal(at: number, choice: number): PlannedFault {
    return planned({ kind: "operator", action: "remove-node" }, { at, on: { role: "node", choice } });
  }

  /** Returns the outcomes of faults on three voters. */
  async function fates(faults: readonly PlannedFault[], lasts: number): Promise<FaultFate[]> {
    const { faultModel: model, actions } = raftReadIndex;
    const world = new FaultyCluster(raftReadIndex, faults, { model, actions });
    await world.run(() => world.until(lasts));
    return world.nemesis.reports().map(({ fate }) => fate);
  }

  test("an operator cannot remove a healthy node if half of the remaining members would have hidden damage", async () => {
    expect(await fates([ROT, removal(200, 2)], 1_000)).toEqual(["fired", "withheld"]);
    expect(await fates([removal(200, 2)], 1_000)).toEqual(["fired"]);
  });

  test("an operator can remove the damaged node", async () => {
    expect(await fates([ROT, removal(200, 1)], 2_000)).toEqual(["fired", "fired"]);
  });

  test("no bits rot if the damage would be too much once the operator has removed a node", async () => {
    const rot = planned({ kind: "bit-rot", bits: 1 }, { at: 101, on: { role: "node", choice: 1 } });
    expect(await fates([removal(100, 2), rot], 1_000)).toEqual(["fired", "withheld"]);
  });
});

describe("what is known about nodes", () => {
  function node(identity: string, more: Partial<NodeState> = {}): NodeState {
    return { ready: true, role: "replica", fields: {}, identity, ...more };
  }

  test("the last reported state of a node counts until it reports another one or loses its disk", () => {
    const nodes = new KnownNodes();
    nodes.sample(new Map([["a", node("a")]]));
    expect(nodes.sample(new Map()).get("a")?.identity).toBe("a");
    expect(nodes.sample(new Map([["a", node("", { ready: false, role: "none" })]])).get("a")?.identity).toBe("a");
    nodes.forget("a");
    expect(nodes.sample(new Map()).has("a")).toBe(false);
  });

  test("a damaged node counts as damaged until it has a new identity", () => {
    const nodes = new KnownNodes();
    nodes.sample(
      new Map([
        ["a", node("a")],
        ["b", node("b")],
      ]),
    );
    nodes.markDamaged("a");
    expect([...nodes.damaged]).toEqual(["a"]);
    nodes.sample(new Map([["a", node("a")]]));
    expect([...nodes.damaged]).toEqual(["a"]);
    nodes.sample(new Map([["a", node("a#2")]]));
    expect([...nodes.damaged]).toEqual([]);
  });

  test("the voters of a sharded cluster are those of now, not those when somebody first asked", () => {
    const replica = (...voters: readonly string[]) => {
      const placed = { index: voters.length, configuration: { voters, learners: [], removed: [] } };
      const state = { core: { configuration: placed, committedConfiguration: placed }, traced: 0 };
      return new Map([["a", node("a", { groups: new Map([[1, state]]) } as Partial<NodeState>)]]);
    };
    const nodes = new KnownNodes();
    expect(shardedReadIndex.electorates?.(nodes.sample(replica("a")))).toEqual([["a"]]);
    expect(shardedReadIndex.electorates?.(nodes.sample(replica("a", "b")))).toEqual([["a", "b"]]);
  });
});
