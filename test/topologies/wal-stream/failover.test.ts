import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import { walStreamAsync, walStreamFull, walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { StreamCaller } from "../../../topologies/wal-stream/control-protocol.ts";
import { Failover } from "../../../topologies/wal-stream/failover.ts";
import { Story } from "./support/story.ts";

test(
  "semi: the most advanced replica becomes the primary, and the old primary rejoins",
  { tags: ["slow"] },
  async () => {
    const outcome = await new Story(walStreamSemi).run(async (story) => {
      await story.write("k", "a");
      const cut = story.cut(["node-1", "node-3", "client"], ["node-2"]);
      await story.write("k", "b");
      story.say("node-1 loses power");
      story.machine("node-1").powerLoss();
      story.say("heal");
      cut.remove();
      await story.operate("failover", "node-1");
      await story.write("k", "c");
      story.say("node-1 comes back");
      story.machine("node-1").restart();
      await story.ready();
      await story.agree();
      await story.read("k");
    });
    expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 node-3 client | node-2
      node-1 publishes 2
    write k=b: ok at 1/2
    node-1 loses power
    heal
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-3 starts epoch 6 after 2
      node-3 becomes the primary of epoch 6 at 2
      -> done
      node-3 finds node-2 up to date at 2
      node-3 publishes 2
    write k=c: unknown: timeout
    node-1 comes back
      node-1 steps down from epoch 1 for epoch 6
      node-3 finds node-1 up to date at 2
    read k: ok "b" at 6/2"
  `);
  },
);

test("semi: a single replica cannot be promoted, because the other one may have more data", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    story.say("node-1 and node-2 are killed");
    story.machine("node-1").kill();
    story.machine("node-2").kill();
    await story.operate("failover", "node-1");
    await story.operate("promote", "node-3");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-1 and node-2 are killed
    operator: failover node-1
      -> failed: too-few-nodes
    operator: promote node-3
      -> failed: too-few-nodes"
  `);
});

test("full: any surviving replica has all data", async () => {
  const outcome = await new Story(walStreamFull).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("node-1 and node-2 are killed");
    story.machine("node-1").kill();
    story.machine("node-2").kill();
    await story.operate("failover", "node-1");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-1 and node-2 are killed
    operator: failover node-1
      node-3 promises epoch 4
      node-3 starts epoch 6 after 1
      node-3 becomes the primary of epoch 6 at 1
      -> done
    read k: ok "a" at 6/1"
  `);
});

// If it showed the entry and was lost, node-3 could be promoted without it.
test(
  "full: a new primary serves nobody until all nodes have the last entries of the former one",
  { tags: ["slow"] },
  async () => {
    const outcome = await new Story(walStreamFull).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      const cut = story.cut(["node-1", "node-2"], ["node-3"]);
      await story.write("k", "b");
      story.say("node-1 is killed");
      story.machine("node-1").kill();
      await story.operate("failover", "node-1");
      await story.read("k");
      cut.remove();
      story.say("node-3 is connected again, and node-1 comes back");
      story.machine("node-1").restart();
      await story.ready();
      await story.read("k");
    });
    expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 node-2 | node-3
      node-1 does not know the result of 2: replication-timeout
    write k=b: unknown: replication-timeout
    node-1 is killed
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 2
      node-2 becomes the primary of epoch 5 at 2
      -> done
    read k: failed: unreachable
    node-3 is connected again, and node-1 comes back
      node-1 steps down from epoch 1 for epoch 5
      node-2 finds node-1 up to date at 2
      node-2 finds node-3 up to date at 2
      node-2 publishes 2
    read k: ok "b" at 5/2"
  `);
  },
);

