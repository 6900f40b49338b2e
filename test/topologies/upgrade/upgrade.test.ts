// @module-tag slow
import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import type { NodeState } from "../../../topologies/definition/topology.ts";
import { bootstrapInvariants } from "../../../topologies/upgrade/checks/bootstrap-invariants.ts";
import { defaultUpgradeParts } from "../../../topologies/upgrade/parts.ts";
import { asyncToRaft, semiToRaft, walStreamToRaft } from "../../../topologies/upgrade/wal-stream-to-raft.ts";
import { walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { UpgradeStory } from "./support/upgrade-story.ts";

test("the upgrade keeps the data and the clients' sessions", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    const upgrade = story.operate("upgrade-to-raft", "node-1");
    await story.until(() => story.events("node-frozen").length === 3);
    await story.write("k", "b");
    await story.read("k");
    await story.read("k", { role: "replica", choice: 1, fresh: "session" });
    await upgrade;
    await story.read("k", { role: "replica", choice: 1, fresh: "session" });
    await story.write("k", "c");
    await story.read("k");
    await story.agree();
    await story.operate("transfer-leader", "node-3");
    await story.operate("failover", "node-1");
    await story.operate("upgrade-to-raft", "node-1");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    operator: upgrade-to-raft node-1
      node-1 stops accepting changes
      node-2 stops accepting changes
      node-3 stops accepting changes
    write k=b: failed: upgrading
    read k: ok "a" at 1/1
    read k from replica 1, session: ok "a" at 1/1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
      node-3 promises epoch 4
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
    read k from replica 1, session: ok "a" at 8191/2
    write k=c: ok at 8191/3
    read k: ok "c" at 8191/3
    operator: transfer-leader node-3
      -> done
    operator: failover node-1
      -> failed: too-few-nodes
    operator: upgrade-to-raft node-1
      -> done"
  `);
});

// Runs count any other refusal as a violation as long as no fault has been injected.
test("after the upgrade, each step of either protocol succeeds or is refused for a foreseen reason", async () => {
  await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.operate("upgrade-to-raft", "node-1");
    const leader = (await story.statuses()).find(({ leads }) => leads)?.node ?? "";
    const outcomes = new Map<string, string>();
    for (const { name, refusals = [] } of semiToRaft.actions) {
      const outcome = await story.operate(name, leader);
      const code = outcome.replace(/^.*: /, "");
      outcomes.set(name, refusals.includes(code) ? "refused" : outcome);
    }
    expect(Object.fromEntries(outcomes)).toEqual({
      promote: "refused",
      "promote-anyway": "refused",
      failover: "refused",
      resync: "refused",
      "upgrade-to-raft": "done",
      "transfer-leader": "refused",
    });
  });
});

test("the upgrade does not start while a node is missing", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    story.machine("node-3").kill();
    await story.operate("upgrade-to-raft", "node-1");
    await story.write("k", "a");
    story.machine("node-3").restart();
    await story.ready();
    await story.operate("upgrade-to-raft", "node-1");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "operator: upgrade-to-raft node-1
      -> failed: node-missing
      node-1 publishes 1
    write k=a: ok at 1/1
      node-1 finds node-3 up to date at 1
    operator: upgrade-to-raft node-1
      node-1 stops accepting changes
      node-2 stops accepting changes
      node-3 stops accepting changes
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
      node-3 promises epoch 4
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
    read k: ok "a" at 8191/2"
  `);
});

