// @module-tag posix
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, openAsBlob } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { isUndecided } from "../../../programs/crash/crash-test-error.ts";
import { crashTest } from "../../../programs/crash/index.ts";
import { failureOf, messageOf, storeThat, textOf, ways } from "./support/stores.ts";

const check = () => 0;

test("the author is told when a library works in a thread or in another program", async () => {
  const inThread = ({ folder }: { readonly folder: string }) => {
    const program = `require("node:fs").writeFileSync(${JSON.stringify(join(folder, "a"))}, "")`;
    return new Promise((_, reject) => void new Worker(program, { eval: true }).on("error", reject));
  };
  const thread = await failureOf({ check, workload: inThread });
  expect(thread.message).toMatch(/ENOENT|ENOTDIR/);
  expect(thread.message).toContain("it started a worker thread, whose files are not simulated");

  const program = await failureOf({ check, workload: () => void spawnSync(process.execPath, ["--version"]) });
  expect(program.message).toContain("the workload changed nothing in its folder");
  expect(program.message).toContain("it started another program, whose files are not simulated");
});

describe("a store that is safe as far as the test can see", () => {
  const store = storeThat(ways.syncsAll);
  const followedBy = (more: (folder: string) => unknown): typeof store => ({
    ...store,
    faults: false,
    workload: async (context) => {
      await store.workload(context);
      await more(context.folder);
    },
  });

  test("does not pass if it lets a program work in its folder, which not even root can create", async () => {
    const program = "try { fs.mkdirSync(process.argv[1], { recursive: true }) } catch { process.exit(7) }";
    let status: number | null = null;
    const { message } = await failureOf(
      followedBy((folder) => ({ status } = spawnSync(process.execPath, ["-e", program, folder]))),
    );
    expect(message).toContain("where the test cannot see it:\n- it started another program");
    expect(status).toBe(7);
  });

  test("does not pass if it sends its folder to a thread that is older than the test", async () => {
    const thread = new Worker("require('node:worker_threads').parentPort.once('message', () => {})", { eval: true });
    const ended = once(thread, "exit");
    const { message } = await failureOf(
      followedBy((folder) => thread.postMessage({ compact: join(folder, "db.json") })),
    );
    expect(message).toContain("it sent the test's folder to another thread or program");
    await ended;
  });

  test("passes only on request if it does something else beyond the simulation", async () => {
    const outside = join(import.meta.dirname, "must-not-exist");
    const escaping = followedBy(() => writeFile(outside, "").catch(() => spawnSync("true")));
    expect(isUndecided(await failureOf({ ...escaping, accept: ["leftover-work"] }))).toBe(true);
    const { escapes } = await crashTest({ ...escaping, accept: ["escapes"] });
    expect(escapes).toEqual([
      `it tried to change ${outside}, which is outside the test's folder`,
      "it started another program, whose files are not simulated",
    ]);
  });
});

test("a power loss empties the temporary folder", async () => {
  const kept = join(tmpdir(), "faultline-never-created");
  const message = await messageOf<string | undefined>({
    workload: async ({ folder, saved }) => {
      await mkdir(join(folder, "index"));
      await ways.syncsAll(join(folder, "index", "name"), kept);
      await writeFile(kept, "data", { flush: true });
      saved("data");
    },
    check: async () => ((await textOf(kept)) === "data" ? "data" : undefined),
  });
  expect(message).toMatch(/^after a power loss, saved data is lost/);
  expect(await textOf(kept)).toBeUndefined();
});

test("the author is told when a library keeps an instance for each path", async () => {
  const known = new Set<string>();
  const opened = (folder: string): string => {
    if (!known.has(folder)) mkdirSync(join(folder, "data"), { recursive: true });
    known.add(folder);
    return join(folder, "data");
  };
  const store = storeThat(ways.syncsAll);
  const { message } = await failureOf<number>({
    workload: ({ folder, saved }) => store.workload({ folder: opened(folder), saved }),
    check: ({ folder }) => store.check({ folder: opened(folder) }),
  });
  expect(message).toContain("The library keeps an instance or data for each path in memory");
  expect(message).not.toContain("copied functions");
});

test("a library that ends its process on damaged data has failed, and the test goes on", async () => {
  // As a test runner does between two files, after the library has been loaded.
  const { exit } = Object.getOwnPropertyDescriptors(process);
  onTestFinished(() => void Object.defineProperty(process, "exit", exit));
  process.exit = () => expect.unreachable("the runner's process.exit was called");
  const store = storeThat(ways.writesInPlace);
  const { message } = await failureOf({
    ...store,
    check: (context) => Promise.resolve(store.check(context)).catch(() => process.exit(0)),
  });
  expect(message).toContain("the library failed: Error: process.exit(0) was called");
});

test("another operating system is refused", async () => {
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
  const refused = failureOf(storeThat(ways.syncsAll));
  platform.mockRestore();
  expect((await refused).message).toBe("crashTest runs on Linux and macOS, not on win32; on Windows, use WSL");
});

test("a function that is not simulated says so, and does not silently find nothing", async () => {
  const workload = ({ folder }: { readonly folder: string }) => openAsBlob(join(folder, "a"));
  expect((await failureOf({ check, workload })).message).toContain("fs.openAsBlob() is not simulated in a crash test");
});

test("an error that nobody handles ends the program under test, and not the test runner", async () => {
  const store = storeThat(ways.writesInPlace);
  const { message } = await failureOf({
    ...store,
    // A library that reads in the background: nobody waits for the promise.
    check: (context) =>
      new Promise((resolve) => {
        void Promise.resolve(store.check(context)).then(resolve);
      }),
  });
  expect(message).toContain("data is damaged: the library failed: SyntaxError");
});

test("a library that never answers after a crash has failed", { tags: ["slow"] }, async () => {
  const store = storeThat(ways.writesInPlace);
  const { message } = await failureOf({
    ...store,
    check: async (context) => {
      try {
        return await store.check(context);
      } catch {
        return new Promise<number>(() => undefined);
      }
    },
  });
  expect(message).toContain("the library failed: it never ends");
});

test("every run has the same result, though file names are random", { tags: ["slow"] }, async () => {
  const names = new Set<string>();
  const store = storeThat(async (path, text) => {
    const name = `${path}.${Math.random()}`;
    names.add(name);
    await writeFile(name, text);
    await ways.syncsAll(path, text);
  });
  const reports = [await crashTest(store), await crashTest(store), await crashTest(store)];
  expect(names.size).toBeGreaterThan(6);
  expect(reports[1]).toEqual(reports[0]);
  expect(reports[2]).toEqual(reports[0]);
});

test("a signal ends the test early", async () => {
  const stop = new AbortController();
  const store = storeThat(ways.syncsAll);
  const ended = crashTest({
    ...store,
    signal: stop.signal,
    check: (context) => {
      stop.abort(new Error("enough"));
      return store.check(context);
    },
  });
  await expect(ended).rejects.toThrow("enough");
});
