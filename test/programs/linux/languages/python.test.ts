// @module-tag posix
import { chownSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { listHostFolders } from "../../../../programs/files/host-folders.ts";
import { followImports, selectFiles } from "../../../../programs/linux/languages/python-imports.ts";
import { findPythonFor, readPythonShebang } from "../../../../programs/linux/languages/python-interpreter.ts";
import { listSearched } from "../../../../programs/linux/languages/python.ts";
import { saying } from "../../../support/saying.ts";
import { writeProject } from "./write-project.ts";

afterEach(() => void vi.unstubAllEnvs());

function followStore(path: string) {
  return followImports([{ imported: ["store"], mentioned: [] }], [{ path, isOwn: true }]);
}

test("a script gets the modules that it reaches, and no other file of its project", () => {
  const path = writeProject({
    "store.py": 'import os, wal as log\nopen("cases")\nprint("env")\ndef load():\n  import_module("plugins.disk")',
    "wal.py": "try: from codec.crc import checksum",
    "codec/crc.py": "import store",
    "plugins/disk.py": "",
    "test_store.py": "import store",
    "cases/one.json": "{}",
    "env/pyvenv.cfg": "",
    "env/lib/installed.py": "",
  });
  const found = followStore(path);
  expect(found.map((module) => basename(module.path)).sort()).toEqual(["codec", "plugins", "store.py", "wal.py"]);
});

test("a byte order mark and Windows's line ends hide no import", () => {
  const path = writeProject({
    "store.py": "\uFEFFimport wal\r\nimport os, \\\r\n crc\r\n",
    "wal.py": "",
    "crc.py": "",
  });
  expect(followStore(path).map((module) => basename(module.path))).toEqual(["store.py", "wal.py", "crc.py"]);
});

test("a folder that only a string names shows its modules, and an imported one shows all its files", () => {
  const path = writeProject({
    "store.py": 'import db.tables\nopen("data", "log")',
    log: "",
    "data/tools/fill.py": "",
    "data/node/log": "",
    "db/tables.py": "",
    "db/schema.sql": "",
  });
  const shown = listHostFolders(followStore(path).map(selectFiles)).flatMap(({ at, entries }) =>
    entries.map((entry) => join(relative(path, at), entry.relative)),
  );
  expect(shown).toEqual([
    "store.py",
    "db",
    "db/schema.sql",
    "db/tables.py",
    "data",
    "data/tools",
    "data/tools/fill.py",
  ]);
});

test("a command that pip has installed below a path with a space names its Python", () => {
  const folder = writeProject({ serve: `#!/bin/sh\n'''exec' "/my store/.venv/bin/python3" "$0" "$@"\n' '''\n` });
  expect(readPythonShebang(join(folder, "serve"))).toBe("/my store/.venv/bin/python3");
});

test("an installed command, unlike a script, also finds modules in the current folder", () => {
  const folder = writeProject({ ".venv/bin/serve": "", "src/serve.py": "" });
  const search = (script: string, env = {}) => listSearched({ args: [join(folder, script), "config.wsgi"], env });
  expect(search(".venv/bin/serve", { PYTHONPATH: "lib" })).toEqual(["lib", "."]);
  expect(search("src/serve.py")).toEqual([]);
});

test.runIf(process.getuid?.() === 0)("the virtual environment of another user is not taken", () => {
  const folder = writeProject({ "src/store.py": "", ".venv/bin/python3": "", "venv/bin/python3": "" });
  vi.stubEnv("VIRTUAL_ENV", "");
  chownSync(join(folder, ".venv"), 1, 1);
  expect(findPythonFor(join(folder, "src/store.py"))).toBe(join(folder, "venv/bin/python3"));
});

test("the active virtual environment comes before the one above the script", () => {
  const folder = writeProject({ "src/store.py": "", ".venv/bin/python3": "", "other/bin/python3": "" });
  vi.stubEnv("VIRTUAL_ENV", "");
  expect(findPythonFor(join(folder, "src/store.py"))).toBe(join(folder, ".venv/bin/python3"));
  vi.stubEnv("VIRTUAL_ENV", join(folder, "other"));
  expect(findPythonFor(join(folder, "src/store.py"))).toBe(join(folder, "other/bin/python3"));
});

test("a missing interpreter is named", () => {
  const folder = writeProject({ "store.py": "#!/usr/bin/env python3.999\n" });
  expect(() => findPythonFor(join(folder, "store.py"))).toThrow(
    saying("linux-no-interpreter", { name: "python3.999" }),
  );
});
