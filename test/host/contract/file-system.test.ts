/** test/sim/fs/differential.test.ts also compares both file systems on random sequences of calls. */
import { describe, expect } from "vitest";
import { type FileHandle, type FileSystem, OpenFlag, type WatchEvent } from "../../../host/file-system.ts";
import { FileSystemError } from "../../../host/file-system-error.ts";
import { bytes, text } from "../../engine/support/bytes.ts";
import { codeOf, onBothHosts } from "./hosts.ts";

const { READ, WRITE, READ_WRITE, CREATE, EXCLUSIVE, TRUNCATE, APPEND, DIRECT } = OpenFlag;

function onBothDisks(title: string, story: (disk: FileSystem) => Promise<void>): void {
  onBothHosts(title, async ({ server }) => {
    const disk = server.fs("local");
    // A real host counts its starts in a file.
    for (const name of await disk.readdir("/")) await disk.unlink(`/${name}`);
    await story(disk);
  });
}

async function put(disk: FileSystem, path: string, content: string): Promise<void> {
  const file = await disk.open(path, WRITE | CREATE | TRUNCATE);
  await file.write(bytes(content), 0, bytes(content).length, 0);
  await file.close();
}

async function get(disk: FileSystem, path: string): Promise<string | undefined> {
  const file = await disk.open(path, READ);
  const buffer = new Uint8Array(1000);
  const length = await file.read(buffer, 0, 1000, 0);
  await file.close();
  return text(buffer.subarray(0, length));
}

describe("files", () => {
  onBothDisks("appends at the end, regardless of the given position", async (disk) => {
    await put(disk, "/log", "one");
    const first = await disk.open("/log", WRITE | APPEND);
    const second = await disk.open("/log", WRITE | APPEND);
    await first.write(bytes(" two"), 0, 4, 0);
    await second.write(bytes(" three"), 0, 6, 1);
    await first.write(bytes(" four"), 0, 5, 0);
    expect(await get(disk, "/log")).toBe("one two three four");
  });

  onBothDisks(
    "bypasses the page cache for whole sectors and any buffer, and refuses parts of sectors",
    async (disk) => {
      let file: FileHandle;
      try {
        file = await disk.open("/direct", READ_WRITE | CREATE | DIRECT);
      } catch (error) {
        // Some file systems cannot do this, and must say so.
        expect((error as FileSystemError).code).toBe("ENOTSUP");
        return;
      }
      const sectors = new Uint8Array(3 * 512 + 1024).map((_, index) => index % 251);
      expect(await file.write(sectors, 512, 3 * 512, 0)).toBe(3 * 512);
      const one = await disk.open("/direct", WRITE | DIRECT);
      expect(await one.write(sectors, 0, 512, 3 * 512)).toBe(512);
      const expected = new Uint8Array(4 * 512);
      expected.set(sectors.subarray(512, 4 * 512));
      expected.set(sectors.subarray(0, 512), 3 * 512);
      const reads = Array.from({ length: 6 }, async () => {
        const buffer = new Uint8Array(8 * 512);
        expect(await file.read(buffer, 1024, 6 * 512, 0)).toBe(4 * 512);
        return buffer.subarray(1024, 1024 + 4 * 512);
      });
      for (const read of await Promise.all(reads)) expect(read).toEqual(expected);
      for (const [offset, length, position] of [
        [1, 512, 0],
        [0, 511, 0],
        [0, 512, 100],
      ] as const) {
        expect(await codeOf(file.read(new Uint8Array(2048), offset, length, position))).toBe("EINVAL");
        expect(await codeOf(file.write(new Uint8Array(2048), offset, length, position))).toBe("EINVAL");
      }
    },
  );

  onBothDisks("opens files according to the flags", async (disk) => {
    expect(await codeOf(disk.open("/none", READ))).toBe("ENOENT");
    await put(disk, "/file", "content");
    expect(await codeOf(disk.open("/file", WRITE | CREATE | EXCLUSIVE))).toBe("EEXIST");
    const reader = await disk.open("/file", READ);
    expect(await codeOf(reader.write(bytes("x"), 0, 1, 0))).toBe("EBADF");
    const writer = await disk.open("/file", WRITE);
    expect(await codeOf(writer.read(new Uint8Array(1), 0, 1, 0))).toBe("EBADF");
    expect(await get(disk, "/file")).toBe("content");
    await (await disk.open("/file", WRITE | TRUNCATE)).close();
    expect(await get(disk, "/file")).toBe("");
    await disk.mkdir("/directory");
    for (const flags of [READ, WRITE, READ | CREATE, READ_WRITE]) {
      expect(await codeOf(disk.open("/directory", flags))).toBe("EISDIR");
    }
    expect(await codeOf(disk.open("/file/below", READ))).toBe("ENOTDIR");
  });

  onBothDisks("refuses contradictory flags", async (disk) => {
    for (const flags of [0, CREATE, READ | TRUNCATE, READ | APPEND, READ | EXCLUSIVE, READ | 0x80, -1, 1.5]) {
      expect(await codeOf(disk.open("/file", flags))).toBe("EINVAL");
    }
    expect(await disk.readdir("/")).toEqual([]);
  });

  onBothDisks("refuses transfers outside the buffer, and invalid positions and lengths", async (disk) => {
    const file = await disk.open("/file", READ_WRITE | CREATE);
    const buffer = new Uint8Array(10);
    for (const [offset, length, position] of [
      [0, 11, 0],
      [8, 3, 0],
      [-1, 1, 0],
      [0, -1, 0],
      [0, 1, -1],
      [0, 1, 0.5],
      [0, 1, Number.NaN],
    ] as const) {
      expect(await codeOf(file.read(buffer, offset, length, position))).toBe("EINVAL");
      expect(await codeOf(file.write(buffer, offset, length, position))).toBe("EINVAL");
    }
    expect(await codeOf(file.truncate(-1))).toBe("EINVAL");
    expect((await file.stat()).size).toBe(0);
  });

  onBothDisks("continues to use an unlinked or replaced file through open handles", async (disk) => {
    await put(disk, "/old", "old");
    await put(disk, "/new", "new");
    const old = await disk.open("/old", READ_WRITE);
    const { inode } = await old.stat();
    await disk.rename("/new", "/old");
    expect(await old.write(bytes("still"), 0, 5, 0)).toBe(5);
    expect(await get(disk, "/old")).toBe("new");
    const orphan = await old.stat();
    expect([orphan.inode, orphan.links, orphan.size]).toEqual([inode, 0, 5]);
    expect((await disk.stat("/old")).inode).not.toBe(inode);
  });

  onBothDisks("syncs files and directories", async (disk) => {
    const file = await disk.open("/file", WRITE | CREATE);
    await file.write(bytes("x"), 0, 1, 0);
    await file.datasync();
    await file.sync();
    await disk.syncDirectory("/");
    expect(await codeOf(disk.syncDirectory("/file"))).toBe("ENOTDIR");
    expect(await codeOf(disk.syncDirectory("/none"))).toBe("ENOENT");
  });

  onBothDisks("refuses all calls on a closed handle", async (disk) => {
    const file = await disk.open("/file", READ_WRITE | CREATE);
    await file.close();
    const one = new Uint8Array(1);
    const calls = [
      file.read(one, 0, 1, 0),
      file.write(one, 0, 1, 0),
      file.sync(),
      file.truncate(0),
      file.stat(),
      file.close(),
    ];
    expect(await Promise.all(calls.map(codeOf))).toEqual(Array(6).fill("EBADF"));
  });

  onBothDisks("lets a reader sync what another handle has written", async (disk) => {
    await put(disk, "/file", "content");
    expect(await codeOf((await disk.open("/file", READ)).datasync())).toBe("none");
  });
});

