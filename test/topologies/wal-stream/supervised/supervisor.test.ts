// @module-tag slow
import { describe, expect, test } from "vitest";
import type { SupervisedNodeState } from "../../../../topologies/wal-stream/supervised/node.ts";
import { defaultSupervisorParts, type SupervisorParts } from "../../../../topologies/wal-stream/supervised/parts.ts";
import { supervised, walStreamSupervised } from "../../../../topologies/wal-stream/supervised/supervised.ts";
import { NODE_SENTENCES, type Sentences } from "../support/sentences.ts";
import { Story } from "../support/story.ts";
import type { NodeState } from "../../../../topologies/definition/topology.ts";
import { leaseIsRenewed, primaryLease } from "../../../../topologies/wal-stream/checks/supervisor-invariants.ts";
import { primary, violationOf } from "../support/states.ts";

const SENTENCES: Sentences = {
  "became-primary": NODE_SENTENCES["became-primary"] as Sentences[string],
  demoted: ({ epoch }) => `stops being the primary of epoch ${epoch}`,
};

const run = (program: (story: Story) => Promise<void>): Promise<string> =>
  new Story(walStreamSupervised, { sentences: SENTENCES }).run(async (story) => {
    // The lease store needs all nodes once, when it is founded.
    await story.sleep(5000);
    await program(story);
  });

