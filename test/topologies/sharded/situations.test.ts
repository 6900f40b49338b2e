// @module-tag slow
import { expect, test } from "vitest";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import { ShardStory } from "./support/shard-story.ts";

// Situations that the tests of other sharded systems contain, such as those of MIT's schedule 6.5840.

const TWO_RANGES = { placement: "ranges", boundaries: "m", shards: 2 } as const;
const EVERYTHING = { from: "", to: undefined };

test("a node that slept through several moves catches up, and then serves the newest data", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    await story.do({ op: "write", key: "a", value: "0" });
    const leaders = [0, 1, 2].map((group) => story.leaderOf(group));
    const sleeper = [...story.cluster.machines.keys()].find((node) => !leaders.includes(node)) ?? leaders[1] ?? "";
    story.machine(sleeper).kill();
    await story.until(() => [0, 1, 2].every((group) => story.leaderOf(group) !== ""));
    for (let move = 1; move <= 4; move++) {
      const owner = story.ownerOf("a") ?? 0;
      while (story.ownerOf("a") === owner) await story.operate("move-shard", story.leaderOf(owner));
      expect(await story.do({ op: "write", key: "a", value: String(move) })).toBe("ok");
    }
    story.machine(sleeper).restart();
    await story.ready(sleeper);
    const other = [...story.cluster.machines.keys()].find((node) => node !== sleeper) ?? "";
    story.machine(other).kill();
    expect(await story.do({ op: "read", key: "a" })).toBe('ok "4"');
  });
});

test("after many moves, a range is stored only by its owner", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    for (const key of ["a", "b", "c", "d"]) await story.do({ op: "write", key, value: key });
    for (let move = 0; move < 5; move++) {
      const owner = story.ownerOf("a") ?? 0;
      while (story.ownerOf("a") === owner) await story.operate("move-shard", story.leaderOf(owner));
    }
    const [owner, other] = story.ownerOf("a") === 1 ? [1, 2] : [2, 1];
    // The middle of all keys that a group stores, whether it owns them or not; null if there are none.
    expect(await story.ask(owner, { middle: EVERYTHING })).toMatchObject({ ok: true, value: "c" });
    expect(await story.ask(other, { middle: EVERYTHING })).toMatchObject({ ok: true, value: null });
  });
});

test("while the owner of a moving range is down, all other ranges are served, and the move ends when it is back", async () => {
  // Each group runs on a node of its own; the coordinator's group has the first node.
  await new ShardStory(shardedReadIndex, { ...TWO_RANGES, copies: 1 }).run(async (story) => {
    await story.do({ op: "write", key: "a", value: "1" });
    const moved = story.operate("move-shard", "node-2");
    await story.until(() => story.events("shard-change-began").length > 0);
    story.machine("node-2").kill();
    expect(await story.do({ op: "write", key: "z", value: "2" })).toBe("ok");
    await story.sleep(3_000);
    story.machine("node-2").restart();
    await story.ready("node-2");
    await moved;
    await story.until(() => story.events("shard-map-changed").some(({ data }) => data["phase"] === "done"));
    expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
    expect(await story.do({ op: "write", key: "a", value: "3" })).toBe("ok");
  });
});

test("a coordinator that returns after it was replaced during a move changes nothing", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES, "1", 4).run(async (story) => {
    await story.do({ op: "write", key: "a", value: "1" });
    const coordinator = story.leaderOf(0);
    const moved = story.operate("move-shard", story.leaderOf(1));
    await story.until(() => story.events("shard-change-began").length > 0);
    story.machine(coordinator).pause();
    const leaders = (): string[] => {
      const states = [...story.cluster.inspect()] as [string, ShardedNodeState][];
      return states.flatMap(([node, { groups }]) => (groups.get(0)?.role === "leader" ? [node] : []));
    };
    await story.until(() => leaders().some((node) => node !== coordinator));
    await moved;
    await story.until(() => story.ownerOf("a") === 2);
    story.machine(coordinator).resume();
    await story.sleep(3_000);
    expect(story.ownerOf("a")).toBe(2);
    expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
    expect(leaders().length).toBe(1);
  });
});