describe("names", () => {
  onBothDisks("creates, lists, links and removes names with the error codes of POSIX", async (disk) => {
    await disk.mkdir("/b");
    expect(await codeOf(disk.mkdir("/b"))).toBe("EEXIST");
    expect(await codeOf(disk.mkdir("/none/below"))).toBe("ENOENT");
    await put(disk, "/b/inner", "1");
    await put(disk, "/a", "1");
    await put(disk, "/Z", "1");
    await put(disk, "/ä", "1");
    expect(await disk.readdir("/")).toEqual(["Z", "a", "b", "ä"]);
    expect(await codeOf(disk.readdir("/a"))).toBe("ENOTDIR");
    expect(await codeOf(disk.rmdir("/b"))).toBe("ENOTEMPTY");
    expect(await codeOf(disk.rmdir("/a"))).toBe("ENOTDIR");
    await disk.link("/a", "/c");
    expect((await disk.stat("/a")).links).toBe(2);
    expect((await disk.stat("/c")).inode).toBe((await disk.stat("/a")).inode);
    expect(await codeOf(disk.link("/a", "/c"))).toBe("EEXIST");
    expect(await codeOf(disk.link("/none", "/d"))).toBe("ENOENT");
    expect(await codeOf(disk.link("/b", "/d"))).toBe("EPERM");
    expect(await codeOf(disk.rename("/none", "/d"))).toBe("ENOENT");
    expect(await codeOf(disk.rename("/b", "/b/inner"))).toMatch(/^(EINVAL|ENOTDIR)$/);
    await disk.unlink("/b/inner");
    expect(await codeOf(disk.unlink("/b/inner"))).toBe("ENOENT");
    await disk.rmdir("/b");
    expect(await disk.readdir("/")).toEqual(["Z", "a", "c", "ä"]);
    const stat = await disk.stat("/");
    expect([stat.type, stat.size]).toEqual(["directory", 0]);
  });

  onBothDisks(
    'refuses relative paths, paths with ".." and paths with a zero byte, and touches nothing outside',
    async (disk) => {
      for (const path of ["", "file", "../file", "/..", "/a/../b", "/a/..", "/a\0b"]) {
        for (const call of [
          disk.open(path, WRITE | CREATE),
          disk.rename(path, "/b"),
          disk.rename("/b", path),
          disk.link(path, "/b"),
          disk.link("/b", path),
          disk.unlink(path),
          disk.readdir(path),
          disk.mkdir(path),
          disk.rmdir(path),
          disk.stat(path),
          disk.syncDirectory(path),
          disk.lock(path),
        ]) {
          expect(await codeOf(call)).toBe("EINVAL");
        }
        expect(() => disk.watch(path, () => undefined)).toThrow(FileSystemError);
      }
      await put(disk, "/..name", "fine");
      expect(await disk.readdir("/")).toEqual(["..name"]);
    },
  );

  onBothDisks("refuses to move or remove the root of the mount", async (disk) => {
    expect(await codeOf(disk.rmdir("/"))).toBe("EBUSY");
    expect(await codeOf(disk.rename("/", "/a"))).toBe("EBUSY");
    expect(await codeOf(disk.rename("/a", "//"))).toBe("EBUSY");
    expect(await codeOf(disk.unlink("/"))).toMatch(/^(EISDIR|EPERM|EBUSY)$/);
    expect(await disk.readdir("/")).toEqual([]);
  });

  onBothDisks("reports the size of the disk", async (disk) => {
    const { totalBytes, freeBytes } = await disk.statfs();
    expect(totalBytes).toBeGreaterThan(0);
    expect(freeBytes).toBeLessThanOrEqual(totalBytes);
  });

  onBothDisks("watches a directory until the watcher is closed", async (disk) => {
    let received: ((event: WatchEvent) => void) | undefined;
    const next = new Promise<WatchEvent>((resolve) => (received = resolve));
    const watcher = disk.watch("/", (event) => received?.(event));
    await put(disk, "/appeared", "x");
    expect(await next).toEqual({ type: "rename", name: "appeared" });
    watcher.close();
    expect(() => disk.watch("/none", () => undefined)).toThrow(/ENOENT: watch '\/none'/);
  });
});