// The last entry of node-2 has a later epoch than that of node-3, but nobody has ever read it.
test(
  "semi: a primary that has written nothing itself has still shown entries, which a failover keeps",
  { tags: ["slow"] },
  async () => {
    const outcome = await new Story(walStreamSemi).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      const first = story.cut(["node-1", "client"], ["node-2", "node-3"]);
      await story.write("k", "b");
      story.say("node-1 is killed");
      story.machine("node-1").kill();
      first.remove();
      await story.operate("failover", "node-1");
      await story.ready("node-2");
      const second = story.cut(["node-2", "client"], ["node-3"]);
      await story.write("k", "c");
      story.say("node-2 is killed, node-1 comes back");
      story.machine("node-2").kill();
      second.remove();
      story.machine("node-1").restart();
      await story.sleep(500);
      await story.operate("failover", "node-2");
      await story.ready("node-1");
      await story.read("k");
      story.say("node-1 is killed, node-2 comes back");
      story.machine("node-1").kill();
      story.machine("node-2").restart();
      await story.sleep(20);
      await story.operate("failover", "node-1");
      await story.read("k");
    });
    expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 client | node-2 node-3
      node-1 does not know the result of 2: replication-timeout
    write k=b: unknown: replication-timeout
    node-1 is killed
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
    cut node-2 client | node-3
      node-2 does not know the result of 2: replication-timeout
    write k=c: unknown: replication-timeout
    node-2 is killed, node-1 comes back
      node-1 steps down from epoch 1 for epoch 4
    operator: failover node-2
      node-1 promises epoch 7
      node-3 promises epoch 7
      node-1 starts epoch 7 after 2
      node-1 becomes the primary of epoch 7 at 2
      -> done
      node-1 finds node-3 up to date at 2
      node-1 publishes 2
    read k: ok "b" at 7/2
    node-1 is killed, node-2 comes back
      node-2 steps down from epoch 5 for epoch 7
    operator: failover node-1
      node-2 promises epoch 10
      node-3 promises epoch 10
      node-3 starts epoch 12 after 2
      node-3 becomes the primary of epoch 12 at 2
      -> done
      node-3 finds that node-2, which is at 2, diverged after 1
      node-2 rewinds from 2 to 1 and restores 0 keys
      node-3 finds node-2 up to date at 2
    read k: ok "b" at 12/2"
  `);
  },
);

// Over a slow network, it would restart the wait again and again.
test("full: an operator on call does not promote a primary again that waits for all replicas", async () => {
  const story = new Story(walStreamFull);
  await story.run(async () => {
    await story.write("k", "a");
    story.machine("node-1").kill();
    story.simulation.host("on-call", async (host) => {
      await walStreamFull.onCall?.(host, story.cluster.config, { reaction: 20 * MILLISECOND });
    });
    await story.sleep(3_000);
    story.machine("node-1").restart();
    await story.ready();
  });
  expect(story.events("epoch-began")).toHaveLength(2);
});

test("an isolated primary is fenced: it acknowledges nothing more, and steps down when it learns of its successor", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    const cut = story.cut(["node-1"], ["node-2", "node-3", "client", "operator-1"]);
    await story.sleep(2_000);
    await story.operate("failover", "node-1");
    await story.write("k", "b");
    await story.write("k", "c");
    story.say("heal");
    cut.remove();
    await story.ready();
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 | node-2 node-3 client operator-1
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
      node-2 finds node-3 up to date at 1
      node-2 publishes 1
    write k=b: unknown: timeout
      node-2 publishes 2
    write k=c: ok at 5/2
    heal
      node-1 steps down from epoch 1 for epoch 5
      node-2 finds node-1 up to date at 2"
  `);
});

