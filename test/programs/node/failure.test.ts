// @module-tag posix
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { expect, test } from "vitest";
import type { Sim } from "../../../programs/node/index.ts";
import { WebSocketFrames } from "../../../programs/node/traffic/web-socket-frames.ts";
import { failureOf, script, valueIn } from "./support/programs.ts";

const echo = () => ({
  a: script(`require("net").createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(7);`),
});

test("leaving out a fault never turns the error into another one of the same line", async () => {
  const { message, cause } = await failureOf(
    valueIn(
      async (sim) => {
        let losses = 0;
        const count = () => losses++;
        net.connect(7, "a").on("error", count).on("close", count);
        await sim.sleep(10);
        sim.stepClock("a", 5);
        sim.resetConnections("a");
        await sim.sleep(10);
        expect(losses).toBe(1);
      },
      { nodes: echo() },
    ),
  );
  expect(message).toMatch(/^Seed 1 fails: expected 2 to be 1[^]*\(1 of 2\):\n.*reset the connections of a\n/);
  expect(cause).toHaveProperty("actual", 2);
});

test("a hang shows its line, what is open, and the bytes of any protocol", { tags: ["slow"] }, async () => {
  const { message } = await failureOf(
    valueIn(
      async (sim) => {
        const socket = net.connect(7, "a");
        socket.write("PING\r\n");
        await once(socket, "data");
        sim.pause("a");
        socket.write(Buffer.from([0x10, 0, 0x4d, 0xff]));
        await once(socket, "data");
      },
      { nodes: echo() },
    ),
  );
  expect(message).toMatch(/\nIt waits at test\/programs\/node\/failure.test.ts:\d+, and at .*\nAt the end:\n/);
  expect(message).toMatch(/the fault "pause a" has not ended\n {2}a connection from test to a:7: test sent last/);
  // Without the pause it would not hang.
  expect(message).toContain("Faults that matter (1 of 1)");
  expect(message).toContain(String.raw`test → a  PING\r\n`);
  expect(message).toContain(String.raw`test → a  4 bytes: \x10\x00M\xff  (never read)`);
});

test("WebSocket frames are unmasked, however writes cut them", { tags: ["slow"] }, () => {
  // The first three are examples of RFC 6455, section 5.7.
  const stream = Buffer.concat([
    Buffer.from("818537fa213d7f9f4d5158" + "890548656c6c6f" + "827f0000000000010000", "hex"),
    Buffer.alloc(65_536),
    Buffer.from("880403e86f6b", "hex"),
  ]);
  for (const size of [1, 7, 3000, stream.length]) {
    const frames = new WebSocketFrames();
    const texts: string[] = [];
    for (let at = 0; at < stream.length; at += size) {
      texts.push(...frames.take(stream.subarray(at, at + size)).map((describe) => describe().slice(0, 27)));
    }
    expect(texts).toEqual([
      "WebSocket Hello",
      "WebSocket ping Hello",
      String.raw`WebSocket 65536 bytes: \x00`,
      "WebSocket close 1000 ok",
    ]);
  }
});

test("a power loss says what it did to which file", { tags: ["slow"] }, async () => {
  const a = script(`
    const fs = require("fs");
    if (fs.existsSync("log")) throw new Error(fs.readFileSync("log", "utf8") + fs.readdirSync("."));
    for (const name of ["log", "old"]) fs.writeFileSync(name, "one", { flush: true });
    fs.fsyncSync(fs.openSync("."));
    fs.appendFileSync("log", "two"), fs.rmSync("old"), fs.writeFileSync("new", "x".repeat(100));`);
  const stories: string[] = [];
  for (let seed = 1; seed <= 10; seed++) {
    const losesPower = valueIn((sim) => (sim.powerLoss("a"), sim.restart("a")), { nodes: { a }, seed, tries: 0 });
    const { message, cause } = await failureOf(losesPower);
    const found = (cause as Error).message;
    expect(message.includes(`/data/old is back, with "one"`)).toBe(found.includes("old"));
    expect(message.includes("/data/new is gone; it had 100 bytes")).toBe(!found.includes("new"));
    expect(message.includes("/data/log has")).toBe(!found.startsWith("onetwo"));
    stories.push(message);
  }
  expect(stories.join()).toContain(`/data/log has "one"; it had "onetwo"`);
});

