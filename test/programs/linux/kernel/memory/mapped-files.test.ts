import { expect, test, vi } from "vitest";
import { SECOND } from "../../../../../host/time.ts";
import { FLOCK, MAP, O, PROT } from "../../../../../programs/linux/abi/flags.ts";
import { SIGNAL } from "../../../../../programs/linux/abi/signals.ts";
import { PAGE_BYTES } from "../../../../../programs/linux/kernel/memory/layout.ts";
import { REPORT } from "../../../../../programs/linux/sealed/protocol.ts";
import { contentOf } from "../../../../sim/fs/support/world.ts";
import { LinuxWorld, runScript } from "../../support/linux-world.ts";
import type { ScriptedThread, Steps, Trap } from "../../support/scripted-thread.ts";

const MS = { ASYNC: 1, SYNC: 4 } as const;
const MREMAP_MAYMOVE = 1;
const SEGV_ACCERR = 2;
const SIZE = 3 * PAGE_BYTES;
const TEBIBYTE = 2 ** 40;

interface Log {
  readonly fd: number;
  readonly at: number;
}

/** Maps a sparse file whose name and size are durable. */
function* mapLog(thread: ScriptedThread, size = SIZE): Steps<Log> {
  const fd = yield* thread.call("open", "log", O.RDWR | O.CREAT, 0o600);
  yield* thread.call("ftruncate", fd, size);
  yield* thread.call("sync");
  return { fd, at: yield* thread.call("mmap", 0, size, PROT.READ | PROT.WRITE, MAP.SHARED, fd, 0) };
}

function trapAt(address: number): Trap {
  return { kind: REPORT.FAULT, subject: SIGNAL.SIGSEGV, args: [SEGV_ACCERR, address] };
}

/** Stores a 1 into each page of a log, and returns what is left of them after further steps and a crash. */
async function crashAfter(
  crash: "kill" | "power-loss",
  steps: (thread: ScriptedThread, log: Log) => Steps<unknown>,
): Promise<string> {
  const world = new LinuxWorld();
  const { machine, disk } = world.addNode([
    function* (main) {
      const log = yield* mapLog(main);
      for (let position = 0; position < SIZE; position += PAGE_BYTES) main.memory.writeInts(log.at + position, 1);
      yield* steps(main, log);
      yield* main.call("pause");
    },
  ]);
  world.at(SECOND, () => (crash === "kill" ? machine.kill() : machine.powerLoss({ keepsNothing: true })));
  await world.run();
  return contentOf(disk, "/log")
    .filter((_, at) => at % PAGE_BYTES === 0)
    .join("");
}

test("a kill loses no store", async () => {
  expect(await crashAfter("kill", (main, { fd }) => main.call("close", fd))).toBe("111");
});

test("neither MS_ASYNC nor munmap makes a store durable", async () => {
  expect(await crashAfter("power-loss", (main, { at }) => main.call("msync", at, SIZE, MS.ASYNC))).toBe("000");
  expect(await crashAfter("power-loss", (main, { at }) => main.call("munmap", at, SIZE))).toBe("000");
});

test("msync makes the stores of its range durable, and fsync all of them", async () => {
  expect(await crashAfter("power-loss", (main, { at }) => main.call("msync", at + PAGE_BYTES, 1, MS.SYNC))).toBe("010");
  expect(await crashAfter("power-loss", (main, { fd }) => main.call("fsync", fd))).toBe("111");
});

test("msync finds its range in a mapping that was cut and moved", async () => {
  const kept = await crashAfter("power-loss", function* (main, { at }) {
    const moved = yield* main.call("mremap", at + PAGE_BYTES, PAGE_BYTES, SIZE, MREMAP_MAYMOVE);
    yield* main.call("msync", moved + PAGE_BYTES, 1, MS.SYNC);
  });
  expect(kept).toBe("001");
});

test("after a failed msync, only a page that is stored into again reaches the disk", async () => {
  const world = new LinuxWorld();
  const { machine, disk } = world.addNode([
    function* (main) {
      const { at } = yield* mapLog(main);
      main.memory.write(at, Buffer.alloc(SIZE, 1));
      disk.faults.add({ fault: { kind: "sync-failure", mode: "marked-clean" }, times: 1 });
      expect(yield* main.attempt("msync", at, SIZE, MS.SYNC)).toBe("EIO");
      main.memory.write(at + PAGE_BYTES + 9, Buffer.of(1));
      yield* main.call("msync", at, SIZE, MS.SYNC);
      yield* main.call("pause");
    },
  ]);
  world.at(SECOND, () => machine.powerLoss({ keepsNothing: true }));
  await world.run();
  expect([...contentOf(disk, "/log").filter((_, at) => at % PAGE_BYTES === 0)]).toEqual([0, 1, 0]);
});

