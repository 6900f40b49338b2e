// @module-tag posix
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { crashTest, type CrashTestOptions } from "../../../programs/crash/index.ts";
import { lastValue, lineOf, openLog } from "./support/log.ts";
import {
  failureOf,
  leniently,
  messageOf,
  settingsThat,
  storeThat,
  syncFolder,
  textOf,
  ways,
} from "./support/stores.ts";

describe("a later save excuses nothing", () => {
  const inPlace = async (path: string, text: string): Promise<void> => {
    await ways.writesInPlace(path, text);
    await syncFolder(dirname(path));
  };

  test.each(["durable", "whole"] as const)("a list that a kill wipes is emptied at the end (%s)", async (promise) => {
    const store = settingsThat(inPlace, [["milk"], ["milk", "tea"], ["tea"], []], []);
    expect(await messageOf({ ...store, promise })).toMatch(/^after the process was killed, saved data is lost/);
  });

  test("a save that is not synced is followed by one that restores the old value", async () => {
    const write = (path: string, text: string) => (text === '"on"' ? ways.syncsTheFile : ways.syncsAll)(path, text);
    const message = await messageOf({ ...settingsThat(write, ["off", "on", "off"], ""), faults: false });
    expect(message).toContain("'on' had been saved, but the library found 'off'");
  });

  test("a damaged file looks like a value that is saved later", async () => {
    const message = await messageOf<string | undefined>({
      workload: async ({ folder, saved }) => {
        for (const text of ["first", "second", ""]) {
          await inPlace(join(folder, "note"), text);
          saved(text);
        }
      },
      check: ({ folder }) => textOf(join(folder, "note")),
    });
    expect(message).toContain("the library found '', which had not been saved yet");
  });

  test.each(["durable", "whole"] as const)(
    "a safe store may repeat its values (%s)",
    { tags: ["slow"] },
    async (promise) => {
      const report = await crashTest({ ...settingsThat(ways.syncsAll, [1, 0, 1, 1], 0), promise });
      expect(report.faults).toBeGreaterThan(40);
    },
  );
});

describe("saves that are under way together", () => {
  test("may be written as one batch", async () => {
    const report = await crashTest({
      workload: async ({ folder, saved }) => {
        const log = await openLog(folder);
        const batch = ["a", "b", "c"].map((name) => `${name}${randomUUID()}`);
        await log.appendFile(batch.map((value) => lineOf(value, 3_000)).join(""));
        await log.sync();
        for (const value of batch) saved(value);
      },
      check: lastValue,
    });
    expect(report.faults).toBeGreaterThan(5);
  });

  test("may be written before the first is acknowledged", async () => {
    const report = await crashTest({
      workload: async ({ folder, saved }) => {
        const log = await openLog(folder);
        for (const value of ["a", "b", "c"]) await log.appendFile(lineOf(value));
        for (const value of ["a", "b", "c"]) {
          await log.sync();
          saved(value);
        }
      },
      check: lastValue,
    });
    expect(report.states).toBeGreaterThan(20);
  });

  test.each([
    ["repeat", (n: number) => String(n % 2)],
    ["are random", () => randomUUID()],
  ])("may each replace the file, with values that %s", { tags: ["slow"] }, async (_, valueOf) => {
    const save = async (folder: string, n: number, value: string): Promise<void> => {
      await writeFile(join(folder, `tmp${n}`), value, { flush: true });
      await rename(join(folder, `tmp${n}`), join(folder, "value"));
      await syncFolder(folder);
    };
    const report = await crashTest<string | undefined>({
      workload: ({ folder, saved }) =>
        Promise.all([1, 2, 3].map(valueOf).map((value, n) => save(folder, n, value).then(() => saved(value)))),
      check: ({ folder }) => textOf(join(folder, "value")),
    });
    expect(report.faults).toBeGreaterThan(30);
  });

  test("must not count on a sync that began before their write", async () => {
    const message = await messageOf({
      workload: async ({ folder, saved }) => {
        const log = await openLog(folder);
        await log.appendFile(lineOf("a"));
        const synced = log.sync();
        await log.appendFile(lineOf("b"));
        await synced;
        for (const value of ["a", "b"]) saved(value);
      },
      check: lastValue,
    });
    expect(message).toContain("'b' had been saved, but the library found 'a'");
  });
});

