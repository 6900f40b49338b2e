import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { FIRST_REALTIME, SA, setOf, SIGNAL } from "../../../../programs/linux/abi/signals.ts";
import { packWords } from "../../../../programs/linux/abi/words.ts";
import { REPORT } from "../../../../programs/linux/sealed/protocol.ts";
import { runScript } from "../support/linux-world.ts";

const SIG = { BLOCK: 0, UNBLOCK: 1 } as const;

test.each([
  { how: "fails without SA_RESTART", flags: 0, result: "EINTR" },
  { how: "is repeated with SA_RESTART", flags: SA.RESTART, result: 1 },
])("a read that a handler interrupts $how", ({ flags, result }) =>
  runScript(function* (main) {
    const { reader, writer } = yield* main.openPipe();
    yield* main.handle(
      SIGNAL.SIGALRM,
      function* (handler) {
        yield* handler.call("write", writer, "x", 1);
      },
      flags,
    );
    yield* main.call("alarm", 1);
    expect(yield* main.attempt("read", reader, Buffer.alloc(1), 1)).toBe(result);
  }),
);

test.each([
  { kind: "standard", signal: SIGNAL.SIGUSR1, times: 1 },
  { kind: "real-time", signal: FIRST_REALTIME + 2, times: 3 },
])("three $kind signals that were blocked arrive as $times", ({ signal, times }) =>
  runScript(function* (main) {
    const takers: number[] = [];
    yield* main.handle(signal, function* (handler) {
      takers.push(yield* handler.call("gettid"));
    });
    yield* main.call("rt_sigprocmask", SIG.BLOCK, packWords(setOf(signal)), 0, 8);
    for (let sent = 0; sent < 3; sent++) yield* main.call("kill", 0, signal);
    expect(takers).toEqual([]);
    yield* main.call("rt_sigprocmask", SIG.UNBLOCK, packWords(setOf(signal)), 0, 8);
    expect(takers).toHaveLength(times);
  }),
);

test("a signal for a process goes to a thread that does not block it", () =>
  runScript(function* (main) {
    let taker = 0;
    yield* main.handle(SIGNAL.SIGUSR1, function* (handler) {
      taker = yield* handler.call("gettid");
    });
    const other = yield* main.startThread(function* (thread) {
      expect(yield* thread.attempt("pause")).toBe("EINTR");
    });
    yield* main.call("rt_sigprocmask", SIG.BLOCK, packWords(setOf(SIGNAL.SIGUSR1)), 0, 8);
    yield* main.sleep(SECOND);
    yield* main.call("kill", 0, SIGNAL.SIGUSR1);
    yield* other.join();
    expect(taker).toBe(other.id);
  }));

test("a fault ends a process that has blocked its signal", () =>
  runScript(function* (parent) {
    const id = yield* parent.fork(function* (child) {
      yield* child.call("rt_sigprocmask", SIG.BLOCK, packWords(setOf(SIGNAL.SIGSEGV)), 0, 8);
      yield { kind: REPORT.FAULT, subject: SIGNAL.SIGSEGV, args: [] };
    });
    expect(yield* parent.awaitChild(id)).toBe(SIGNAL.SIGSEGV);
  }));