test("async: changes that only the old primary has are lost, and it rewinds them even if it has shown them", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("a", "1");
    await story.level();
    const cut = story.cut(["node-1", "client"], ["node-2", "node-3", "operator-1"]);
    await story.write("a", "lost");
    await story.write("b", "lost");
    cut.remove();
    const apart = story.cut(["node-1"], ["node-2", "node-3", "client", "operator-1"]);
    await story.operate("failover", "node-1");
    await story.write("a", "2");
    await story.read("a");
    await story.read("b");
    story.say("heal");
    apart.remove();
    await story.ready();
    await story.agree();
    await story.read("b", { role: "replica", choice: 0 });
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write a=1: ok at 1/1
    cut node-1 client | node-2 node-3 operator-1
      node-1 publishes 2
    write a=lost: ok at 1/2
      node-1 publishes 3
    write b=lost: ok at 1/3
    cut node-1 | node-2 node-3 client operator-1
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
      node-2 finds node-3 up to date at 1
    write a=2: unknown: timeout
    read a: ok "1" at 5/1
    read b: ok at 5/1
    heal
      node-1 steps down from epoch 1 for epoch 5
      node-2 finds that node-1, which is at 3, diverged after 1
      node-1 rewinds from 3 to 1 and restores 2 keys
      node-2 finds node-1 up to date at 1
    read b from replica 0: ok at 5/1"
  `);
});

test("after two failovers, timelines are distinguished by epoch and not by the last received entry (KIP-101)", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("node-2 and node-3 are killed");
    story.machine("node-2").kill();
    story.machine("node-3").kill();
    await story.write("k", "branch of node-1");
    story.say("node-1 is killed, the others come back");
    story.machine("node-1").kill();
    story.machine("node-2").restart();
    story.machine("node-3").restart();
    await story.sleep(1_000);
    await story.operate("promote", "node-2");
    story.say("node-3 is killed");
    story.machine("node-3").kill();
    await story.write("k", "branch of node-2");
    story.say("node-2 is killed, node-1 and node-3 come back");
    story.machine("node-2").kill();
    story.machine("node-3").restart();
    await story.sleep(1_000);
    await story.operate("promote", "node-3");
    await story.write("k", "b");
    story.machine("node-1").restart();
    story.machine("node-2").restart();
    await story.ready();
    await story.agree();
    await story.read("k");
    // Node 3 never followed epoch 5, so epoch 9 continues epoch 1.
    expect(story.events("epoch-began").map(({ data }) => [data["epoch"], data["follows"]])).toEqual([
      [1, 0],
      [5, 1],
      [9, 1],
    ]);
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-2 and node-3 are killed
      node-1 publishes 2
    write k=branch of node-1: ok at 1/2
    node-1 is killed, the others come back
    operator: promote node-2
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
    node-3 is killed
      node-2 publishes 2
    write k=branch of node-2: ok at 5/2
    node-2 is killed, node-1 and node-3 come back
    operator: promote node-3
      node-3 promises epoch 7
      node-3 starts epoch 9 after 1
      node-3 becomes the primary of epoch 9 at 1
      -> done
      node-3 publishes 2
    write k=b: ok at 9/2
      node-1 steps down from epoch 1 for epoch 9
      node-2 steps down from epoch 5 for epoch 9
      node-3 finds that node-1, which is at 2, diverged after 1
      node-3 finds that node-2, which is at 2, diverged after 1
      node-1 rewinds from 2 to 1 and restores 1 keys
      node-2 rewinds from 2 to 1 and restores 1 keys
      node-3 finds node-1 up to date at 2
      node-3 finds node-2 up to date at 2
    read k: ok "b" at 9/2"
  `);
});

test(
  "a replica can be promoted that has joined an epoch, but has not received the entries before it",
  { tags: ["slow"] },
  async () => {
    const story = new Story(walStreamAsync);
    await story.run(async () => {
      await story.write("k", "a");
      await story.level();
      story.machine("node-3").kill();
      for (let round = 0; round < 4; round++) await story.write("k", "v".repeat(100_000));
      await story.level("node-2");
      story.machine("node-1").kill();
      await story.operate("promote", "node-2");
      story.machine("node-3").restart();
      while (story.state("node-3")?.fields["epoch"] !== 5) await story.sleep(0.01);
      story.machine("node-3").powerLoss();
      story.machine("node-2").kill();
      story.machine("node-3").restart();
      await story.sleep(1_000);
      await story.operate("promote", "node-3");
      story.machine("node-1").restart();
      story.machine("node-2").restart();
      await story.ready();
      await story.agree();
    });
    const begun = story.events("epoch-began").map(({ data: { epoch, after, follows } }) => [epoch, after, follows]);
    expect(begun).toEqual([
      [1, 0, 0],
      [5, 5, 1],
      [9, 1, 1],
    ]);
  },
);

test("a node can be promoted whose rewind was complete before a power loss", { tags: ["slow"] }, async () => {
  // With this seed, the power loss undoes what the node has applied since the rewind.
  const story = new Story(walStreamAsync, { seed: "2" });
  await story.run(async () => {
    await story.write("a", "1");
    await story.level();
    const cut = story.cut(["node-1", "client"], ["node-2", "node-3", "operator-1"]);
    await story.write("a", "lost");
    cut.remove();
    const apart = story.cut(["node-1"], ["node-2", "node-3", "client", "operator-1"]);
    await story.operate("failover", "node-1");
    await story.write("a", "2");
    for (let round = 0; round < 5; round++) await story.write("b", String(round));
    apart.remove();
    const isLevel = (): boolean => story.state("node-1")?.fields["applied"] === 6;
    while (!isLevel()) await story.sleep(0.02);
    for (const node of ["node-2", "node-3"]) story.machine(node).kill();
    story.machine("node-1").powerLoss();
    story.machine("node-1").restart();
    await story.sleep(2_000);
    expect(await story.operate("promote", "node-1")).toBe("done");
    expect(await story.read("b")).toBe('ok "4" at 7/6');
  });
});

