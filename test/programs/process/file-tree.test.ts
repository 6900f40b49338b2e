import { expect, test } from "vitest";
import { OpenFlag, type FileSystem } from "../../../host/file-system.ts";
import { findPath } from "../../../programs/files/outside-disk.ts";
import { FileTree } from "../../../programs/process/file-tree.ts";
import { ASSERTION_FILE } from "../../../programs/program.ts";
import { GivenFiles } from "../../../programs/server/adapter/given-files.ts";
import { codeOf, onDisk } from "../../sim/fs/support/world.ts";

const REPLACE = OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.TRUNCATE;

function start(disk: FileSystem, files = new Map<string, Uint8Array>(), isDiskAlsoRoot = false): FileTree {
  return new FileTree(disk, { wall: () => 0 }, { mountPoint: "/data", files, isDiskAlsoRoot });
}

async function save(tree: FileTree, path: string, text: string): Promise<void> {
  const file = await tree.open(path, REPLACE);
  await file.write(Buffer.from(text), 0, text.length, 0);
  await file.close();
}

async function load(tree: FileTree, path: string): Promise<string> {
  const buffer = Buffer.alloc(100);
  return buffer.toString("utf8", 0, await (await tree.open(path, OpenFlag.READ)).read(buffer, 0, buffer.length, 0));
}

test.each([false, true])("a rewritten file outlasts a restart until the adapter changes it (WASI: %s)", (isWasi) =>
  onDisk(async (disk) => {
    const given = new GivenFiles();
    const restart = (text: string): FileTree => start(disk, given.update({ "/etc/a/conf": text }, "/data"), isWasi);
    const first = restart("given");
    expect(await load(first, "/etc/a/conf")).toBe("given");
    await save(first, "/etc/a/new", "renamed");
    await first.rename("/etc/a/new", "/etc/a/conf");
    await save(first, "/etc/a/beside", "data");
    // The process dies in the middle of a rewrite in place.
    await first.open("/etc/a/conf", REPLACE);
    const second = restart("given");
    expect(await load(second, "/etc/a/conf")).toBe("renamed");
    expect(await second.readdir("/etc/a")).toEqual(["conf"]);
    expect(await load(restart("changed"), "/etc/a/conf")).toBe("changed");
    expect(await disk.readdir("/")).toEqual([]);
  }),
);

test("a given file within the mount point is listed with the disk's files, and cannot be replaced", () =>
  onDisk(async (disk) => {
    const tree = start(disk, new GivenFiles().update({ conf: "given" }, "/data"));
    await save(tree, "/data/log", "entry");
    expect(await tree.readdir("/data")).toEqual(["conf", "log"]);
    expect(await disk.readdir("/")).toEqual(["log"]);
    expect(await codeOf(tree.rename("/data/log", "/data/conf"))).toBe("EBUSY");
    expect(await codeOf(tree.change("unlink", "/data/conf"))).toBe("EBUSY");
    expect(await load(tree, "/data/conf")).toBe("given");
  }));

test("/tmp is a file system of its own that each start finds empty, and /dev/null keeps nothing", () =>
  onDisk(async (disk) => {
    const tree = start(disk);
    await tree.change("mkdir", "/tmp/a");
    await save(tree, "/tmp/a/b", "text");
    await tree.rename("/tmp/a", "/tmp/c");
    expect(await load(tree, "/tmp/c/b")).toBe("text");
    expect(await codeOf(tree.change("rmdir", "/tmp/c"))).toBe("ENOTEMPTY");
    expect(await codeOf(tree.open("/tmp/a/b", REPLACE))).toBe("ENOENT");
    expect(await codeOf(tree.stat("/tmp/c/b/d"))).toBe("ENOTDIR");
    expect(await codeOf(tree.rename("/tmp/c/b", "/data/b"))).toBe("EXDEV");
    expect(await start(disk).readdir("/tmp")).toEqual([]);
    await save(tree, "/dev/null", "text");
    expect(await load(tree, "/dev/null")).toBe("");
  }));

test("in WASI, /tmp appears on the disk when it is first missed, so data in it outlasts a restart", () =>
  onDisk(async (disk) => {
    await save(start(disk, undefined, true), "/tmp/a", "text");
    expect(await load(start(disk, undefined, true), "/data/tmp/a")).toBe("text");
  }));

test("in WASI, a program can look for a file of its own with the name tmp, and then create it", () =>
  onDisk(async (disk) => {
    const tree = start(disk, undefined, true);
    expect(await codeOf(tree.stat("/data/tmp"))).toBe("ENOENT");
    expect(await codeOf(tree.change("unlink", "/tmp"))).toBe("ENOENT");
    await save(tree, "/data/tmp", "text");
    expect(await load(tree, "/data/tmp")).toBe("text");
  }));

test("the folders of a given file within the mount point exist, and can hold data", () =>
  onDisk(async (disk) => {
    const tree = start(disk, new GivenFiles().update({ "conf/main/store.toml": "given" }, "/data"));
    expect(await tree.readdir("/data")).toEqual(["conf"]);
    expect(await tree.readdir("/data/conf/main")).toEqual(["store.toml"]);
    await save(tree, "/data/conf/state", "entry");
    expect(await disk.readdir("/conf")).toEqual(["main", "state"]);
  }));

test.each([false, true])("the files that a program writes outside its disk are recorded (WASI: %s)", (isWasi) =>
  onDisk(async (disk) => {
    const tree = start(disk, new GivenFiles().update({ "/etc/conf": "given" }, "/data"), isWasi);
    for (const path of ["/data/log", "/etc/conf", "/etc/new"]) await save(tree, path, "text");
    await tree.rename("/etc/new", "/etc/log");
    expect(tree.outside.listWritten().map(findPath)).toEqual(["/etc/conf", "/etc/log"]);
  }),
);

test.each(["/data", "/"])("the file of assertions passes on its bytes, and stores none (disk at %s)", (mountPoint) =>
  onDisk(async (disk) => {
    const written: string[] = [];
    const wroteAssertions = (bytes: Uint8Array): void => void written.push(Buffer.from(bytes).toString());
    const layout = { mountPoint, files: new Map(), isDiskAlsoRoot: true, wroteAssertions };
    const tree = new FileTree(disk, { wall: () => 0 }, layout);
    await save(tree, ASSERTION_FILE, "first");
    const file = await tree.open(ASSERTION_FILE, OpenFlag.WRITE);
    await file.truncate(0);
    await file.write(Buffer.from("second"), 0, 6, 0);
    await file.sync();
    expect(written).toEqual(["first", "second"]);
    expect((await file.stat()).size).toBe(0);
    expect(await disk.readdir("/")).toEqual([]);
  }),
);

test("in WASI, a given file within the mount point has both names of the disk", () =>
  onDisk(async (disk) => {
    const tree = start(disk, new GivenFiles().update({ "etc/conf": "given" }, "/data"), true);
    for (const path of ["./etc/conf", "data/etc/conf"])
      expect(await load(tree, tree.resolve({ path: "/" }, path, true).path)).toBe("given");
    expect(await tree.readdir("/")).toEqual(["etc"]);
  }));

test("a given file cannot have the name of a folder", () =>
  onDisk(async (disk) => {
    expect(() => start(disk, new GivenFiles().update({ "/tmp": "given" }, "/data"))).toThrow(
      "cannot be given the file /tmp",
    );
    expect(await disk.readdir("/")).toEqual([]);
  }));
