// @module-tag posix
import { once } from "node:events";
import net from "node:net";
import { expect, test } from "vitest";
import { simulate, type Sim } from "../../../programs/node/index.ts";
import { failureOf, script, valueIn } from "./support/programs.ts";

/** A register whose function `save(text, answer)` is given. It crashes at its start if its file is damaged. */
const store = (save: string) => ({
  db: script(`
    const fs = require("node:fs");
    fs.fsyncSync(fs.openSync("."));
    let value = fs.existsSync("value") ? JSON.parse(fs.readFileSync("value", "utf8")) : null;
    const prepare = (text) => fs.writeFileSync("next", text, { flush: true });
    const commit = () => (fs.renameSync("next", "value"), fs.fsyncSync(fs.openSync(".")));
    require("node:http").createServer((request, response) => {
      const [text, answer] = [request.url.slice(1), () => response.end(JSON.stringify(value))];
      if (text === "") return answer();
      value = Number(text);
      ${save};
    }).listen(80);`),
});
const IN_PLACE = `fs.writeFileSync("value", text), answer()`;

const call = async (path: number | ""): Promise<unknown> =>
  (await fetch(`http://db/${path}`, { signal: AbortSignal.timeout(1000) })).json();

async function keepsWrites(sim: Sim): Promise<void> {
  const faults = sim.randomFaults({ duration: 10_000, count: 4, kinds: ["kill", "powerLoss"] });
  for (let value = 1; value <= 10; value++) {
    await sim.record({ f: "write", value }, () => call(value));
    await sim.sleep(1000);
    await sim.record({ f: "read" }, () => call(""));
  }
  await faults;
  for (let attempt = 1; attempt <= 10; attempt++) {
    if ((await sim.record({ f: "read" }, () => call(""))).type === "ok") break;
    await sim.sleep(1000);
  }
  sim.check("register");
}

test.for([
  ["answers before it saves", `answer(), prepare(text), commit()`],
  ["deletes the old file first", `prepare(text), fs.rmSync("value", { force: true }), commit(), answer()`],
])("drawn faults find a store that %s, although that takes no time", { tags: ["slow"] }, async ([, save = ""]) => {
  const nodes = store(save);
  const { message, seed } = await failureOf(simulate({ nodes }, keepsWrites));
  expect(message).toMatch(/Faults that matter \([12] of \d\):\n.*(kill|power loss of) db, right after db /);
  expect((await failureOf(simulate({ nodes, seed }, keepsWrites))).message).toBe(message);
});

test("a store that saves before it answers passes the same faults", { tags: ["slow"] }, async () => {
  const { faults } = await simulate({ nodes: store(`prepare(text), commit(), answer()`) }, keepsWrites);
  expect(faults).toBeGreaterThan(80);
});

test("a store that answers only with errors after a kill is no pass", { tags: ["slow"] }, async () => {
  const db = script(`const fs = require("fs"), isDestroyed = fs.existsSync("used"); fs.writeFileSync("used", "");
    require("http").createServer((_, response) => response.end(isDestroyed ? "" : "null")).listen(80);`);
  const readsAround = (fault: "kill" | "powerLoss") => async (sim: Sim) => {
    await sim.record({ f: "read" }, () => call(""));
    await sim.sleep(10);
    sim[fault]("db");
    await sim.restart("db");
    await sim.record({ f: "read" }, () => call(""));
    sim.check("register");
  };
  expect((await failureOf(valueIn(readsAround("kill"), { nodes: { db } }))).message).toContain("nothing could be read");
  // A correct store is not to blame for the connection that the client has kept through a power loss, but it is untested.
  const { message } = await failureOf(valueIn(readsAround("powerLoss"), { nodes: store(IN_PLACE) }));
  expect(message).toMatch(/^Nothing was tested: in no seed was anything read after a fault/m);
});

test("a kill can fall inside a synchronous write that a timer makes", { tags: ["slow"] }, async () => {
  const a = script(`
    const fs = require("node:fs");
    if (fs.existsSync("value")) console.log(JSON.stringify(fs.readFileSync("value", "utf8")));
    else setInterval(() => fs.writeFileSync("value", "whole"), 1);`);
  const found = new Set<string>();
  await simulate({ nodes: { a } }, async (sim) => {
    sim.kill("a");
    await sim.restart("a");
    found.add(sim.output("a").join());
  });
  expect(found).toEqual(new Set(['""', '"whole"']));
});

test("a killed server does not answer a request that was under way", { tags: ["slow"] }, async () => {
  await simulate({ nodes: store(IN_PLACE) }, async (sim) => {
    await call(1);
    const underWay = call(2).catch(String);
    await sim.after("test", "send");
    await sim.sleep(0.01);
    sim.kill("db");
    await sim.exited("db");
    expect(await underWay).toContain("fetch failed");
  });
});

test("a test can wait for a moment, and let a fault hit in the middle of a call", { tags: ["slow"] }, async () => {
  const told: string[] = [];
  const { message } = await failureOf(
    valueIn(
      async (sim) => {
        const moments = [sim.after("db", "receive"), sim.after("db", "file", { count: 2 }), sim.after("db", "send")];
        await call(1);
        told.push(...(await Promise.all(moments)));
        await Promise.allSettled([sim.after("db", "file", { matching: /^empty/, fault: "kill" }), call(2)]);
        await sim.restart("db");
      },
      { nodes: store(IN_PLACE) },
    ),
  );
  expect(told.slice(0, 3)).toEqual(["GET /1", "write 1 byte to /data/value", "200 OK 1"]);
  expect(message).toContain("db crashed: SyntaxError");
  expect(message).toContain("kill db, right after db made the call: empty /data/value");
});

test.for<[string, (sim: Sim) => void, string[]]>([
  ["a reset reaches the peer", (sim) => sim.resetConnections("test"), ["ECONNRESET"]],
  ["a reset does not cross a partition", (sim) => (sim.partition("a"), sim.resetConnections("test")), []],
  ["the reset of one end leaves the other open", (sim) => sim.resetOneEnd("test"), []],
])("%s", async ([, reset, seen]) => {
  const a = script(`require("net").createServer((s) => s.on("error", (e) => console.log(e.code))).listen(7);`);
  const ends = await valueIn(
    async (sim) => {
      const socket = net.connect(7, "a");
      await sim.sleep(10);
      reset(sim);
      const [error] = (await once(socket, "error")) as [{ code: string }];
      await sim.sleep(1000);
      return [error.code, sim.output("a")];
    },
    { nodes: { a } },
  );
  expect(ends).toEqual(["ECONNRESET", seen]);
});

test.for<[(sim: Sim) => unknown, string]>([
  [(sim) => sim.after("test", "answer" as "send"), "the moment must be one of file, receive, send"],
  [(sim) => sim.after("test", "send", { mathcing: "x" } as object), "has no option 'mathcing'"],
  [(sim) => sim.after("test", "send", { fault: "kill" }), "the subject of this fault must be a node"],
])("a wrong wait for a moment is explained: %#", async ([wait, reason]) => {
  expect((await failureOf(valueIn(wait))).message).toContain(reason);
});
