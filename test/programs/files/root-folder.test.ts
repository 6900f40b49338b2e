// @module-tag posix
import { readdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { RootFolder } from "../../../programs/files/root-folder.ts";
import { O } from "../../../programs/linux/abi/flags.ts";
import { findRoot } from "../../../programs/server/root-options.ts";
import { LinuxWorld, runScript } from "../linux/support/linux-world.ts";
import type { Script, ScriptedThread, Steps } from "../linux/support/scripted-thread.ts";
import { folderWith } from "../node/support/programs.ts";

const PASSWD = "root:x:0:0::/root:/bin/sh\nstore:x:999:998::/var/lib/store:/bin/sh\n";
const STAT = { bytes: 144, uid: 28, modified: 88 } as const;

/** Returns the name of the error if the file cannot be opened. */
function* readFile(main: ScriptedThread, path: string): Steps<string> {
  const fd = yield* main.attempt("open", path, O.RDONLY);
  if (typeof fd === "string") return fd;
  const buffer = Buffer.alloc(256);
  return buffer.toString("utf8", 0, yield* main.call("read", fd, buffer, buffer.length));
}

function* append(main: ScriptedThread, path: string, text: string): Steps<number> {
  const fd = yield* main.call("open", path, O.WRONLY | O.CREAT | O.APPEND, 0o644);
  yield* main.call("write", fd, text, text.length);
  return fd;
}

function* stat(main: ScriptedThread, path: string): Steps<Buffer> {
  const status = Buffer.alloc(STAT.bytes);
  yield* main.call("stat", path, status);
  return status;
}

test("links lead to the files of the root folder, and never to those of the real machine", () => {
  const outside = folderWith({ secret: "real" });
  const rootFolder = folderWith({ "usr/lib/answer": "42", "etc/hosts": "stale" });
  symlinkSync("/usr/lib", join(rootFolder, "lib"));
  symlinkSync(join(outside, "secret"), join(rootFolder, "absolute"));
  symlinkSync(`../../../../../../..${outside}`, join(rootFolder, "relative"));
  return runScript(
    function* (main) {
      expect(yield* readFile(main, "/lib/answer")).toBe("42");
      expect(yield* readFile(main, "/lib/given")).toBe("mine");
      expect(yield* readFile(main, "/absolute")).toBe("ENOENT");
      expect(yield* readFile(main, "/relative/secret")).toBe("ENOENT");
      expect(yield* readFile(main, "/etc/hosts")).toContain("10.0.0.2 n1");
    },
    { root: findRoot({ rootFolder }), files: { "/lib/given": "mine" } },
  );
});

test("a node keeps its changes through a power loss, except in /run and /tmp, and nobody else sees them", async () => {
  const rootFolder = folderWith({ "etc/conf": "a", "etc/old": "b", "opt/app/deep/file": "c", "run/store/keep": "d" });
  const root = findRoot({ rootFolder });
  const paths = ["/etc/conf", "/etc/old", "/opt/app/deep/file", "/opt/moved/deep/file", "/run/store/pid", "/tmp/x"];
  const seen: string[][] = [];
  const look: Script = function* (main) {
    const contents = [yield* readFile(main, "/run/store/keep")];
    for (const path of paths) contents.push(yield* readFile(main, path));
    seen.push(contents);
  };
  const change: Script = function* (main) {
    for (const path of ["/etc/conf", "/run/store/pid", "/tmp/x"]) yield* append(main, path, "+");
    yield* main.call("unlink", "/etc/old");
    expect(yield* main.attempt("rmdir", "/opt/app")).toBe("ENOTEMPTY");
    yield* main.call("rename", "/opt/app", "/opt/moved");
    yield* look(main);
    yield* main.call("pause");
  };
  const lookLater: Script = function* (main) {
    yield* main.sleep(3 * SECOND);
    yield* look(main);
  };
  const world = new LinuxWorld();
  const { machine } = world.addNode([change, look], { root });
  world.addNode([lookLater], { root });
  world.at(SECOND, () => machine.powerLoss({ keepsNothing: true }));
  world.at(2 * SECOND, () => machine.restart());
  await world.run();
  expect(seen).toEqual([
    ["d", "a+", "ENOENT", "ENOENT", "c", "+", "+"],
    ["d", "a+", "ENOENT", "ENOENT", "c", "ENOENT", "ENOENT"],
    ["d", "a", "b", "c", "ENOENT", "ENOENT", "ENOENT"],
  ]);
  expect(readFileSync(join(rootFolder, "etc/conf"), "utf8")).toBe("a");
  expect(readdirSync(join(rootFolder, "opt"))).toEqual(["app"]);
});

test("a missing user is added, and root can become another user for good", async () => {
  const rootFolder = folderWith({ "etc/passwd": PASSWD });
  await runScript(
    function* (main) {
      expect(yield* readFile(main, "/etc/passwd")).toBe(`${PASSWD}app:x:1000:1000::/data:/bin/sh\n`);
      expect(yield* main.attempt("setuid", 999)).toBe("EPERM");
    },
    { root: findRoot({ rootFolder, user: "app" }) },
  );
  await runScript(
    function* (main) {
      yield* main.call("chown", "/data", 999, 998);
      yield* main.call("setresuid", -1, 999, -1);
      yield* main.call("setresuid", -1, 0, -1);
      yield* main.call("setgid", 998);
      yield* main.call("setuid", 999);
      expect([yield* main.call("geteuid"), yield* main.call("getgid")]).toEqual([999, 998]);
      expect((yield* stat(main, "/data")).readInt32LE(STAT.uid)).toBe(999);
      expect(yield* main.attempt("setuid", 0)).toBe("EPERM");
    },
    { root: findRoot({ rootFolder, user: "root" }) },
  );
});

test("only content and the dates of Python's modules tell two copies apart", async () => {
  const [one, other] = [0, 1].map(() => folderWith({ "app.py": "1", table: "2" })) as [string, string];
  for (const folder of [one, other]) utimesSync(join(folder, "app.py"), 7, 7);
  utimesSync(join(other, "table"), 1, 1);
  const hash = new RootFolder(one).hash();
  expect(new RootFolder(other).hash()).toBe(hash);
  await runScript(
    function* (main) {
      expect((yield* stat(main, "/app.py")).readInt32LE(STAT.modified)).toBe(7);
    },
    { root: findRoot({ rootFolder: one }) },
  );
  utimesSync(join(one, "app.py"), 8, 8);
  writeFileSync(join(other, "table"), "3");
  expect([one, other].map((folder) => new RootFolder(folder).hash())).not.toContain(hash);
});

test("a given file in /proc or /sys takes the place of the machine's own", () =>
  runScript(
    function* (main) {
      expect(yield* readFile(main, "/proc/meminfo")).toBe("little");
      expect(yield* readFile(main, "/sys/fs/cgroup/cpu.max")).toBe("max");
      expect(yield* main.attempt("open", "/sys/fs/cgroup", O.DIRECTORY)).toBeTypeOf("number");
      expect(yield* readFile(main, "/proc/cpuinfo")).toContain("processor");
    },
    { files: { "/proc/meminfo": "little", "/sys/fs/cgroup/cpu.max": "max" } },
  ));
