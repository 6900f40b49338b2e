// @module-tag slow
import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { deliverAfter, PASS } from "../../../sim/network/rule.ts";
import { LockWait } from "../../../topologies/sharded/client/change-settler.ts";
import type { ChangeId } from "../../../topologies/sharded/command.ts";
import { shardedLease, shardedReadIndex } from "../../../topologies/sharded/sharded.ts";
import { ShardStory, THREE_RANGES } from "./support/shard-story.ts";

const TRANSFER = { op: "transfer", from: "a", to: "z", amount: 3 } as const;
const BOTH = { op: "read-accounts", keys: ["a", "z"] } as const;

/** Locks z for a transfer from a, like a client that then vanishes. @returns the id of the change */
async function lockZ(story: ShardStory) {
  const opened = await story.ask(1, { do: "open", after: 0 });
  const session = opened.ok ? (opened.value as number) : 0;
  const change = { session, sequence: 1, home: "a" };
  const origin = { session, sequence: 2, received: 1 };
  const locked = await story.ask(3, { do: "lock", operation: TRANSFER, origin, change, keys: ["z"], epochs: [1] });
  expect(locked).toMatchObject({ ok: true, value: ["10"] });
  return change;
}

describe.each([shardedReadIndex, shardedLease].map((mode) => [mode.id, mode] as const))("%s", (_id, mode) => {
  test("changes keys of several groups together, and reads them together", async () => {
    await new ShardStory(mode).run(async (story) => {
      await story.do({ op: "deposit", keys: ["a", "m", "z"], amount: 10 });
      expect(await story.do(TRANSFER)).toBe("ok");
      expect(await story.do({ op: "read-accounts", keys: ["a", "m", "z"] })).toBe('ok {"a":7,"m":10,"z":13}');
      expect(await story.do({ ...TRANSFER, amount: 8 })).toBe("failed: overdrawn");
      expect(
        await story.do({
          op: "txn",
          steps: [
            ["append", "b", 1],
            ["append", "y", 2],
            ["r", "b"],
          ],
        }),
      ).toContain("[1]");
      expect(await story.do({ op: "txn", steps: [["r", "y"]] })).toBe('ok [["r","y",[2]]]');
    });
  });

  test("scans from one group to the next, in order of key", async () => {
    await new ShardStory(mode).run(async (story) => {
      for (const key of ["z", "a", "p", "m", "h"]) await story.do({ op: "write", key, value: key });
      expect(await story.do({ op: "scan", from: "b", limit: 3 })).toBe('ok [["h","h"],["m","m"],["p","p"]]');
    });
  });

  test("a client that vanishes before its change is decided blocks others only briefly, and changes nothing", async () => {
    await new ShardStory(mode).run(async (story) => {
      await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
      const change = await lockZ(story);
      expect(await story.do({ op: "read-accounts", keys: ["z"] })).toBe('ok {"z":10}');
      // The client returns after others have given up its change.
      const origin = { ...change, received: 1 };
      const late = await story.ask(1, {
        do: "change",
        operation: TRANSFER,
        origin,
        epochs: [1],
        foreign: [["z", "10"]],
      });
      expect(late).toMatchObject({ ok: false, code: "given-up", agreed: true });
      expect(await story.do(BOTH)).toBe('ok {"a":10,"z":10}');
    });
  });

  test("a decided change reaches every group even if its client vanishes", async () => {
    await new ShardStory(mode).run(async (story) => {
      await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
      const change = await lockZ(story);
      const origin = { ...change, received: 1 };
      const decided = await story.ask(1, {
        do: "change",
        operation: TRANSFER,
        origin,
        epochs: [1],
        foreign: [["z", "10"]],
      });
      expect(decided).toMatchObject({ ok: true, values: [["z", "13"]] });
      // The lock is still held: a plain read must not return the old value.
      expect(await story.do({ op: "read-accounts", keys: ["z"] })).toBe('ok {"z":13}');
      expect(await story.do(BOTH)).toBe('ok {"a":7,"z":13}');
    });
  });

  test("nothing is left of a change whose client vanished, even if nobody needs its keys", async () => {
    await new ShardStory(mode).run(async (story) => {
      await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
      const change = await lockZ(story);
      const decide = { do: "change", operation: TRANSFER, epochs: [1], foreign: [["z", "10"]] } as const;
      expect(await story.ask(1, { ...decide, origin: { ...change, received: 1 } })).toMatchObject({ ok: true });
      const cleaned = () => story.events("change-cleaned").map(({ data }) => `${data["what"]} of ${data["group"]}`);
      // One decision is that of the deposit, whose client has not come back since.
      await story.until(() => cleaned().length >= 3);
      expect(cleaned().sort()).toEqual(["decision of 1", "decision of 1", "lock of 3"]);
      // The group itself has the new value now: no client has to fetch it from the decision.
      const read = { read: { op: "read-accounts", keys: ["z"] }, epochs: [1] } as const;
      expect(await story.ask(3, read)).toMatchObject({ ok: true, value: { z: 13 } });
    });
  });

  test("a change sent twice is carried out once, and a change for an old epoch never", async () => {
    await new ShardStory(mode).run(async (story) => {
      const opened = await story.ask(1, { do: "open", after: 0 });
      const origin = { session: opened.ok ? (opened.value as number) : 0, sequence: 1, received: 1 };
      const operation = { op: "increment", key: "a", delta: 5 } as const;
      const ask = { do: "change", operation, origin, epochs: [1], foreign: [] } as const;
      expect(await story.ask(1, ask)).toEqual(await story.ask(1, ask));
      for (const epochs of [[0], [2]]) {
        const next = { ...origin, sequence: 2 };
        expect(await story.ask(1, { ...ask, origin: next, epochs })).toMatchObject({ ok: false, code: "old-route" });
      }
      expect(await story.ask(2, { ...ask, origin: { ...origin, sequence: 3 } })).toMatchObject({ code: "not-owner" });
      expect(await story.do({ op: "read-counter", key: "a" })).toBe("ok 5");
    });
  });
});

