import { describe, expect, test } from "vitest";
import { pathOfInode } from "../../../../sim/fs/path-of.ts";
import { raftReadIndex } from "../../../../topologies/raft/raft.ts";
import { RaftStory } from "../support/raft-story.ts";

/** Returns the paths of a node's files, sorted. */
function files(story: RaftStory, node: string, pattern: RegExp): string[] {
  const { volume } = story.disk(node);
  const found = [...volume.inodes.values()].flatMap((inode) => (inode.type === "file" ? [inode] : []));
  return found
    .map((inode) => pathOfInode(volume, inode))
    .filter((path) => pattern.test(path))
    .sort();
}

/**
 * Flips a bit in a file of a stopped node.
 *
 * @param position the position of the byte; a negative one counts from the end
 */
function rot(story: RaftStory, node: string, pattern: RegExp, position: number): void {
  const path = files(story, node, pattern).at(-1);
  if (path === undefined) throw new Error(`${node} has no such file`);
  story.say(`a bit of ${path} of ${node} flips`);
  const file = story.disk(node).volume.resolve(path);
  const size = file.type === "file" ? file.unsynced.durableSize : 0;
  const place = { path, position: position < 0 ? size + position : position, bit: 3 };
  expect(story.disk(node).media.rot(place)).toBeDefined();
}

const LOG = /^\/raft\/log-/;
const TABLE = /^\/raft\/store-.*\.sst$/;
const STATE = /^\/raft\/STATE$/;

/** Writes the data that will be damaged to all nodes and stops one node. @returns the stopped node */
async function stopped(story: RaftStory, rounds = 20): Promise<string> {
  await story.quietly(async () => {
    for (let round = 0; round < rounds; round++) await story.write(`k${round % 5}`, `v${round}`);
    await story.level();
    // Lets flushes finish: a table that is not part of the database yet would be removed, not repaired.
    await story.sleep(100);
  });
  const [node = ""] = await story.followers();
  story.say(`${node} loses power`);
  story.machine(node).powerLoss();
  return node;
}