test("stores and writes to one page do not undo each other", () =>
  runScript(function* (main) {
    const { fd, at } = yield* mapLog(main);
    const writer = yield* main.startThread(function* (thread) {
      for (let position = 1; position < 8; position += 2) yield* thread.call("pwrite64", fd, "w", 1, position);
    });
    for (let position = 0; position < 8; position += 2) {
      main.memory.write(at + position, Buffer.from("s"));
      yield* main.call("fstat", fd, Buffer.alloc(144));
    }
    yield* writer.join();
    yield* main.call("pread64", fd, at + 8, 8, 0);
    expect(main.memory.read(at, 16).toString()).toBe("sw".repeat(8));
  }));

test("a read-only mapping shows the stores of another one", () =>
  runScript(function* (main) {
    const { at } = yield* mapLog(main);
    const fd = yield* main.call("open", "log", O.RDONLY);
    const view = yield* main.call("mmap", 0, SIZE, PROT.READ, MAP.SHARED, fd, 0);
    yield* main.call("close", fd);
    yield* main.call("unlink", "log");
    main.memory.writeInts(at, 7);
    expect(main.memory.readInt(view)).toBe(7);
  }));

test("a read-only mapping keeps the lock of its file", () =>
  runScript(function* (main) {
    const fd = yield* main.call("open", "table", O.CREAT, 0o600);
    yield* main.call("flock", fd, FLOCK.EX);
    yield* main.call("mmap", 0, SIZE, PROT.READ, MAP.SHARED, fd, 0);
    yield* main.call("close", fd);
    const other = yield* main.call("open", "table", O.RDONLY);
    expect(yield* main.attempt("flock", other, FLOCK.EX | FLOCK.NB)).toBe("EAGAIN");
  }));

test("a store just before the exit reaches the file, and counts as a write", async () => {
  const wroteFile = vi.fn<() => void>();
  const { disk } = await runScript(
    function* (main) {
      main.memory.writeInts((yield* mapLog(main)).at, 7);
    },
    { listener: { wroteFile } },
  );
  expect(contentOf(disk, "/log")[0]).toBe(7);
  expect(wroteFile).toHaveBeenCalled();
});

test("a store into a hole raises SIGBUS on a full disk, which counts as an error of the disk", async () => {
  const world = new LinuxWorld();
  const script = function* (main: ScriptedThread): Steps {
    const { at } = yield* mapLog(main);
    for (let position = 0; position < SIZE; position += PAGE_BYTES) yield trapAt(at + position);
  };
  const { machine, endings } = world.addNode([script], { disk: { capacity: SIZE - PAGE_BYTES } });
  await world.run();
  expect(endings).toMatchObject([{ signal: "SIGBUS" }]);
  expect(machine.diskErrors.get(1)).toHaveLength(1);
});

test("a power loss can undo the truncation of a huge sparse file, which then takes no space", async () => {
  const world = new LinuxWorld();
  const { machine, disk } = world.addNode([
    function* (main) {
      const { fd, at } = yield* mapLog(main, TEBIBYTE);
      main.memory.writeInts(at, 7);
      yield* main.call("fsync", fd);
      yield* main.call("ftruncate", fd, PAGE_BYTES);
      yield* main.call("pause");
    },
  ]);
  world.at(SECOND, () => machine.powerLoss({ keepsNothing: true }));
  await world.run();
  expect(disk.volume.stat(disk.volume.resolve("/log")).size).toBe(TEBIBYTE);
  expect(disk.volume.usedBytes).toBe(PAGE_BYTES);
});

test("a program can search for the largest mapping, although its attempts add up to more than all addresses", async () => {
  let [fits, fails] = [TEBIBYTE / 2, 80 * TEBIBYTE];
  await runScript(function* (main) {
    const { fd } = yield* mapLog(main);
    while (fails - fits > PAGE_BYTES) {
      const size = Math.floor((fits + fails) / 2);
      const at = yield* main.attempt("mmap", 0, size, PROT.READ, MAP.SHARED, fd, 0);
      if (at === "ENOMEM") fails = size;
      else {
        yield* main.call("munmap", at, size);
        fits = size;
      }
    }
    // Work shows that the program can do without the refused sizes.
    yield* main.call("fsync", fd);
  });
  expect(TEBIBYTE - fits).toBeLessThanOrEqual(PAGE_BYTES);
  expect(fails).toBeGreaterThan(TEBIBYTE);
});

test("a run stops if a mapped file grows beyond 1 TiB", async () => {
  const run = runScript(function* (main) {
    const { fd } = yield* mapLog(main);
    yield* main.call("ftruncate", fd, 2 * TEBIBYTE);
    yield* main.call("fsync", fd);
  });
  await expect(run).rejects.toThrow("a mapped file of more than 1 TiB");
});

test("a run stops if a program stores data beyond the first GiB of a file", async () => {
  const run = runScript(function* (main) {
    yield trapAt((yield* mapLog(main, TEBIBYTE)).at + TEBIBYTE - 1);
  });
  await expect(run).rejects.toThrow("stored data beyond the first 1 GiB of /data/log");
});
