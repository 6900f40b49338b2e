// @module-tag posix
import fs from "node:fs";
import { copyFile, open, rename, unlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { crashTest, type CrashTestOptions } from "../../../programs/crash/index.ts";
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

describe("a workload with more calls than faults are tried", () => {
  const values = (count: number): string[] => Array.from({ length: count }, (_, n) => String(n).padEnd(5_000, "."));
  const few = { faults: "only", states: 10 } as const;

  test.each([12, 24])(
    "has each call site hit, also one that a single save of %i uses",
    { tags: ["slow"] },
    async (count) => {
      const write = (path: string, text: string) =>
        (text.startsWith('"7.') ? ways.ignoresShortWrites : ways.syncsAll)(path, text);
      const { only } = await failureOf({ ...settingsThat(write, values(count), ""), ...few });
      expect(only).toBe("37:short-write");
    },
  );

  test("is told that it got a sample", { tags: ["slow"] }, async () => {
    const { faults, notes } = await crashTest({ ...settingsThat(ways.syncsAll, values(6), ""), ...few });
    expect(notes.join()).toMatch(new RegExp(`^a sample of ${faults - 2} of \\d+ faults was tried`));
  });
});

test("a rename that fails must not be replaced by a copy", async () => {
  const store = storeThat(async (path, text) => {
    await writeFile(`${path}.tmp`, text, { flush: true });
    await rename(`${path}.tmp`, path).catch(() => copyFile(`${path}.tmp`, path));
    await syncFolder(dirname(path));
  });
  expect(await messageOf(store)).toContain("rename db.json.tmp to db.json ← fails with an I/O error");
  expect((await failureOf({ ...store, only: "9:full-disk" })).message).toContain("← fails: the disk is full");
});

test("an error at close means that the data may be gone", { tags: ["slow"] }, async () => {
  const closing = (onError: (error: unknown) => void): CrashTestOptions<number> =>
    storeThat(async (path, text) => {
      const file = await open(`${path}.tmp`, "w");
      await file.writeFile(text);
      await file.close().catch(onError);
      await syncFolder(`${path}.tmp`);
      await rename(`${path}.tmp`, path);
      await syncFolder(dirname(path));
    });
  const message = await messageOf(closing(() => undefined));
  expect(message).toContain("close db.json.tmp ← fails with an I/O error");
  expect(message).toContain("the library ignores the error and goes on");
  const careful = closing((error) => {
    throw error;
  });
  expect((await crashTest(careful)).faults).toBeGreaterThan(20);
});

test("a library that ignores a failed write is told so", async () => {
  const message = await messageOf(storeThat((path, text) => ways.syncsAll(path, text).catch(() => undefined)));
  expect(message).toContain("let the save fail when this call fails: the library ignores the error and goes on");
});

test("a later save that empties the store does not excuse one that a fault has wiped", async () => {
  const write = (path: string, text: string) =>
    (text.length > 5_000 ? ways.ignoresShortWrites : ways.syncsAll)(path, text);
  const store = settingsThat(write, [["x".repeat(5_000)], []], []);
  expect((await failureOf({ ...store, only: "2:partial-write" })).message).toContain("but the library found []");
});

test("cleaning up after a failed save counts, although nobody waits for it", { tags: ["slow"] }, async () => {
  const store = storeThat((path, text) =>
    ways.syncsAll(path, text).catch((error: unknown) => {
      void unlink(path).catch(() => undefined);
      throw error;
    }),
  );
  expect(await messageOf(store)).toContain("1 had been saved, but the library found 0");
});

test("a loop must go on where a short write has ended", async () => {
  const write = async (path: string, text: string): Promise<void> => {
    const file = await open(`${path}.tmp`, "w");
    const bytes = Buffer.from(text);
    // The bug: it starts at 0 again.
    for (let left = bytes.length; left > 0;) left -= (await file.write(bytes, 0, left)).bytesWritten;
    await file.sync();
    await file.close();
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  };
  const message = await messageOf(settingsThat(write, ["x".repeat(5_000)], ""));
  expect(message).toContain("after a short write, go on with the bytes that are left");
});

test("a deletion that fails must fail the save", async () => {
  const message = await messageOf<string | undefined>({
    setup: ({ folder }) => writeFile(join(folder, "session"), "secret"),
    workload: async ({ folder, saved }) => {
      await unlink(join(folder, "session")).catch(() => undefined);
      await syncFolder(folder);
      saved(undefined);
    },
    check: ({ folder }) => textOf(join(folder, "session")),
  });
  expect(message).toContain("delete session ← fails with an I/O error");
});

describe("a file that cannot be read", () => {
  const setup = ({ folder }: { readonly folder: string }) => writeFile(join(folder, "list"), '["old"]');
  const strictly = async (path: string): Promise<string[]> => JSON.parse((await textOf(path)) ?? "[]") as string[];
  const adding = (load: (path: string) => Promise<string[]>): CrashTestOptions<string[]> => ({
    setup,
    workload: async ({ folder, saved }) => {
      const list = [...(await load(join(folder, "list"))), "new"];
      await ways.syncsAll(join(folder, "list"), JSON.stringify(list));
      saved(list);
    },
    check: ({ folder }) => leniently(join(folder, "list"), []),
  });

  test("must not be taken for an empty one by a save", async () => {
    const message = await messageOf(adding((path) => leniently(path, [])));
    expect(message).toContain("the library went on and saved [ 'new' ] instead of [ 'old', 'new' ]");
    expect(message).toContain("pass on the error when list cannot be read");
    expect((await crashTest(adding(strictly))).faults).toBeGreaterThan(10);
  });

  test("must not be reset when the library is opened", async () => {
    const check = ({ folder }: { readonly folder: string }): Promise<string[]> =>
      strictly(join(folder, "list")).catch(() => ways.syncsAll(join(folder, "list"), "[]").then(() => []));
    expect(await messageOf({ ...adding(strictly), check })).toContain(
      "After the workload, the library is opened again",
    );
  });
});

test("a library that tries until there is room comes to an end", { tags: ["slow"] }, async () => {
  const write = async (path: string, text: string): Promise<void> => {
    for (;;) {
      try {
        fs.writeFileSync(`${path}.tmp`, text, { flush: true });
        break;
      } catch {
        // Again, with a new file.
      }
    }
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  };
  expect((await crashTest({ ...settingsThat(write, [1], 0), only: "1:full-disk" })).faults).toBe(1);
});

test("a workload that makes its calls only once has not been tested with faults", async () => {
  const written = new Set<string>();
  const store = storeThat(async (path, text) => {
    if (!written.has(text)) await ways.ignoresFailedSyncs(path, text);
    written.add(text);
  });
  expect((await failureOf(store)).message).toMatch(/^(\d+) of \1 faults could not be injected/);
});

describe("a library that never answers after a fault", { tags: ["slow"] }, () => {
  const never = new Promise<never>(() => undefined);

  test("fails the test, which names the call", async () => {
    const store = storeThat((path, text) => ways.syncsAll(path, text).catch(() => never));
    const { message, only } = await failureOf({ ...store, faults: "only" });
    expect(message).toMatch(/^after an I\/O error, the library hangs: /);
    expect(message).toContain("create db.json.tmp ← fails with an I/O error");
    expect(only).toBe("1:io-error");
  });

  test("passes with a note if it keeps trying while the disk is full", async () => {
    const write = async (path: string, text: string): Promise<void> => {
      await ways.syncsAll(path, text).catch(async () => {
        await setTimeout(50);
        await write(path, text);
      });
    };
    const { notes } = await crashTest({ ...storeThat(write), only: "1:full-disk" });
    expect(notes.join()).toContain("the library keeps retrying after full-disk in create");
  });
});

describe("a library that reads its files only when it is opened", () => {
  type Load = (path: string) => Promise<Record<string, number>>;
  const storeWith = (load: Load, next: (old: number | undefined) => number): CrashTestOptions<object> => ({
    workload: async ({ folder, saved }) => {
      const [all, expected] = [await load(join(folder, "db")), {} as Record<string, number>];
      for (const key of ["a", "b"]) {
        expected[key] = all[key] = next(all[key]);
        await ways.syncsAll(join(folder, "db"), JSON.stringify(all));
        saved(expected);
      }
    },
    check: ({ folder }) => load(join(folder, "db")),
    faults: "only",
  });
  const lenient: Load = (path) => leniently(path, {});
  const strict: Load = async (path) => JSON.parse((await textOf(path)) ?? "{}") as Record<string, number>;
  const WORKLOADS = [
    ["counts up", (old = 0) => old + 1],
    ["writes the same again", () => 7],
  ] as const;

  test.each(WORKLOADS)(
    "loses data if it takes a read error for an empty store, and the workload %s",
    { tags: ["slow"] },
    async (_, next) => {
      const message = await messageOf(storeWith(lenient, next));
      expect(message).toMatch(/^after an I\/O error, saved data is lost: .* as if the first run had saved nothing/);
      expect(message).toContain("The workload runs a second time");
      expect(message).toContain("pass on the error when db cannot be read");
    },
  );

  test.each(WORKLOADS)("passes if it reports the error, and the workload %s", async (_, next) => {
    expect((await crashTest(storeWith(strict, next))).notes).toEqual([]);
  });

  test("is told that this was not tried if its workload needs an empty folder", async () => {
    const once = (old: number | undefined): number => {
      if (old !== undefined) throw new Error("the key exists");
      return 1;
    };
    expect((await crashTest(storeWith(strict, once))).notes.join()).toContain(
      "read errors at a later opening were not",
    );
  });
});
