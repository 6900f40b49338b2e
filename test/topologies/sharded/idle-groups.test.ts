// @module-tag slow
import { expect, test } from "vitest";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import { ShardStory } from "./support/shard-story.ts";

/** The number of simulated events while nobody uses a cluster of three nodes for five seconds. */
async function eventsWhileIdle(shards: number): Promise<number> {
  let events = 0;
  await new ShardStory(shardedReadIndex, { shards }).run(async (story) => {
    const { kernel } = story.simulation;
    await story.sleep(1_000);
    const before = kernel.event;
    await story.sleep(5_000);
    events = kernel.event - before;
  });
  return events;
}

test("ten times as many idle groups take less than twice the work", async () => {
  const [few, many] = [await eventsWhileIdle(2), await eventsWhileIdle(20)];
  expect(few).toBeGreaterThan(0);
  expect(many / few).toBeLessThan(2);
});