test("without a primary, the upgrade first promotes a replica, so that all nodes get the same data", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    const cut = story.cut(["node-1", "node-2", "client"], ["node-3"]);
    await story.write("k", "a");
    story.say("node-1 is killed and comes back, cut off until the others have a primary");
    story.machine("node-1").kill();
    cut.remove();
    await story.operate("promote", "node-2");
    story.machine("node-2").kill();
    story.machine("node-2").restart();
    story.machine("node-1").restart();
    await story.until(() => story.state("node-1") !== undefined);
    await story.operate("upgrade-to-raft", "node-1");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "cut node-1 node-2 client | node-3
      node-1 publishes 1
    write k=a: ok at 1/1
    node-1 is killed and comes back, cut off until the others have a primary
    operator: promote node-2
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 becomes the primary of epoch 5 at 1
      -> done
    operator: upgrade-to-raft node-1
      node-2 becomes the primary of epoch 5 at 1
      node-1 stops accepting changes
      node-3 stops accepting changes
      node-1 steps down from epoch 1 for epoch 5
      node-2 stops accepting changes
      node-2 finds node-1 up to date at 1
      node-2 publishes 1
      node-2 finds node-3 up to date at 1
      node-1 promises epoch 7
      node-1 commits to starting Raft after 1/1
      node-2 promises epoch 7
      node-2 commits to starting Raft after 1/1
      node-3 promises epoch 7
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
    read k: ok "a" at 8191/2"
  `);
});

test("a sealed node follows and promises nothing, even after a restart", async () => {
  const outcome = await new UpgradeStory(asyncToRaft).run(async (story) => {
    await story.write("k", "a");
    const bootstrap = await story.prepare("node-1", "node-2");
    await story.read("k");
    await story.read("k", { role: "replica", choice: 0 });
    story.say("node-1 and node-2 lose power");
    for (const node of ["node-1", "node-2"]) {
      story.machine(node).powerLoss();
      story.machine(node).restart();
    }
    await story.sleep(500);
    story.say("only node-3 can be promoted, and it still accepts no changes");
    await story.operate("promote", "node-3");
    await story.operate("promote", "node-1");
    await story.write("k", "b");
    await story.read("k");
    await story.ask({ ask: "convert", foundation: bootstrap, decided: false }, "node-3");
    await story.operate("upgrade-to-raft", "node-3");
    await story.read("k");
    await story.write("k", "c");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    freeze node-1
      node-1 stops accepting changes
    freeze node-2
      node-2 stops accepting changes
    freeze node-3
      node-3 stops accepting changes
    seal node-1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
    seal node-2
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
    read k: failed: not-primary
    read k from replica 0: ok "a" at 1/1
    node-1 and node-2 lose power
    only node-3 can be promoted, and it still accepts no changes
    operator: promote node-3
      node-3 promises epoch 7
      node-3 becomes the primary of epoch 9 at 1
      -> done
    operator: promote node-1
      node-3 promises epoch 10
      -> failed: unreachable
    write k=b: unknown: connection-lost
    read k: unknown: connection-lost
    convert node-3
      -> not-sealed
    operator: upgrade-to-raft node-3
      node-3 promises epoch 13
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
    read k: ok "a" at 8191/2
    write k=c: ok at 8191/3"
  `);
});

test("a node whose disk is lost during the upgrade returns as a new member", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    await story.prepare("node-1", "node-2");
    story.say("node-3 loses its disk");
    story.machine("node-3").wipe();
    story.machine("node-3").restart();
    await story.sleep(500);
    await story.operate("upgrade-to-raft", "node-1");
    await story.write("k", "b");
    await story.until(() => story.events("node-joined").length > 0);
    await story.agree();
    story.say("node-1 is killed");
    story.machine("node-1").kill();
    await story.until(() => ["node-2", "node-3"].some((node) => story.state(node)?.role === "leader"));
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    freeze node-1
      node-1 stops accepting changes
    freeze node-2
      node-2 stops accepting changes
    freeze node-3
      node-3 stops accepting changes
    seal node-1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
    seal node-2
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
    node-3 loses its disk
    operator: upgrade-to-raft node-1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft without its data
      node-3 rejoins as a new member
      -> done
    write k=b: ok at 8191/3
      node-3 installs the copy up to 4
      node-3 becomes a voter
    node-1 is killed
    read k: ok "b" at 8191/7"
  `);
});

test("a node whose disk is lost after the upgrade returns as a new member without help", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    await story.quietly(() => story.operate("upgrade-to-raft", "node-1"));
    story.say("node-2 loses its disk");
    story.machine("node-2").wipe();
    story.machine("node-2").restart();
    await story.until(() => story.events("node-joined").length > 0);
    await story.agree();
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-2 loses its disk
      node-2 rejoins as a new member
      node-2 installs the copy up to 3
      node-2 becomes a voter
    read k: ok "a" at 8191/5"
  `);
});

