import { describe, expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { commonMajorities, electorates, majorities } from "../../../../topologies/raft/checks/majorities.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import type { RaftNodeState } from "../../../../topologies/raft/node.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { clientDoing, planOf, read, runOn, write } from "../../../runs/support/scripted.ts";

const CONFIG = { replicas: 4, engine: {} };

/** The state of a node: its member id, and the configurations it knows with the entries that introduced them. */
interface Known {
  readonly id?: string;
  readonly committed: readonly [index: number, ...voters: string[]];
  readonly latest?: readonly [index: number, ...voters: string[]];
  readonly coming?: readonly string[];
}

function nodes(known: Readonly<Record<string, Known>>): Map<string, NodeState> {
  const placed = ([index, ...hosts]: readonly [number, ...string[]]) => ({
    index,
    configuration: { voters: hosts, learners: [], removed: [] },
  });
  const states = Object.entries(known).map(([host, { id = host, committed, latest = committed, coming }]) => {
    const core = {
      id,
      committedConfiguration: placed(committed),
      configuration: placed(latest),
      comingConfiguration: coming === undefined ? undefined : placed([0, ...coming]).configuration,
    };
    const state = { ready: true, role: "replica", fields: {}, core } as unknown as RaftNodeState;
    return [host, state] as const;
  });
  return new Map(states);
}

const NONE: ReadonlySet<string> = new Set();

const [A, B, C, D] = ["node-1", "node-2", "node-3", "node-4"] as const;

describe("a core is a minimal set of hosts with a majority of the voters that still have their identity", () => {
  test("among all nodes, if no configuration is known", () => {
    expect(majorities({ ...CONFIG, replicas: 2 }, new Map(), NONE)).toEqual([
      [A, B],
      [A, C],
      [B, C],
    ]);
  });

  test("among the members only", () => {
    const all: Known = { committed: [7, A, B, C] };
    expect(majorities(CONFIG, nodes({ [A]: all, [B]: all, [C]: all, [D]: { committed: [0] } }), NONE)).toEqual([
      [A, B],
      [A, C],
      [B, C],
    ]);
  });

  test("without a host whose member has been replaced", () => {
    const all: Known = { committed: [7, A, B, C] };
    expect(majorities(CONFIG, nodes({ [A]: all, [B]: all, [C]: { ...all, id: "node-3#2-1" } }), NONE)).toEqual([
      [A, B],
    ]);
  });

  test("without a host whose disk is damaged", () => {
    const all: Known = { committed: [7, A, B, C] };
    expect(majorities(CONFIG, nodes({ [A]: all, [B]: all, [C]: all }), new Set([C]))).toEqual([[A, B]]);
  });

  test("in every configuration that may still take effect", () => {
    const all: Known = { committed: [7, A, B, C, D] };
    const leader: Known = { committed: [7, A, B, C, D], latest: [9, A, B, C] };
    expect(majorities(CONFIG, nodes({ [A]: leader, [B]: all, [C]: all, [D]: all }), NONE)).toEqual([
      [A, B, C],
      [A, B, D],
      [A, C, D],
      [B, C, D],
    ]);
  });

  test("even if some nodes have not learned of a later configuration", () => {
    const behind: Known = { committed: [3, A, B, C, D] };
    expect(majorities(CONFIG, nodes({ [A]: { committed: [9, A] }, [B]: behind, [C]: behind }), NONE)).toEqual([[A]]);
  });

  test("with the smaller sets first, which saved plans rely on", () => {
    const group = (...hosts: string[]) =>
      nodes(Object.fromEntries(hosts.map((host) => [host, { committed: [7, ...hosts] } as const])));
    expect(commonMajorities(CONFIG, [group(A, C, D), group(B, C, D)], NONE)).toEqual([
      [C, D],
      [A, B, C],
      [A, B, D],
    ]);
  });
});

describe("a large cluster", () => {
  const coresOf = (size: number): string[][] => majorities({ ...CONFIG, replicas: size - 1 }, new Map(), NONE);

  test("has all its majorities as cores, up to 13 nodes", () => {
    expect(new Set(coresOf(13).map(String)).size).toBe(1_716);
  });

  test.each([21, 101])("of %i nodes gets only some of them, each a bare majority", (size) => {
    const cores = coresOf(size);
    expect(new Set(cores.map((core) => new Set(core).size))).toEqual(new Set([(size + 1) / 2]));
    // Generated plans choose one of 60.
    expect(cores.length).toBeGreaterThanOrEqual(60);
    expect(cores.length).toBeLessThanOrEqual(4_096);
  });

  test("of 21 nodes is healed, and takes less than ten times the events of 5", { tags: ["slow"] }, async () => {
    const clients = [clientDoing("client", [write("k", "1"), read("k")])];
    const runWith = (size: number) =>
      runOn(
        raftReadIndex,
        planOf(clients, { cluster: { ...CONFIG, replicas: size - 1 }, healing: { after: SECOND, core: 7 } }),
      );
    const [small, large] = [await runWith(5), await runWith(21)];
    expect([small.verdict, large.verdict]).toEqual(["holds", "holds"]);
    expect(large.healedAt).toBeDefined();
    expect(large.events).toBeLessThan(10 * small.events);
  });
});

test("lost disks are counted in every configuration that is, may be or is about to be in effect", () => {
  const old: Known = { committed: [7, A, B] };
  const leader: Known = { committed: [7, A, B], latest: [9, A, B, C], coming: [A, B, C, D] };
  expect(electorates(nodes({ [A]: leader, [B]: old, [C]: old }))).toEqual([
    [A, B],
    [A, B, C],
    [A, B, C, D],
  ]);
});
