// @module-tag slow
import { expect, test } from "vitest";
import { shardedAsWritten, shardedLease, shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import { ShardStory } from "./support/shard-story.ts";

/** How many groups with data each node leads, as in "102". */
function countLeaders(story: ShardStory): string {
  const shards = Number(story.cluster.config.settings["shards"]);
  const leaders = Array.from({ length: shards }, (_, index) => story.leaderOf(index + 1));
  return [...story.cluster.machines.keys()].map((node) => leaders.filter((each) => each === node).length).join("");
}

async function restartSlowly(story: ShardStory, node: string): Promise<void> {
  story.machine(node).kill();
  await story.sleep(1_500);
  story.machine(node).restart();
}

test.each([shardedReadIndex, shardedLease])("$id starts with balanced leaders", async (topology) => {
  await new ShardStory(topology, { shards: 6 }).run(async (story) => {
    expect(countLeaders(story)).toBe("222");
    await story.sleep(2_000);
    expect(story.events("leader-balanced")).toEqual([]);
  });
});

test("the coordinator's node gets its share back after a crash, no write fails, and then the leaders stay", async () => {
  await new ShardStory(shardedLease, { shards: 6 }, "1", 5).run(async (story) => {
    await restartSlowly(story, story.leaderOf(0));
    expect(countLeaders(story)).toContain("0");
    for (let round = 0; countLeaders(story) !== "111111"; round++) {
      expect(round).toBeLessThan(200);
      expect(await story.do({ op: "write", key: `k${round}`, value: "1" })).toBe("ok");
      await story.sleep(25);
    }
    const elections = story.events("became-leader").length;
    await story.sleep(4_000);
    expect(story.events("became-leader")).toHaveLength(elections);
  });
});

test("a new node gets its share of the leaders, and the groups of a drained node are spread", async () => {
  await new ShardStory(shardedReadIndex, { shards: 4, founders: 3 }, "1", 3).run(async (story) => {
    expect(await story.operate("add-node", "node-4")).toBe("done");
    await story.until(() => countLeaders(story) === "1111", 5);
    expect(await story.operate("drain-node", "node-1")).toBe("done");
    await story.sleep(3_000);
    expect(["0112", "0121", "0211"]).toContain(countLeaders(story));
  });
});

test("a node that crashes whenever it leads is not given a group again at once", async () => {
  await new ShardStory(shardedReadIndex).run(async (story) => {
    await restartSlowly(story, "node-1");
    await story.until(() => countLeaders(story) === "111", 5);
    await restartSlowly(story, "node-1");
    await story.sleep(6_000);
    expect(countLeaders(story)).toMatch(/^0/);
    await story.until(() => countLeaders(story) === "111", 10);
  });
});

test("a request from an earlier term moves no leader", async () => {
  await new ShardStory(shardedReadIndex).run(async (story) => {
    const move = { group: 1, from: "node-2", to: "node-3" };
    await story.mapStore.moveLeader({ ...move, term: 0 });
    await story.sleep(100);
    expect(story.leaderOf(1)).toBe("node-2");
    await story.mapStore.moveLeader({ ...move, term: 1 });
    await story.sleep(100);
    expect(story.leaderOf(1)).toBe("node-3");
  });
});

test.each([
  ["with balanceLeaders off", shardedReadIndex, { balanceLeaders: false }],
  ["as written", shardedAsWritten, {}],
])("%s, a node that returns leads nothing", async (_, topology, settings) => {
  await new ShardStory(topology, { shards: 3, ...settings }).run(async (story) => {
    await restartSlowly(story, "node-2");
    await story.sleep(4_000);
    expect(countLeaders(story)).toMatch(/^.0.$/);
  });
});
