// @module-tag slow
import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { shardedWalStream } from "../../../../topologies/sharded/wal-stream/sharded-wal-stream.ts";
import type { ClientOperation } from "../../../../topologies/operations/operation.ts";
import type { GroupedNodeState } from "../../../../topologies/sharded/inspection.ts";
import { Story } from "../../wal-stream/support/story.ts";

const PRIMARY = { role: "primary", choice: 0 } as const;
/** Group 1 stores the keys before "h", group 2 those before "p", and group 3 all others. */
const SETTINGS = {
  placement: "ranges",
  boundaries: "h p",
  shards: 3,
  leaseTerm: 10 * SECOND,
  leaseInterval: 2 * SECOND,
} as const;

class StreamStory extends Story {
  constructor(replicas = 2) {
    super(shardedWalStream, { settings: SETTINGS, replicas, sentences: {} });
  }

  /** @returns the answer without its position */
  async do(operation: ClientOperation): Promise<string> {
    return (await this.execute(operation.op, operation)).replace(/ at .*/, "");
  }

  primaryOf(group: number): string {
    const states = [...this.cluster.inspect()] as [string, GroupedNodeState][];
    return states.find(([, { groups }]) => groups.get(group)?.role === "primary")?.[0] ?? "";
  }
}

test("each group has a primary of its own, and a scan finds the keys of all groups in order", async () => {
  await new StreamStory(4).run(async (story) => {
    const pairs = ["a", "g", "k", "x", "z"].map((key) => [key, key] as const);
    expect(await story.do({ op: "write-many", pairs })).toBe("ok");
    expect(new Set([1, 2, 3].map((group) => story.primaryOf(group))).size).toBe(3);
    expect(await story.do({ op: "scan", from: "b", limit: 3 })).toBe('ok [["g","g"],["k","k"],["x","x"]]');
    await story.agree();
  });
});

test("changes and reads within a shard are atomic, and those across shards are refused with a reason", async () => {
  await new StreamStory().run(async (story) => {
    const client = shardedWalStream.connect(story.host, story.cluster.config);
    await client.execute({ op: "deposit", keys: ["a", "b"], amount: 5 }, PRIMARY);
    await client.execute({ op: "transfer", from: "a", to: "b", amount: 5 }, PRIMARY);
    const read = (...keys: string[]) => client.execute({ op: "read-accounts", keys }, PRIMARY);
    expect((await read("a", "b")).value).toEqual({ a: 0, b: 10 });
    const refusal = {
      outcome: "failed",
      code: "cross-shard",
      message: expect.stringContaining("b and x are in different shards") as unknown,
    };
    await expect(read("b", "x")).rejects.toMatchObject(refusal);
    await expect(client.execute({ op: "transfer", from: "b", to: "x", amount: 1 }, PRIMARY)).rejects.toMatchObject(
      refusal,
    );
    expect((await read("b")).value).toEqual({ b: 10 });
  });
});

test("a group refuses the keys of others, so a client with other settings cannot write where nobody reads", async () => {
  await new StreamStory().run(async (story) => {
    const { config } = story.cluster;
    const misled = shardedWalStream.connect(story.host, { ...config, settings: { ...SETTINGS, boundaries: "b c" } });
    const write = misled.execute({ op: "write", key: "d", value: "1" }, PRIMARY);
    await expect(write).rejects.toMatchObject({ code: "not-owner", message: "d belongs to group 1, not to 3" });
    await expect(misled.execute({ op: "read", key: "d" }, PRIMARY)).rejects.toMatchObject({ code: "not-owner" });
  });
});

test("if a machine is lost, other shards go on, and the coordinator gives its shard another primary with all writes", async () => {
  await new StreamStory().run(async (story) => {
    // The coordinator needs all nodes once, when it is founded.
    await story.sleep(5_000);
    for (const key of ["a", "k", "x"]) expect(await story.do({ op: "write", key, value: key })).toBe("ok");
    const lost = story.primaryOf(1);
    story.machine(lost).kill();
    for (const key of ["k", "x"]) expect(await story.do({ op: "write", key, value: "2" })).toBe("ok");
    expect(await story.do({ op: "write", key: "a", value: "2" })).toMatch(/^failed/);
    while (["", lost].includes(story.primaryOf(1))) await story.sleep(500);
    await story.sleep(500);
    expect(await story.do({ op: "read", key: "a" })).toBe('ok "a"');
  });
});

test("an operator can replace a primary, but neither shards nor members can be changed", async () => {
  await new StreamStory().run(async (story) => {
    const before = [1, 2, 3].map((group) => story.primaryOf(group));
    expect(await story.operate("failover", "node-1")).toBe("done");
    expect([1, 2, 3].map((group) => story.primaryOf(group))).not.toEqual(before);
    for (const step of ["split-shard", "merge-shards", "move-shard"])
      expect(await story.operate(step, "node-1")).toBe("failed: fixed-shards");
    for (const step of ["move-replica", "add-node", "drain-node"])
      expect(await story.operate(step, "node-1")).toBe("failed: fixed-members");
  });
});

test("a single copy is refused, because no write could be acknowledged", () => {
  const config = { replicas: 2, engine: {}, settings: { copies: 1 } };
  const connect = () => shardedWalStream.connect(undefined as never, config);
  expect(connect).toThrow("setting 'copies' is 1; it must be at least 2");
});
