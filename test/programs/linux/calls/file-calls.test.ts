import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import { AT, O, S_IF, SEEK } from "../../../../programs/linux/abi/flags.ts";
import { encodeUnixAddress, FAMILY, SOCKET_TYPE } from "../../../../programs/linux/abi/socket-address.ts";
import { packWords } from "../../../../programs/linux/abi/words.ts";
import { LinuxWorld, runScript } from "../support/linux-world.ts";
import type { Script, ScriptedThread, Steps } from "../support/scripted-thread.ts";

const PAGE = 4096;
const RWF_DSYNC = 2;
const F_SETFL = 4;
const CWD = -100;
const RENAME = { NOREPLACE: 1, EXCHANGE: 2 };
const KEEP_SIZE = 1;
const PUNCH_HOLE = 3;

const open = (t: ScriptedThread, path: string, flags = 0): Steps<number> =>
  t.call("open", path, O.RDWR | O.CREAT | flags, 0o600);

function* syncFolder(t: ScriptedThread): Steps {
  yield* t.call("fsync", yield* t.call("open", ".", O.RDONLY));
}

function* readFile(t: ScriptedThread, path: string): Steps<string> {
  const buffer = Buffer.alloc(4 * PAGE);
  const length = yield* t.call("read", yield* t.call("open", path, O.RDONLY), buffer, buffer.length);
  return buffer.toString("utf8", 0, length).replaceAll(/\0+/g, "_");
}

function* readMode(t: ScriptedThread, path: string): Steps<number> {
  const status = Buffer.alloc(144);
  yield* t.call("lstat", path, status);
  return status.readUInt32LE(24);
}

/** The power loss takes all that is not durable. */
async function runAcross(fault: "kill" | "power loss", before: Script, after: Script): Promise<void> {
  const world = new LinuxWorld();
  function* first(t: ScriptedThread): Steps {
    yield* before(t);
    yield* t.sleep(2 * SECOND);
  }
  const { machine, endings } = world.addNode([first, after]);
  world.at(SECOND, () => {
    if (fault === "kill") machine.kill();
    else machine.powerLoss({ keepsNothing: true });
    machine.restart();
  });
  await world.run();
  expect(endings).toMatchObject([{ status: 0 }]);
}

test.each([
  ["O_DSYNC", O.DSYNC, 0],
  ["RWF_DSYNC", 0, RWF_DSYNC],
])("a write with %s makes its own pages durable, and no others", (_name, openFlags, writeFlags) =>
  runAcross(
    "power loss",
    function* (t) {
      const plain = yield* open(t, "log");
      yield* syncFolder(t);
      for (const page of [0, 1, 2]) yield* t.call("pwrite64", plain, `page ${page}`, 6, page * PAGE);
      yield* t.call(
        "pwritev2",
        yield* open(t, "log", openFlags),
        packWords(t.place("marker"), 6),
        1,
        PAGE + 100,
        0,
        writeFlags,
      );
    },
    function* (t) {
      expect(yield* readFile(t, "log")).toBe("_page 1_marker");
    },
  ),
);

test.each(["sync", "syncfs"])("%s makes all names and data durable, but not what is copied later", (call) =>
  runAcross(
    "power loss",
    function* (t) {
      yield* t.call("mkdir", "db", 0o700);
      const log = yield* open(t, "db/log");
      const copy = yield* open(t, "copy");
      yield* t.call("pwrite64", log, "entry", 5, 0);
      yield* t.call(call, copy);
      expect(yield* t.call("copy_file_range", log, 0, copy, 0, 99, 0)).toBe(5);
    },
    function* (t) {
      expect(yield* readFile(t, "db/log")).toBe("entry");
      expect(yield* readFile(t, "copy")).toBe("");
    },
  ),
);