test("a primary that is lost is replaced by a replica once its lease has expired, without an operator", async () => {
  const outcome = await run(async (story) => {
    await story.write("k", "a");
    story.say("node-1 is killed");
    story.machine("node-1").kill();
    await story.sleep(15_000);
    await story.write("k", "b");
    await story.sleep(20_000);
    await story.write("k", "c");
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: ok at 1/1
    node-1 is killed
    write k=b: failed: not-primary
      node-2 becomes the primary of epoch 5 at 1
    write k=c: ok at 5/2
    read k: ok "c" at 5/2"
  `);
});

test("a primary that is cut off steps down before a replica takes over, and follows it afterwards", async () => {
  const outcome = await run(async (story) => {
    await story.write("k", "a");
    const cut = story.cut(["node-1"], ["node-2", "node-3", "client"]);
    await story.sleep(40_000);
    await story.write("k", "b");
    story.say("heal");
    cut.remove();
    await story.agree();
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: ok at 1/1
    cut node-1 | node-2 node-3 client
      node-1 stops being the primary of epoch 1
      node-2 becomes the primary of epoch 5 at 1
    write k=b: unknown: timeout
    heal
    read k: ok "a" at 5/1"
  `);
});

// Found by seed 36 of fault-chains.
test("a new primary that is cut off at the end of its failover counts as renewing its lease", async () => {
  const outcome = await run(async (story) => {
    story.cut(["node-1"], ["node-2", "node-3"]);
    await story.until(() => (story.state("node-2") as SupervisedNodeState).lease?.acts === true);
    // The renewal that follows the failover takes less than a millisecond.
    while (story.state("node-2")?.role !== "primary") await story.host.clock.sleep(100_000);
    story.cut(["node-2"], ["node-3"]);
    await story.sleep(25_000);
  });
  expect(outcome).toMatch(/node-2 stops being the primary/);
});

test("a primary whose disk does not answer gives the lease back, and a replica takes over", async () => {
  const outcome = await run(async (story) => {
    story.disk("node-1").stall();
    await story.write("k", "a");
    await story.sleep(30_000);
    await story.write("k", "b");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: unknown: replication-timeout
      node-1 stops being the primary of epoch 1
      node-3 becomes the primary of epoch 6 at 0
    write k=b: ok at 6/1"
  `);
});

test("a client leaves a primary whose disk is full for the one that has replaced it", async () => {
  const outcome = await run(async (story) => {
    await story.write("k", "a");
    story.disk("node-1").setCapacity(0);
    // The first ends the term. The second is refused by the same node, because nobody has taken over yet.
    await story.quietly(async () => {
      for (const key of ["k", "l"]) await story.write(key, "v".repeat(10_000));
    });
    await story.sleep(10_000);
    await story.write("k", "b");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "write k=a: ok at 1/1
      node-3 becomes the primary of epoch 6 at 1
    write k=b: ok at 6/2"
  `);
});

test("a replica that lacks acknowledged writes leaves the lease to one that has them", async () => {
  const outcome = await run(async (story) => {
    story.cut(["node-1"], ["node-2"]);
    await story.write("k", "a");
    story.say("node-1 is killed");
    story.machine("node-1").kill();
    await story.sleep(40_000);
    await story.read("k");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "cut node-1 | node-2
    write k=a: ok at 1/1
    node-1 is killed
      node-3 becomes the primary of epoch 6 at 1
    read k: ok "a" at 6/1"
  `);
});

test("a primary that restarts soon goes on, because its lease is still its own", async () => {
  const outcome = await run(async (story) => {
    story.machine("node-1").kill();
    await story.sleep(1_000);
    story.machine("node-1").restart();
    await story.sleep(20_000);
    await story.write("k", "a");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 becomes the primary of epoch 1 at 0
    write k=a: ok at 1/1"
  `);
});

test("a node that an operator promotes stays the primary, and gets the lease of the former one", async () => {
  const outcome = await run(async (story) => {
    await story.operate("promote", "node-2");
    await story.sleep(70_000);
    await story.write("k", "a");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "operator: promote node-2
      node-2 becomes the primary of epoch 5 at 0
      -> done
    write k=a: ok at 5/1"
  `);
});

test("a node that an operator promotes serves only once the lease of a primary that is cut off has ended", async () => {
  const outcome = await run(async (story) => {
    story.cut(["node-1"], ["node-2", "node-3", "client"]);
    await story.operate("promote", "node-2");
    await story.quietly(() => story.read("k"));
    await story.write("k", "a");
    await story.sleep(35_000);
    await story.quietly(() => story.read("k"));
    await story.write("k", "b");
  });
  expect(outcome).toMatchInlineSnapshot(`
    "cut node-1 | node-2 node-3 client
    operator: promote node-2
      node-2 becomes the primary of epoch 5 at 0
      -> done
    write k=a: failed: not-primary
    write k=b: ok at 5/1"
  `);
});

describe("a mistake in the supervisor breaks an invariant:", () => {
  const { Lease, Supervisor } = defaultSupervisorParts;

  /** Cuts a primary off for longer than its lease lasts. @returns the broken invariant */
  function brokenBy(parts: Partial<SupervisorParts>): Promise<string> {
    const story = new Story(supervised("planted", { ...defaultSupervisorParts, ...parts }), { sentences: SENTENCES });
    const outcome = story.run(async () => {
      await story.sleep(5_000);
      story.cut(["node-1"], ["node-2", "node-3", "client"]);
      await story.sleep(45_000);
    });
    return outcome.then(
      () => "none",
      (error: unknown) => (error as Error).message,
    );
  }

  test("a lease is taken before it has ended", async () => {
    const broken = await brokenBy({
      Lease: class extends Lease {
        override get wait(): number {
          return super.wait / 2;
        }
      },
    });
    expect(broken).toMatch("lease-excludes-others");
  });

  test("a node acts without the lease", async () => {
    const broken = await brokenBy({
      Lease: class extends Lease {
        override take(epoch?: number): Promise<boolean> {
          return epoch === undefined ? Promise.resolve(true) : super.take(epoch);
        }
      },
    });
    expect(broken).toMatch("invariant-no-lease");
  });

  test("a primary goes on when its lease has ended", async () => {
    const broken = await brokenBy({
      Supervisor: class extends Supervisor {
        protected override get usable(): number {
          return 2 * super.usable;
        }
      },
    });
    expect(broken).toMatch("lease-excludes-others");
  });
});

test("a lease counts from when its holder asked for it", () => {
  const holding = (renewed: number | undefined): unknown =>
    primaryLease
      .watch()
      .check(new Map([["a", { ...primary({}), lease: { renewed, requested: 10, usable: 20 } }]]), undefined, () => 15);
  expect(holding(10)).toBeUndefined();
  expect(holding(undefined)).toBeUndefined();
  expect(holding(12)).toEqual({ kind: "invariant-lease-too-long", host: "a", time: 2 });
});

test("a primary that has not begun to renew its lease in time is found, unless its process was stopped", () => {
  const holding = (now: number, ticked: number, asked = 0): NodeState => {
    const lease = { renewed: 10, now, term: 30, asked, due: 12, acts: false };
    return { ...primary({}), ticked, lease } as NodeState;
  };
  const late = [holding(23, 1), holding(24, 2), holding(25, 3)];
  const after = (...states: readonly NodeState[]): unknown =>
    violationOf(leaseIsRenewed, ...states.map((a) => ({ a })));
  expect(after(...late)).toEqual({ kind: "invariant-lease-unrenewed", host: "a", age: 15 });
  expect(after(...late.slice(1))).toBeUndefined();
  expect(after(holding(23, 1), holding(24, 2), holding(25, 3, 24))).toBeUndefined();
  expect(after(holding(20, 1), holding(21, 2), holding(22, 3))).toBeUndefined();
});
