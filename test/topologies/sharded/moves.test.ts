// @module-tag long
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { shardBugs } from "../../../scenarios/bugs/shard-bugs.ts";
import { planted } from "../../../scenarios/bugs/shard-plant.ts";
import { deliverAfter, PASS } from "../../../sim/network/rule.ts";
import { ProcedureRunner } from "../../../topologies/sharded/coordinator/procedure-runner.ts";
import { ShardMapStore } from "../../../topologies/sharded/coordinator/shard-map-store.ts";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import { ShardMachine } from "../../../topologies/sharded/shard/shard-machine.ts";
import { ShardStory } from "./support/shard-story.ts";

/** The owners of all ranges, as known to the most advanced replica of each group: the start of each range, and its group. */
function owners(story: ShardStory): string {
  const held = [...story.cluster.inspect().values()].flatMap((state) => [
    ...(state as ShardedNodeState).ownerships.values(),
  ]);
  const [first, ...others] = held.map(({ table }) => table);
  const known = others.reduce((joined, { routes }) => joined?.joined(routes), first);
  return known?.routes.map(({ from, group }) => `${from}:${group}`).join(" ") ?? "";
}

/** What group 1 does with the range that is leaving it. */
function copies(story: ShardStory): "frozen" | "copying" | "serving" {
  const states = [...story.cluster.inspect().values()] as ShardedNodeState[];
  const leaving = states.map(({ ownerships }) => ownerships.get(1)?.leaving).find((each) => each !== undefined);
  return leaving === undefined ? "serving" : leaving.frozen ? "frozen" : "copying";
}

/** The node that leads a group. */
function leaderOf(story: ShardStory, group: number): string {
  const states = [...story.cluster.inspect()];
  return states.find(([, state]) => (state as ShardedNodeState).groups.get(group)?.role === "leader")?.[0] ?? "";
}

const TWO_RANGES = { placement: "ranges", boundaries: "m", shards: 2 } as const;

describe("an operator can", () => {
  test("split a range in the middle of its keys, and merge it again", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }).run(async (story) => {
      for (const key of ["a", "b", "c", "d"]) await story.do({ op: "write", key, value: key });
      const leader = leaderOf(story, 1);
      expect(await story.operate("split-shard", leader)).toBe("done");
      expect(owners(story)).toBe(":1 c:1");
      expect(await story.do({ op: "scan", from: "a", limit: 9 })).toContain('["b","b"],["c","c"]');
      // The step picks one of the two ranges at random, and only the second has a range before it.
      while (owners(story) !== ":1") await story.operate("merge-shards", leader);
      expect(await story.do({ op: "read", key: "d" })).toBe('ok "d"');
    });
  });

  test("move a range to another group, with its data and the results of earlier changes", async () => {
    await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
      await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
      await story.do({ op: "write", key: "b", value: "1" });
      const opened = await story.ask(1, { do: "open", after: 0 });
      const origin = { session: opened.ok ? (opened.value as number) : 0, sequence: 1, received: 1 };
      const add = { do: "change", operation: { op: "increment", key: "c", delta: 1 }, origin, foreign: [] } as const;
      expect(await story.ask(1, { ...add, epochs: [1] })).toMatchObject({ ok: true });
      expect(await story.operate("move-shard", leaderOf(story, 1))).toBe("done");
      expect(owners(story)).toBe(":2 m:2");
      // The answer was lost, so the client repeats the request at the new owner, which must not carry it out again.
      expect(await story.ask(2, { ...add, epochs: [2] })).toMatchObject({ ok: true });
      expect(await story.do({ op: "read-counter", key: "c" })).toBe("ok 1");
      expect(await story.do({ op: "read", key: "b" })).toBe('ok "1"');
      expect(await story.do({ op: "transfer", from: "a", to: "z", amount: 4 })).toBe("ok");
      expect(await story.do({ op: "read-accounts", keys: ["a", "z"] })).toBe('ok {"a":6,"z":14}');
      // The old owner must have deleted the range: its old data must not reappear when the range comes back.
      await story.do({ op: "delete", key: "b" });
      while (owners(story) === ":2 m:2") await story.operate("move-shard", leaderOf(story, 2));
      expect(await story.do({ op: "read", key: "b" })).toBe("ok");
    });
  });

  test("do nothing that makes no sense", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }).run(async (story) => {
      const leader = leaderOf(story, 1);
      expect(await story.operate("split-shard", leader)).toBe("failed: too-small");
      expect(await story.operate("merge-shards", leader)).toBe("failed: no-neighbour");
      expect(await story.operate("move-shard", leader)).toBe("failed: no-other-group");
      const other = [...story.cluster.machines.keys()].find((node) => node !== leader) ?? "";
      expect(await story.operate("move-shard", other)).toBe("failed: leads-nothing");
    });
  });
});