test("a client whose session has expired opens the next one with the group that said so, which knows how high its id must be", async () => {
  await new ShardStory(shardedReadIndex, { ...THREE_RANGES, sessions: 2 }).run(async (story) => {
    // Group 3 has had many clients, and group 1 none.
    let latest = 0;
    for (let client = 0; client < 3; client++) {
      const opened = await story.ask(3, { do: "open", after: latest + 1_000_000 });
      latest = opened.ok ? (opened.value as number) : 0;
    }
    const sent = (): number => story.events("message-sent").filter(({ host }) => host === "client").length;
    const before = sent();
    expect(await story.do({ op: "deposit", keys: ["a", "z"], amount: 10 })).toBe("ok");
    expect(sent() - before).toBeLessThan(40);
  });
});

test("a client opens a single new session for all changes that found the last one expired", async () => {
  await new ShardStory(shardedReadIndex, { ...THREE_RANGES, sessions: 3 }).run(async (story) => {
    expect(await story.do({ op: "write", key: "a", value: "1" })).toBe("ok");
    const others: number[] = [];
    for (let client = 0; client < 3; client++) {
      const opened = await story.ask(1, { do: "open", after: 0 });
      if (opened.ok) others.push(opened.value as number);
    }
    // The deposit locks z first, and so learns later than the write that the session has expired.
    const far = deliverAfter(100 * MILLISECOND);
    const slow = story.leaderOf(3);
    story.simulation.network.addRule(({ from, to }) => (from === "client" && to === slow ? far : PASS));
    const deposit = story.do({ op: "deposit", keys: ["a", "z"], amount: 10 });
    expect(await story.do({ op: "write", key: "b", value: "2" })).toBe("ok");
    expect(await deposit).toBe("ok");
    // Only the oldest of the other sessions had to make room.
    const [, ...kept] = others;
    for (const session of kept) {
      const operation = { op: "increment", key: "d", delta: 1 } as const;
      const origin = { session, sequence: 1, received: 1 };
      const ask = { do: "change", operation, origin, epochs: [1], foreign: [] } as const;
      expect(await story.ask(1, ask)).toMatchObject({ ok: true });
    }
  });
});

test("a client asks the leader of a group itself again once it can reach it", async () => {
  await new ShardStory(shardedReadIndex).run(async (story) => {
    const write = (value: string): Promise<string> => story.do({ op: "write", key: "a", value });
    const leader = story.leaderOf(1);
    const cut = story.cut(["client"], [leader]);
    expect(await write("1")).toBe("ok");
    cut.remove();
    await story.sleep(1_000);
    expect(await write("2")).toBe("ok");
    await story.sleep(100);
    const asked = new Set<string>();
    story.simulation.network.addRule(({ from, to }) => {
      if (from === "client") asked.add(to);
      return PASS;
    });
    expect(await write("3")).toBe("ok");
    expect([...asked]).toEqual([leader]);
  });
});

test("a client counts the time that it waits for each lock separately", () => {
  const timeout = new LockWait(700);
  const [first, second] = [1, 2].map((sequence) => ({ session: 1, sequence, home: "a" })) as [ChangeId, ChangeId];
  expect([timeout.isOver(first, 0), timeout.isOver(first, 600)]).toEqual([false, false]);
  expect([timeout.isOver(second, 800), timeout.isOver(second, 1_500)]).toEqual([false, false]);
  expect(timeout.isOver(second, 1_501)).toBe(true);
});