// It was promoted while it still restored the keys that only it had changed, and then removed its own new changes.
test("a node is promoted only after it has finished a rewind", { tags: ["slow"] }, async () => {
  // Old values come from the disk, so that it takes long to undo many changes.
  const engine = { writeBufferBytes: 4_096, blockCacheBytes: 0, maxOpenTables: 1 };
  const story = new Story(walStreamAsync, { engine });
  await story.run(async () => {
    await story.write("k", "a");
    await story.level();
    const cut = story.cut(["node-1", "client"], ["node-2", "node-3", "operator-1"]);
    for (let round = 0; round < 200; round++) await story.write(`k${round}`, "lost");
    cut.remove();
    const apart = story.cut(["node-1"], ["node-2", "node-3", "client", "operator-1"]);
    await story.operate("failover", "node-1");
    apart.remove();
    await story.until(() => story.events("replica-diverged").length > 0);
    await story.sleep(1);
    for (const node of ["node-2", "node-3"]) story.machine(node).kill();
    expect(await story.operate("promote-anyway", "node-1")).toBe("done");
    expect(story.events("rewound")).toHaveLength(1);
    expect(await story.write("k", "b")).toBe("ok at 7/2");
  });
});

test("async: after promote-anyway two primaries take writes, and the old one gives its own up when it rejoins", async () => {
  const story = new Story(walStreamAsync);
  await story.run(async () => {
    await story.write("k", "common");
    await story.level();
    const apart = story.cut(["node-1", "node-2"], ["node-3", "operator-1"]);
    expect(await story.operate("promote-anyway", "node-3")).toBe("done");
    const caller = new NodeCaller(story.host);
    for (const node of ["node-3", "node-1"]) {
      for (const key of ["k", `only ${node}`]) await caller.execute(node, { op: "write", key, value: node });
    }
    apart.remove();
    await story.until(() => story.state("node-1")?.role === "replica");
    await story.ready();
    await story.agree();
    const valueOf = async (key: string) => (await caller.execute("node-1", { op: "read", key })).value;
    expect([await valueOf("k"), await valueOf("only node-3"), await valueOf("only node-1")]).toEqual([
      "node-3",
      "node-3",
      null,
    ]);
  });
});

test("semi: promote-anyway makes no second primary while the old one still has a replica", async () => {
  const story = new Story(walStreamSemi);
  await story.run(async () => {
    await story.level();
    story.cut(["node-1", "node-2"], ["node-3", "operator-1"]);
    expect(await story.operate("promote-anyway", "node-3")).toBe("failed: too-few-nodes");
    expect(await story.write("k", "kept")).toBe("ok at 1/1");
  });
});

test("a change that waits for another one turns to the new primary if the old one is replaced", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    const increment = (by: number): Promise<string> =>
      story.execute(`increment n by ${by}`, { op: "increment", key: "n", delta: by });
    await story.level();
    story.cut(["node-1"], ["node-2", "node-3"]);
    const both = [increment(1), increment(10)];
    await story.sleep(10);
    await story.operate("failover", "node-1");
    await Promise.all(both);
  });
  expect(outcome).toMatchInlineSnapshot(`
    "cut node-1 | node-2 node-3
    operator: failover node-1
      node-1 does not know the result of 1: fenced
    increment n by 10: unknown: fenced
      node-1 promises epoch 4
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 0
      node-2 becomes the primary of epoch 5 at 0
      -> done
      node-2 finds node-3 up to date at 1
      node-2 publishes 1
    increment n by 1: ok at 5/1"
  `);
});

