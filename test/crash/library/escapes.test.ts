import { spawnSync } from "node:child_process";
import { openAsBlob } from "node:fs";
import { watch, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, test, vi } from "vitest";
import { crashTest } from "../../../crash/library/index.ts";
import { failureOf, storeThat, ways } from "./support/stores.ts";

const check = () => 0;

test("the author is told when a library works in a thread or in another program", async () => {
  const inThread = ({ folder }: { readonly folder: string }) => {
    const program = `require("node:fs").writeFileSync(${JSON.stringify(join(folder, "a"))}, "")`;
    return new Promise((_, reject) => void new Worker(program, { eval: true }).on("error", reject));
  };
  const thread = await failureOf({ check, workload: inThread });
  expect(thread.message).toContain("ENOENT");
  expect(thread.message).toContain("it started a worker thread, whose files are not simulated");

  const program = await failureOf({ check, workload: () => void spawnSync(process.execPath, ["--version"]) });
  expect(program.message).toContain("the workload changed nothing in its folder");
  expect(program.message).toContain("it started another program, whose files are not simulated");
});

test("the library works although the program has loaded it twice, as an ES module and as CommonJS", async () => {
  vi.resetModules();
  const second = await import("../../../crash/library/index.ts");
  expect(second.crashTest).not.toBe(crashTest);
  for (const test of [crashTest, second.crashTest, crashTest]) {
    expect((await test(storeThat(ways.syncsAll))).calls).toBeGreaterThan(0);
  }
});

test("a function that is not simulated says so, and does not silently find nothing", async () => {
  for (const wait of [
    ({ folder }: { readonly folder: string }) => watch(folder)[Symbol.asyncIterator]().next(),
    ({ folder }: { readonly folder: string }) => openAsBlob(join(folder, "a")),
  ]) {
    expect((await failureOf({ check, workload: wait })).message).toMatch(
      /fs\.\w+\(\) is not simulated in a crash test/,
    );
  }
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

test("a library that never answers after a crash has failed", async () => {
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

test("every run has the same result, though file names are random", async () => {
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
