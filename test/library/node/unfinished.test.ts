import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { simulate, type Sim } from "../../../library/node/index.ts";
import * as helpers from "./support/helpers.ts";
import { failureOf, folderWith, script } from "./support/programs.ts";

/** It never answers /never, never ends /slow, echoes on port 7, and has a timer of its own. */
const SERVER = `
require("node:http").createServer((request, response) => request.url === "/never" || response[request.url === "/slow" ? "write" : "end"]("ok")).listen(80);
require("node:net").createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(7);
setInterval(() => {}, 1000);`;

const LIBRARY = `
const { once } = require("node:events");
exports.connect = async () => {
  const socket = require("node:net").connect(7, "a");
  await once(socket, "connect");
  setInterval(() => socket.write("ping"), 1000);
  (async () => { for (;;) await new Promise((resolve) => setTimeout(resolve, 300)); })();
  return {
    ask: (text) => new Promise((resolve) => (socket.once("data", resolve), setImmediate(() => socket.write(text)))),
    async next() { await once(socket, "data"); socket.write("ack"); },
  };
};`;

interface Client {
  ask(text: string): Promise<unknown>;
  next(): Promise<void>;
}

type Story = (sim: Sim, connect: () => Promise<Client>) => unknown;

function run(story: Story): Promise<unknown> {
  const library = join(folderWith({ "client.cjs": LIBRARY }), "client.cjs");
  return simulate({ seeds: 2, nodes: { a: script(SERVER) } }, (sim) =>
    story(sim, async () =>
      (await sim.import<{ default: { connect: () => Promise<Client> } }>(library)).default.connect(),
    ),
  );
}

const check = (): void => expect.fail("nobody sees this");
const compare = (found: unknown): void => expect(String(found)).toBe("x");
const connected = async (socket = net.connect(7, "a")) => (await once(socket, "connect"), socket);
const ignore = (): void => undefined;
const wait = (time: number) => new Promise((resolve) => setTimeout(resolve, time));

async function healAfter(sim: Sim, sleep: (time: number) => Promise<unknown>): Promise<void> {
  sim.partition("a");
  await sleep(900);
  sim.heal();
}

async function healAndCheck(sim: Sim): Promise<void> {
  if (sim.seed > 0) {
    await sim.sleep(11);
    sim.heal();
  }
  check();
}

async function flap(sim: Sim): Promise<void> {
  for (let round = 0; round < 3; round++) {
    sim.partition("a");
    await sim.sleep(12);
    sim.heal();
  }
}

async function checkAfterHealing(sim: Sim): Promise<void> {
  await healAfter(sim, sim.sleep);
  check();
}

/** Returns the answer to a request, through a promise that a timer may reject. */
function deferred(startTimer: (giveUp: (error: Error) => void) => unknown): Promise<unknown> {
  let settlers: [(value: unknown) => void, (error: Error) => void] = [ignore, ignore];
  const promise = new Promise((...given) => (settlers = given));
  startTimer(settlers[1]);
  void fetch("http://a/").then(settlers[0]);
  return promise;
}

