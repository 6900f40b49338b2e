import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import type { ShardedNodeState } from "../../../topologies/sharded/inspection.ts";
import { ShardStory, THREE_RANGES } from "./support/shard-story.ts";

/** Each group runs on a node of its own; the coordinator's group has the first node. */
const APART = { placement: "ranges", boundaries: "m", shards: 2, copies: 1 } as const;

function groupOf(story: ShardStory, token: string): number | undefined {
  const states = [...story.cluster.inspect().values()];
  const tables = states.flatMap((state) =>
    [...(state as ShardedNodeState).ownerships.values()].map(({ table }) => table),
  );
  const [first, ...others] = tables;
  return others.reduce((joined, { routes }) => joined?.joined(routes), first)?.at(token).group;
}

describe("when a group is down", () => {
  test("all other groups keep serving, even without the coordinator", async () => {
    await new ShardStory(shardedReadIndex, APART).run(async (story) => {
      for (const key of ["a", "z"]) expect(await story.do({ op: "write", key, value: "1" })).toBe("ok");
      for (const lost of ["node-1", "node-2"]) story.machine(lost).kill();
      expect(await story.do({ op: "read", key: "z" })).toBe('ok "1"');
      expect(await story.do({ op: "write", key: "z", value: "2" })).toBe("ok");
      expect(await story.do({ op: "read", key: "a" })).toMatch(/^failed/);
      story.machine("node-2").restart();
      await story.ready("node-2");
      expect(await story.do({ op: "read", key: "a" })).toBe('ok "1"');
    });
  });

  test("a client that still has its first route finds a range that this group gave away", async () => {
    await new ShardStory(shardedReadIndex, APART).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      expect(await story.change({ change: "move", at: "", target: 2 })).toBe("done");
      story.machine("node-2").kill();
      const client = shardedReadIndex.connect(story.host, story.cluster.config);
      const target = { role: "primary", choice: 0 } as const;
      expect(await client.execute({ op: "read", key: "a" }, target)).toMatchObject({ value: "1" });
      expect(await client.execute({ op: "write", key: "a", value: "2" }, target)).toMatchObject({ value: null });
    });
  });

  test(
    "others release the lock of a vanished client whose change this group would have decided before a move",
    { tags: ["slow"] },
    async () => {
      const settings = { placement: "ranges", boundaries: "h p", shards: 3, copies: 1 } as const;
      await new ShardStory(shardedReadIndex, settings, "1", 3).run(async (story) => {
        const opened = await story.ask(1, { do: "open", after: 0 });
        const change = { session: opened.ok ? (opened.value as number) : 0, sequence: 1, home: "a" };
        const origin = { ...change, sequence: 2, received: 1 };
        const operation = { op: "deposit", keys: ["a", "z"], amount: 1 } as const;
        const lock = { do: "lock", operation, origin, change, keys: ["z"], epochs: [1] } as const;
        expect(await story.ask(3, lock)).toMatchObject({ ok: true });
        expect(await story.change({ change: "move", at: "", target: 2 })).toBe("done");
        story.machine("node-2").kill();
        expect(await story.do({ op: "deposit", keys: ["z"], amount: 5 })).toBe("ok");
      });
    },
  );

  test("a move to this group is called off, and the old owner serves the range again", { tags: ["slow"] }, async () => {
    await new ShardStory(shardedReadIndex, APART).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      story.machine("node-3").kill();
      const moved = story.operate("move-shard", "node-2");
      await story.until(() => story.events("shard-map-changed").some(({ data }) => data["phase"] === "called-off"));
      expect(await story.do({ op: "write", key: "a", value: "2" })).toBe("ok");
      story.machine("node-3").restart();
      expect(await moved).toMatch(/called-off|under-way/);
      expect(groupOf(story, "a")).toBe(1);
      // The partial copy does no harm: the next move copies the whole range again.
      await story.until(() => story.events("shard-map-changed").some(({ data }) => data["phase"] === "done"));
      expect(await story.operate("move-shard", "node-2")).toBe("done");
      expect(await story.do({ op: "read", key: "a" })).toBe('ok "2"');
    });
  });
});

describe("a range that nobody serves while it moves", () => {
  /** Undefined if the range does not move. */
  const isFrozen = (story: ShardStory): boolean | undefined => {
    const states = [...story.cluster.inspect().values()] as ShardedNodeState[];
    return states.map(({ ownerships }) => ownerships.get(1)?.leaving?.frozen).find((frozen) => frozen !== undefined);
  };
  /** Returns for how many seconds clients could not use the range. */
  const outage = async (story: ShardStory): Promise<number> => {
    const { clock } = story.host;
    const since = clock.monotonic();
    await story.until(() => isFrozen(story) !== true);
    return (clock.monotonic() - since) / SECOND;
  };

  test("soon stays with its owner if both the coordinator and the next owner fail", { tags: ["slow"] }, async () => {
    await new ShardStory(shardedReadIndex, APART).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      const moved = story.operate("move-shard", "node-2");
      await story.until(() => isFrozen(story) === true);
      for (const node of ["node-1", "node-3"]) story.machine(node).kill();
      story.machine("node-1").restart();
      expect(await outage(story)).toBeLessThan(7);
      story.machine("node-3").restart();
      await moved;
    });
  });

  test("soon stays with its owner if too many keys have changed meanwhile", { tags: ["slow"] }, async () => {
    await new ShardStory(shardedReadIndex, APART).run(async (story) => {
      await story.do({ op: "write", key: "a", value: "1" });
      story.simulation.network.override({ host: "node-1" }, { latency: 150 * MILLISECOND });
      const moved = story.operate("move-shard", "node-2");
      await story.until(() => isFrozen(story) === false);
      for (const letter of ["b", "c", "d"]) {
        const keys = Array.from({ length: 1_000 }, (_, index) => `${letter}${index}`);
        expect(await story.do({ op: "deposit", keys, amount: 1 })).toBe("ok");
      }
      await story.until(() => isFrozen(story) === true);
      expect(await outage(story)).toBeLessThan(3);
      expect(await moved).toBe("failed: called-off");
    });
  });
});

test(
  "after a power loss of all nodes during moves, no change is lost or carried out twice",
  { tags: ["slow"] },
  async () => {
    await new ShardStory(shardedReadIndex, THREE_RANGES).run(async (story) => {
      const nodes = [...story.cluster.machines.keys()];
      let counted = 0;
      for (let round = 0; round < 4; round++) {
        const moves = nodes.map((node) => story.operate("move-shard", node));
        for (const key of ["a", "m", "z"]) {
          expect(await story.do({ op: "increment", key, delta: 1 })).toBe("ok");
          if (key === "m") {
            for (const node of nodes) story.machine(node).powerLoss();
            for (const node of nodes) story.machine(node).restart();
          }
        }
        counted++;
        await Promise.all(moves);
      }
      for (const key of ["a", "m", "z"]) expect(await story.do({ op: "read-counter", key })).toBe(`ok ${counted}`);
      expect(story.events("shard-map-changed").length).toBeGreaterThan(0);
    });
  },
);
