import { describe, expect, test } from "vitest";
import { planted } from "../../../../scenarios/bugs/raft-plant.ts";
import { Codec } from "../../../../host/codec.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { deliverAfter, PASS } from "../../../../sim/network/rule.ts";
import { decodeConfiguration, encodeConfiguration } from "../../../../topologies/raft/core/configuration.ts";
import { defaultCoreParts } from "../../../../topologies/raft/core/parts.ts";
import { raftSettingsOf } from "../../../../topologies/raft/group/settings.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { RaftStory } from "../support/raft-story.ts";
import { findSeed } from "../../../support/find-seed.ts";

const { ChangeConfirmation, Leader, RaftLog } = defaultCoreParts;

/** Settings for five machines, the first of which founds the cluster alone. */
const ALONE = { replicas: 4, settings: { founders: 1 } };

/** Returns the hosts of the voters in the leader's configuration. */
async function voters(story: RaftStory): Promise<string[]> {
  const leader = await story.leader();
  return story.core(leader).configuration.configuration.voters.map((voter) => voter.replace(/#.*/, ""));
}

test(
  "an operator grows a cluster from one node to five and shrinks it again without losing data",
  { tags: ["slow"] },
  async () => {
    const story = new RaftStory(raftReadIndex, ALONE);
    let written = 0;
    const put = (): Promise<unknown> => story.quietly(() => story.write(`k${written++ % 7}`, `v${written}`));
    await story.run(async () => {
      expect(await voters(story)).toEqual(["node-1"]);
      await put();
      for (const node of ["node-2", "node-3", "node-4", "node-5"]) {
        expect(await story.operate("add-node", node)).toBe("done");
        await put();
      }
      expect(await voters(story)).toHaveLength(5);
      await story.agree();
      for (const node of ["node-1", "node-2", "node-4", "node-5"]) {
        expect(await story.operate("remove-node", node)).toBe("done");
        await put();
      }
      expect(await voters(story)).toEqual(["node-3"]);
      await story.until(() => story.state("node-1")?.fields["spare"] === true);
      await story.agree();
      expect(await story.operate("add-node", "node-1")).toBe("done");
      expect(await voters(story)).toEqual(["node-1", "node-3"]);
      for (let key = 0; key < 7; key++) expect(await story.read(`k${key}`)).toMatch(/^ok "v/);
    });
  },
);

test(
  "a node gets its vote under constant load, although it never has the latest entries",
  { tags: ["slow"] },
  async () => {
    await new RaftStory(raftReadIndex, { replicas: 1, settings: { founders: 1 } }).run(async (story) => {
      const far = deliverAfter(50 * MILLISECOND);
      story.simulation.network.addRule(({ from, to }) => (from === "node-2" || to === "node-2" ? far : PASS));
      let writing = true;
      const write = async (key: string): Promise<void> => {
        while (writing) {
          await story.request("node-1", { op: "write", key, value: "v" }, {});
          await story.sleep(2);
        }
      };
      const writers = ["a", "b", "c"].map(write);
      expect(await story.operate("add-node", "node-2")).toBe("done");
      writing = false;
      await Promise.all(writers);
      expect(await voters(story)).toEqual(["node-1", "node-2"]);
    });
  },
);

test("a node is added, becomes the leader and is removed", async () => {
  const story = new RaftStory(raftReadIndex, { replicas: 1, settings: { founders: 1 } });
  const outcome = await story.run(async () => {
    await story.write("k", "v");
    await story.operate("add-node", "node-2");
    await story.until(() => story.events("node-joined").length === 1);
    await story.operate("transfer-leader", "node-2");
    await story.until(() => story.state("node-2")?.role === "leader" && story.state("node-2")?.ready === true);
    await story.operate("remove-node", "node-2");
    await story.until(() => story.state("node-2")?.fields["spare"] === true);
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=v: ok at 0/3
    operator: add-node node-2
      node-1 has the voters node-1 and the learners node-2#...
      node-1 has the voters node-1 node-2#...
      -> done
      node-2 becomes a voter
    operator: transfer-leader node-2
      node-1 drops a message from node-2#...: unexpected
      node-2 becomes the leader of term 2 at 6
      -> done
    operator: remove-node node-2
      node-2 has the voters node-1
      node-2 drops a message from node-1: unexpected
      node-1 becomes the leader of term 3 at 8
      node-2 is removed and deletes its data
      node-2 is a spare
      -> done
    read k: ok "v" at 0/8"
  `);
});

describe("an impossible change is refused with the reason", () => {
  test("adding a member again, removing a stranger, or removing the last member", { tags: ["slow"] }, async () => {
    await new RaftStory(raftReadIndex, ALONE).run(async (story) => {
      expect(await story.operate("add-node", "node-1")).toBe("failed: already-member");
      expect(await story.operate("remove-node", "node-2")).toBe("failed: no-member");
      expect(await story.operate("remove-node", "node-1")).toBe("failed: last-voter");
      expect(await story.operate("replace-node", "node-3")).toBe("failed: no-member");
    });
  });

  test("starting a second change before the first is complete", { tags: ["slow"] }, async () => {
    await new RaftStory(raftReadIndex, ALONE).run(async (story) => {
      // A member that never catches up blocks the next change.
      const added = story.operate("add-node", "node-2");
      story.cut(["node-2"], ["node-1", "node-3"]);
      await story.until(() => story.core("node-1").configuration.configuration.learners.length === 1);
      expect(await story.operate("add-node", "node-3")).toBe("failed: change-pending");
      expect(await added).toBe("unknown: under-way");
      expect(await story.operate("remove-node", "node-2")).toBe("done");
      expect(await story.operate("add-node", "node-3")).toBe("done");
    });
  });

  test("removing a voter that the others need for a majority", { tags: ["slow"] }, async () => {
    await new RaftStory(raftReadIndex).run(async (story) => {
      const [first = "", second = ""] = await story.followers();
      story.machine(first).kill();
      expect(await story.operate("remove-node", second)).toBe("failed: unconfirmed");
      expect(await story.write("k", "v")).toMatch(/^ok/);
      expect(await story.operate("remove-node", first)).toBe("done");
      expect(await voters(story)).toHaveLength(2);
    });
  });

  test("replacing a node without a spare", { tags: ["slow"] }, async () => {
    await new RaftStory(raftReadIndex).run(async (story) => {
      expect(await story.operate("replace-node", "node-2")).toBe("failed: no-spare");
    });
  });

  // Otherwise the cluster would have a voter less than its operators have asked for.
  test("replacing two nodes with the same spare at the same moment", async () => {
    const replaceBoth = async (seed: number) => {
      let ending: { outcomes: string[]; remaining: readonly string[] };
      const options = { replicas: 3, settings: { founders: 3 }, seed: String(seed) };
      await new RaftStory(raftReadIndex, options).run(async (story) => {
        const nodes = (await story.followers()).filter((node) => node !== "node-4");
        const outcomes = await Promise.all(nodes.map((node) => story.operate("replace-node", node)));
        ending = { outcomes, remaining: await voters(story) };
      });
      return ending;
    };
    // Both operators must get as far as the removal. In other runs, the slower one cannot even add the spare.
    const ending = await findSeed(replaceBoth, ({ outcomes }) => !/change-pending|no-spare/.test(outcomes.join()));
    expect(ending.outcomes.sort()).toEqual(["done", "failed: would-shrink"]);
    expect(ending.remaining).toHaveLength(3);
  });

  test("replacing a node with one that another operator is adding", async () => {
    await new RaftStory(raftReadIndex, { replicas: 2, settings: { founders: 2 } }).run(async (story) => {
      const leader = await story.leader();
      const cut = story.cut(["node-1", "node-2"], ["node-3"]);
      const added = story.operate("add-node", "node-3");
      await story.until(() => story.core(leader).configuration.configuration.learners.length === 1);
      expect(await story.operate("replace-node", "node-2")).toBe("failed: no-spare");
      cut.remove();
      expect(await added).toBe("done");
      expect(await voters(story)).toEqual(["node-1", "node-2", "node-3"]);
    });
  });
});

// The refusal to add a second member of the same host looks like success, although the node has no vote yet.
test("adding a node is not done if it loses its disk before it has a vote", { tags: ["slow"] }, async () => {
  await new RaftStory(raftReadIndex, { ...ALONE, replicas: 2 }).run(async (story) => {
    const cut = story.cut(["node-1"], ["node-2"]);
    const added = story.operate("add-node", "node-2");
    await story.until(() => story.core("node-1").configuration.configuration.learners.length === 1);
    story.machine("node-2").wipe();
    story.machine("node-2").restart();
    expect(await added).toBe("unknown: already-member");
    cut.remove();
    await story.until(() => story.events("node-joined").length === 1);
    expect(await voters(story)).toEqual(["node-1", "node-2"]);
  });
});

test("a lost node is replaced by a spare", { tags: ["slow"] }, async () => {
  await new RaftStory(raftReadIndex, { replicas: 3, settings: { founders: 3 } }).run(async (story) => {
    await story.write("k", "v");
    const [lost = ""] = (await story.followers()).filter((node) => node !== "node-4");
    story.machine(lost).powerLoss();
    expect(await story.operate("replace-node", lost)).toBe("done");
    const now = await voters(story);
    expect(now).toHaveLength(3);
    expect(now).toContain("node-4");
    expect(now).not.toContain(lost);
    // The node returns, learns that it was removed, gives up its data and becomes a spare.
    story.machine(lost).restart();
    await story.until(() => story.state(lost)?.fields["spare"] === true);
    await story.agree();
    const [another = ""] = (await story.followers()).filter((node) => node !== lost);
    expect(await story.operate("replace-node", another)).toBe("done");
    expect(await voters(story)).toContain(lost);
  });
});

test("a replacement shows its effect even if a lagging node still counts the returning host as a member", () => {
  const knows = (index: number, ...voters: readonly string[]) => {
    const configuration = { voters, learners: [], removed: [] };
    return { core: { committedConfiguration: { index, configuration } } } as unknown as NodeState;
  };
  const shows = raftReadIndex.actions
    .find(({ name }) => name === "replace-node")
    ?.effect?.("node-1", { replicas: 3, engine: {} });
  const lagging = knows(1, "node-1", "node-2", "node-3");
  const seen = [
    { "node-2": knows(5, "node-1", "node-2", "node-4"), "node-3": lagging },
    { "node-2": knows(7, "node-2", "node-3#1", "node-4"), "node-3": lagging },
  ];
  expect(seen.map((nodes) => shows?.(new Map(Object.entries(nodes))))).toEqual([false, true]);
});

test("messages from a removed node are dropped, and it can only return as a new member", async () => {
  const story = new RaftStory(raftReadIndex);
  await story.run(async () => {
    const [away = "", other = ""] = await story.followers();
    const leader = await story.leader();
    // The node receives nothing, so it does not know that it was removed, but the others receive its messages.
    const cut = story.cut([away], [other, leader]);
    expect(await story.operate("remove-node", away)).toBe("done");
    const { term } = story.core(leader);
    // It reaches the follower first, because the leader could tell it of its removal before it has asked for a vote.
    const fromLeader = story.cut([away], [leader]);
    cut.remove();
    await story.sleep(2000);
    fromLeader.remove();
    await story.until(() => story.state(away)?.fields["spare"] === true);
    expect(story.core(leader).term).toBe(term);
    const dropped = story.events("message-dropped").filter(({ data }) => data["reason"] === "removed-member");
    expect(new Set(dropped.map(({ data }) => data["from"]))).toEqual(new Set([away]));
    expect(story.core(away).id).not.toBe(away);
    expect(await story.operate("add-node", away)).toBe("done");
    await story.agree();
  });
});

describe("a planted bug breaks an invariant:", () => {
  test("members change although too few of the new ones answer", { tags: ["slow"] }, async () => {
    const rash = planted("rash", {
      core: {
        ChangeConfirmation: class extends ChangeConfirmation {
          protected override hasAnswered(): boolean {
            return true;
          }
        },
      },
    });
    const outcome = new RaftStory(rash).run(async (story) => {
      const [first = "", second = ""] = await story.followers();
      story.machine(first).kill();
      // By now, the leader knows that the follower is silent.
      const { electionTicks, tick } = raftSettingsOf(story.cluster.config, {});
      await story.sleep((electionTicks * tick) / MILLISECOND + 50);
      await story.operate("remove-node", second);
    });
    await expect(outcome).rejects.toThrow("invariant-change-unconfirmed");
  });

  test("a new member votes before it has the data", async () => {
    const hasty = planted("hasty", {
      core: {
        Leader: class extends Leader {
          override requestChange(change: Parameters<InstanceType<typeof Leader>["requestChange"]>[0]) {
            return super.requestChange(change.type === "add-learner" ? { ...change, type: "add-voter" } : change);
          }
        },
      },
    });
    const outcome = new RaftStory(hasty, { replicas: 3, settings: { founders: 3 } }).run(async (story) => {
      await story.operate("add-node", "node-4");
    });
    await expect(outcome).rejects.toThrow("invariant-voter-behind");
  });

  test("a cluster forgets who was removed", async () => {
    const codec = new Codec();
    const forgetful = planted("forgetful", {
      core: {
        RaftLog: class extends RaftLog {
          override append(entry: Parameters<InstanceType<typeof RaftLog>["append"]>[0]): void {
            if (entry.kind !== "configuration") return super.append(entry);
            const configuration = { ...decodeConfiguration(codec, entry.payload), removed: [] };
            super.append({ ...entry, payload: encodeConfiguration(codec, configuration) });
          }
        },
      },
    });
    const outcome = new RaftStory(forgetful).run(async (story) => void (await story.operate("remove-node", "node-3")));
    await expect(outcome).rejects.toThrow("invariant-removal-forgotten");
  });
});
