// @module-tag slow
import { expect, test } from "vitest";
import { planted } from "../../../../scenarios/bugs/raft-plant.ts";
import type { Ready } from "../../../../topologies/raft/core/ready.ts";
import { DiskQueue } from "../../../../topologies/raft/group/disk-queue.ts";
import type { RaftDriver } from "../../../../topologies/raft/group/driver.ts";
import type { RaftNode } from "../../../../topologies/raft/node.ts";
import { RaftStory } from "../support/raft-story.ts";

/**
 * One request of a new leader overwrites a follower's last entry and commits the replacement. The follower loses power
 * as soon as that commit index is durable. Returns whether it then takes the overwritten entry for committed.
 */
async function commitsOverwrittenEntry(Queue: typeof DiskQueue, seed: string): Promise<boolean> {
  // The test plays both leaders, so the invariants about the other nodes do not apply.
  const story = new RaftStory({ ...planted("order", { parts: { DiskQueue: Queue } }), invariants: [] }, { seed });
  let isCommitted = false;
  await story.run(async () => {
    const [node, other] = await story.followers();
    await story.level();
    story.cut([node], [other, await story.leader()]);
    const machine = story.machine(node);
    const driver = () => (story.cluster.programOn(machine) as RaftNode | undefined)?.driver as RaftDriver;
    const { core, storage } = driver();
    const { id: to, leader: from, term: prevTerm, lastIndex: prevIndex } = core.inspect();
    const index = prevIndex + 1;
    const append = (term: number, commit: number): void => {
      const entries = [{ index, term, kind: "noop", payload: new Uint8Array(0) } as const];
      core.step({ kind: "append-request", from, to, term, prevIndex, prevTerm, entries, commit });
    };
    append(prevTerm, prevIndex);
    await story.until(() => core.durability.index === index);
    const keep = storage.keep.bind(storage);
    storage.keep = async (state) => {
      await keep(state);
      await new Promise(() => story.simulation.at(0, () => machine.powerLoss()));
    };
    append(prevTerm + 1, index);
    await story.until(() => !machine.running);
    machine.restart();
    await story.until(() => Boolean(driver()));
    const { restored, log } = driver().core;
    expect(restored.commit).toBe(index);
    isCommitted = log.commit === index && log.termAt(index) === prevTerm;
  });
  return isCommitted;
}

test.each(["1", "2", "3", "4"])("a truncation is durable before the commit index, with seed %s", async (seed) => {
  expect(await commitsOverwrittenEntry(DiskQueue, seed)).toBe(false);
});

test("in the other order, a power loss commits an entry that the leader has overwritten", async () => {
  class CommitsFirst extends DiskQueue {
    override add(ready: Ready): void {
      if (ready.truncateAfter !== undefined) super.add({ ...ready, truncateAfter: undefined, entries: [] });
      super.add(ready);
    }
  }
  expect(await commitsOverwrittenEntry(CommitsFirst, "1")).toBe(true);
});
