import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import type { ReadTarget } from "../../../../topologies/clients/client-interface.ts";
import { raftReadIndex, raftStaleReads } from "../../../../topologies/raft/raft.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import { RaftStory } from "../support/raft-story.ts";

/** Returns what reads get that first ask a follower which has missed the last write. */
async function readsOfCutOffFollower(topology: Topology, ...needs: readonly ReadTarget["fresh"][]): Promise<string[]> {
  const results: string[] = [];
  await new RaftStory(topology).run(async (story) => {
    await story.write("k", "old");
    await story.level();
    const followers = await story.followers();
    story.cut([await story.leader(), ...followers.slice(1)], followers.slice(0, 1));
    await story.write("k", "new");
    await story.level(...followers.slice(1));
    for (const fresh of needs) {
      const values: string[] = [];
      // One of the two choices is that follower.
      for (const choice of [0, 1]) {
        const result = await story.read("k", { role: "replica", choice, ...(fresh === undefined ? {} : { fresh }) });
        values.push(/"(\w+)"/.exec(result)?.[1] ?? result);
      }
      results.push(values.sort().join(" "));
    }
  });
  return results;
}

test("stale-reads: a follower that is cut off answers from its old data, unless the read asks for more", async () => {
  const results = await readsOfCutOffFollower(raftStaleReads, undefined, "session", SECOND);
  expect(results).toEqual(["new old", "new new", "new new"]);
});

test("read-index: it never does", async () => {
  expect(await readsOfCutOffFollower(raftReadIndex, undefined)).toEqual(["new new"]);
});

test("stale-reads: a leader that is cut off does not answer a read that asks the primary", async () => {
  await new RaftStory(raftStaleReads).run(async (story) => {
    await story.write("k", "a");
    story.cut([await story.leader(), "client"], await story.followers());
    expect(await story.read("k")).toBe("unknown: timeout");
  });
});