// An operator looks at the map now and then, and may see the range where it was before.
test("an operator learns that a range has moved even if somebody moves it back at once", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    const outcome = story.operate("move-shard", leaderOf(story, 1));
    await story.until(() => owners(story) === ":2 m:2");
    expect(await story.change({ change: "move", at: "", target: 1 })).toBe("done");
    expect(owners(story)).toBe(":1 m:2");
    expect(await outcome).toBe("done");
  });
});

// When it asks again, another group already owns the range, which looks like a failure.
test("an operator that loses the answer to its request still learns that the range has moved", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    const { network } = story.simulation;
    const operator = { host: "operator-1" };
    const agreed = (): number => (story.state(story.leaderOf(0)) as ShardedNodeState).groups.get(0)?.core?.commit ?? 0;
    const before = agreed();
    network.override(operator, { latency: 40 * MILLISECOND });
    const outcome = story.operate("move-shard", leaderOf(story, 1));
    // The operator gets its session, and sends its request. The answer to that is held back.
    await story.until(() => agreed() > before);
    await story.sleep(60);
    const clogged = network.clog(operator);
    await story.sleep(2_500);
    expect(owners(story)).toBe(":2 m:2");
    clogged.remove();
    expect(await outcome).toBe("done");
    expect(story.events("shard-change-requested")).toEqual([]);
  });
});

test("a range that moves without the results of earlier changes breaks an invariant", async () => {
  const forgetful = shardBugs.find(({ id }) => id === "SR-9")?.topology ?? shardedReadIndex;
  const outcome = new ShardStory(forgetful, TWO_RANGES).run(async (story) => {
    await story.do({ op: "write", key: "b", value: "1" });
    await story.operate("move-shard", leaderOf(story, 1));
  });
  await expect(outcome).rejects.toThrow("invariant-command-forgotten");
});

test("a group that keeps the data of a range that has moved away is noticed when all data is checked", async () => {
  const hoarding = planted("hoarding", {
    parts: {
      ShardMachine: class extends ShardMachine {
        protected override async clear(): Promise<void> {}
      },
    },
  });
  const outcome = new ShardStory(hoarding, TWO_RANGES).run(async (story) => {
    await story.do({ op: "write", key: "b", value: "1" });
    await story.operate("move-shard", leaderOf(story, 1));
    await hoarding.survey?.(story.host, story.cluster.config);
  });
  await expect(outcome).rejects.toThrow("has data at token 'b', which another group owns");
});

test("a group that keeps its decisions about a range that has moved away breaks an invariant", async () => {
  const clinging = planted("clinging", {
    parts: {
      ShardMachine: class extends ShardMachine {
        protected override async clear(...[range, changes, overlay]: Parameters<ShardMachine["clear"]>): Promise<void> {
          const decisions = this.decisions.metadataOf(range);
          await super.clear(range, changes, overlay);
          this.decisions.unpack(decisions, changes);
        }
      },
    },
  });
  const outcome = new ShardStory(clinging, TWO_RANGES).run(async (story) => {
    await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
    await story.operate("move-shard", leaderOf(story, 1));
  });
  await expect(outcome).rejects.toThrow("invariant-memory-outlived");
});

test("clients keep changing a range while it is copied, and the new owner has all their changes", async () => {
  const settings = { ...TWO_RANGES, chunkBytes: 1_024 };
  await new ShardStory(shardedReadIndex, settings).run(async (story) => {
    const value = "x".repeat(2_000);
    const keys = Array.from({ length: 70 }, (_, index) => `a${String(index).padStart(3, "0")}`);
    for (const key of keys) await story.do({ op: "write", key, value });
    const moved = story.operate("move-shard", leaderOf(story, 1));
    await story.until(() => copies(story) === "copying");
    // The range is large enough for several parts. Changes of keys that have been copied already must follow.
    expect(await story.do({ op: "write", key: "a000", value: "new" })).toBe("ok");
    expect(await story.do({ op: "delete", key: "a001" })).toBe("ok");
    expect(copies(story)).toBe("copying");
    expect(await moved).toBe("done");
    expect(owners(story)).toBe(":2 m:2");
    expect(await story.do({ op: "read", key: "a000" })).toBe('ok "new"');
    expect(await story.do({ op: "read", key: "a001" })).toBe("ok");
    expect(await story.do({ op: "read", key: "a069" })).toBe(`ok "${value}"`);
  });
});

