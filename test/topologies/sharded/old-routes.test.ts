import { describe, expect, test } from "vitest";
import type { ClusterClient } from "../../../topologies/clients/client-interface.ts";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import { ShardStory } from "./support/shard-story.ts";

const GROUPS = 4;
/**
 * Most requests that a read takes while no range changes: every group may send the client on to a later owner once, and the owner
 * may refuse once because the range has been split or merged since.
 */
const MAX_REQUESTS = GROUPS + 1;

/** Each group runs on a node of its own, so that no node knows more routes than its group does. */
function apart(): ShardStory {
  const settings = { placement: "ranges", shards: GROUPS, copies: 1, boundaries: "g m s" } as const;
  return new ShardStory(shardedReadIndex, settings, "1", GROUPS);
}

/** Reads a key. @returns its value, and how many requests that took */
async function find(
  story: ShardStory,
  client: ClusterClient,
  key: string,
): Promise<[value: unknown, requests: number]> {
  const sent = (): number =>
    story.events("message-sent").filter(({ data }) => data["from"] === "client" && data["packet"] === "data").length;
  const before = sent();
  const { value } = await client.execute({ op: "read", key }, { role: "primary", choice: 0 });
  return [value, sent() - before];
}

describe("a client that still has its first route", () => {
  test("is sent on by every former owner once, and then finds the key", { tags: ["slow"] }, async () => {
    await apart().run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      const client = shardedReadIndex.connect(story.host, story.cluster.config);
      for (const target of [2, 3, 4]) expect(await story.change({ change: "move", at: "", target })).toBe("done");
      expect(await story.change({ change: "split", at: "b" })).toBe("done");
      expect(await find(story, client, "a")).toEqual(["1", MAX_REQUESTS]);
      expect(await find(story, client, "a")).toEqual(["1", 1]);
    });
  });

  test(
    "finds every key within as many requests, however often ranges were split, merged and moved",
    { tags: ["slow"] },
    async () => {
      await apart().run(async (story) => {
        const keys = ["a", "h", "n", "x"];
        for (const key of keys) await story.do({ op: "write", key, value: key });
        const connect = (): ClusterClient => shardedReadIndex.connect(story.host, story.cluster.config);
        // Some clients learn the routes of their time, and then miss all later changes.
        const clients = [connect()];
        const random = story.host.random("changes");
        const made = { split: 0, merge: 0, move: 0 };
        while (Math.min(...Object.values(made)) < 4) {
          const change = random.pick(["split", "merge", "move"] as const);
          const at = random.pick(["", "g", "m", "s", ...keys]);
          const outcome = await story.change({ change, at, target: random.between(1, GROUPS) });
          if (outcome !== "done") continue;
          if (++made[change] % 3 > 0) continue;
          const client = connect();
          for (const key of keys) expect((await find(story, client, key))[0]).toBe(key);
          clients.push(client);
        }
        for (const client of clients) {
          for (const key of keys) {
            const [value, requests] = await find(story, client, key);
            expect(value).toBe(key);
            expect(requests).toBeLessThanOrEqual(MAX_REQUESTS);
          }
        }
      });
    },
  );
});
