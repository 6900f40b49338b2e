import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { MAP, O, PROT } from "../../../../programs/linux/abi/flags.ts";
import { packWords } from "../../../../programs/linux/abi/words.ts";
import { PAGE_BYTES } from "../../../../programs/linux/kernel/memory/layout.ts";
import { contentOf } from "../../../sim/fs/support/world.ts";
import { LinuxWorld, runScript } from "../support/linux-world.ts";
import type { ScriptedThread, Steps } from "../support/scripted-thread.ts";

const MS = { ASYNC: 1, SYNC: 4 } as const;
const F_SETLK = 6;
const READ_WRITE = PROT.READ | PROT.WRITE;

function* mapLockTable(thread: ScriptedThread, name: string): Steps<number> {
  const fd = yield* thread.call("open", name, O.RDWR | O.CREAT, 0o600);
  yield* thread.call("fcntl", fd, F_SETLK, packWords(0, 128, 1, 0));
  return yield* thread.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED, fd, 0);
}

test.each([
  { what: "syncs only its range", access: O.RDWR, sharing: MAP.SHARED, flags: MS.SYNC, kept: "oono" },
  { what: "syncs nothing with MS_ASYNC", access: O.RDWR, sharing: MAP.SHARED, flags: MS.ASYNC, kept: "oooo" },
  { what: "syncs no private mapping", access: O.RDWR, sharing: MAP.PRIVATE, flags: MS.SYNC, kept: "oooo" },
  { what: "syncs no read-only descriptor", access: O.RDONLY, sharing: MAP.SHARED, flags: MS.SYNC, kept: "oooo" },
])("msync $what", async ({ access, sharing, flags, kept }) => {
  const world = new LinuxWorld();
  const size = 4 * PAGE_BYTES;
  const { machine, disk } = world.addNode([
    function* (main) {
      const writer = yield* main.call("open", "log", O.WRONLY | O.CREAT, 0o600);
      yield* main.call("pwrite64", writer, "o".repeat(size), size, 0);
      yield* main.call("sync");
      const fd = yield* main.call("open", "log", access);
      const view = yield* main.call("mmap", 0, 3 * PAGE_BYTES, PROT.READ, sharing, fd, PAGE_BYTES);
      yield* main.call("close", fd);
      yield* main.call("munmap", view, PAGE_BYTES);
      yield* main.call("pwrite64", writer, "n".repeat(size), size, 0);
      yield* main.call("msync", view + PAGE_BYTES, 1, flags);
      yield* main.call("pause");
    },
  ]);
  world.at(SECOND, () => machine.powerLoss({ keepsNothing: true }));
  await world.run();
  const firstBytes = contentOf(disk, "/log").filter((_, at) => at % PAGE_BYTES === 0);
  expect(Buffer.from(firstBytes).toString()).toBe(kept);
});

test("a child that unmaps shared memory leaves its content to the parent", () =>
  runScript(function* (parent) {
    const at = yield* parent.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED | MAP.ANONYMOUS, -1);
    const id = yield* parent.fork(function* (child) {
      child.memory.writeInts(at, 7);
      yield* child.call("munmap", at, PAGE_BYTES);
      expect(yield* child.attempt("msync", at, 1, MS.ASYNC)).toBe("ENOMEM");
    });
    yield* parent.awaitChild(id);
    expect(parent.memory.readInt(at)).toBe(7);
  }));

test("processes share a table of locks by its inode, whatever it is called", () =>
  runScript(function* (parent) {
    const at = yield* mapLockTable(parent, "readers");
    yield* parent.call("link", "readers", "other");
    const id = yield* parent.fork(function* (child) {
      child.memory.writeInts(yield* mapLockTable(child, "other"), 8);
    });
    yield* parent.awaitChild(id);
    expect(parent.memory.readInt(at)).toBe(8);
  }));

test("a table of locks can be mapped again after its lock has gone", () =>
  runScript(function* (main) {
    main.memory.writeInts(yield* mapLockTable(main, "table"), 8);
    // Closing any descriptor of a file releases the locks of the process.
    yield* main.call("close", yield* main.call("open", "table", O.RDONLY));
    const fd = yield* main.call("open", "table", O.RDWR);
    expect(main.memory.readInt(yield* main.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED, fd, 0))).toBe(8);
  }));

test("a writable mapping of data is not simulated, even with the name of SQLite's table", async () => {
  const run = runScript(function* (main) {
    const fd = yield* main.call("open", "data-shm", O.RDWR | O.CREAT, 0o600);
    yield* main.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED, fd, 0);
  });
  await expect(run).rejects.toThrow("mapped /data/data-shm shared and writable");
});

test("a program that syncs a table of locks relies on what is not simulated", async () => {
  const run = runScript(function* (main) {
    yield* main.call("msync", yield* mapLockTable(main, "table"), PAGE_BYTES, MS.SYNC);
  });
  await expect(run).rejects.toThrow("mapped /data/table shared and writable");
});

test.each(["fsync", "read"])("%s on the file of such a table ends the run too", async (call) => {
  const run = runScript(function* (main) {
    yield* mapLockTable(main, "table");
    yield* main.call(call, yield* main.call("open", "table", O.RDWR), Buffer.alloc(1), 1);
  });
  await expect(run).rejects.toThrow("mapped /data/table shared and writable");
});

test("processes share a file in /dev/shm, which is not on the device of the disk", () =>
  runScript(function* (parent) {
    const fd = yield* parent.call("open", "/dev/shm/table", O.RDWR | O.CREAT, 0o600);
    yield* parent.call("fallocate", fd, 0, 0, PAGE_BYTES);
    const id = yield* parent.fork(function* (child) {
      child.memory.writeInts(yield* child.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED, fd, 0), 8);
    });
    yield* parent.awaitChild(id);
    expect(parent.memory.readInt(yield* parent.call("mmap", 0, PAGE_BYTES, READ_WRITE, MAP.SHARED, fd, 0))).toBe(8);
    const inMemory = Buffer.alloc(144);
    const onDisk = Buffer.alloc(144);
    yield* parent.call("stat", "/dev/shm", inMemory);
    yield* parent.call("stat", "/data", onDisk);
    expect(inMemory.readInt32LE()).not.toBe(onDisk.readInt32LE());
  }));