describe("a lock", () => {
  onBothDisks("has one holder at a time in this process, and is free again after its release", async (disk) => {
    const lock = await disk.lock("/LOCK");
    expect(lock.held).toBe(true);
    expect(await codeOf(disk.lock("/LOCK"))).toBe("EAGAIN");
    await disk.lock("/OTHER");
    await lock.release();
    expect(lock.held).toBe(false);
    await lock.release();
    const again = await disk.lock("/LOCK");
    expect(again.held).toBe(true);
    expect(lock.held).toBe(false);
  });

  onBothDisks("is given to exactly one of many concurrent requests", async (disk) => {
    const answers = await Promise.all(Array.from({ length: 8 }, () => codeOf(disk.lock("/LOCK"))));
    expect(answers.sort()).toEqual([...Array<string>(7).fill("EAGAIN"), "none"]);
  });

  onBothDisks("keeps the file's content, and does not prevent reads and writes", async (disk) => {
    const file = await disk.open("/LOCK", OpenFlag.READ_WRITE | OpenFlag.CREATE);
    await file.write(new Uint8Array([1, 2, 3]), 0, 3, 0);
    await disk.lock("/LOCK");
    expect(await file.write(new Uint8Array([4]), 0, 1, 3)).toBe(1);
    expect((await disk.stat("/LOCK")).size).toBe(4);
  });

  onBothDisks(
    "belongs to the file: another name of the file is locked too, but a new file with the old name is not",
    async (disk) => {
      await disk.lock("/LOCK");
      await disk.link("/LOCK", "/SAME");
      expect(await codeOf(disk.lock("/SAME"))).toBe("EAGAIN");
      await disk.unlink("/LOCK");
      expect(await codeOf(disk.lock("/LOCK"))).toBe("none");
    },
  );

  onBothDisks("requires a file in an existing directory", async (disk) => {
    await disk.mkdir("/directory");
    expect(await codeOf(disk.lock("/directory"))).toBe("EISDIR");
    expect(await codeOf(disk.lock("/none/LOCK"))).toBe("ENOENT");
  });
});

onBothHosts(
  "a killed process leaves what it has written, frees its locks, and gets no more answers",
  async ({ server, restart }) => {
    const old = server.fs("local");
    await put(old, "/file", "not synced");
    await old.lock("/LOCK");
    const disk = (await restart("server")).fs("local");
    let isAnswered = false;
    void codeOf(old.unlink("/file")).then(() => (isAnswered = true));
    expect((await disk.lock("/LOCK")).held).toBe(true);
    expect([await get(disk, "/file"), isAnswered]).toEqual(["not synced", false]);
  },
);