test.each([
  ["keeps", "after", "new"],
  ["undoes", "without", "old"],
])("a power loss %s an exchange %s a sync of the folder", (_verb, when, content) =>
  runAcross(
    "power loss",
    function* (t) {
      yield* t.call("write", yield* open(t, "log", O.DSYNC), "old", 3);
      yield* t.call("write", yield* open(t, "next", O.DSYNC), "new", 3);
      yield* syncFolder(t);
      expect(yield* t.attempt("renameat2", CWD, "next", CWD, "log", RENAME.NOREPLACE)).toBe("EEXIST");
      yield* t.call("renameat2", CWD, "next", CWD, "log", RENAME.EXCHANGE);
      expect(yield* readFile(t, "next")).toBe("old");
      if (when === "after") yield* syncFolder(t);
    },
    function* (t) {
      expect(yield* readFile(t, "log")).toBe(content);
    },
  ),
);

test("a file of O_TMPFILE needs a sync for its data, and another for its name", () => {
  function* publish(t: ScriptedThread, name: string, flags: number): Steps {
    const fd = yield* t.call("open", ".", O.TMPFILE | O.DIRECTORY | O.RDWR | flags, 0o600);
    yield* t.call("write", fd, "data", 4);
    yield* t.call("linkat", CWD, `/proc/self/fd/${fd}`, CWD, name, AT.SYMLINK_FOLLOW);
  }
  return runAcross(
    "power loss",
    function* (t) {
      yield* publish(t, "whole", O.DSYNC);
      yield* publish(t, "empty", 0);
      yield* syncFolder(t);
      yield* publish(t, "lost", O.DSYNC);
    },
    function* (t) {
      expect(yield* readFile(t, "whole")).toBe("data");
      expect(yield* readFile(t, "empty")).toBe("");
      expect(yield* t.attempt("access", "lost")).toBe("ENOENT");
    },
  );
});

test("a direct write survives a power loss where it overwrites, but not in space that was only reserved", () =>
  runAcross(
    "power loss",
    function* (t) {
      const log = yield* open(t, "log", O.DIRECT);
      const page = (text: string): Buffer => Buffer.concat([Buffer.from(text)], PAGE);
      yield* t.call("fallocate", log, 0, 0, 2 * PAGE);
      yield* t.call("pwrite64", log, page("old"), PAGE, 0);
      yield* t.call("syncfs", log);
      yield* t.call("pwrite64", log, page("new"), PAGE, 0);
      yield* t.call("pwrite64", log, page("more"), PAGE, PAGE);
    },
    function* (t) {
      expect(yield* readFile(t, "log")).toBe("new_");
    },
  ));

test("sendfile rejects a count of SIZE_MAX", () =>
  runScript(function* (t) {
    expect(yield* t.attempt("sendfile", yield* open(t, "copy"), yield* open(t, "log"), 0, -1)).toBe("EINVAL");
  }));

test("a descriptor with O_PATH cannot sync a folder", () =>
  runAcross(
    "power loss",
    function* (t) {
      yield* open(t, "log");
      expect(yield* t.attempt("fsync", yield* t.call("open", ".", O.PATH))).toBe("EBADF");
    },
    function* (t) {
      expect(yield* t.attempt("access", "log")).toBe("ENOENT");
    },
  ));

test("a power loss undoes a punched hole that was not synced", () =>
  runAcross(
    "power loss",
    function* (t) {
      const fd = yield* open(t, "log");
      yield* t.call("write", fd, "abcde", 5);
      yield* t.call("fallocate", fd, PUNCH_HOLE, 1, 1);
      yield* t.call("sync");
      yield* t.call("fallocate", fd, PUNCH_HOLE, 3, 1);
      expect(yield* readFile(t, "log")).toBe("a_c_e");
    },
    function* (t) {
      expect(yield* readFile(t, "log")).toBe("a_cde");
    },
  ));