test("a copy that was recreated after all nodes were level does not count for the foundation", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    await story.ask({ ask: "freeze" }, "node-1", "node-2", "node-3");
    const bootstrap = await story.levelled();
    await story.operate("resync", "node-3");
    await story.levelled();
    await story.ask({ ask: "seal", foundation: bootstrap }, "node-1", "node-2", "node-3");
    await story.ask({ ask: "convert", foundation: bootstrap, decided: false }, "node-3");
    await story.operate("upgrade-to-raft", "node-1");
    await story.until(() => story.events("node-joined").length > 0);
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    freeze node-1
      node-1 stops accepting changes
    freeze node-2
      node-2 stops accepting changes
    freeze node-3
      node-3 stops accepting changes
    operator: resync node-3
      node-3 asks for a new copy, and keeps its own until then
      node-3 installs the copy up to 1
      node-1 finds node-3 up to date at 1
      -> done
    seal node-1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
    seal node-2
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
    seal node-3
      -> not-level
    convert node-3
      -> not-sealed
    operator: upgrade-to-raft node-1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft without its data
      node-3 rejoins as a new member
      -> done
      node-3 installs the copy up to 3
      node-3 becomes a voter"
  `);
});

test("two concurrent operators achieve the same as one", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    await Promise.all([story.operate("upgrade-to-raft", "node-1"), story.operate("upgrade-to-raft", "node-2")]);
    await story.write("k", "b");
    await story.agree();
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    operator: upgrade-to-raft node-1
    operator: upgrade-to-raft node-2
      node-1 stops accepting changes
      node-2 stops accepting changes
      node-3 stops accepting changes
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
      node-3 promises epoch 4
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
      -> done
    write k=b: ok at 8191/3
    read k: ok "b" at 8191/3"
  `);
});

