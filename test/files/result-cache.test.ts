// @module-tag posix
import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
import { cachePath } from "../../files/cache.ts";
import { findCacheEntry } from "../../files/result-cache.ts";
import { hashOnce } from "../../programs/files/hash-once.ts";
import { RealFile } from "../../programs/files/real-file.ts";
import { folderWith } from "../programs/node/support/programs.ts";

beforeEach(() => {
  vi.stubEnv("FAULTLINE_CACHE", "");
  vi.stubEnv("XDG_CACHE_HOME", folderWith({}));
  return () => void vi.unstubAllEnvs();
});

const listFiles = (): string[] => readdirSync(cachePath("results")).map((name) => cachePath("results", name));

test("a result comes back exactly, and only for the same inputs", () => {
  const value = { takeover: undefined, bound: Infinity };
  findCacheEntry("test", ["a"]).write(value);
  expect(findCacheEntry("test", ["a"]).read()).toStrictEqual(value);
  expect(findCacheEntry("test", ["b"]).read()).toBeUndefined();
});

test("an entry that is cut off or changed counts as missing, and is replaced", () => {
  const entry = findCacheEntry("test", 1);
  entry.write("right");
  const [file] = listFiles();
  const content = readFileSync(file, "latin1");
  for (const damaged of ["", content.substring(0, content.length - 1), content.replace("right", "wrong")]) {
    writeFileSync(file, damaged, "latin1");
    expect(entry.read()).toBeUndefined();
  }
  entry.write("right");
  expect(entry.read()).toBe("right");
});

test("a cache that cannot be written keeps nothing, without an error", () => {
  vi.stubEnv("XDG_CACHE_HOME", join(folderWith({ file: "" }), "file"));
  findCacheEntry("test", 1).write("value");
  expect(findCacheEntry("test", 1).read()).toBeUndefined();
});

test("a cache that is turned off is neither read nor written", () => {
  findCacheEntry("test", 1).write("value");
  vi.stubEnv("FAULTLINE_CACHE", "off");
  findCacheEntry("test", 2).write("value");
  expect(findCacheEntry("test", 1).read()).toBeUndefined();
  expect(listFiles()).toHaveLength(1);
});

test("a full cache loses the entry that was not used for the longest time", { tags: ["slow"] }, () => {
  const entries = [0, 1, 2].map((number) => findCacheEntry("test", number));
  const large = new Uint8Array(12 * 2 ** 20);
  for (const entry of entries.slice(0, 2)) entry.write(large);
  for (const file of listFiles()) utimesSync(file, 1, 1);
  entries[0].read();
  entries[2].write(large);
  expect(entries.map((entry) => entry.read() !== undefined)).toEqual([true, false, true]);
});

test("a large file is hashed once, until its inode changes, and always while it is new", () => {
  const path = join(folderWith({ large: Buffer.alloc(2 ** 20) }), "large");
  let count = 0;
  const hash = (ctimeMs: number): string =>
    hashOnce([new RealFile(path, Object.assign(statSync(path), { ctimeMs }))], "file", () => `hash ${++count}`);
  const now = Date.now();
  expect([1, 1, 2, now, now].map(hash)).toEqual(["hash 1", "hash 1", "hash 2", "hash 3", "hash 4"]);
});

test("only its user can read the cache", () => {
  findCacheEntry("test", 1).write("private");
  expect([cachePath("results"), ...listFiles()].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
});