describe("the balancer", () => {
  test.each(["primary", "replica"] as const)(
    "moves load away from a group whose %s is busy with reads",
    async (role) => {
      const settings = { ...TWO_RANGES, balanceEvery: 200 * MILLISECOND, hotAbove: 20 };
      await new ShardStory(shardedReadIndex, settings).run(async (story) => {
        // A write shows the client which node is the leader.
        await story.do({ op: "write", key: "a", value: "1" });
        const shared = (): boolean => new Set(owners(story).split(" m:")[0]?.match(/\d/g)).size === 2;
        for (let round = 0; !shared(); round++) {
          expect(round).toBeLessThan(2_000);
          await story.sleep(2);
          await story.read(["a", "b", "c", "d"][round % 4], { role, choice: round });
        }
        expect(story.events("shard-map-changed").map(({ data }) => data["what"])).toEqual(
          expect.arrayContaining(["split", "move"]),
        );
      });
    },
  );
});

test("a balancer that makes the load less equal breaks an invariant", async () => {
  const settings = { ...TWO_RANGES, balanceEvery: 200 * MILLISECOND, hotAbove: 20 };
  const unfair = planted("unfair", {
    parts: {
      ProcedureRunner: class extends ProcedureRunner {
        protected override advise(...[table, groups, loads]: Parameters<ProcedureRunner["advise"]>) {
          // All load is on the first range, so this only moves the hot spot.
          return loads.length === 0
            ? super.advise(table, groups, loads)
            : ({ change: "move", at: "", target: 2 } as const);
        }
      },
    },
  });
  const outcome = new ShardStory(unfair, settings).run(async (story) => {
    for (let round = 0; round < 100; round++) {
      await story.do({ op: "read", key: "a" });
      await story.sleep(5);
    }
  });
  await expect(outcome).rejects.toThrow("invariant-balance-worse");
});

describe("a move outlives", () => {
  test("the coordinator that began it", async () => {
    await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      const moved = story.operate("move-shard", leaderOf(story, 1));
      await story.until(() => story.events("shard-map-changed").length > 0 || owners(story) !== ":1 m:2");
      story.machine(leaderOf(story, 0)).kill();
      await moved;
      await story.until(() => owners(story) === ":2 m:2");
      expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
    });
  });
});