test("Raft refuses a session that has seen changes which a failover dropped before the upgrade", async () => {
  const outcome = await new UpgradeStory(asyncToRaft).run(async (story) => {
    await story.write("k", "a");
    const cut = story.cut(["node-1", "client"], ["node-2", "node-3"]);
    await story.write("k", "b");
    story.machine("node-1").powerLoss();
    cut.remove();
    await story.operate("failover", "node-1");
    story.machine("node-1").restart();
    await story.ready();
    await story.operate("upgrade-to-raft", "node-1");
    await story.read("k", { role: "replica", choice: 0, fresh: "session" });
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 client | node-2 node-3
      node-1 publishes 2
    write k=b: ok at 1/2
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 becomes the primary of epoch 5 at 1
      node-2 publishes 1
      -> done
      node-1 steps down from epoch 1 for epoch 5
      node-2 finds that node-1, which is at 2, diverged after 1
      node-1 rewinds from 2 to 1 and restores 1 keys
      node-2 finds node-1 up to date at 1
      node-2 finds node-3 up to date at 1
    operator: upgrade-to-raft node-1
      node-1 stops accepting changes
      node-2 stops accepting changes
      node-3 stops accepting changes
      node-1 promises epoch 7
      node-1 commits to starting Raft after 1/1
      node-2 promises epoch 7
      node-2 commits to starting Raft after 1/1
      node-3 promises epoch 7
      node-3 commits to starting Raft after 1/1
      node-1 switches to Raft
      node-2 switches to Raft
      node-3 switches to Raft
      -> done
    read k from replica 0, session: failed: position-lost
    read k: unknown: connection-lost"
  `);
});

test("a step that fails on a full disk can be repeated once there is room", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    story.disk("node-2").setCapacity(0);
    await story.operate("upgrade-to-raft", "node-1");
    story.disk("node-2").setCapacity(1 << 30);
    const bootstrap = await story.prepare("node-1", "node-2", "node-3");
    story.disk("node-2").setCapacity(0);
    await story.ask({ ask: "convert", foundation: bootstrap, decided: false }, "node-1", "node-2", "node-3");
    story.disk("node-2").setCapacity(1 << 30);
    await story.operate("upgrade-to-raft", "node-1");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    operator: upgrade-to-raft node-1
      node-2 cannot freeze: ENOSPC
      node-1 stops accepting changes
      node-3 stops accepting changes
      -> failed: disk-failed
    freeze node-1
    freeze node-2
      node-2 stops accepting changes
    freeze node-3
    seal node-1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
    seal node-2
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
    seal node-3
      node-3 promises epoch 4
      node-3 commits to starting Raft after 1/1
    convert node-1
      node-1 switches to Raft
    convert node-2
      node-2 cannot convert: ENOSPC
      -> disk-failed
    convert node-3
      node-3 switches to Raft
    operator: upgrade-to-raft node-1
      node-2 switches to Raft
      -> done"
  `);
});

test("a node that missed the upgrade follows with its own data", async () => {
  const outcome = await new UpgradeStory(semiToRaft).run(async (story) => {
    await story.write("k", "a");
    const bootstrap = await story.prepare("node-1", "node-2");
    const cut = story.cut(["node-1", "node-2", "client"], ["node-3"]);
    await story.ask({ ask: "convert", foundation: bootstrap, decided: false }, "node-1", "node-2");
    await story.write("k", "b");
    story.say("heal");
    cut.remove();
    await story.until(() => story.state("node-3")?.fields["protocol"] === "raft");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    freeze node-1
      node-1 stops accepting changes
    freeze node-2
      node-2 stops accepting changes
    freeze node-3
      node-3 stops accepting changes
    seal node-1
      node-1 promises epoch 4
      node-1 commits to starting Raft after 1/1
    seal node-2
      node-2 promises epoch 4
      node-2 commits to starting Raft after 1/1
    cut node-1 node-2 client | node-3
    convert node-1
      node-1 switches to Raft
    convert node-2
      node-2 switches to Raft
    write k=b: unknown: timeout
    heal
      node-3 promises epoch 4
      node-3 commits to starting Raft after 1/1
      node-3 switches to Raft"
  `);
});

test("nodes that start Raft with different data break an invariant", async () => {
  const { ProtocolFile } = defaultUpgradeParts;
  let converted = 0;
  const confused = walStreamToRaft({
    id: "confused",
    summary: "the second node notes other data",
    sync: "semi",
    begins: walStreamSemi,
    parts: {
      ...defaultUpgradeParts,
      ProtocolFile: class extends ProtocolFile {
        override replace(next: Parameters<InstanceType<typeof ProtocolFile>["replace"]>[0]): Promise<void> {
          if (next.protocol !== "raft" || converted++ === 0) return super.replace(next);
          return super.replace({ ...next, begunWith: { ...next.begunWith, digest: "other" } });
        }
      },
    },
  });
  const outcome = new UpgradeStory(confused).run(async (story) => {
    await story.write("k", "a");
    await story.operate("upgrade-to-raft", "node-1");
  });
  await expect(outcome).rejects.toThrow("invariant-two-foundations");
});

test("Raft must start with everything that was acknowledged, from logs that no longer grow", () => {
  const broken = (...nodes: readonly NodeState["fields"][]): unknown[] => {
    const states = nodes.map((fields, at): [string, NodeState] => {
      const role = fields["acknowledged"] === undefined ? "replica" : "primary";
      return [`node-${at}`, { ready: true, role, fields }];
    });
    return bootstrapInvariants.flatMap((invariant) => invariant.watch().check(new Map(states))?.kind ?? []);
  };
  const primary = { epoch: 4, start: 2, follows: 1, acknowledged: 9 };
  const bootstrap = { foundation: "4/9", foundationEnd: 9, foundationEpoch: 4 };
  const raft = { ...bootstrap, protocol: "raft" };
  expect(broken(primary, raft, { ...bootstrap, protocol: "wal-stream", flushed: 9 })).toEqual([]);
  expect(broken({ ...primary, acknowledged: 10 }, raft)).toEqual(["invariant-acknowledged-dropped"]);
  expect(broken({ ...bootstrap, protocol: "wal-stream", flushed: 10 })).toEqual(["invariant-sealed-log-grew"]);
});

// Over a slow network, it would restart the wait again and again.
test("an operator on call does not promote a primary again that waits for its replicas", async () => {
  const story = new UpgradeStory(semiToRaft, { settings: { sync: "full" } });
  await story.run(async () => {
    await story.write("k", "a");
    story.machine("node-1").kill();
    story.simulation.host("on-call", async (host) => {
      await semiToRaft.onCall?.(host, story.cluster.config, { reaction: 20 * MILLISECOND });
    });
    await story.sleep(3_000);
    story.machine("node-1").restart();
    await story.ready();
  });
  expect(story.events("epoch-began")).toHaveLength(2);
});
