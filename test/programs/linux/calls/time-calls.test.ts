import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { setOf, SIGNAL } from "../../../../programs/linux/abi/signals.ts";
import { packWords } from "../../../../programs/linux/abi/words.ts";
import { CLOCK, decodeTime, encodeTime } from "../../../../programs/linux/kernel/clocks.ts";
import { runScript } from "../support/linux-world.ts";

const EVERY_SECOND = packWords(1, 0, 1, 0);

test("a sleep that a signal interrupts tells the remaining time", () =>
  runScript(function* (main) {
    const rest = Buffer.alloc(16);
    yield* main.handle(SIGNAL.SIGALRM, (handler) => handler.sleep(MILLISECOND));
    yield* main.call("alarm", 1);
    expect(yield* main.attempt("nanosleep", encodeTime(3 * SECOND), rest)).toBe("EINTR");
    expect(Number(decodeTime(rest)) / SECOND).toBeCloseTo(2);
  }));

test("a timerfd counts the expirations since it was last read", () =>
  runScript(function* (main) {
    const fd = yield* main.call("timerfd_create", CLOCK.MONOTONIC);
    const count = Buffer.alloc(8);
    yield* main.call("timerfd_settime", fd, 0, EVERY_SECOND);
    yield* main.sleep(3500 * MILLISECOND);
    yield* main.call("read", fd, count, 8);
    expect(count).toEqual(packWords(3));
    yield* main.call("read", fd, count, 8);
    expect(count).toEqual(packWords(1));
  }));

test("a timer whose signal is blocked counts its overruns", () =>
  runScript(function* (main) {
    const alarm = packWords(setOf(SIGNAL.SIGALRM));
    const id = Buffer.alloc(4);
    yield* main.call("rt_sigprocmask", 0, alarm, 0, 8);
    yield* main.call("timer_create", CLOCK.MONOTONIC, 0, id);
    yield* main.call("timer_settime", id.readInt32LE(), 0, EVERY_SECOND);
    yield* main.sleep(3500 * MILLISECOND);
    expect(yield* main.call("rt_sigtimedwait", alarm, 0, 0, 8)).toBe(SIGNAL.SIGALRM);
    expect(yield* main.call("timer_getoverrun", id.readInt32LE())).toBe(2);
  }));

test("CPU time stands while a thread waits, and that of its process counts the work of all threads", () =>
  runScript(function* (main) {
    yield* main.startThread(function* (worker) {
      while ((yield* worker.readClock(CLOCK.THREAD)) < MILLISECOND / 10);
    });
    yield* main.sleep(SECOND);
    expect(yield* main.readClock(CLOCK.THREAD)).toBeLessThan(MILLISECOND / 100);
    expect((yield* main.readClock(CLOCK.PROCESS)) / MILLISECOND).toBeCloseTo(0.1, 1);
  }));

test("a timer on CPU time fires after work, and not during a sleep", () =>
  runScript(function* (main) {
    const alarm = packWords(setOf(SIGNAL.SIGALRM));
    const id = Buffer.alloc(4);
    yield* main.call("rt_sigprocmask", 0, alarm, 0, 8);
    yield* main.call("timer_create", CLOCK.PROCESS, 0, id);
    yield* main.call("timer_settime", id.readInt32LE(), 0, packWords(0, 0, 0, MILLISECOND / 10));
    expect(yield* main.attempt("rt_sigtimedwait", alarm, 0, encodeTime(10 * MILLISECOND), 8)).toBe("EAGAIN");
    for (let call = 0; call < 100; call++) yield* main.call("getpid");
    expect(yield* main.call("rt_sigtimedwait", alarm, 0, encodeTime(0), 8)).toBe(SIGNAL.SIGALRM);
  }));
