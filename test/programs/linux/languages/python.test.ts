import { basename, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { followImports } from "../../../../programs/linux/languages/python-imports.ts";
import { findPythonFor } from "../../../../programs/linux/languages/python-interpreter.ts";
import { writeProject } from "./write-project.ts";

afterEach(() => void vi.unstubAllEnvs());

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
  const found = followImports(["store"], [{ path, isOwn: true }]);
  expect(found.map((module) => basename(module.path)).sort()).toEqual(["codec", "plugins", "store.py", "wal.py"]);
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
  expect(() => findPythonFor(join(folder, "store.py"))).toThrow("needs the interpreter python3.999");
});
