import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { SIGNAL } from "../../../../programs/linux/abi/signals.ts";
import { packInts } from "../../../../programs/linux/abi/words.ts";
import { LinuxWorld, runScript } from "../support/linux-world.ts";
import type { Script } from "../support/scripted-thread.ts";

const WNOHANG = 1;
const PR_SET_PDEATHSIG = 1;

const sleepLong: Script = (thread) => thread.sleep(100 * SECOND);

test("a parent gets the status of its child once, and does not see its changes to memory", () =>
  runScript(function* (parent) {
    const at = parent.place(packInts(1));
    const id = yield* parent.fork(function* (child) {
      child.memory.writeInts(at, 2);
      yield* child.sleep(MILLISECOND);
      yield* child.call("exit_group", 7);
    });
    expect(yield* parent.call("wait4", id, 0, WNOHANG)).toBe(0);
    expect(yield* parent.awaitChild(id)).toBe(7 << 8);
    expect(yield* parent.attempt("wait4", id)).toBe("ECHILD");
    expect(parent.memory.readInt(at)).toBe(1);
  }));

test("SIGKILL ends all threads of a process, and closes its descriptors", () =>
  runScript(function* (parent) {
    const { reader, writer } = yield* parent.openPipe();
    const id = yield* parent.fork(function* (child) {
      yield* (yield* child.startThread(sleepLong)).join();
    });
    yield* parent.call("close", writer);
    yield* parent.sleep(MILLISECOND);
    yield* parent.call("kill", id, SIGNAL.SIGKILL);
    expect(yield* parent.call("read", reader, Buffer.alloc(1), 1)).toBe(0);
    expect(yield* parent.awaitChild(id)).toBe(SIGNAL.SIGKILL);
  }));

test("a daemon lives on as an orphan after its first process has exited", async () => {
  let parentId = 0;
  await runScript(function* (first) {
    yield* first.fork(function* (daemon) {
      yield* daemon.sleep(SECOND);
      parentId = yield* daemon.call("getppid");
    });
  });
  expect(parentId).toBe(1);
});

test("a daemon's failure ends its node, although its workers live on", async () => {
  const world = new LinuxWorld();
  const { endings } = world.addNode([
    function* (first) {
      yield* first.fork(function* (daemon) {
        yield* daemon.fork(sleepLong);
        yield* daemon.sleep(SECOND);
        yield* daemon.call("exit_group", 7);
      });
      yield* first.sleep(MILLISECOND);
    },
  ]);
  await world.run();
  expect(endings).toMatchObject([{ status: 7 }]);
});

test("of several daemons that do not listen yet, each gets a signal from outside, and the last ends the node", async () => {
  const world = new LinuxWorld();
  const exitOnSignal = (status: number): Script =>
    function* (daemon) {
      yield* daemon.handle(SIGNAL.SIGTERM, function* (handler) {
        yield* handler.sleep(status * MILLISECOND);
        yield* handler.call("exit_group", status);
      });
      yield* sleepLong(daemon);
    };
  const { machine, endings } = world.addNode([
    function* (first) {
      for (const status of [3, 7]) yield* first.fork(exitOnSignal(status));
    },
  ]);
  world.simulation.at(SECOND, () => machine.requestStop());
  await world.run();
  expect(endings).toMatchObject([{ status: 7 }]);
});

test("a child that has asked for it gets a signal when its parent ends", async () => {
  const world = new LinuxWorld();
  const { endings } = world.addNode([
    function* (parent) {
      yield* parent.fork(function* (child) {
        yield* child.call("prctl", PR_SET_PDEATHSIG, SIGNAL.SIGTERM);
        yield* sleepLong(child);
      });
      yield* parent.sleep(MILLISECOND);
    },
  ]);
  await world.run();
  expect(endings).toMatchObject([{ signal: "SIGTERM" }]);
});

test("a signal from outside runs the handler of a daemon, and ends a program that has none", async () => {
  const world = new LinuxWorld();
  const withHandler: Script = function* (first) {
    yield* first.handle(SIGNAL.SIGTERM, function* (handler) {
      yield* handler.call("exit_group", 7);
    });
    yield* first.fork(sleepLong);
  };
  const nodes = [world.addNode([withHandler]), world.addNode([sleepLong])];
  for (const { machine } of nodes) world.simulation.at(SECOND, () => machine.requestStop());
  await world.run();
  expect(nodes.flatMap(({ endings }) => endings)).toMatchObject([{ status: 7 }, { signal: "SIGTERM" }]);
});

test("the crash of a forked process is reported, although the program goes on", async () => {
  const errors: string[] = [];
  const abort: Script = function* (child) {
    yield* child.call("kill", yield* child.call("getpid"), SIGNAL.SIGABRT);
  };
  await runScript(
    function* (parent) {
      yield* parent.awaitChild(yield* parent.fork(abort));
    },
    { listener: { recovered: ({ error }) => void errors.push(error) } },
  );
  expect(errors).toEqual(["SIGABRT in a forked process"]);
});

test("a server may have a process for each of a hundred connections", () =>
  runScript(function* (parent) {
    const ids = new Set();
    for (let connection = 0; connection < 100; connection++) ids.add(yield* parent.fork(sleepLong));
    expect(ids.size).toBe(100);
  }));

test("a program that forks without end is stopped", { tags: ["slow"] }, async () => {
  const run = runScript(function* (parent) {
    for (;;) yield* parent.fork(sleepLong);
  });
  await expect(run).rejects.toThrow("started more than 256 processes");
});
