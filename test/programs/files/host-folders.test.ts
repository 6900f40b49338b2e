// @module-tag posix
import { chmodSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listChangedFolders, nameFromAdapter } from "../../../hunt/case-folders.ts";
import { OpenFlag } from "../../../host/file-system.ts";
import { listHostFolders } from "../../../programs/files/host-folders.ts";
import { hashHostFolders, HostTree } from "../../../programs/files/host-tree.ts";
import { FLOCK, O } from "../../../programs/linux/abi/flags.ts";
import { FileTree } from "../../../programs/process/file-tree.ts";
import { codeOf, onDisk } from "../../sim/fs/support/world.ts";
import { runScript } from "../linux/support/linux-world.ts";
import { folderWith } from "../node/support/programs.ts";

const F_SETLK = 6;
const READ_LOCK = Buffer.alloc(32);

const hash = (path: string) => Object.fromEntries(hashHostFolders(listHostFolders([{ path }])));

test("a copy with other times, caches and another umask is the same folder, until a byte changes", () => {
  const saved = hash(folderWith({ "a.py": "1", "b.py": "2" }));
  const copy = folderWith({ "b.py": "2", "a.py": "1", "__pycache__/a.pyc": "" });
  chmodSync(join(copy, "a.py"), 0o600);
  utimesSync(join(copy, "a.py"), 1, 1);
  expect(listChangedFolders(saved, hash(copy))).toEqual([]);
  writeFileSync(join(copy, "a.py"), "3");
  expect(listChangedFolders(saved, hash(copy))).toContain(copy);
});

test("a case names the folders of its project from the adapter, and all others as the program finds them", () => {
  const project = folderWith({ "package.json": "{}", "test/design.mjs": "" });
  const names = [join(project, "test/plugins"), join(project, "conf"), `${project}-other`, "/usr/lib", "diskImage"];
  const named = nameFromAdapter(Object.fromEntries(names.map((name) => [name, "0"])), join(project, "test/design.mjs"));
  expect(Object.keys(named)).toEqual(["./plugins", "../conf", ...names.slice(2)]);
});

test("a link works only if its target was named too", async () => {
  const top = folderWith({ "lib/file": "", "etc/conf": "", private: "" });
  const links = { conf: join(top, "etc/conf"), out: "../private", up: "..", loop: "loop", self: "." };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(top, "lib", name));
  const hostFolders = ["lib", "etc"].map((name) => ({ path: join(top, name), at: `/opt/${name}` }));
  await runScript(
    function* (t) {
      expect(yield* t.attempt("access", "/opt/lib/self/conf", 0)).toBe(0);
      for (const name of ["out", "up", "loop", "../private"])
        expect(yield* t.attempt("open", `/opt/lib/${name}`, O.RDONLY)).toBe("ENOENT");
    },
    { hostFolders },
  );
});

test("a native program reads a host folder, and cannot change it", async () => {
  const hostFolders = [{ path: folderWith({ file: `${"-".repeat(65_534)}abcd` }), at: "/opt/store" }];
  await runScript(
    function* (t) {
      yield* t.call("chdir", "/opt/store");
      const fd = yield* t.call("open", "file", O.RDONLY);
      const buffer = Buffer.alloc(200);
      expect(buffer.toString("utf8", 0, yield* t.call("pread64", fd, buffer, 10, 65_534))).toBe("abcd");
      expect(yield* t.call("pread64", fd, buffer, 10, 70_000)).toBe(0);
      yield* t.call("getdents64", yield* t.call("open", "..", O.RDONLY), buffer, buffer.length);
      expect(buffer.toString()).toContain("store");
      expect(yield* t.attempt("flock", fd, FLOCK.SH)).toBe(0);
      expect(yield* t.attempt("fcntl", fd, F_SETLK, READ_LOCK)).toBe(0);
      expect(yield* t.attempt("open", "file", O.RDWR)).toBe("EROFS");
      expect(yield* t.attempt("open", "new", O.CREAT)).toBe("EROFS");
      expect(yield* t.attempt("fchmod", fd, 0)).toBe("EROFS");
      expect(yield* t.attempt("unlink", "file")).toBe("EROFS");
      expect(yield* t.attempt("link", "file", "/data/file")).toBe("EXDEV");
    },
    { hostFolders },
  );
});

test("so does a program for WASI, whose root is the disk", () =>
  onDisk(async (disk) => {
    const hostTree = new HostTree(listHostFolders([{ path: folderWith({ file: "text" }), at: "/opt/store" }]));
    const layout = { mountPoint: "/data", files: new Map(), isDiskAlsoRoot: true, hostTree };
    const tree = new FileTree(disk, { wall: () => 0 }, layout);
    const buffer = Buffer.alloc(4);
    await (await tree.open("/opt/store/file", OpenFlag.READ)).read(buffer, 0, 4, 0);
    expect(buffer.toString()).toBe("text");
    expect(await tree.readdir("/opt")).toEqual(["store"]);
    expect(await codeOf(tree.change("mkdir", "/opt/store/new"))).toBe("EROFS");
  }));

test("a file that has changed since its listing is not read", () => {
  const path = join(folderWith({ file: "before" }), "file");
  const file = listHostFolders([{ path }])[0]?.entries[0]?.file;
  truncateSync(path, 1);
  expect(() => file?.read(0, 1)).toThrow("has changed meanwhile");
});