test.for<[string, Story]>([
  ["sim.sleep(11)", (sim) => void healAndCheck(sim)],
  ["sim.sleep(12)", (sim) => void flap(sim)],
  ["sim.sleep(900)", (sim) => void checkAfterHealing(sim)],
  ["sim.sleep(900)", (sim) => void healAfter(sim, sim.sleep).then(check)],
  ['sim.exited("a")', (sim) => void sim.exited("a").then(compare)],
  ['sim.import("node:os")', (sim) => void sim.import("node:os").then(compare)],
  ["a call of fs.readFile()", () => fs.readFile(import.meta.filename, compare)],
  ["a call of fs.stat()", () => void fs.promises.stat(import.meta.filename).then(compare)],
  ["a request to http://a/", () => void fetch("http://a/").then(check)],
  ["a request to http://a/never", (sim) => (void fetch("http://a/never").catch(ignore), sim.sleep(100))],
  ["a request to http://a/x", () => void http.get("http://a/x", check)],
  ["the reading of a response by text()", async () => void (await fetch("http://a/slow")).text().then(check)],
  ["a connection that is being made", () => void net.connect(7, "a", check)],
  ["a timer of setTimeout()", () => void setTimeout(check, 100)],
  ["a timer of setTimeout()", (sim) => void setTimeout(() => sim.kill("a"), 100)],
  ["a timer of setTimeout()", () => void wait(100).then(check)],
  ["a timer of setTimeout()", () => void Promise.race([wait(100), wait(200)])],
  ["a timer of setTimeout()", (sim) => void setTimeout(() => (sim.heal(), check()), 100)],
  ["a timer of setTimeout()", (sim) => void setTimeout(() => (sim.heal(), void sim.restart("a")), 100)],
  ["a timer of setInterval()", (sim) => (setInterval(ignore, 10), sim.sleep(100))],
  ["a timer", () => void delay(100).then(check)],
  ["sim.sleep(100)", (sim) => void sim.sleep(100)],
  ["sim.sleep(9)", (sim) => (void sim.sleep(9), Promise.race([sim.sleep(1), wait(50)]))],
  ['sim.after("a", "file")', (sim) => void sim.after("a", "file", { fault: "kill" })],
  ["the restart of a", (sim) => void sim.restart("a")],
  ["a timer of setImmediate()", async (_, connect) => void (await connect()).ask("x").then(check)],
  ['sim.listening("a")', (sim) => void sim.listening("a", 99).then(check)],
  ["sim.sleep(7)", (sim) => void sim.sleep(7).then(() => (sim.heal(), expect(1).toBe(2)))],
  ["a request to http://a/helped", () => void helpers.read("http://a/helped")],
  ["a request to http://a/chained", () => void helpers.chain("http://a/chained")],
  ['the wait of a listener for "data"', async () => void (await connected()).on("data", compare).write("x")],
  [
    'the wait of a listener for "end"',
    async () => {
      const [response] = (await once(http.get("http://a/slow"), "response")) as [http.IncomingMessage];
      response.resume().once("end", compare);
    },
  ],
  ["a timer of setTimeout()", () => void helpers.readLater("http://a/")],
  ["the restart of a", (sim) => new Promise((resolve) => setTimeout(() => resolve(void sim.restart("a")), 10))],
  ["a request to a:7", async (sim, connect) => (void (await connect()).ask("x").then(check), sim.sleep(0.1))],
])("a test that leaves %s pending fails, and names the line: %#", { tags: ["slow"] }, async ([what, story]) => {
  const { message } = await failureOf(run(story));
  expect(message).toContain(`:\n  ${what}, started at test/library/node/unfinished.test.ts:`);
});

const withTimeout = (work: Promise<unknown>, time: number) =>
  new Promise((resolve, reject) => {
    work.then(resolve, reject);
    setTimeout(() => resolve("late"), time);
  });

async function failAfter(sim: Sim, time: number): Promise<never> {
  await sim.sleep(0);
  await sim.sleep(time);
  throw new Error("too slow");
}

