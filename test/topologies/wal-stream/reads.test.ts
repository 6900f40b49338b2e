import { expect, test } from "vitest";
import { deliverAfter, PASS } from "../../../sim/network/rule.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { walStreamAsync, walStreamFull } from "../../../topologies/wal-stream/wal-stream.ts";
import { Story } from "./support/story.ts";

const replica = (choice: number) => ({ role: "replica", choice }) as const;
const session = (choice: number) => ({ role: "replica", choice, fresh: "session" }) as const;
const bound = (choice: number, milliseconds: number) =>
  ({ role: "replica", choice, fresh: milliseconds * MILLISECOND }) as const;

test("a session reads its own writes from any replica: a replica that lags waits for them or refuses", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    const cut = story.cut(["node-1", "node-2", "client"], ["node-3"]);
    await story.write("k", "a");
    await story.read("k", session(0));
    story.say("heal between the client and node-3 only");
    cut.remove();
    const still = story.cut(["node-1"], ["node-3"]);
    await story.read("k", replica(1));
    const waits = story.read("k", session(1));
    await story.sleep(50);
    story.say("heal");
    still.remove();
    await waits;
    await story.ready();
    await story.read("k", session(1));
  });
  expect(outcome).toMatchInlineSnapshot(`
    "cut node-1 node-2 client | node-3
      node-1 publishes 1
    write k=a: ok at 1/1
    read k from replica 0, session: ok "a" at 1/1
    heal between the client and node-3 only
    cut node-1 | node-3
    read k from replica 1: ok at 1/0
    heal
    read k from replica 1, session: ok "a" at 1/1
    read k from replica 1, session: ok "a" at 1/1"
  `);
});

test("a session is told if a failover dropped something it has seen", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    const cut = story.cut(["node-1", "client"], ["node-2", "node-3", "operator-1"]);
    await story.write("k", "lost");
    story.say("node-1 loses power");
    story.machine("node-1").powerLoss();
    cut.remove();
    await story.operate("failover", "node-1");
    await story.read("k", session(0));
    story.say("the session remembers it, even after later reads");
    await story.read("k", replica(1));
    await story.write("k", "b");
    await story.read("k", session(1));
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    cut node-1 client | node-2 node-3 operator-1
      node-1 publishes 2
    write k=lost: ok at 1/2
    node-1 loses power
    operator: failover node-1
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
    read k from replica 0, session: failed: position-lost
    the session remembers it, even after later reads
    read k from replica 1: ok "a" at 1/1
      node-2 finds node-3 up to date at 1
    write k=b: unknown: timeout
    read k from replica 1, session: failed: position-lost"
  `);
});

// Seed 20261225041 of ranked-failover on sharded:wal-stream.
test("a replica answers a read whose limit is shorter than the time that it takes to ask the primary", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    const slow = deliverAfter(30 * MILLISECOND);
    story.simulation.network.addRule(({ from, to }) => (from === "node-1" && to === "node-3" ? slow : PASS));
    await story.sleep(500);
    await story.write("k", "b");
    await story.sleep(25);
    await story.read("k", bound(1, 20));
  });
  expect(outcome).toContain('read k from replica 1, bound: ok "b" at 1/2');
});

test("a replica knows the maximum age of its data and refuses reads that need fresher data", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    await story.read("k", bound(1, 20));
    const cut = story.cut(["node-1"], ["node-3"]);
    await story.write("k", "b");
    await story.sleep(100);
    await story.read("k", bound(1, 20));
    await story.read("k", bound(1, 5_000));
    story.say("heal");
    cut.remove();
    await story.sleep(2_000);
    await story.read("k", bound(1, 20));
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    read k from replica 1, bound: ok "a" at 1/1
    cut node-1 | node-3
      node-1 publishes 2
    write k=b: ok at 1/2
    read k from replica 1, bound: failed: too-stale
    read k from replica 1, bound: ok "a" at 1/1
    heal
      node-1 finds node-3 up to date at 2
    read k from replica 1, bound: ok "b" at 1/2"
  `);
});

test("only the primary answers a read that asks for the primary", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    await story.operate("failover", "node-1");
    await story.write("k", "b");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    operator: failover node-1
      node-1 promises epoch 4
      node-2 promises epoch 4
      node-3 promises epoch 4
      node-2 starts epoch 5 after 1
      node-2 becomes the primary of epoch 5 at 1
      -> done
      node-2 finds node-1 up to date at 1
      node-2 finds node-3 up to date at 1
      node-2 publishes 2
    write k=b: ok at 5/2
    read k: ok "b" at 5/2"
  `);
});

// Found by seed 200935 of failover on wal-stream:full: a restarted primary reported only what it had published since
// its restart, so a replica that lacked earlier changes considered its data fresh.
test("a restarted primary does not confirm the freshness of replicas before it serves", async () => {
  // With this seed, the power loss removes the entries that node-1 has applied, but not its durable log.
  const options = { seed: "3", settings: { noticeDelay: 400_000_000 } };
  const outcome = await new Story(walStreamFull, options).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    await story.write("k", "b");
    story.say("node-1 loses power before the others learn that it is published, and comes back without node-3");
    story.machine("node-1").powerLoss();
    const cut = story.cut(["node-1"], ["node-3"]);
    story.machine("node-1").restart();
    await story.sleep(600);
    await story.read("k", bound(0, 100));
    cut.remove();
    await story.ready();
    await story.read("k", bound(0, 100));
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
      node-1 publishes 2
    write k=b: ok at 1/2
    node-1 loses power before the others learn that it is published, and comes back without node-3
    cut node-1 | node-3
      node-1 becomes the primary of epoch 1 at 2
      node-1 finds node-2 up to date at 2
    read k from replica 0, bound: failed: too-stale
      node-1 finds node-3 up to date at 2
      node-1 publishes 2
    read k from replica 0, bound: ok "b" at 1/2"
  `);
});