test("space that is reserved beyond the end is only for that file, until a hole frees it", () =>
  runScript(
    function* (t) {
      const log = yield* open(t, "log");
      const other = yield* open(t, "other");
      yield* t.call("fallocate", log, KEEP_SIZE, 0, 2 * PAGE);
      expect(yield* t.attempt("write", other, "x", 1)).toBe("ENOSPC");
      expect(yield* t.call("write", log, Buffer.alloc(2 * PAGE), 2 * PAGE)).toBe(2 * PAGE);
      yield* t.call("fallocate", log, PUNCH_HOLE, 0, PAGE);
      expect(yield* t.attempt("write", other, "x", 1)).toBe(1);
    },
    { disk: { capacity: 2 * PAGE } },
  ));

test("a fault cuts a direct transfer only between blocks", async () => {
  const world = new LinuxWorld();
  const counts: number[] = [];
  const { disk } = world.addNode([
    function* (t) {
      const fd = yield* open(t, "log");
      yield* t.call("fcntl", fd, F_SETFL, O.DIRECT);
      for (const length of [512, 1024]) counts.push(yield* t.call("write", fd, Buffer.alloc(length), length));
      counts.push(yield* t.call("pread64", fd, Buffer.alloc(1024), 1024, 0));
    },
  ]);
  disk.faults.add({ fault: { kind: "short" } });
  await world.run();
  expect(counts).toEqual([512, 512, 512]);
});

test.each(["log", "/tmp/log"])("the position in %s stays behind a descriptor's own append", (path) =>
  runScript(function* (t) {
    const other = yield* open(t, path, O.APPEND);
    const own = yield* t.call("open", path, O.WRONLY | O.APPEND);
    for (const fd of [other, own, other]) yield* t.call("write", fd, "ab", 2);
    expect(yield* t.call("lseek", own, 0, SEEK.CUR)).toBe(4);
  }),
);

test("the file of a socket outlasts a kill, and must be removed before the next bind", () => {
  const address = encodeUnixAddress("admin.sock");
  function* attempt(t: ScriptedThread, call: string): Steps<number | string> {
    return yield* t.attempt(call, yield* t.call("socket", FAMILY.UNIX, SOCKET_TYPE.STREAM), address, address.length);
  }
  return runAcross(
    "kill",
    function* (t) {
      expect(yield* attempt(t, "bind")).toBe(0);
    },
    function* (t) {
      expect(yield* attempt(t, "bind")).toBe("EADDRINUSE");
      expect(yield* attempt(t, "connect")).toBe("ECONNREFUSED");
      yield* t.call("unlink", "admin.sock");
      expect(yield* attempt(t, "bind")).toBe(0);
    },
  );
});

test("a power loss that undoes a rename brings the old inode back, with its mode or its target", () =>
  runAcross(
    "power loss",
    function* (t) {
      yield* t.call("write", yield* open(t, "key"), "secret", 6);
      yield* t.call("symlink", "key", "current");
      yield* t.call("sync");
      for (const name of ["key", "current"]) {
        yield* t.call("creat", "new", 0o644);
        yield* t.call("rename", "new", name);
      }
    },
    function* (t) {
      expect(yield* readMode(t, "key")).toBe(S_IF.file | 0o600);
      expect(yield* readMode(t, "current")).toBe(S_IF.link | 0o777);
      expect(yield* readFile(t, "current")).toBe("secret");
    },
  ));

test("links and .. lead from one mount to another, but not through a missing folder", () =>
  runScript(function* (t) {
    yield* t.call("mkdir", "db", 0o700);
    yield* t.call("symlink", "/data/db", "/tmp/db");
    yield* t.call("write", yield* open(t, "../tmp/db/../log"), "entry", 5);
    expect(yield* readFile(t, "/data/log")).toBe("entry");
    expect(yield* t.attempt("access", "missing/../log")).toBe("ENOENT");
    expect(yield* t.attempt("rename", "log", "/tmp/log")).toBe("EXDEV");
    expect(yield* t.attempt("rename", "log", "/tmp/db/log")).toBe(0);
  }));