describe("a group's replicas", () => {
  test("move to another node without interrupting service", async () => {
    const story = new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 3);
    await story.run(async () => {
      await story.do({ op: "write", key: "a", value: "1" });
      const hosts = (): string[] =>
        [...story.cluster.inspect()].flatMap(([node, state]) =>
          (state as ShardedNodeState).groups.has(1) ? [node] : [],
        );
      const before = hosts();
      expect(before).toHaveLength(3);
      // The operator cannot choose the group, so the step may move a replica of the coordinator's group instead.
      while (hosts().join() === before.join()) await story.operate("move-replica", before[0] as string);
      await story.until(() => hosts().length === 3);
      expect(hosts()).not.toContain(before[0]);
      expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
      // The new member has a vote and all data: it keeps its role after a restart, and the group survives the loss of another
      // node.
      const newcomer = hosts().find((node) => !before.includes(node)) as string;
      story.machine(newcomer).powerLoss();
      story.machine(newcomer).restart();
      story.machine(before[1] as string).kill();
      await story.until(() => story.state(newcomer)?.ready === true);
      expect(await story.do({ op: "write", key: "a", value: "2" })).toBe("ok");
    });
  });

  // Undoing the move would remove the new replica too, and leave the group with two.
  test("stay complete if the new one falls silent just after it has taken over", async () => {
    const story = new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 3);
    await story.run(async () => {
      const members = (): readonly string[] => {
        const states = [...story.cluster.inspect().values()] as ShardedNodeState[];
        const cores = states.flatMap(({ groups }) => groups.get(1)?.core ?? []);
        return cores.find(({ role }) => role === "leader")?.configuration.configuration.voters ?? [];
      };
      const before = members();
      const [from = ""] = before.filter((node) => node !== story.leaderOf(1));
      const to = [...story.cluster.machines.keys()].find((node) => !before.includes(node)) ?? "";
      const moved = story.change({ change: "relocate", group: 1, from, to });
      await story.until(() => members().length === 3 && !members().includes(from));
      story.machine(to).kill();
      await story.sleep(12_000);
      expect(members()).toHaveLength(3);
      story.machine(to).restart();
      await moved;
      expect(members()).toHaveLength(3);
    });
  });

  // Without a leader, the coordinator cannot see that the old one has left.
  test("stay complete if a move is given up after the old one has left", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 4).run(async (story) => {
      const moved = story.change({ change: "relocate", group: 1, from: "node-2", to: "node-5" });
      await story.until(() =>
        story.events("membership-changed").some(({ data }) => !String(data["voters"]).includes("node-2")),
      );
      const paused = ["node-4", "node-5"].map((node) => story.machine(node));
      for (const machine of paused) machine.pause();
      await story.sleep(13_000);
      expect(story.events("shard-map-changed").map(({ data }) => data["phase"])).toContain("withdrawing");
      for (const machine of paused) machine.resume();
      await moved;
      expect(await story.mapStore.membersOf(1).hosts()).toHaveLength(3);
    });
  });

  test("are closed if a move is given up before the group has added them", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 4).run(async (story) => {
      const { cluster } = story;
      // Group 1 has its replicas on nodes 2 to 4. Without two of them, it cannot add another one.
      const moved = story.change({ change: "relocate", group: 1, from: "node-2", to: "node-5" });
      await story.until(() => story.events("shard-map-changed").length > 0);
      const lost = ["node-3", "node-4"];
      for (const node of lost) story.machine(node).kill();
      await story.until(() => story.events("replica-began").length > 0);
      await story.sleep(12_000);
      for (const node of lost) story.machine(node).restart();
      await moved;
      await story.sleep(21_000);
      expect(story.events("replica-ended").map(({ host }) => host)).toContain("node-5");
      const left = shardedReadIndex.leftovers?.(cluster.config, cluster.inspect(), (node, path) =>
        cluster.namesIn(node, path),
      );
      expect(left).toEqual([]);
    });
  });

  // Seed 169 of shard-chaos: the coordinator went on with its step, and the group kept four replicas for good.
  test.each([
    ["the new replica to open", 0],
    // It handles their answers before the timer that would tell it that it no longer leads.
    ["the nodes to say who leads the group", 0.3],
  ])("stay as they are if a coordinator returns after its move was given up: it waited for %s", async (_, delay) => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 4).run(async (story) => {
      const coordinators = story.mapStore.membersOf(0);
      // Neither node has a replica of group 1.
      const [coordinator, target] = [story.machine("node-1"), story.machine("node-5")];
      while (story.leaderOf(0) !== "node-1") await coordinators.handOver("node-1");
      const moved = story.change({ change: "relocate", group: 1, from: "node-2", to: "node-5" });
      await story.until(() => story.events("shard-map-changed").length > 0);
      while (story.events("replica-began").length === 0) await story.sleep(0.05);
      await story.sleep(delay);
      coordinator.pause();
      await story.sleep(5);
      target.pause();
      await moved;
      expect(story.events("shard-map-changed").map(({ data }) => data["phase"])).toContain("withdrawing");
      target.resume();
      await story.sleep(10);
      coordinator.resume();
      await story.sleep(1_000);
      expect(await story.mapStore.membersOf(1).hosts()).toEqual(["node-2", "node-3", "node-4"]);
    });
  });

  test("leave no data behind, even if their old node loses power just after they have gone", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 3).run(async (story) => {
      const { cluster } = story;
      const kept = (node: string): string[] => cluster.namesIn(node, "/group-1/raft");
      let [from, to] = ["node-2", "node-1"];
      // A power loss may bring back what the node has deleted, but need not.
      for (let back = false; !back; [from, to] = [to, from]) {
        const gone = story.events("replica-ended").length;
        const moved = story.change({ change: "relocate", group: 1, from, to });
        await story.until(() => story.events("replica-ended").length > gone);
        story.machine(from).powerLoss();
        back = kept(from).length > 1;
        story.machine(from).restart();
        await moved;
        await story.ready(from);
        expect(kept(from)).toEqual(["STATE"]);
      }
    });
  });

  // Both operators choose the same free node for the same group. The replica that moves there is only one of theirs.
  test("cannot both move to the same node: one of two operators is told that nothing has happened", async () => {
    await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }, "1", 3).run(async (story) => {
      const groupsOn = (node: string): number => (story.state(node) as ShardedNodeState | undefined)?.groups.size ?? 0;
      const full = [...story.cluster.machines.keys()].filter((node) => groupsOn(node) === 2);
      const outcome = await Promise.all(full.map((node) => story.operate("drain-node", node)));
      expect(outcome).toContain("failed: called-off");
      for (const [at, node] of full.entries()) {
        if (outcome[at] === "done") await story.until(() => groupsOn(node) === 0);
      }
    });
  });

  test("are found again by a node that has lost its disk", async () => {
    await new ShardStory(shardedReadIndex).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      story.machine("node-2").wipe();
      story.machine("node-2").restart();
      // The node has its vote back in the coordinator's group and in the three others.
      await story.until(() => story.events("node-joined").length === 4);
      story.machine("node-1").kill();
      expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
      expect(await story.do({ op: "write", key: "z", value: "2" })).toBe("ok");
    });
  });

  test("are asked at the same time by a node that has lost its disk", async () => {
    await new ShardStory(shardedReadIndex, { shards: 12 }).run(async (story) => {
      const far = deliverAfter(50 * MILLISECOND);
      story.simulation.network.addRule(({ from, to }) => (from === "node-2" || to === "node-2" ? far : PASS));
      story.machine("node-2").wipe();
      // The groups that it led need another leader first.
      await story.sleep(2_000);
      story.machine("node-2").restart();
      await story.until(() => story.events("replica-began").length === 13);
      const times = story.events("replica-began").map(({ time }) => time);
      expect(Math.max(...times) - Math.min(...times)).toBeLessThan(SECOND / 4);
    });
  });
});

