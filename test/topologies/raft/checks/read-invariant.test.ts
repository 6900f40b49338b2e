import { expect, test } from "vitest";
import { defaultRaftParts } from "../../../../topologies/raft/group/parts.ts";
import { raft, raftReadIndex } from "../../../../topologies/raft/raft.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { Story } from "../../wal-stream/support/story.ts";

/** Followers that lag behind are asked for a key that nobody has written, so no value can be wrong. */
function readFromLaggingFollowers(topology: Topology): Promise<string> {
  return new Story(topology, { sentences: {} }).run(async (story) => {
    const follower = [...story.cluster.inspect()].find(([, { role }]) => role === "replica")?.[0] ?? "";
    story.disk(follower).stall();
    await story.write("k", "a");
    for (const choice of [0, 1]) await story.read("other", { role: "replica", choice });
    await story.write("k", "b");
  });
}

test(
  "a read must cover what was committed when it began, even if that is about other keys",
  { tags: ["slow"] },
  async () => {
    class Unconfirmed extends defaultRaftParts.Reads {
      protected override admit(): undefined {
        return undefined;
      }
    }
    const hasty = raft({ ...raftReadIndex, settings: {}, parts: { ...defaultRaftParts, Reads: Unconfirmed } });
    await expect(readFromLaggingFollowers(hasty)).rejects.toThrow("reads-cover-commits");
    await expect(readFromLaggingFollowers(raftReadIndex)).resolves.toContain("read other from replica 1: ok");
  },
);
