// @module-tag posix
import { mkdir, open, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { timelineOf } from "../../../programs/crash/crash-test-error.ts";
import { crashTest } from "../../../programs/crash/index.ts";
import { failureOf, storeThat, ways } from "./support/stores.ts";

describe("a store of one JSON file", () => {
  test.each(["ext4", "posix"] as const)(
    "that syncs the file and its folder survives everything on %s",
    async (fileSystem) => {
      const report = await crashTest({ ...storeThat(ways.syncsAll), fileSystem });
      expect(report.calls).toBe(10);
      expect(report.states).toBeGreaterThan(30);
    },
  );

  test("that syncs nothing is damaged after a power loss", async () => {
    const { message, only } = await failureOf(storeThat(ways.syncsNothing));
    expect(message.replaceAll(/stores\.ts:\d+/g, "stores.ts:N")).toMatchInlineSnapshot(`
      "after a power loss, data is damaged: the library failed: SyntaxError: Unexpected end of JSON input

      test/programs/crash/support/stores.ts:N  await writeFile(\`\${path}.tmp\`, text);
          1  create db.json.tmp
          2  write 7 bytes to db.json.tmp
      test/programs/crash/support/stores.ts:N  await rename(\`\${path}.tmp\`, path);
          3  rename db.json.tmp to db.json
             saved 1
          →  the power fails

      Of what was not synced, the disk had:
        db.json: 0 of 7 bytes long
        kept: the name db.json.tmp
        kept: the renaming of db.json.tmp to db.json

      The library found:
        db.json  0 bytes

      To fix this, sync db.json.tmp before renaming it to db.json.
      To repeat only this case, add the option only: "3:2.0.0".
      (6 calls, 44 disk states, 17 of them different)"
    `);
    expect(only).toBe("3:2.0.0");
  });

  test("has a timeline that tells from when a file was safe", async () => {
    const timeline = timelineOf(await failureOf(storeThat(ways.syncsTheFile)));
    expect(timeline?.files).toEqual(["db.json.tmp", "db.json"]);
    const calls = timeline?.rows.filter(({ kind }) => kind === "call");
    expect(calls?.map(({ states }) => states)).toEqual([
      // Created, written, synced, which also keeps its name, and renamed.
      [{ size: 0, isSafe: false }, { isSafe: true }],
      [{ size: 7, isSafe: false }, { isSafe: true }],
      [{ size: 7, isSafe: true }, { isSafe: true }],
      [{ isSafe: false }, { size: 7, isSafe: false }],
    ]);
    expect(timeline?.found).toEqual([7, undefined]);
  });

  test("that syncs only the file may lose saved data, but never damages it", { tags: ["slow"] }, async () => {
    const store = storeThat(ways.syncsTheFile);
    expect((await failureOf(store)).message).toMatch(/^after a power loss, saved data is lost: 1 had been saved/);
    expect((await failureOf(store)).message).toContain("To fix this, sync the folder after the rename");
    expect((await crashTest({ ...store, promise: "whole" })).states).toBeGreaterThan(30);
  });

  test("that writes in place is damaged when its process is killed", async () => {
    const { message } = await failureOf(storeThat(ways.writesInPlace));
    expect(message).toMatch(/^after the process was killed, data is damaged: .* Unexpected end of JSON input/);
    expect(message).toContain("To fix this, write to a new file, sync it, and rename it to db.json.");
  });

  test("that ignores short writes saves only a part of the file when the disk is nearly full", async () => {
    const { message, only } = await failureOf({ ...storeThat(ways.ignoresShortWrites), fileSystem: "posix" });
    expect(message).toMatch(/^after the disk was full, data is damaged/);
    expect(message).toContain("write 7 bytes to db.json.tmp ← only 3 bytes fit on the disk");
    expect(only).toBe("2:short-write");
    // ext4 writes a block of 4096 bytes or nothing of it.
    expect((await crashTest(storeThat(ways.ignoresShortWrites))).calls).toBe(10);
  });

  test("that ignores a failed sync is damaged by the next power loss", async () => {
    const { message, only } = await failureOf(storeThat(ways.ignoresFailedSyncs));
    expect(message).toMatch(/^after an I\/O error and a power loss, data is damaged/);
    expect(message).toContain("sync db.json.tmp ← fails with an I/O error");
    expect(message).toContain("To fix this, let the save fail if a sync fails");
    // Although the second save replaces what the first has damaged.
    expect(only).toBe("3:io-error");
    expect((await failureOf({ ...storeThat(ways.ignoresFailedSyncs), only })).only).toBe(only);
  });
});

test("the code in a failure's message repeats only that case", async () => {
  for (const way of [ways.syncsNothing, ways.syncsTheFile, ways.writesInPlace]) {
    const first = await failureOf(storeThat(way));
    const again = await failureOf({ ...storeThat(way), only: first.only });
    expect(again.only).toBe(first.only);
    expect(again.message.split("\n(")[0]).toBe(first.message.split("\n(")[0]);
  }
  const report = await crashTest({ ...storeThat(ways.syncsAll), only: "3:kill" });
  expect(report).toMatchObject({ checks: 1, notes: ['only the case "3:kill" was tried'] });
});

describe("a test that proves nothing fails", () => {
  const check = () => 0;
  const nothing = { workload: () => undefined, check };
  test.each([
    ["the workload changed nothing in its folder", nothing],
    ["the workload never called saved()", { check, workload: ({ folder }) => writeFile(join(folder, "a"), "") }],
    ["ended with saved(2), but check returned 7", { ...storeThat(ways.syncsAll), check: () => 7 }],
    ["the setup failed: Error: no", { ...nothing, setup: () => Promise.reject(new Error("no")) }],
    ['only: "9:kill" does not exist', { ...storeThat(ways.writesInPlace), only: "9:kill" }],
    ['only: "99:io-error" does not exist', { ...storeThat(ways.syncsAll), only: "99:io-error" }],
    ['only: "1:short-write" does not exist', { ...storeThat(ways.syncsAll), only: "1:short-write" }],
    ['only: "9:kill" does not', { ...storeThat(ways.writesInPlace), promise: "whole" as const, only: "9:kill" }],
    [`'faults' must be true, false or "only"`, { ...nothing, faults: "none" as "only" }],
    ['only: "what" is no case', { ...storeThat(ways.writesInPlace), only: "what" }],
    ["unknown option 'promises'", { ...nothing, promises: "whole" }],
    [`'promise' must be "durable" or "whole"`, { ...nothing, promise: "safe" as "whole" }],
  ])("%s", async (message, options) => {
    expect((await failureOf(options)).message).toContain(message);
  });

  test("a store that answers from memory", async () => {
    const store = storeThat(ways.syncsAll);
    let memory = 0;
    const { message } = await failureOf({
      workload: ({ folder, saved }) => store.workload({ folder, saved: (n) => saved((memory = n)) }),
      check: () => memory,
    });
    expect(message).toContain("the library keeps it in memory");
  });
});

test("a file that moves to another folder is in exactly one of them on ext4; POSIX permits that it is in none", async () => {
  const queue = {
    setup: async ({ folder }: { folder: string }) => {
      for (const name of ["new", "done"]) await mkdir(join(folder, name));
      await writeFile(join(folder, "new", "job"), "");
    },
    workload: async ({ folder, saved }: { folder: string; saved: (value: string) => void }) => {
      await rename(join(folder, "new", "job"), join(folder, "done", "job"));
      saved("done");
    },
    check: async ({ folder }: { folder: string }) => {
      const places = ["new", "done"];
      const jobs = await Promise.all(places.map((name) => readdir(join(folder, name))));
      return places.filter((_, at) => jobs[at]?.length === 1).join(" and ");
    },
    promise: "whole",
  } as const;
  await crashTest(queue);
  expect((await failureOf({ ...queue, fileSystem: "posix" })).message).toContain("the library found ''");
});

test("a library can undo a change in place on a full disk with ext4; POSIX permits that it cannot", async () => {
  const store = {
    setup: ({ folder }: { folder: string }) => writeFile(join(folder, "count"), "0"),
    workload: async ({ folder, saved }: { folder: string; saved: (value: string) => void }) => {
      const count = await open(join(folder, "count"), "r+");
      await count.write("1", 0);
      try {
        await mkdir(join(folder, "first"));
      } catch (error) {
        await count.write("0", 0);
        throw error;
      }
      saved("1 of 1");
    },
    check: async ({ folder }: { folder: string }) =>
      `${await readFile(join(folder, "count"), "utf8")} of ${(await readdir(folder)).length - 1}`,
    faults: "only",
  } as const;
  await crashTest(store);
  expect((await failureOf({ ...store, fileSystem: "posix" })).only).toBe("2:full-disk");
});

test("the library cannot change anything outside its folder", async () => {
  const outside = join(import.meta.dirname, "must-not-exist");
  const { message } = await failureOf({ check: () => 0, workload: () => writeFile(outside, "") });
  expect(message).toContain(`EROFS: read-only file system, open '${outside}'`);
  expect(message).toContain(`it tried to change ${outside}, which is outside the test's folder`);
});

test("a long text that check returns wrongly is shown where it differs from the saved one", async () => {
  const start = "x".repeat(500);
  const { message } = await failureOf({
    workload: async ({ folder, saved }) => {
      await writeFile(join(folder, "a"), "");
      saved(`${start}!`);
    },
    check: () => `${start}?`,
  });
  expect(message).toMatch(/slice\(500, 520\) = '!'.* check returned .*slice\(500, 520\) = '\?'/);
});

test("an error of the library names a file as the list of calls does, without the test's folder", async () => {
  const failing = crashTest({
    async workload({ folder, saved }) {
      await writeFile(join(folder, "data.tmp"), "one", { flush: true });
      await rename(join(folder, "data.tmp"), join(folder, "data"));
      saved("one");
    },
    check: ({ folder }) => readFile(join(folder, "data"), "utf8"),
  });
  await expect(failing).rejects.toThrow("no such file or directory, open 'data'");
});
