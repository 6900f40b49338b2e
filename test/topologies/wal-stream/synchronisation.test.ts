import { describe, expect, test } from "vitest";
import type { NamesIn, NodeState } from "../../../topologies/definition/topology.ts";
import { walStream, walStreamAsync, walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { deliverAfter } from "../../../sim/network/rule.ts";
import type { LogEntry } from "../../../topologies/replication/position.ts";
import { defaultWalStreamParts } from "../../../topologies/wal-stream/parts.ts";
import { Housekeeping, type KeptNode } from "../../../topologies/wal-stream/housekeeping.ts";
import type { Founding } from "../../../topologies/wal-stream/founding.ts";
import { Story } from "./support/story.ts";

test("a replica that was disconnected catches up from the log", async () => {
  const outcome = await new Story(walStreamAsync).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    story.say("node-3 is killed");
    story.machine("node-3").kill();
    await story.write("k", "b");
    await story.write("k", "c");
    story.say("node-3 comes back");
    story.machine("node-3").restart();
    await story.ready();
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-3 is killed
      node-1 publishes 2
    write k=b: ok at 1/2
      node-1 publishes 3
    write k=c: ok at 1/3
    node-3 comes back
      node-1 finds node-3 up to date at 3"
  `);
});

describe("all data is copied", () => {
  const value = "v".repeat(500);

  test("to a replica with an empty disk while changes continue", { tags: ["slow"] }, async () => {
    const story = new Story(walStreamSemi, { settings: { chunkBytes: 512 } });
    await story.run(async () => {
      await story.quietly(async () => {
        for (let round = 0; round < 50; round++) await story.write(`k${round}`, value);
      });
      story.machine("node-3").wipe();
      story.machine("node-3").restart();
      let written = 0;
      while (story.state("node-3")?.ready !== true) await story.write(`k${written++ % 60}`, `${written}`);
      expect(written).toBeGreaterThan(3);
      expect(story.events("full-sync-installed").at(-1)?.host).toBe("node-3");
      await story.agree();
    });
  });

  test("if the log no longer has the entries that a replica needs", { tags: ["slow"] }, async () => {
    const settings = { keptBytes: 4_096, mostKeptBytes: 8_192, segmentBytes: 1_024 };
    const outcome = await new Story(walStreamAsync, { settings }).run(async (story) => {
      story.say("node-3 is killed, and many writes follow");
      story.machine("node-3").kill();
      await story.quietly(async () => {
        for (let round = 0; round < 60; round++) await story.write(`k${round % 7}`, value);
        await story.level("node-1", "node-2");
        await story.sleep(500);
      });
      story.say("node-3 comes back");
      story.machine("node-3").restart();
      await story.ready();
      await story.agree();
    });
    expect(outcome).toMatchInlineSnapshot(`
      "node-3 is killed, and many writes follow
      node-3 comes back
        node-1 copies all data to node-3: the log no longer has entry 1
        node-3 installs the copy up to 60
        node-1 finds node-3 up to date at 60"
    `);
  });

  // Found by seed 3030 of failover on wal-stream:async: a replica that lost its place in a short log refused all reads
  // until it had the new copy, although nothing had failed.
  test("and meanwhile the replica answers reads, first from its old data", { tags: ["slow"] }, async () => {
    const settings = { keptBytes: 4_096, mostKeptBytes: 8_192, segmentBytes: 1_024, chunkBytes: 512 };
    // Without a cache, a scan takes so long that some are under way when the old copy is closed.
    const story = new Story(walStreamAsync, { settings, engine: { blockCacheBytes: 0, blockBytes: 512 } });
    await story.run(async () => {
      for (let round = 0; round < 60; round++) await story.write(`k${round}`, value);
      await story.level();
      story.machine("node-3").kill();
      for (let round = 0; round < 60; round++) await story.write(`k${round}`, value);
      await story.sleep(500);
      const count = (kind: string): number => story.events(kind).filter(({ host }) => host === "node-3").length;
      const [begun, installed] = [count("full-sync-receiving"), count("full-sync-installed")];
      story.machine("node-3").restart();
      await story.until(() => count("full-sync-receiving") > begun);
      const answers = new Set<string>();
      const readers = Array.from({ length: 8 }, async () => {
        while (count("full-sync-installed") === installed) {
          const answer = await story.execute(
            "scan",
            { op: "scan", from: "k", limit: 60 },
            { role: "replica", choice: 1 },
          );
          answers.add(answer.replace(/ .* at /, " at "));
        }
      });
      await Promise.all(readers);
      expect([...answers]).toEqual(["ok at 1/60", "ok at 1/120"]);
    });
  });

  test("if a connected replica lags so far that the log exceeds its maximum size", { tags: ["slow"] }, async () => {
    const settings = { keptBytes: 4_096, mostKeptBytes: 8_192, segmentBytes: 1_024, silence: 60_000_000_000 };
    const story = new Story(walStreamAsync, { settings });
    await story.run(async () => {
      story.machine("node-3").pause();
      for (let round = 0; round < 60; round++) await story.write(`k${round % 7}`, value);
      await story.sleep(500);
      expect(story.events("slot-dropped").map(({ data }) => data["replica"])).toEqual(["node-3"]);
      story.machine("node-3").resume();
      await story.ready();
      await story.agree();
      expect(story.events("full-sync-installed").at(-1)?.host).toBe("node-3");
    });
  });

  test("if an operator asks for it", async () => {
    const outcome = await new Story(walStreamAsync).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      await story.operate("resync", "node-3");
      await story.ready();
      await story.agree();
    });
    expect(outcome).toMatchInlineSnapshot(`
      "  node-1 publishes 1
      write k=a: ok at 1/1
      operator: resync node-3
        node-3 asks for a new copy, and keeps its own until then
        node-1 copies all data to node-3: it wants to replace its data
        node-3 installs the copy up to 1
        node-1 finds node-3 up to date at 1
        -> done"
    `);
  });

  test("but certainly not if the node is down when an operator asks for it", async () => {
    await new Story(walStreamAsync).run(async (story) => {
      story.machine("node-3").kill();
      expect(await story.operate("resync", "node-3")).toBe("failed: no-answer");
    });
  });

  test("and until it is complete, a failover can use the old data", { tags: ["slow"] }, async () => {
    const outcome = await new Story(walStreamAsync).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      const copies = story.events("full-sync-receiving").length;
      const resynced = story.quietly(() => story.operate("resync", "node-3"));
      await story.until(() => story.events("full-sync-receiving").length > copies);
      for (const lost of ["node-1", "node-2"]) story.machine(lost).wipe();
      await resynced;
      await story.read("k", { role: "replica", choice: 1 });
      await story.operate("promote", "node-3");
      for (const replaced of ["node-1", "node-2"]) story.machine(replaced).restart();
      await story.ready();
      story.say("the client looks for the new primary");
      await story.quietly(() => story.read("k"));
      await story.read("k");
      await story.agree();
    });
    expect(outcome).toMatchInlineSnapshot(`
      "  node-1 publishes 1
      write k=a: ok at 1/1
      read k from replica 1: ok "a" at 1/1
      operator: promote node-3
        node-3 promises epoch 4
        node-3 starts epoch 6 after 1
        node-3 becomes the primary of epoch 6 at 1
        -> done
        node-3 copies all data to node-1: it has no data
        node-3 copies all data to node-2: it has no data
        node-1 installs the copy up to 1
        node-2 installs the copy up to 1
        node-3 finds node-1 up to date at 1
        node-3 finds node-2 up to date at 1
      the client looks for the new primary
      read k: ok "a" at 6/1"
    `);
  });

  test("and until it is complete, a failover prefers other nodes with the same data", async () => {
    await new Story(walStreamAsync).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      const copies = story.events("full-sync-receiving").length;
      void story.operate("resync", "node-2");
      await story.until(() => story.events("full-sync-receiving").length > copies);
      story.machine("node-1").kill();
      expect(await story.operate("failover", "node-1")).toBe("done");
      expect(story.state("node-3")?.role).toBe("primary");
    });
  });

  test(
    "as soon as the disk has room for a second copy, and until then, the replica uses its old data",
    { tags: ["slow"] },
    async () => {
      await new Story(walStreamAsync).run(async (story) => {
        for (const key of ["a", "b", "c", "d"]) await story.write(key, "v".repeat(20_000));
        await story.level();
        story.disk("node-3").setCapacity(story.disk("node-3").volume.usedBytes + 40_000);
        const resynced = story.operate("resync", "node-3");
        await story.until(() => story.events("full-sync-failed").length > 1);
        expect(await story.read("none", { role: "replica", choice: 1 })).toBe("ok at 1/4");
        story.disk("node-3").setCapacity(2 ** 40);
        expect(await resynced).toBe("done");
        await story.agree();
      });
    },
  );

  test("even if that takes longer than a node waits for a silent one", { tags: ["slow"] }, async () => {
    const settings = { copySilence: 250 * MILLISECOND };
    const story = new Story(walStreamSemi, { settings });
    await story.run(async () => {
      for (let round = 0; round < 60; round++) await story.write(`k${round}`, "v".repeat(50_000));
      await story.level();
      story.simulation.network.addRule(() => deliverAfter(100 * MILLISECOND));
      await story.operate("resync", "node-3");
      await story.ready();
    });
    expect(story.events("full-sync-began")).toHaveLength(3);
  });

  test("also to a new replica whose disk takes longer than that", { tags: ["slow"] }, async () => {
    const story = new Story(walStreamAsync, { settings: { copySilence: 400 * MILLISECOND } });
    await story.run(async () => {
      for (let round = 0; round < 20; round++) await story.write(`k${round}`, "v".repeat(50_000));
      story.machine("node-3").wipe();
      story.disk("node-3").slowDown(1000);
      story.machine("node-3").restart();
      await story.ready();
    });
    expect(story.events("frame-refused")).toEqual([]);
  });

  test("and whatever is left of other copies counts as not cleaned up", async () => {
    const story = new Story(walStreamAsync);
    await story.run(async () => {
      await story.quietly(() => story.operate("resync", "node-3"));
      const left = (more: readonly string[]): unknown[] => {
        const namesIn: NamesIn = (node, path) => [...story.cluster.namesIn(node, path), ...more];
        const nodes = new Map([["node-3", story.state("node-3") as NodeState]]);
        return (walStreamAsync.leftovers?.(story.cluster.config, nodes, namesIn) ?? []).map(({ path }) => path);
      };
      expect(left([])).toEqual([]);
      expect(left(["store-1", "checkpoint-node-2-7"])).toEqual([
        "/wal-stream/store-1",
        "/wal-stream/checkpoint-node-2-7",
      ]);
    });
  });

  test("but not while there is no primary, because a failover needs the old data", { tags: ["slow"] }, async () => {
    const outcome = await new Story(walStreamSemi).run(async (story) => {
      await story.write("k", "a");
      await story.level();
      story.machine("node-1").kill();
      await story.until(() => story.state("node-3")?.ready === false);
      await story.operate("resync", "node-3");
      await story.quietly(() => story.operate("promote", "node-3"));
      await story.read("k");
    });
    expect(outcome).toMatchInlineSnapshot(`
      "  node-1 publishes 1
      write k=a: ok at 1/1
      operator: resync node-3
        -> failed: no-primary
        node-3 finds node-2 up to date at 1
      read k: ok "a" at 6/1"
    `);
  });

  test("and a crash at any moment leaves either the old copy or the new one", { tags: ["slow"] }, async () => {
    // Cut the power at moments that are 400 microseconds apart, before and after the new copy is installed.
    let interrupted = 0;
    let installed = 0;
    for (let moment = 0; moment < 40; moment++) {
      const story = new Story(walStreamSemi, { settings: { chunkBytes: 256 }, seed: `${moment}` });
      await story.run(async () => {
        for (let round = 0; round < 10; round++) await story.write(`k${round}`, value);
        await story.level();
        const resynced = story.operate("resync", "node-3");
        await story.until(() => story.events("copy-renewal-began").length > 0);
        await story.host.clock.sleep(moment * 400_000);
        const before = story.events("full-sync-installed").filter(({ host }) => host === "node-3").length;
        story.machine("node-3").powerLoss();
        await story.write("k0", "while it is down");
        story.machine("node-3").restart();
        await story.ready();
        await story.agree();
        await resynced;
        if (before === 2) installed++;
        else interrupted++;
      });
    }
    expect(interrupted).toBeGreaterThan(5);
    expect(installed).toBeGreaterThan(1);
  });
});

// Found by seed 20261225437 of failover on wal-stream:semi.
test(
  "a replica that waits for an answer soon notices that its primary has lost power",
  { tags: ["slow"] },
  async () => {
    const story = new Story(walStreamAsync);
    await story.run(async () => {
      await story.write("k", "a");
      // The primary cannot prepare the copy that node-3 needs.
      story.disk("node-1").stall();
      story.machine("node-3").wipe();
      story.machine("node-3").restart();
      await story.sleep(500);
      story.machine("node-1").powerLoss();
      story.disk("node-1").release();
      story.machine("node-1").restart();
      await story.until(() => story.state("node-3")?.ready === true, 4);
    });
    expect(story.events("stream-left").map(({ data }) => data["code"])).toContain("ECONNRESET");
  },
);

// Found by seed 200625 of failover on wal-stream:semi: the connection broke right after the copy, which was then
// deleted although it was already in use.
test("a copy that is already in use is kept if the sender disconnects before the stream continues", async () => {
  const outcome = await new Story(walStreamSemi).run(async (story) => {
    await story.write("k", "a");
    await story.level();
    const received = story.events("full-sync-received").length;
    const installed = story.events("full-sync-installed").length;
    story.say("node-3 has lost its disk");
    story.machine("node-3").wipe();
    story.machine("node-3").restart();
    await story.until(() => story.events("full-sync-received").length > received);
    story.say("the connection is reset");
    story.simulation.network.resetConnections("node-1", "node-3");
    await story.until(() => story.events("full-sync-installed").length > installed);
    await story.ready();
    await story.write("k", "b");
    await story.agree();
  });
  expect(outcome).toMatchInlineSnapshot(`
    "  node-1 publishes 1
    write k=a: ok at 1/1
    node-3 has lost its disk
      node-1 copies all data to node-3: it has no data
    the connection is reset
      node-3 installs the copy up to 1
      node-1 finds node-3 up to date at 1
      node-1 publishes 2
    write k=b: ok at 1/2"
  `);
});

test("a replica whose data differs from the primary's gets a copy, even if nobody writes any more", async () => {
  const { ReplicatedStore } = defaultWalStreamParts;
  let forgets = false;
  const parts = {
    ...defaultWalStreamParts,
    ReplicatedStore: class extends ReplicatedStore {
      override apply(entries: readonly LogEntry[]): Promise<void> {
        const isForgotten = forgets;
        forgets = false;
        return super.apply(isForgotten ? entries.map((entry) => ({ ...entry, payload: new Uint8Array(0) })) : entries);
      }
    },
  };
  const topology = walStream({ ...walStreamAsync, settings: { sync: "async" }, parts });
  const story = new Story({ ...topology, invariants: [] });
  await story.run(async () => {
    await story.write("k", "a");
    await story.level();
    const write = story.write("k", "b");
    await story.until(() => story.state("node-1")?.fields["applied"] === 2);
    forgets = true;
    await write;
    await story.until(() => story.events("digest-mismatch").length > 0, 2);
    await story.sleep(1_000);
    await story.agree();
  });
});

test("a node that becomes the primary while it trims its log keeps what its replicas need", async () => {
  const { Retention } = defaultWalStreamParts;
  const settings = { keptBytes: 10, mostKeptBytes: 1_000, segmentBytes: 10 };
  const retention = new Retention(settings as ConstructorParameters<typeof Retention>[0]);
  retention.hold({ replica: "node-3", end: () => undefined }, 4);
  let first = 0;
  let trimmed: Promise<void> | undefined;
  const node = {
    context: {
      settings,
      parts: { Retention },
      host: { spawn: (_name: string, task: () => Promise<void>) => void (trimmed = task()), trace: () => undefined },
      metadata: {},
    },
    copy: {
      durableLsn: 20,
      makeDurable: async () => void Object.assign(node, { primary: { retention } }),
      log: {
        bytes: 500,
        startOfLast: (bytes: number) => (bytes < 500 ? 15 : 1),
        dropBefore: async (bound: () => number) => void (first = bound()),
      },
    },
  };
  new Housekeeping(node as unknown as KeptNode, {} as Founding).tick(0);
  await trimmed;
  expect(first).toBe(5);
});
