import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { MAP, PROT } from "../../../../programs/linux/abi/flags.ts";
import { packInts } from "../../../../programs/linux/abi/words.ts";
import { encodeTime } from "../../../../programs/linux/kernel/clocks.ts";
import { LinuxWorld, runScript } from "../support/linux-world.ts";

const FUTEX = { WAIT: 0, WAKE: 1, CMP_REQUEUE: 4, LOCK_PI: 6, UNLOCK_PI: 7, OWNER_DIED: 1 << 30 } as const;

test("a wait fails at once if the word has changed, and otherwise at its timeout", () =>
  runScript(function* (main) {
    const at = main.place(packInts(1));
    const began = yield* main.readClock();
    expect(yield* main.attempt("futex", at, FUTEX.WAIT, 0)).toBe("EAGAIN");
    expect(yield* main.attempt("futex", at, FUTEX.WAIT, 1, encodeTime(SECOND))).toBe("ETIMEDOUT");
    expect(((yield* main.readClock()) - began) / SECOND).toBeCloseTo(1);
  }));

test("a requeue wakes the oldest waiter, and moves the others", () =>
  runScript(function* (main) {
    const from = main.place(packInts(0));
    const to = main.place(packInts(0));
    const woken: string[] = [];
    for (const name of ["first", "second", "third"]) {
      yield* main.startThread(function* (thread) {
        yield* thread.call("futex", from, FUTEX.WAIT, 0);
        woken.push(name);
      });
      yield* main.sleep(MILLISECOND);
    }
    expect(yield* main.call("futex", from, FUTEX.CMP_REQUEUE, 1, 9, to, 0)).toBe(3);
    yield* main.sleep(MILLISECOND);
    expect(woken).toEqual(["first"]);
    expect(yield* main.call("futex", from, FUTEX.WAKE, 9)).toBe(0);
    expect(yield* main.call("futex", to, FUTEX.WAKE, 9)).toBe(2);
  }));

test("a process wakes another one only through memory that they share", () =>
  runScript(function* (parent) {
    const shared = yield* parent.call("mmap", 0, 4, PROT.READ | PROT.WRITE, MAP.SHARED | MAP.ANONYMOUS, -1);
    const woken: number[] = [];
    for (const at of [shared, parent.place(packInts(0))]) {
      yield* parent.fork(function* (child) {
        yield* child.attempt("futex", at, FUTEX.WAIT, 0, encodeTime(SECOND));
      });
      yield* parent.sleep(MILLISECOND);
      woken.push(yield* parent.call("futex", at, FUTEX.WAKE, 1));
    }
    expect(woken).toEqual([1, 0]);
  }));

test("a robust mutex is marked when its owner ends", () =>
  runScript(function* (main) {
    const head = main.place(Buffer.alloc(24));
    const mutex = main.place(Buffer.alloc(16));
    const owner = yield* main.startThread(function* (thread) {
      thread.memory.writeWords(head, mutex, 8, 0);
      thread.memory.writeWords(mutex, head, yield* thread.call("gettid"));
      yield* thread.call("set_robust_list", head, 24);
    });
    yield* owner.join();
    expect(main.memory.readInt(mutex + 8)).toBe(FUTEX.OWNER_DIED);
  }));

test("the probes of musl and glibc learn that there is no priority inheritance", async () => {
  const world = new LinuxWorld();
  const results: unknown[] = [];
  world.addNode([
    function* (main) {
      for (const command of [FUTEX.LOCK_PI, FUTEX.UNLOCK_PI])
        results.push(yield* main.attempt("futex", packInts(0), command));
      yield* main.call("pause");
    },
  ]);
  await world.run();
  expect(results).toEqual(["ENOSYS", "ENOSYS"]);
});