test("an impossible failover is refused with the reason", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    await story.operate("promote", "node-1");
    await story.operate("resync", "node-1");
    story.say("node-2 is killed");
    story.machine("node-2").kill();
    await story.operate("promote", "node-2");
    await story.write("k", "b");
    await story.level("node-1", "node-3");
    story.say("node-2 comes back, cut off from the primary");
    story.cut(["node-1", "node-3"], ["node-2"]);
    story.machine("node-2").restart();
    await story.sleep(1_000);
    await story.operate("promote", "node-2");
    story.say("and is wiped");
    story.machine("node-2").wipe();
    story.machine("node-2").restart();
    await story.sleep(100);
    await story.operate("promote", "node-2");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    operator: promote node-1
      -> failed: already-primary
    operator: resync node-1
      -> failed: is-primary
    node-2 is killed
    operator: promote node-2
      -> failed: unreachable
      node-1 publishes 2
    write k=b: ok at 1/2
    node-2 comes back, cut off from the primary
    cut node-1 node-3 | node-2
    operator: promote node-2
      node-1 promises epoch 4
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-1 starts epoch 4 after 2
      node-1 becomes the primary of epoch 4 at 2
      -> failed: not-most-advanced
    and is wiped
    operator: promote node-2
      -> failed: no-data"
  `);
});

test("a node with a replaced disk founds no second cluster while the others are still starting", async () => {
  await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    const nodes = [...story.cluster.machines.keys()];
    for (const node of nodes) story.machine(node).powerLoss();
    story.machine("node-1").wipe();
    // The others are asked for their data before they have read that they have any.
    for (const node of ["node-2", "node-3"]) story.disk(node).slowDown(100);
    for (const node of nodes) story.machine(node).restart();
    await story.sleep(2_000);
    expect(story.events("cluster-founded")).toHaveLength(1);
    expect(await story.operate("failover", "node-1")).toBe("done");
    // The client first notices that its connection is gone.
    await story.read("k");
    expect(await story.read("k")).toMatch(/^ok "a"/);
  });
});

test("a node with a replaced disk never founds a second cluster", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("node-1 is wiped, and comes back");
    story.machine("node-1").wipe();
    story.machine("node-1").restart();
    await story.sleep(2_000);
    await story.write("k", "b");
    await story.operate("failover", "node-1");
    await story.ready();
    await story.agree();
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-1 is wiped, and comes back
    write k=b: unknown: connection-lost
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
      node-2 finds node-3 up to date at 1
      node-2 copies all data to node-1: it has no data
      node-1 installs the copy up to 1
      node-2 finds node-1 up to date at 1
    read k: ok "a" at 5/1"
  `);
});

// Found by seed 100211 of failover on wal-stream:semi: a node acknowledged entry 75 of epoch 4 although it had promised
// to follow no epoch before 3, and epoch 5 lost the entry.
test("two concurrent failovers exclude each other: a node that promised the later round ignores the other one's primary", async () => {
  const outcome = await new Story(walStreamSemi, { settings: { waitTimeout: 1_000_000_000 } }).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    const person = new StreamCaller(story.host, story.cluster.config);
    const ask = async (node: string, request: Parameters<StreamCaller["command"]>[1]): Promise<void> => {
      const answer = await person.command(node, request, 1_000_000_000);
      story.say(`  -> ${answer?.done === true ? "done" : (answer?.code ?? "no answer")}`);
    };
    story.say("the first operator asks all nodes to promise a round");
    for (const node of ["node-1", "node-2", "node-3"]) await ask(node, { ask: "promise", epoch: 4, by: "one" });
    story.say("the second operator asks two of them to promise the next round");
    for (const node of ["node-2", "node-3"]) await ask(node, { ask: "promise", epoch: 7, by: "another" });
    story.say("both operators promote a node");
    await ask("node-1", { ask: "promote", promised: 4, by: "one" });
    const lost = story.write("k", "b");
    await story.sleep(500);
    await ask("node-2", { ask: "promote", promised: 7, by: "another" });
    await lost;
    await story.ready();
    await story.write("k", "c");
    await story.read("k");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    the first operator asks all nodes to promise a round
      node-1 promises epoch 4
      -> done
      node-2 promises epoch 4
      -> done
      node-3 promises epoch 4
      -> done
    the second operator asks two of them to promise the next round
      node-2 promises epoch 7
      -> done
      node-3 promises epoch 7
      -> done
    both operators promote a node
      node-1 starts epoch 4 after 1
      node-1 becomes the primary of epoch 4 at 1
      -> done
      node-1 steps down from epoch 4 for epoch 7
      node-1 does not know the result of 2: stepped-down
    write k=b: unknown: stepped-down
      node-2 starts epoch 8 after 1
      node-2 becomes the primary of epoch 8 at 1
      -> done
      node-2 finds that node-1, which is at 2, diverged after 1
      node-1 rewinds from 2 to 1 and restores 0 keys
      node-2 finds node-1 up to date at 1
      node-2 finds node-3 up to date at 1
      node-2 publishes 2
    write k=c: ok at 8/2
    read k: ok "c" at 8/2"
  `);
});

// Found by seed 300028 of failover on wal-stream:async: epoch 4 followed epoch 5, so changes that epoch 5 had
// acknowledged and then lost with its only disk counted as present.
test(
  "an operator never reuses a round, even if all nodes that knew of it have lost their disks",
  { tags: ["slow"] },
  async () => {
    const outcome = await new Story(walStreamAsync).run(async (story) => {
      const person = new Failover(story.host, story.cluster.config, "async");
      await story.write("a", "1");
      await story.level();
      story.say("node-1 and node-3 are killed");
      story.machine("node-1").kill();
      story.machine("node-3").kill();
      await person.run();
      await story.write("a", "2");
      story.say("node-2 is wiped, and all come back");
      story.machine("node-2").wipe();
      for (const node of ["node-1", "node-2", "node-3"]) story.machine(node).restart();
      await story.ready("node-1");
      await person.run({ without: "node-2" });
      await story.ready();
      await story.agree();
      // The first request only finds that the connection is broken.
      await story.quietly(() => story.read("a"));
      await story.read("a");
    });
    expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write a=1: ok at 1/1
    node-1 and node-3 are killed
      node-2 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      node-2 publishes 2
    write a=2: ok at 5/2
    node-2 is wiped, and all come back
      node-1 becomes the primary of epoch 1 at 1
      node-1 promises epoch 7
      node-3 promises epoch 7
      node-1 starts epoch 7 after 1
      node-1 becomes the primary of epoch 7 at 1
      node-1 copies all data to node-2: it has no data
      node-1 finds node-3 up to date at 1
      node-2 installs the copy up to 1
      node-1 finds node-2 up to date at 1
    read a: ok "1" at 7/1"
  `);
  },
);