test("an operator who does not learn that the move was recorded still waits for its end", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    expect(await story.do({ op: "write", key: "a", value: "1" })).toBe("ok");
    // With slow messages, the operator reads the map between the commit of the move and its end.
    const slow = deliverAfter(40 * MILLISECOND);
    story.simulation.network.addRule(({ from, to }) =>
      from.startsWith("node") && to.startsWith("node") ? slow : PASS,
    );
    const replace = vi.spyOn(ShardMapStore.prototype, "replace");
    onTestFinished(() => replace.mockRestore());
    replace.mockImplementationOnce(async function (this: ShardMapStore, read, next) {
      expect(await this.replace(read, next)).toBe(true);
      return undefined;
    });
    expect(await story.operate("move-shard", leaderOf(story, 1))).toBe("done");
    expect((await story.mapStore.read()).map).toMatchObject({ lastProcedure: 1, procedures: [] });
  });
});

test("an operator adds a spare node, empties an old one, and switches it off without losing anything", async () => {
  const settings = { placement: "ranges", boundaries: "m", shards: 2, founders: 3 } as const;
  await new ShardStory(shardedReadIndex, settings, "1", 3).run(async (story) => {
    const groupsOn = (node: string): number =>
      (story.cluster.inspect().get(node) as ShardedNodeState | undefined)?.groups.size ?? 0;
    for (const key of ["a", "z"]) expect(await story.do({ op: "write", key, value: "1" })).toBe("ok");
    expect(groupsOn("node-4")).toBe(0);
    expect(await story.operate("drain-node", "node-4")).toBe("failed: no-member");
    expect(await story.operate("add-node", "node-4")).toBe("done");
    expect(groupsOn("node-4")).toBe(2);
    expect(await story.operate("add-node", "node-4")).toBe("failed: has-its-share");
    expect(await story.operate("drain-node", "node-1")).toBe("done");
    await story.until(() => groupsOn("node-1") === 0);
    story.machine("node-1").kill();
    expect(await story.operate("drain-node", "node-2")).toBe("failed: too-few-nodes");
    for (const key of ["a", "z"]) expect(await story.do({ op: "read", key })).toBe('ok "1"');
    // The coordinator's group has moved too, and still changes the map.
    expect(await story.operate("move-shard", leaderOf(story, 1))).toBe("done");
  });
});