/** Checks that a node with damaged data gets it back from the others. */
async function repaired(pattern: RegExp, position: number, engine = {}): Promise<string> {
  const story = new RaftStory(raftReadIndex, { engine });
  return story.run(async () => {
    const node = await stopped(story);
    rot(story, node, pattern, position);
    story.machine(node).restart();
    await story.until(() => story.events("node-joined").length === 1);
    await story.quietly(() => story.agree());
    // The damaged data is still kept at this point, because the others could have lacked some of it.
    expect(files(story, node, /^\/raft\/(log|store)-1\//).length).toBeGreaterThan(0);
    for (let key = 0; key < 5; key++) {
      expect(await story.quietly(() => story.read(`k${key}`))).toMatch(new RegExp(`^ok "v${15 + key}"`));
    }
    await story.quietly(() => forgotten(story, node));
  });
}

/** Checks that the start after the next change of the term removes a node's damaged data. */
async function forgotten(story: RaftStory, node: string): Promise<void> {
  for (let round = 0; round < 2; round++) {
    await story.operate("transfer-leader", (await story.followers())[0] as string);
    await story.sleep(1000);
  }
  story.machine(node).powerLoss();
  story.machine(node).restart();
  await story.ready();
  await story.agree();
  expect(files(story, node, /^\/raft\/(log|store)-1\//)).toEqual([]);
}

test(
  "a node deletes its damaged data even if it restarts as soon as it is a voter again",
  { tags: ["slow"] },
  async () => {
    await new RaftStory(raftReadIndex).run(async (story) => {
      const node = await stopped(story);
      rot(story, node, LOG, 300);
      story.machine(node).restart();
      await story.until(() => story.events("node-joined").length === 1);
      story.machine(node).powerLoss();
      story.machine(node).restart();
      await story.ready();
      await forgotten(story, node);
    });
  },
);

describe("acknowledged data that is damaged is fetched from the other nodes, and neither truncated nor served", () => {
  test("if an entry in the middle of the log is damaged", { tags: ["slow"] }, async () => {
    expect(await repaired(LOG, 300)).toMatchInlineSnapshot(`
      "node-2 loses power
      a bit of /raft/log-1/000000000001-000001.log of node-2 flips
        node-2 has damaged data: corruption in log segment 000000000001-000001.log at offset 267, behind entry 1/6: a record's checksum does not match
        node-1 has the voters node-1 node-2 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-2#... node-3
        node-1 has the voters node-1 node-3 and the learners node-2#...
        node-2 becomes a voter"
    `);
  });

  test(
    "if the last entry is damaged, although no later entry proves that it was synced",
    { tags: ["slow"] },
    async () => {
      expect(await repaired(LOG, -4)).toMatchInlineSnapshot(`
      "node-2 loses power
      a bit of /raft/log-1/000000000001-000001.log of node-2 flips
        node-2 has damaged data: corruption in log segment 000000000001-000001.log at offset 1041, behind entry 1/21: a record's checksum does not match
        node-1 has the voters node-1 node-2 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-2#... node-3
        node-1 has the voters node-1 node-3 and the learners node-2#...
        node-2 becomes a voter"
    `);
    },
  );

  test("if the start of the log is damaged", { tags: ["slow"] }, async () => {
    expect(await repaired(LOG, 20)).toMatchInlineSnapshot(`
      "node-2 loses power
      a bit of /raft/log-1/000000000001-000001.log of node-2 flips
        node-2 has damaged data: corruption in log segment 000000000001-000001.log at offset 0: a record's checksum does not match
        node-1 has the voters node-1 node-2 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-2#... node-3
        node-1 has the voters node-1 node-3 and the learners node-2#...
        node-2 becomes a voter"
    `);
  });

  test("if a table is damaged", { tags: ["slow"] }, async () => {
    expect(await repaired(TABLE, 30, { writeBufferBytes: 512 })).toMatchInlineSnapshot(`
      "node-2 loses power
      a bit of /raft/store-1/000013.sst of node-2 flips
        node-2 has damaged data: corruption in 000013.sst at offset 0: a block's checksum does not match
        node-1 has the voters node-1 node-2 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-2#... node-3
        node-2 becomes a voter"
    `);
  });

  test("if the term and vote are damaged", { tags: ["slow"] }, async () => {
    expect(await repaired(STATE, 12)).toMatchInlineSnapshot(`
      "node-2 loses power
      a bit of /raft/STATE of node-2 flips
        node-2 has damaged data: the state in '/raft/STATE' cannot be read: its checksum is wrong
        node-1 has the voters node-1 node-2 node-3 and the learners node-2#...
        node-2 drops a message from node-1: not-addressed
        node-1 has the voters node-1 node-2#... node-3
        node-1 has the voters node-1 node-3 and the learners node-2#...
        node-2 becomes a voter"
    `);
  });
});

test("an unacknowledged entry on a minority of nodes is replaced by the committed one", async () => {
  const story = new RaftStory(raftReadIndex);
  const outcome = await story.run(async () => {
    const node = await story.leader();
    const others = await story.followers();
    await story.quietly(async () => {
      const cut = story.cut([node], others);
      const reply = await story.request(node, { op: "write", key: "k", value: "alone" }, {});
      expect(reply).toMatchObject({ ok: false, outcome: "unknown" });
      story.machine(node).powerLoss();
      cut.remove();
    });
    rot(story, node, LOG, -4);
    await story.write("k", "agreed");
    story.machine(node).restart();
    await story.quietly(() => story.agree());
    expect(await story.read("k")).toMatch(/^ok "agreed"/);
  });
  expect(outcome).toMatchInlineSnapshot(`
    "a bit of /raft/log-1/000000000001-000001.log of node-1 flips
      node-3 becomes the leader of term 2 at 2
    write k=agreed: ok at 0/4
    read k: ok "agreed" at 0/7"
  `);
});

test("damage found while a node recovers from a full disk is repaired too", { tags: ["slow"] }, async () => {
  const story = new RaftStory(raftReadIndex, { settings: { segmentBytes: 256, keptBytes: 512 } });
  await story.run(async () => {
    const [node = ""] = await story.followers();
    const { volume } = story.disk(node);
    const room = volume.capacity;
    story.disk(node).setCapacity(volume.capacity - volume.freeBytes);
    rot(story, node, STATE, 12);
    await story.quietly(async () => {
      const isFull = (): boolean => story.events("disk-full").length > 0;
      for (let round = 0; round < 100 && !isFull(); round++) await story.write("k", "v".repeat(100));
    });
    await story.until(() => story.events("disk-full").length > 0);
    story.disk(node).setCapacity(room);
    await story.until(() => story.events("node-joined").length === 1);
    await story.quietly(() => story.agree());
  });
});

test("a torn end of the log is truncated, because it was never acknowledged", { tags: ["slow"] }, async () => {
  const story = new RaftStory(raftReadIndex);
  await story.run(async () => {
    const leader = await story.leader();
    for (let round = 0; round < 12; round++) {
      // Cut the power during a write, at a different moment each time.
      const writing = story.write("k", `${round}${"x".repeat(3000)}`);
      await story.sleep(0);
      for (let moment = 0; moment < round * 5; moment++) await Promise.resolve();
      story.machine(leader).powerLoss();
      story.machine(leader).restart();
      await writing;
      await story.ready();
    }
    expect(story.events("data-damaged")).toEqual([]);
    await story.agree();
  });
});

test("a damaged node neither votes nor counts until it has all data again", { tags: ["slow"] }, async () => {
  const story = new RaftStory(raftReadIndex);
  await story.run(async () => {
    const node = await stopped(story);
    // The last entry is only on the leader and on this node, which together form a majority.
    rot(story, node, LOG, 300);
    const others = (await story.followers()).filter((each) => each !== node);
    const leader = await story.leader();
    for (const other of [leader, ...others]) story.machine(other).kill();
    story.machine(node).restart();
    story.machine(others[0] as string).restart();
    // Two of three nodes are up, but one has forgotten what it promised, so no leader may be elected.
    await story.sleep(5000);
    expect([...story.cluster.inspect().values()].map(({ role }) => role)).not.toContain("leader");
    story.machine(leader).restart();
    await story.until(() => story.events("node-joined").length === 1);
    await story.agree();
    expect(await story.read("k4")).toMatch(/^ok "v19"/);
  });
});

// Found by seed 301838 of raft-chaos on raft:lease: the leader checked its cached blocks, which were undamaged, and
// kept sending the same unusable copy.
test.each([
  ["", 0],
  [" but intact cached blocks", 65_536],
])(
  "a leader with damaged data%s detects it when a follower cannot use its snapshot",
  { tags: ["slow"] },
  async (_where, blockCacheBytes) => {
    const settings = { keptBytes: 1_024, segmentBytes: 256, chunkBytes: 512 };
    const story = new RaftStory(raftReadIndex, { settings, engine: { writeBufferBytes: 512, blockCacheBytes } });
    await story.run(async () => {
      const away = await stopped(story);
      const leader = await story.leader();
      await story.quietly(async () => {
        for (let round = 0; round < 40; round++) await story.write(`k${5 + (round % 5)}`, "v".repeat(100));
        for (let key = 0; key < 10; key++) await story.read(`k${key}`);
      });
      rot(story, leader, TABLE, 30);
      story.machine(away).restart();
      await story.until(() => story.events("data-damaged").some(({ host }) => host === leader));
      await story.until(() => story.events("node-joined").some(({ host }) => host === leader));
      await story.quietly(() => story.agree());
    });
  },
);
