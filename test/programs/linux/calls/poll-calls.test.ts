import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { POLL } from "../../../../programs/linux/abi/flags.ts";
import { packInts, packWords } from "../../../../programs/linux/abi/words.ts";
import { runScript } from "../support/linux-world.ts";

const EPOLL = { ADD: 1, ONESHOT: 1 << 30, EDGE: 1 << 31 } as const;

test.each([
  { mode: "level-triggered", flags: 0, counts: [1, 1, 1, 1] },
  { mode: "edge-triggered", flags: EPOLL.EDGE, counts: [1, 0, 1, 0] },
  { mode: "one-shot", flags: EPOLL.ONESHOT, counts: [1, 0, 0, 0] },
])("a $mode epoll that is asked twice after each of two writes reports $counts", ({ flags, counts }) =>
  runScript(function* (main) {
    const { reader, writer } = yield* main.openPipe();
    const epoll = yield* main.call("epoll_create1");
    yield* main.call("epoll_ctl", epoll, EPOLL.ADD, reader, packInts(POLL.IN | flags, 0, 0));
    for (const [round, count] of counts.entries()) {
      if (round % 2 === 0) yield* main.call("write", writer, "x", 1);
      expect(yield* main.call("epoll_wait", epoll, Buffer.alloc(12), 1, 10)).toBe(count);
    }
  }),
);

test("poll wakes when another thread closes the pipe", () =>
  runScript(function* (main) {
    const { reader, writer } = yield* main.openPipe();
    yield* main.startThread(function* (thread) {
      yield* thread.sleep(SECOND);
      yield* thread.call("close", writer);
    });
    const entry = packInts(reader, POLL.IN);
    expect(yield* main.call("poll", entry, 1, -1)).toBe(1);
    expect(entry.readUInt16LE(6)).toBe(POLL.HUP);
  }));

test("a select that times out clears its set and its timeout", () =>
  runScript(function* (main) {
    const { reader } = yield* main.openPipe();
    const set = packWords(1 << reader);
    const timeout = packWords(2, 0);
    expect(yield* main.call("select", reader + 1, set, 0, 0, timeout)).toBe(0);
    expect([set, timeout]).toEqual([packWords(0), packWords(0, 0)]);
  }));