describe("random values", () => {
  const tokens = (write: (path: string, text: string) => Promise<void>): CrashTestOptions<string> => ({
    workload: async ({ folder, saved }) => {
      for (const token of [randomUUID(), randomUUID(), randomUUID()]) {
        // This workload goes on after a save that fails.
        await write(join(folder, "token"), token.padEnd(5_000)).then(() => saved(token.padEnd(5_000)), String);
      }
    },
    check: async ({ folder }) => (await textOf(join(folder, "token"))) ?? "none",
  });

  test("raise no alarm", { tags: ["slow"] }, async () => {
    expect((await crashTest(tokens(ways.syncsAll))).faults).toBeGreaterThan(40);
  });

  test("hide no damage", { tags: ["slow"] }, async () => {
    expect(await messageOf(tokens(ways.ignoresShortWrites))).toMatch(/^after the disk was full, data is damaged/);
  });
});

test(
  "with the promise whole, a save must not destroy an earlier one that has reached the disk by itself",
  { tags: ["slow"] },
  async () => {
    const store = { ...settingsThat(ways.syncsNothing, ["old", "new"], ""), promise: "whole" } as const;
    const message = await messageOf({ ...store, fileSystem: "posix" });
    expect(message).toContain("'old' had been safe before, but the library found ''");
    expect(message).toContain("saved 'old'\n       a while later, all of this has reached the disk");
    // ext4 writes a file before it renames it over another.
    expect((await crashTest(store)).states).toBeGreaterThan(30);
  },
);

describe("a check that could not notice a loss is refused", () => {
  const unsafe = storeThat(ways.syncsNothing);

  test("neither function passes a value", async () => {
    const { message } = await failureOf<undefined>({
      workload: ({ folder, saved }) => unsafe.workload({ folder, saved: () => saved(undefined) }),
      check: ({ folder }) => leniently(join(folder, "db.json"), 0).then(() => undefined),
    });
    expect(message).toContain("every saved value is undefined, which check also returns for an empty folder");
  });

  test("the values are objects with only private fields, and check fails on an empty folder", async () => {
    class Settings {
      readonly #content: unknown;
      constructor(content: unknown) {
        this.#content = content;
      }
      get content(): unknown {
        return this.#content;
      }
    }
    const { message } = await failureOf<Settings>({
      workload: ({ folder, saved }) => unsafe.workload({ folder, saved: (value) => saved(new Settings(value)) }),
      check: async ({ folder }) => new Settings(await readFile(join(folder, "db.json"), "utf8")),
    });
    expect(message).toContain("every saved value is {}, so the loss of a later save would not show");
  });

  test("but a workload may keep the data of its setup as it is", async () => {
    const report = await crashTest({
      ...settingsThat(ways.syncsAll, ["same"], ""),
      setup: ({ folder }) => writeFile(join(folder, "db.json"), '"same"'),
    });
    expect(report.calls).toBe(5);
  });

  test.each([
    ["by path, after one save", (folder: string) => folder, [1]],
    ["for all paths", () => "", [1, 2]],
  ])("a cache answers if the file exists: %s", async (_, keyOf, values) => {
    const cache = new Map<string, number>();
    const { message } = await failureOf<number>({
      workload: async ({ folder, saved }) => {
        for (const value of values) {
          await writeFile(join(folder, "tmp"), String(value));
          await rename(join(folder, "tmp"), join(folder, "n"));
          await syncFolder(folder);
          saved(cache.set(keyOf(folder), value).get(keyOf(folder)) ?? 0);
        }
      },
      check: ({ folder }) => {
        return existsSync(join(folder, "n")) ? (cache.get(keyOf(folder)) ?? leniently(join(folder, "n"), 0)) : 0;
      },
    });
    expect(message).toContain("check found saved data without reading it: the library keeps it in memory");
  });
});
