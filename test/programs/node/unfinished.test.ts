// @module-tag slow
import assert from "node:assert";
import { EventEmitter, once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { simulate, type Sim } from "../../../programs/node/index.ts";
import * as helpers from "./support/helpers.ts";
import { failureOf, folderWith, script } from "./support/programs.ts";

/** It never answers /never, never ends /slow, echoes on port 7 and slowly on port 8, and has a timer of its own. */
const SERVER = `
require("node:http").createServer((request, response) => request.url === "/never" || response[request.url === "/slow" ? "write" : "end"]("ok")).listen(80);
require("node:net").createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(7);
require("node:net").createServer((socket) => socket.on("data", () => setTimeout(() => socket.write("late"), 7000))).listen(8);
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

async function sleepOften(sim: Sim, count: number): Promise<void> {
  for (let left = count; left > 0; left--) await sim.sleep(1000);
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
  ["a request to http://a/", () => void fetch("http://a/").then(check)],
  ["a request to http://a/never", (sim) => (void fetch("http://a/never").catch(ignore), sim.sleep(100))],
  ["a request to http://a/x", () => void http.get("http://a/x", check)],
  ["the reading of a response by text()", async () => void (await fetch("http://a/slow")).text().then(check)],
  ["a connection that is being made", () => void net.connect(7, "a", check)],
  ['sim.after("a", "file")', (sim) => void sim.after("a", "file", { fault: "kill" })],
  ['sim.after("a", "file")', (sim) => void sim.after("a", "file").then(() => sim.kill("a"))],
  ['sim.exited("a")', (sim) => void sim.exited("a").then((code) => assert.equal(code, 0))],
  ['sim.exited("a")', (sim) => void sim.exited("a").then(compare)],
  ["sim.sleep(1000)", (sim) => void sleepOften(sim, 5000).then(check)],
  ["the restart of a", (sim) => void sim.restart("a")],
  ['sim.listening("a")', (sim) => void sim.listening("a", 99).then(check)],
  ["a request to http://a/helped", () => void helpers.read("http://a/helped")],
  ["a request to http://a/chained", () => void helpers.chain("http://a/chained")],
  ["a request to http://a/later", () => void helpers.readLater("http://a/later")],
  ["the restart of a", (sim) => new Promise((resolve) => setTimeout(() => resolve(void sim.restart("a")), 10))],
  ["a request to http://a/", () => void setInterval(() => helpers.subscribe("http://a/"), 100)],
  [
    "a request to a:7",
    async (_, connect) => void setTimeout((client) => void client.ask("x").then(ignore), 9, await connect()),
  ],
  ["a request to a:7", async (_, connect) => void (await connect()).ask("x").then(ignore)],
  ["a request to a:7", async (sim, connect) => (void (await connect()).ask("x").then(check), sim.sleep(0.1))],
])("a test that leaves %s pending fails, and names the line: %#", async ([what, story]) => {
  const { message } = await failureOf(run(story));
  expect(message).toContain(`:\n  ${what}, started at test/programs/node/unfinished.test.ts:`);
});

const HOUR = 3_600_000;
const fault = "powerLoss" as const;
const assertNoError = check;
const close = check;

test.for<[string, Story]>([
  ["failed", (sim) => void healAndCheck(sim)],
  ["failed", (sim) => void checkAfterHealing(sim)],
  ["failed", (sim) => void healAfter(sim, sim.sleep).then(check)],
  ["failed", (sim) => (sim.kill("a", "SIGTERM"), void sim.exited("a").then(compare))],
  ["failed", (sim) => void sim.import("node:os").then(compare)],
  ["failed", () => fs.readFile(import.meta.filename, compare)],
  ["failed", () => void fs.promises.stat(import.meta.filename).then(compare)],
  ["failed", () => void setTimeout(check, 100)],
  ["failed", () => void setImmediate(check)],
  ["failed", () => void wait(100).then(check)],
  ["failed", () => void delay(HOUR).then(check)],
  ["failed", () => void Promise.race([wait(100), wait(200)]).then(check)],
  ["failed", (sim) => void setTimeout(() => (sim.heal(), assertNoError()), 500)],
  ["failed", () => void setTimeout(() => close(), 500)],
  ["failed", () => void setTimeout(() => [1].forEach(compare), 500)],
  ["failed", async () => void (await connected()).on("data", helpers.refuse).write("x")],
  ["failed", async () => void (await connected(net.connect(8, "a"))).on("data", compare).write("x")],
  ["failed", async () => void (await connected()).resume().on("close", check).end()],
  ["failed", () => void setTimeout(() => new EventEmitter().emit("error", new Error("wrong")), 100)],
  [
    "failed",
    (sim) => {
      void sim.exited("a").then(() => Promise.reject(new Error("a has exited")));
      setTimeout(() => expect.soft(1).toBe(2), 5);
    },
  ],
  ["called sim.kill()", (sim) => void sleepOften(sim, 25).then(() => sim.kill("a"))],
  ["called sim.partition()", (sim) => void flap(sim)],
  ["called sim.kill()", (sim) => void setTimeout(sim.kill, HOUR, "a")],
  ["called sim.kill()", (sim) => new Promise((resolve) => (setTimeout(sim.kill, 50, "a"), setTimeout(resolve, 9)))],
  ["called sim.powerLoss()", (sim) => void setTimeout(() => (sim.heal(), sim[fault]("a")), 500)],
  ["called sim.powerLoss()", (sim) => void setTimeout(() => sim[fault]("a") /* near the end */, 500)],
  ["called sim.restart()", (sim) => void setTimeout(() => (sim.heal(), void sim.restart("a")), 100)],
  ["called sim.record()", (sim) => void sim.sleep(HOUR).then(() => sim.record({ f: "read" }, () => 1))],
  ["called sim.check()", (sim) => void wait(9).then(() => sim.check("register"))],
  ["wrote to a:7", async () => void setTimeout((socket) => socket.write("x"), 9, await connected())],
])("a test fails if its code has %s after its end: %#", async ([userAction, story]) => {
  const { message } = await failureOf(run(story));
  expect(message).toMatch(
    /^Seed 1 fails: the test has ended, but[^]*test\/programs\/node\/\S+\.ts:\d+[^]* test +returns\n/,
  );
  expect(message).toContain(` ${userAction} afterwards`);
});

/** Returns the answer to a request whose timer of 5 s is never cleared. */
function fetchWithTimer(giveUp: (controller: AbortController) => void): Promise<unknown> {
  const controller = new AbortController();
  setTimeout(giveUp, 5000, controller);
  return fetch("http://a/", { signal: controller.signal });
}

const withTimeout = (work: Promise<unknown>, time: number) =>
  new Promise((resolve, reject) => {
    work.then(resolve, reject);
    setTimeout(() => resolve("late"), time);
  });

async function poll(sim: Sim): Promise<never> {
  for (;;) await helpers.read("http://a/").then(() => sim.sleep(400));
}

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
  ["many sleeps before it would heal", (sim) => void sleepOften(sim, 25).then(sim.heal)],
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
      socket.write("x");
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
  ["a timer that aborts", () => fetchWithTimer((controller) => controller.abort())],
  ["a timer with a word in a string", () => fetchWithTimer((controller) => controller.abort("fetch too slow"))],
  ["a timer with a word in a comment", () => fetchWithTimer((controller) => controller.abort(/* we expect none */))],
  ["a timer with a warning", () => fetchWithTimer((controller) => (console.warn("slow"), controller.abort()))],
  ["an interval that does nothing", () => void setInterval(ignore, 10)],
  ["an assertion that holds", () => void setTimeout(() => assert.ok(true), 100)],
  ["a loop of faults that has lost a race", (sim) => Promise.race([flap(sim), sim.sleep(5)])],
  ["a loop of requests that has lost a race", (sim) => Promise.race([poll(sim), sim.sleep(50)])],
  ["an unref'd timer before another", (sim) => void (setTimeout(check, 9).unref(), setTimeout(sim.heal, 900))],
  ["the timeout of an idle socket", async () => void (await connected()).resume().setTimeout(100, check)],
  [
    "a timer that destroys a socket",
    async () => void setTimeout((s) => s.destroy(new Error("x")), 9, await connected()),
  ],
  [
    "a sleep beside a message without an answer",
    async (sim) => {
      (await connected()).write("x");
      void healAfter(sim, sim.sleep);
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
])("a test may end with %s", async ([, story]) => {
  await expect(run(story)).resolves.toHaveProperty("fingerprints.length", 2);
});

test("a late assertion is run in every seed", async () => {
  const story: Story = (sim) => void setTimeout(() => expect(sim.seed).toBe(1), 5);
  expect((await failureOf(run(story))).seed).toBe(2);
});

test("a node that crashes after the test has returned does not fail it", async () => {
  const nodes = { a: script(`${SERVER} setTimeout(() => { throw new Error("too late"); }, 500);`) };
  const story = async (sim: Sim) => void (await connected(), setTimeout(sim.heal, 900));
  await expect(simulate({ seeds: 1, nodes }, story)).resolves.toHaveProperty("crashes", 0);
});

test("the test's path may have spaces and parentheses", async () => {
  const source = `export const heals = (sim) => void sim.sleep(900).then(sim.heal);
    export const kills = (sim) => void setTimeout(() => sim.kill("a"), 900);`;
  const file = join(folderWith({ "a folder (1)/stories.mjs": source }), "a folder (1)/stories.mjs");
  const load = async (sim: Sim) => await sim.import<Record<"heals" | "kills", (sim: Sim) => void>>(file);
  await run(async (sim) => (await load(sim)).heals(sim));
  const { message } = await failureOf(run(async (sim) => (await load(sim)).kills(sim)));
  expect(message).toContain(`called sim.kill() afterwards, at ${file}:2\n`);
});

test("the test's function may be in another file than the call of simulate", async () => {
  const { message } = await failureOf(simulate({ seeds: 1, nodes: { a: script(SERVER) } }, helpers.leaveTimer));
  expect(message).toContain("a request to http://a/, started at test/programs/node/support/helpers.ts:");
});
