/** Runs crash tests in a process in which nothing else has happened, and prints what they have left behind. */
import { executionAsyncId } from "node:async_hooks";
import fs from "node:fs";
import { join } from "node:path";
import { crashTest } from "../../../../programs/crash/index.ts";
import { storeThat, ways } from "./stores.ts";

/** Promises have ids only while a hook watches them. */
async function arePromisesWatched(): Promise<boolean> {
  await new Promise((resolve) => setImmediate(resolve));
  const idOfReaction = (): Promise<number> => Promise.resolve().then(executionAsyncId);
  return (await idOfReaction()) !== (await idOfReaction());
}

function stateOfProcess(): unknown[] {
  const functions = [process, fs, fs.promises, globalThis].flatMap((owner) =>
    Object.values(Object.getOwnPropertyDescriptors(owner)).filter(({ value }) => typeof value === "function"),
  );
  const listeners = ["uncaughtException", "unhandledRejection", "beforeExit"].flatMap((name) =>
    process.rawListeners(name),
  );
  return [...functions.map(({ value }): unknown => value), ...listeners];
}

const store = { ...storeThat(ways.syncsAll), faults: false };
process.on("uncaughtException", (error) => {
  throw error;
});
const before = stateOfProcess();
await crashTest(store);
await crashTest(storeThat(ways.writesInPlace)).catch(() => undefined);
const after = stateOfProcess();
const changed = before.length !== after.length || before.some((each) => !after.includes(each));
const watched = await arePromisesWatched();

// A library that renews a lock goes on after the test, and starts each timer from the one before.
let renewals = 0;
let isStopped = false;
const renew = (folder: string): void => {
  fs.statSync(join(folder, "db.json"));
  renewals++;
  if (!isStopped) setTimeout(renew, 1, folder).unref();
};
await crashTest({
  ...store,
  workload: async (context) => {
    await store.workload(context);
    if (renewals === 0) renew(context.folder);
  },
});
for (const until = renewals + 3; renewals < until;) await new Promise((resolve) => setTimeout(resolve, 1));
isStopped = true;
for (const last = renewals; renewals === last;) await new Promise((resolve) => setTimeout(resolve, 1));
await crashTest(store);

const watchedAfterTimers = await arePromisesWatched();

// Once node:sqlite is loaded, every later test of the process names it.
const sqlite = process.getBuiltinModule("node:sqlite") as { DatabaseSync: new (path: string) => object } | undefined;
const native = await crashTest({
  workload: ({ folder }) => sqlite && new sqlite.DatabaseSync(join(folder, "db")),
  check: () => 1,
}).catch(String);

process.stdout.write(JSON.stringify({ changed, watched, watchedAfterTimers, native }));