test.for<[string, Story]>([
  ["the timeout of a signal, and an idle connection", () => fetch("http://a/", { signal: AbortSignal.timeout(900) })],
  ["a timer that has lost a race", () => Promise.race([fetch("http://a/"), wait(900).then(check)])],
  ["a function that has lost a race", (sim) => Promise.race([fetch("http://a/"), failAfter(sim, 900)])],
  ["a request that has lost a race", (sim) => Promise.race([fetch("http://a/never"), sim.sleep(10)])],
  ["the timer of a timeout written by hand", () => withTimeout(fetch("http://a/"), 900)],
  ["the request of a timeout written by hand", () => withTimeout(fetch("http://a/never"), 10)],
  ["the rest of a Promise.all that failed", () => Promise.all([wait(900), fetch("http://a:1/")]).catch(ignore)],
  ["a function that would heal after sim.sleep", (sim) => void healAfter(sim, sim.sleep)],
  ["a function that would heal after a timer", (sim) => (void healAfter(sim, wait).catch(ignore), sim.sleep(10))],
  ["a function that would heal after a promised timer", (sim) => void healAfter(sim, delay)],
  ["the timeout of a deferred promise", () => deferred((giveUp) => setTimeout(() => giveUp(new Error("late")), 900))],
  [
    "a timer that would pass an error to a promise",
    () => deferred((giveUp) => setTimeout(giveUp, 900, new Error("late"))),
  ],
  ["a guard against an exit", (sim) => void sim.exited("a").then(check)],
  ["an exit that has lost a race", (sim) => Promise.race([sim.exited("a").then(compare), sim.sleep(10)])],
  [
    "file calls that it has checked, and one that checks nothing",
    async () => {
      await fs.promises.writeFile("/data/note", "x");
      fs.readFile("/data/note", (_, text) => expect(String(text)).toBe("x"));
      await fs.promises.readFile("/data/note").then(compare);
      await wait(100);
      void fs.promises.rm("/data/note").then(ignore);
    },
  ],
  ["a timer that would heal", (sim) => void setTimeout(sim.heal, 900)],
  ["a sleep that would heal", (sim) => void sim.sleep(900).then(() => sim.heal())],
  ["the long poll of a client in the project", (sim) => (helpers.watch("http://a/never"), sim.sleep(10))],
  ["a subscription of a client in the project", (sim) => (helpers.subscribe("http://a/never"), sim.sleep(10))],
  ["a timer that would resume all nodes", (sim) => void setTimeout(() => ["a"].forEach((name) => sim.resume(name)), 9)],
  ["a helper that has lost a race", (sim) => Promise.race([helpers.read("http://a/never"), sim.sleep(10)])],
  [
    "a listener that has checked an answer, and one that was removed",
    async (sim) => {
      const socket = await connected();
      socket.on("end", compare).off("end", compare).on("data", compare).write("x");
      await sim.sleep(10);
      socket.write("bye");
    },
  ],
  ["an unref'd timer and a cleared one", () => (setTimeout(check, 9).unref(), clearTimeout(setTimeout(check, 9)))],
  ["the heartbeats of a library", async (sim, connect) => (await (await connect()).ask("x"), sim.sleep(2000))],
  [
    "a deadline that was set before several races",
    async (sim) => {
      const deadline = failAfter(sim, 900);
      for (const path of ["x", "y"]) await Promise.race([fetch(`http://a/${path}`), deadline]);
    },
  ],
  [
    "a timer that would abort",
    () => {
      const controller = new AbortController();
      setTimeout(() => controller.abort(), 900);
      return fetch("http://a/", { signal: controller.signal });
    },
  ],
  [
    "the connection of an aborted request",
    (sim) => (sim.partition("a"), fetch("http://a/", { signal: AbortSignal.timeout(10) }).catch(ignore)),
  ],
  [
    "a loop that takes messages",
    async (sim, connect) => {
      const client = await connect();
      void (async () => {
        for (;;) await client.next();
      })();
      await sim.sleep(1010);
    },
  ],
  [
    "last words to a server",
    async () => {
      const socket = net.connect(7, "a");
      await once(socket, "connect");
      socket.write("bye");
    },
  ],
])("a test may end with %s", { tags: ["slow"] }, async ([, story]) => {
  await expect(run(story)).resolves.toHaveProperty("fingerprints.length", 2);
});

test("work that is pending in a later seed only fails that seed", { tags: ["slow"] }, async () => {
  const story: Story = (sim) =>
    Promise.race([sim.sleep(1), wait(50)]).then(() => {
      if (sim.seed === 2) setTimeout(check, 5);
    });
  expect((await failureOf(run(story))).seed).toBe(2);
});

test("the test's function may be in another file than the call of simulate", { tags: ["slow"] }, async () => {
  const { message } = await failureOf(simulate({ seeds: 1, nodes: { a: script(SERVER) } }, helpers.leaveTimer));
  expect(message).toContain("a timer of setTimeout(), started at test/library/node/support/helpers.ts:");
});