test("nodes join and leave at once, and every group keeps its copies and its data", async () => {
  const settings = { ...TWO_RANGES, founders: 3 };
  await new ShardStory(shardedReadIndex, settings, "1", 4).run(async (story) => {
    for (const key of ["a", "z"]) await story.do({ op: "write", key, value: key });
    /** Repeats a step that other operators have disturbed. */
    const insist = async (action: string, node: string, end: string): Promise<void> => {
      while ((await story.operate(action, node)) !== end);
    };
    await Promise.all([
      insist("add-node", "node-4", "failed: has-its-share"),
      insist("add-node", "node-5", "failed: has-its-share"),
      insist("drain-node", "node-1", "failed: no-member"),
    ]);
    const remaining = ["node-2", "node-3", "node-4", "node-5"];
    // Shares are larger without the node that has left, and operators who did not know of each other may have taken too much.
    for (const node of remaining) await insist("add-node", node, "failed: has-its-share");
    const groupsOn = (node: string): number =>
      (story.cluster.inspect().get(node) as ShardedNodeState | undefined)?.groups.size ?? 0;
    const shared = (): number[] => remaining.map(groupsOn);
    // Nodes notice a moment later that they have left a group.
    await story.until(() => groupsOn("node-1") === 0 && shared().reduce((sum, share) => sum + share, 0) === 3 * 3);
    const shares = shared();
    expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1);
    story.machine("node-1").kill();
    for (const key of ["a", "z"]) expect(await story.do({ op: "read", key })).toBe(`ok "${key}"`);
  });
});

test("a node that joins while a group is down waits for this group", async () => {
  const settings = { ...TWO_RANGES, copies: 1, shards: 3, founders: 2 };
  await new ShardStory(shardedReadIndex, settings).run(async (story) => {
    story.machine("node-2").kill();
    let outcome: string | undefined;
    const joined = story.operate("add-node", "node-3").then((answer) => (outcome = answer));
    await story.sleep(2_000);
    expect(outcome).toBeUndefined();
    story.machine("node-2").restart();
    expect(await joined).toBe("done");
  });
});

test("the coordinator's leadership is renewed while it is connected, expires when it is cut off, and can be handed over", async () => {
  await new ShardStory(shardedReadIndex, TWO_RANGES).run(async (story) => {
    const nodes = [...story.cluster.machines.keys()];
    const leaders = (): string[] =>
      nodes.filter((node) => (story.state(node) as ShardedNodeState | undefined)?.groups.get(0)?.role === "leader");
    const first = story.leaderOf(0);
    // Without heartbeats, leadership would end within a second.
    await story.sleep(5_000);
    expect(leaders()).toEqual([first]);
    const others = nodes.filter((node) => node !== first);
    const cut = story.cut([first], others);
    await story.until(() => leaders().length === 1 && leaders()[0] !== first, 2);
    const second = story.leaderOf(0);
    cut.remove();
    await story.sleep(1_000);
    expect(leaders()).toEqual([second]);
    expect(await story.mapStore.membersOf(0).handOver(first)).toBeUndefined();
    // An election would take at least 400 ms.
    await story.until(() => leaders().join() === first, 0.1);
  });
});

test("ranges are split at the newest key while clients insert, and a scan finds every key once", async () => {
  await new ShardStory(shardedReadIndex, { placement: "ranges", shards: 1 }).run(async (story) => {
    const keys = Array.from({ length: 12 }, (_, index) => `k${String(index).padStart(2, "0")}`);
    for (const key of keys) {
      const split = story.change({ change: "split", at: key });
      expect(await story.do({ op: "write", key, value: "1" })).toBe("ok");
      expect(await split).toBe("done");
    }
    const found = JSON.stringify(keys.map((key) => [key, "1"]));
    expect(await story.do({ op: "scan", from: "k", limit: 99 })).toBe(`ok ${found}`);
  });
});