test.for([
  [`net.connect(7, "a").on("error", () => {});\nnet.connect(7, "a");`, /Socket that was made at .*main.cjs:3\./],
  [`net.createServer().listen(8);`, /Socket that was accepted by the server of .*main.cjs:2\./],
] as const)("an error event without a listener says whose it is: %#", { tags: ["slow"] }, async ([source, place]) => {
  const b = script(`const net = require("net");\n${source}`);
  const resets = valueIn(
    async (sim) => {
      net.connect(8, "b").on("error", () => undefined);
      await sim.sleep(10);
      sim.resetConnections("b");
      await sim.sleep(10);
    },
    { nodes: { ...echo(), b } },
  );
  expect((await failureOf(resets)).message).toMatch(place);
});

test("a program's text reaches neither the terminal nor the CI service as a command", async () => {
  const a = script(String.raw`
    const text = "\x1b[2Jone\n  ::error::two\x07 ##[group]";
    console.log(text);
    throw new Error(text);`);
  const { message, stack, cause } = await failureOf(valueIn(() => undefined, { nodes: { a } }));
  expect(message).toContain("a crashed: one\n  :\\:error::two\\u0007");
  expect([stack, (cause as Error).stack, (cause as Error).message].join()).not.toMatch(/(?!\n)\p{Cc}|::error|##\[/u);
});

test("a very long error loses its middle in the message, and stays whole as the cause", async () => {
  const text = `first ${"x".repeat(1_000_000)} last`;
  const { message, cause } = await failureOf(valueIn(() => Promise.reject(new Error(text))));
  expect(message).toMatch(/^Seed 1 fails: first x+ … \(\d+ more characters\) … x+ last\n/);
  expect(message.length).toBeLessThan(30_000);
  expect(cause).toHaveProperty("message", text);
});

test("soft assertions fail their seed, and each is told once", async ({ task }) => {
  const { message } = await failureOf(valueIn(() => [2, 3].forEach((value) => expect.soft(1).toBe(value))));
  expect(message).toMatch(/^Seed 1 fails: expected 1 to be 2.*\n +at test.*\nA soft assertion fails too: .* to be 3/);
  expect(task.result?.errors ?? []).toEqual([]);
});

test("a soft assertion that fails after the test has returned fails its seed too", async () => {
  const { message } = await failureOf(valueIn(() => void setTimeout(() => expect.soft(1).toBe(2), 5)));
  expect(message).toMatch(/^Seed 1 fails: the test has ended[^]*failed afterwards: expected 1 to be 2/);
});

test("the story says that a peer has closed the connection", async () => {
  const a = script(`require("net").createServer((socket) => socket.once("data", () => socket.end())).listen(80);`);
  const { message } = await failureOf(valueIn(() => once(http.get("http://a/"), "response"), { nodes: { a } }));
  expect(message).toMatch(/^Seed 1 fails: socket hang up[^]*GET \/\n.* test +sees that a has closed the connection\n/);
});

test("the loss of a connection is told once, however many writes it fails", { tags: ["slow"] }, async () => {
  const a = script(`require("net").createServer({ pauseOnConnect: true }).listen(7);`);
  const loses = async (sim: Sim) => {
    const socket = net.connect(7, "a").end(Buffer.alloc(20 << 20));
    setTimeout(sim.resetConnections, 100, "a");
    await once(socket, "close");
  };
  const { message } = await failureOf(valueIn(loses, { nodes: { a }, tries: 0 }));
  expect(message.match(/loses its connection/g)).toHaveLength(1);
});

test("the story shows what follows a fault, and not each of the ticks after that", { tags: ["slow"] }, async () => {
  const a = script(`require("net").createServer((socket) => {
    let count = 0;
    setInterval(() => socket.write("tick " + ++count + ";"), 10);
  }).listen(7);`);
  const listens = async (sim: Sim) => {
    net.connect(7, "a").resume();
    sim.stepClock("a", 5);
    await sim.sleep(1005);
    throw new Error("the end");
  };
  const { message } = await failureOf(valueIn(listens, { nodes: { a }, tries: 0 }));
  expect(message).toMatch(/tick 20;[^]* more\n[^]*tick 99;/);
  expect(message).not.toContain("tick 80;");
});
