// @module-tag posix
import { mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { buildOnce, evictUnused } from "../../../programs/linux/build-once.ts";
import { writeProject } from "./languages/write-project.ts";

afterEach(() => vi.unstubAllEnvs());

test("the cache loses only the old folders with the prefix that are not in use", () => {
  const cache = writeProject({
    "python-used/a": "",
    "python-used.json": "",
    "python-old/a": "",
    "python-new/a": "",
    "shim/a": "",
  });
  for (const name of ["python-used", "python-used.json", "python-old", "shim"]) utimesSync(join(cache, name), 0, 0);
  evictUnused(join(cache, "python-used"), "python-");
  expect(readdirSync(cache).sort()).toEqual(["python-new", "python-used", "python-used.json", "shim"]);
});

test("a folder is built once, and again after one of its files was deleted", () => {
  vi.stubEnv("XDG_CACHE_HOME", writeProject({}));
  let builds = 0;
  const build = (): string =>
    buildOnce("tool", (fresh) => {
      builds++;
      mkdirSync(join(fresh, "bin"));
      for (const name of ["one", "two"]) writeFileSync(join(fresh, "bin", name), "");
    });
  const folder = build();
  expect([build(), builds]).toEqual([folder, 1]);
  rmSync(join(folder, "bin/two"));
  expect([readdirSync(join(build(), "bin")).sort(), builds]).toEqual([["one", "two"], 2]);
});

test("a build that fails because the cache takes no more data is made in the folder for temporary files", () => {
  const [cache, temporary] = [writeProject({}), writeProject({})];
  vi.stubEnv("XDG_CACHE_HOME", cache).stubEnv("TMPDIR", temporary);
  const folder = buildOnce("tool", (fresh) => {
    if (!fresh.startsWith(cache)) return;
    // No test can fill a disk, but nothing can be written here either.
    rmSync(fresh, { recursive: true });
    writeFileSync(fresh, "");
    throw new Error("no space left on device");
  });
  expect(folder.startsWith(temporary)).toBe(true);
  expect(() => buildOnce("other", () => void JSON.parse(""))).toThrow(SyntaxError);
});
