// @module-tag posix
import { chmod, open, rename, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { isUndecided } from "../../../programs/crash/crash-test-error.ts";
import { crashTest, type CrashTestOptions } from "../../../programs/crash/index.ts";
import { lastValue, lineOf, logOf, openLog } from "./support/log.ts";
import { failureOf, messageOf, settingsThat, storeThat, syncFolder, textOf, ways } from "./support/stores.ts";

describe("a write that spans pages", () => {
  const strictly = async (context: { readonly folder: string }): Promise<string> => {
    const text = (await textOf(join(context.folder, "log"))) ?? "";
    if (text !== "" && !text.endsWith("\n")) throw new Error(`incomplete at ${text.length}`);
    return lastValue(context);
  };

  test("is torn by a kill, also if it is short and only crosses a boundary", async () => {
    const message = await messageOf({ ...logOf(3_000), check: strictly });
    expect(message).toMatch(/^after the process was killed, data is damaged: .* incomplete at 4096/);
    expect(message).toContain("write 3046 bytes at 3046 to log ← cut off after 1050 bytes");
    expect(message).toContain("drop an incomplete last record when opening");
  });

  test("is torn by a power loss after it has ended", async () => {
    // The name comes only after the write, so a kill cannot show a part. An empty file counts as none.
    const message = await messageOf({
      workload: async ({ folder, saved }) => {
        await writeFile(join(folder, "new"), lineOf("one", 9_000));
        await rename(join(folder, "new"), join(folder, "log"));
        saved("one");
      },
      check: strictly,
      promise: "whole",
    });
    expect(message).toMatch(/^after a power loss, data is damaged: .* incomplete at (4096|8192)/);
  });

  test.each(["ext4", "posix"] as const)(
    "does no harm to a log with checksums on %s",
    { tags: ["slow"] },
    async (fileSystem) => {
      const report = await crashTest({ ...logOf(5_000), fileSystem, states: 300, resume: true });
      expect(report.checks).toBeGreaterThan(8);
    },
  );

  test("is torn at a sample of its boundaries if it is long, and the report says so", { tags: ["slow"] }, async () => {
    const { notes } = await crashTest({ ...logOf(60_000), faults: false, states: 100 });
    expect(notes).toContain("long writes were torn at a sample of their page boundaries");
  });

  test("takes no more states if the file is four times as large and comes in pieces", { tags: ["slow"] }, async () => {
    const statesFor = async (pieces: number): Promise<number> => {
      const store = storeThat(async (path, text) => {
        await writeFile(`${path}.tmp`, [text, ...Array.from({ length: pieces }, () => " ".repeat(9_000))], {
          flush: true,
        });
        await rename(`${path}.tmp`, path);
        await syncFolder(dirname(path));
      });
      return (await crashTest({ ...store, states: 50 })).states;
    };
    expect(await statesFor(32)).toBeLessThan((await statesFor(8)) * 1.2);
  });

  test("can lose a page in the middle, which marks at both ends do not show", { tags: ["slow"] }, async () => {
    const record = `<${"x".repeat(20_000)}>`;
    const message = await messageOf<string>({
      workload: async ({ folder, saved }) => {
        const log = await openLog(folder);
        await log.appendFile(record);
        await log.sync();
        saved(record);
      },
      check: async ({ folder }) => /^<x{4000}[^]*x{3000}>$/.exec((await textOf(join(folder, "log"))) ?? "")?.[0] ?? "",
      fileSystem: "posix",
    });
    expect(message).toContain("are not what was written");
  });
});

test("a write to a file that syncs by itself can be torn between its sectors", async () => {
  const message = await messageOf<string | undefined>({
    setup: ({ folder }) => writeFile(join(folder, "slot"), "a".repeat(2_000)),
    workload: async ({ folder, saved }) => {
      await writeFile(join(folder, "slot"), "b".repeat(2_000), { flag: "rs+" });
      saved("b".repeat(2_000));
    },
    check: ({ folder }) => textOf(join(folder, "slot")),
  });
  expect(message).toMatch(/^after a power loss, data is damaged/);
});

test("a single save into an empty folder puts no old data at risk, and the report says so", async () => {
  const { notes } = await crashTest(settingsThat(ways.syncsAll, [1], 0));
  expect(notes).toEqual([expect.stringContaining("no old data was at risk")]);
});

test("with the option resume, a log must not append behind a torn record", { tags: ["slow"] }, async () => {
  const message = await messageOf({ ...logOf(5_000, false), resume: true });
  expect(message).toContain("check recovers, and the workload runs again");
  expect(message).toContain("'one' had been saved, but the library found");
});

test("a stream reaches its file piece by piece", async () => {
  const { workload } = storeThat(async (path, text) => {
    const file = await open(path, "a");
    await file.appendFile(["\n", text.slice(0, 3), text.slice(3)] as unknown as string);
    await file.sync();
    await file.close();
  });
  const last = async ({ folder }: { readonly folder: string }): Promise<number> => {
    const line = (await textOf(join(folder, "db.json")))?.trim().split("\n").at(-1) ?? "";
    return line === "" ? 0 : (JSON.parse(line) as { n: number }).n;
  };
  expect(await messageOf({ workload, check: last })).toMatch(/^after the process was killed, data is damaged/);
});

describe("the mode of a secret", () => {
  const secret = (write: (path: string, text: string) => Promise<void>): CrashTestOptions<number> => {
    const store = storeThat(write);
    const check = async ({ folder }: { readonly folder: string }): Promise<number> => {
      const found = await store.check({ folder });
      if (found > 0 && ((await stat(join(folder, "db.json"))).mode & 0o077) !== 0)
        throw new Error("others can read it");
      return found;
    };
    return { ...store, check };
  };
  const replace = async (path: string, text: string, mode: number, beforeRename?: () => unknown): Promise<void> => {
    await writeFile(`${path}.tmp`, text, { flush: true, mode });
    await beforeRename?.();
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  };

  test("survives if the file was created with it", { tags: ["slow"] }, async () => {
    const report = await crashTest({ ...secret((path, text) => replace(path, text, 0o600)), fileSystem: "posix" });
    expect(report.calls).toBe(10);
  });

  test("is wrong after a kill if it is set last", async () => {
    const late = secret((path, text) => replace(path, text, 0o644).then(() => chmod(path, 0o600)));
    expect(await messageOf(late)).toMatch(/^after the process was killed, .* others can read it/);
  });

  test(
    "that is set after the sync survives on ext4, which keeps the order; POSIX permits its loss",
    { tags: ["slow"] },
    async () => {
      const unsynced = secret((path, text) => replace(path, text, 0o644, () => chmod(`${path}.tmp`, 0o600)));
      expect((await crashTest(unsynced)).calls).toBe(10);
      expect(await messageOf({ ...unsynced, fileSystem: "posix" })).toContain("db.json: still has the mode 644");
    },
  );
});

describe("a sync that only seems to be there", () => {
  test("nobody waits for it", async () => {
    const store = storeThat(async (path, text) => {
      const file = await open(`${path}.tmp`, "w");
      await file.writeFile(text);
      await Promise.all([file.sync(), rename(`${path}.tmp`, path)]);
      await file.close();
      await syncFolder(dirname(path));
    });
    expect(await messageOf(store)).toContain("wait for the sync of db.json.tmp before renaming it to db.json");
  });

  test("it overtakes a rename that nobody waits for", async () => {
    const store = storeThat(async (path, text) => {
      await writeFile(`${path}.tmp`, text, { flush: true });
      await Promise.all([rename(`${path}.tmp`, path), syncFolder(dirname(path))]);
    });
    expect(await messageOf(store)).toMatch(/^after a power loss, saved data is lost/);
  });

  test("Node ignores flush for a handle", async () => {
    const store = storeThat(async (path, text) => {
      const file = await open(`${path}.tmp`, "w");
      await writeFile(file, text, { flush: true });
      await file.close();
      await rename(`${path}.tmp`, path);
      await syncFolder(dirname(path));
    });
    expect(await messageOf(store)).toContain("sync db.json.tmp before renaming it to db.json");
  });

  test("it comes with the next save", async () => {
    const message = await messageOf({
      workload: async ({ folder, saved }) => {
        const log = await openLog(folder);
        for (const value of ["one", "two"]) {
          await log.sync();
          await log.appendFile(lineOf(value));
          saved(value);
        }
      },
      check: lastValue,
    });
    expect(message).toContain("wait for the sync of log before reporting the save as done: it comes only afterwards");
  });
});

test("a library that rewrites its file when it opens it is crashed there too", { tags: ["slow"] }, async () => {
  const store = storeThat(ways.syncsAll);
  const tidying =
    (write: (path: string, text: string) => Promise<void>) => async (context: { readonly folder: string }) => {
      const n = await store.check(context);
      if (n > 0) await write(join(context.folder, "db.json"), JSON.stringify({ n }));
      return n;
    };
  expect(await messageOf({ ...store, check: tidying(ways.writesInPlace) })).toContain("check begins to recover");
  const unawaited = tidying((path, text) => Promise.resolve(void ways.writesInPlace(path, text)));
  expect(await messageOf({ ...store, check: unawaited })).toContain("check begins to recover");
  expect((await crashTest({ ...store, check: tidying(ways.syncsAll) })).calls).toBe(10);
});

describe("work that goes on after the workload has returned", () => {
  const store = storeThat(ways.syncsAll);
  const compacting = (start: (compact: () => void) => unknown): CrashTestOptions<number> => ({
    ...store,
    workload: async (context) => {
      await store.workload(context);
      start(() => void ways.writesInPlace(join(context.folder, "db.json"), '{"n":2}'));
    },
  });

  test.each([
    ["at once", (compact: () => void) => compact()],
    ["by a timer", (compact: () => void) => setTimeout(compact, 20)],
  ])("is crashed too if it starts %s", async (_, start) => {
    expect(await messageOf(compacting(start))).toMatch(/^after the process was killed, data is damaged/);
  });

  test.each<[string, (work: () => void) => NodeJS.Timeout]>([
    ["a timer that is too far off", (work) => setTimeout(work, 1e6)],
    ["a timer that keeps no process alive", (work) => setTimeout(work, 1e6).unref()],
    ["an interval", (work) => setInterval(work, 1e6)],
  ])("leaves the test undecided if it waits for %s, unless that is accepted", async (_, start) => {
    const timers: NodeJS.Timeout[] = [];
    onTestFinished(() => timers.forEach(clearTimeout));
    const late = { ...compacting((compact) => timers.push(start(compact))), faults: false };
    expect(isUndecided(await failureOf(late))).toBe(true);
    const { notes } = await crashTest({ ...late, accept: ["leftover-work"] });
    expect(notes.join()).toContain("the library was still at work after the workload");
  });

  test("does not include an interval that changes no file", async () => {
    const timers: NodeJS.Timeout[] = [];
    onTestFinished(() => timers.forEach(clearTimeout));
    const measuring = compacting(() => timers.push(setInterval(() => undefined, 1e6)));
    expect((await crashTest({ ...measuring, faults: false })).notes).toEqual([]);
  });
});

describe("a pass needs a positive control", () => {
  const store = { ...storeThat(ways.syncsAll), faults: false };
  /** Reports no values, so only an error of `check` can show harm. */
  const checkedBy = (read: (path: string) => Promise<unknown>): CrashTestOptions<unknown> => ({
    ...store,
    promise: "whole",
    workload: ({ folder, saved }) => store.workload({ folder, saved: () => saved("fine") }),
    check: ({ folder }) => read(join(folder, "db.json")).then(() => "fine"),
  });

  test("which the report names, with the file system", async () => {
    expect(await crashTest(store)).toMatchObject({
      control: expect.stringContaining("rolled back") as string,
      fileSystem: "ext4",
    });
  });

  test("which is a damaged file, if check looks only for damage", async () => {
    const { control } = await crashTest(checkedBy(async (path) => JSON.parse((await textOf(path)) ?? "{}") as unknown));
    expect(control).toContain("garbage");
  });

  test("so a check that reads the files but accepts anything is undecided", async () => {
    expect(isUndecided(await failureOf(checkedBy(textOf)))).toBe(true);
  });
});
