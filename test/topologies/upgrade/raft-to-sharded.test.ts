// @module-tag slow
import { expect, test } from "vitest";
import { raftToSharded } from "../../../topologies/upgrade/raft-to-sharded.ts";
import { Story } from "../wal-stream/support/story.ts";

const KEYS = Array.from({ length: 12 }, (_, index) => `k${index}`);

test("a Raft group becomes a sharded cluster with its data, and clients notice nothing", async () => {
  await new Story(raftToSharded, { sentences: {} }).run(async (story) => {
    for (const key of KEYS) await story.write(key, "a");
    expect(await story.operate("split-shard", "node-1")).toBe("failed: not-sharded");
    expect(await story.operate("upgrade-to-shards", "node-1")).toBe("done");
    for (const key of KEYS) expect(await story.read(key)).toMatch(/^ok "a"/);
    for (const key of KEYS) expect(await story.write(key, "b")).toMatch(/^ok/);
    expect(await story.read("k7")).toMatch(/^ok "b"/);
    // Running it again must not bring the old data back.
    expect(await story.operate("upgrade-to-shards", "node-1")).toBe("done");
    expect(await story.read("k7")).toMatch(/^ok "b"/);
    const groups = new Set([...story.cluster.inspect().values()].map(({ fields }) => fields["stage"]));
    expect([...groups]).toEqual(["moved"]);
  });
});

test("the data survives a crash at any moment of the upgrade, and the operator can repeat it", async () => {
  for (const at of [4, 12]) {
    await new Story(raftToSharded, { seed: String(at), sentences: {} }).run(async (story) => {
      for (const key of KEYS) await story.write(key, "a");
      const done = story.operate("upgrade-to-shards", "node-1");
      await story.sleep(at);
      story.machine("node-1").powerLoss();
      await story.sleep(50);
      story.machine("node-1").restart();
      await done;
      expect(await story.operate("upgrade-to-shards", "node-1")).toBe("done");
      for (const key of KEYS) expect(await story.read(key)).toMatch(/^ok "a"/);
    });
  }
});