test("a node makes promises only for whole rounds", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    const answer = await new StreamCaller(story.host, story.cluster.config).command(
      "node-2",
      { ask: "promise", epoch: 5, by: "one" },
      1_000_000_000,
    );
    story.say(`${answer?.code}: ${answer?.reason}`);
  });
  expect(outcome).toMatchInlineSnapshot(`"no-round: no failover begins with epoch 5"`);
});

// A trim would remove the entries back to which the node is rewinding, and the node would then fail for good.
test("a former primary keeps its log until it has rewound, although no replica needs it any more", async () => {
  const story = new Story(walStreamAsync, { settings: { keptBytes: 512, segmentBytes: 256 } });
  await story.run(async () => {
    await story.write("k", "a");
    await story.level();
    for (const node of ["node-2", "node-3"]) story.disk(node).slowDown(20_000);
    for (let round = 0; round < 20; round++) await story.write(`k${round % 4}`, "v".repeat(100));
    for (const node of ["node-2", "node-3"]) story.disk(node).slowDown(1);
    await story.operate("failover", "node-1");
    // The rewind now takes longer than the time between two trims.
    story.simulation.network.override({ host: "node-2" }, { latency: 5 * MILLISECOND });
    await story.ready();
    await story.agree();
  });
  expect(story.events("rewound")).toHaveLength(1);
});

// Found by dense-faults, seed 2663. Chance decides whether a power loss undoes a rename, so several seeds are tried.
test.each(["1", "2", "3", "4"])("a promise read after a kill survives a power loss (seed %s)", async (seed) => {
  await new Story(walStreamSemi, { seed }).run(async (story) => {
    const [machine, disk] = [story.machine("node-2"), story.disk("node-2")];
    const promised = () => story.state("node-2")?.fields.promised;
    await story.write("k", "a");
    story.machine("node-1").kill();
    disk.onCall = (_host, call, edge) => {
      if (call !== "rename" || edge !== "ends") return;
      disk.onCall = undefined;
      machine.kill();
    };
    await story.operate("failover", "node-1");
    story.cut(["node-2"], ["node-1", "node-3"]);
    machine.restart();
    await story.until(() => promised() === 4);
    machine.powerLoss();
    machine.restart();
    await story.sleep(100);
    expect(promised()).toBe(4);
  });
});
