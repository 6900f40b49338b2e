// @module-tag posix
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { expect, test } from "vitest";
import { simulate } from "../../../programs/node/index.ts";
import { failureOf, outputOf, REGISTER, script, valueIn } from "./support/programs.ts";

const errorCode = async (socket: net.Socket): Promise<unknown> =>
  ((await once(socket, "error")) as [{ code: string }])[0].code;

test("a half-closed socket carries megabytes back, in order", async () => {
  const echo = script(`require("node:net").createServer({ allowHalfOpen: true }, (socket) => {
    let text = "";
    socket.on("data", (bytes) => (text += bytes)).on("end", () => socket.end((text + socket.remoteAddress).repeat(2e5)));
  }).listen(7)`);
  const talk = async () => Buffer.concat(await net.connect(7, "echo").end("from ").toArray()).toString();
  expect((await valueIn(talk, { nodes: { echo } })) === "from 192.0.2.2".repeat(2e5)).toBe(true);
});

test("writes before a destroy arrive, and a socket can connect again", async () => {
  const a = script(
    `require("node:net").createServer((socket) => { socket.write("a"); socket.write("b"); socket.destroy() }).listen(7)`,
  );
  const texts = await valueIn(
    async () => {
      let text = "";
      const socket = new net.Socket().on("data", (bytes) => (text += String(bytes)));
      for (const host of ["a", (await lookup("a")).address]) await once(socket.connect(7, host), "close");
      return text;
    },
    { nodes: { a } },
  );
  expect(texts).toBe("abab");
});

test("node:http keeps its connection, and dates its answers by the node's clock", async () => {
  const ask = async () => {
    const request = http.get("http://a/");
    const [response] = (await once(request, "response")) as [http.IncomingMessage];
    await response.toArray();
    return [response.headers.date, request.reusedSocket];
  };
  const answers = await valueIn(async (sim) => [await ask(), await sim.sleep(2000).then(ask)], {
    nodes: { a: script(REGISTER) },
  });
  expect(answers).toEqual([
    ["Thu, 01 Jan 2026 00:00:00 GMT", false],
    ["Thu, 01 Jan 2026 00:00:02 GMT", true],
  ]);
});

test("a library may wrap a stream in a TLS socket that it never uses, as got does when it is loaded", async () => {
  const node = script(
    `new (require("node:tls").TLSSocket)(new (require("node:stream").PassThrough)()); console.log("loaded")`,
  );
  expect(await outputOf(node)).toEqual(["loaded"]);
});

test("hundreds of fetches need nothing real", { tags: ["slow"] }, async () => {
  const count = async () => {
    let answers = 0;
    while (answers < 260) answers += Number((await fetch("http://a/", { method: "HEAD" })).ok);
    return answers;
  };
  expect(await valueIn(count, { nodes: { a: script(REGISTER) } })).toBe(260);
});

test("a server that closes ends its idle connections in the order in which they came", { tags: ["slow"] }, async () => {
  const a = script(`const server = require("node:http").createServer((_, response) => response.end()).listen(80);
    server.on("connection", (socket) => { const { remotePort } = socket; socket.on("close", () => console.log(remotePort)) });
    setTimeout(() => server.close(), 1000)`);
  await simulate({ seeds: 3, nodes: { a } }, async (sim) => {
    const ports = [];
    for (let count = 0; count < 8; count++) {
      const socket = net.connect(80, "a");
      socket.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
      await once(socket, "data");
      ports.push(String(socket.localPort));
    }
    expect(await sim.exited("a")).toBe(0);
    expect(sim.output("a")).toEqual(ports);
  });
});

test("a server on 127.0.0.1 refuses other machines, and the failure says so", async () => {
  const a = script(`require("node:http").createServer().listen(80, "localhost")`);
  const { message } = await failureOf(valueIn(() => fetch("http://a/"), { nodes: { a } }));
  expect(message).toContain("fetch failed (connect ECONNREFUSED 192.0.2.1:80)");
  expect(message).toContain("a listens there on 127.0.0.1 only");
});

test("an idle client learns of a power loss only through keep-alive", async () => {
  const a = script(`require("node:net").createServer(() => {}).listen(7)`);
  await simulate({ seeds: 2, nodes: { a } }, async (sim) => {
    const [plain, probing, slow] = [net.connect(7, "a"), net.connect(7, "a"), net.connect(7, "a")];
    probing.setKeepAlive(true, 5000);
    slow.setKeepAlive(true, 100_000);
    await sim.sleep(30_000);
    sim.powerLoss("a");
    expect(await errorCode(probing)).toBe("ETIMEDOUT");
    await sim.restart("a");
    expect(await errorCode(slow)).toBe("ECONNRESET");
    expect(plain.destroyed).toBe(false);
  });
});

test(
  "a partition and a pause hold a request up until they end, and a reset breaks its connection",
  { tags: ["slow"] },
  async () => {
    await simulate({ seeds: 2, nodes: { a: script(REGISTER) } }, async (sim) => {
      const faults = [
        [() => sim.partition("a", "test"), sim.heal],
        [() => sim.pause("a"), () => sim.resume("a")],
      ] as const;
      for (const [begin, end] of faults) {
        begin();
        setTimeout(end, 2000);
        const start = performance.now();
        await fetch("http://a/");
        expect(performance.now() - start).toBeGreaterThan(2000);
      }
      const socket = net.connect(80, "a");
      await once(socket, "connect");
      sim.resetConnections("test");
      expect(await errorCode(socket)).toBe("ECONNRESET");
    });
  },
);

test("between machines, writes are joined in some seeds and split in others", { tags: ["slow"] }, async () => {
  const a = script(
    `require("node:net").createServer((socket) => socket.on("data", (bytes) => console.log(String(bytes)))).listen(7)`,
  );
  const chunks = new Set<string>();
  await simulate({ seeds: 12, nodes: { a } }, async (sim) => {
    const socket = net.connect(7, "a");
    await once(socket, "connect");
    socket.write("AAAA");
    await once(socket.end("BBBB").resume(), "close");
    expect(sim.output("a").join("")).toBe("AAAABBBB");
    for (const chunk of sim.output("a")) chunks.add(chunk);
  });
  expect([...chunks]).toEqual(expect.arrayContaining(["AAAA", "AAAABBBB", expect.stringMatching(/^.{1,3}$/)]));
});

test("a program that was paused reads at once what has arrived meanwhile", async () => {
  const a = script(
    `require("node:net").createServer((socket) => socket.on("data", (bytes) => console.log(String(bytes)))).listen(7)`,
  );
  await simulate({ seeds: 3, nodes: { a } }, async (sim) => {
    const socket = net.connect(7, "a");
    await sim.sleep(100);
    sim.pause("a");
    for (const word of ["one", "two"]) await sim.sleep(100).then(() => socket.write(word));
    await sim.sleep(100);
    sim.resume("a");
    await once(socket.end().resume(), "close");
    expect(sim.output("a")).toEqual(["onetwo"]);
  });
});

test("a name that no host can have is not found, and does not fail the test", async () => {
  expect(await valueIn(() => errorCode(net.connect(80, "nowhere.invalid")))).toBe("ENOTFOUND");
});

test("an idle HTTP server does not hide that a test waits for nothing", { tags: ["slow"] }, async () => {
  const hang = async () => {
    await once(net.connect(80, "a").end("GET / HTTP/1.1\r\nHost: a\r\n\r\n").resume(), "close");
    await new Promise(() => undefined);
  };
  const { message } = await failureOf(valueIn(hang, { nodes: { a: script(REGISTER) } }));
  expect(message).toContain("will never happen");
});

test("a client that has an early answer survives a reset during its upload", { tags: ["slow"] }, async () => {
  const server = script(`
    require("net").createServer((socket) => socket.once("data", () => {
      socket.pause().write("HTTP/1.1 413 Too Large\\r\\ncontent-length: 0\\r\\n\\r\\n");
      setTimeout(() => socket.resetAndDestroy(), 300);
    })).listen(80);`);
  const client = script(`
    require("http")
      .request({ host: "server", method: "PUT" }, (response) => console.log(response.resume().statusCode))
      .on("error", (error) => console.log(error.message))
      .end(Buffer.alloc(30_000_000));`);
  await simulate({ seeds: 10, nodes: { server, client } }, async (sim) => {
    await sim.exited("client");
    expect(sim.output("client")).toEqual(["413", "read ECONNRESET"]);
  });
});

test.for([
  ["s.destroy()", "write", "heartbeat", false],
  ["process.exit()", "write", "heartbeat", false],
  ["s.destroy()", "end", "", true],
] as const)("only data cuts the download from a closed socket: %s, %s", async ([close, call, text, isWhole]) => {
  const a = script(`require("net").createServer((s) => s.write(Buffer.alloc(250000), () => ${close})).listen(7)`);
  await simulate({ seeds: 2, nodes: { a } }, async (sim) => {
    const socket = net.connect(7, "a").pause();
    await sim.sleep(200);
    socket[call](text);
    await sim.sleep(200);
    await socket.toArray().catch(String);
    expect(socket.bytesRead === 250_000).toBe(isWhole);
  });
});

test("the seed decides whether a refused upload gets its status or EPIPE", { tags: ["slow"] }, async () => {
  const a = script(
    `require("http").createServer((_, r) => r.writeHead(413, { connection: "close" }).end()).listen(80)`,
  );
  const seen: unknown[] = [];
  await simulate({ seeds: 20, nodes: { a } }, async () => {
    const request = http.request("http://a/", { method: "PUT" }).end(Buffer.alloc(5e6));
    const answered = once(request.on("error", String), "response") as Promise<[http.IncomingMessage]>;
    seen.push(await answered.then(([{ statusCode }]) => statusCode, String));
  });
  expect(seen).toEqual(expect.arrayContaining([413, "Error: write EPIPE"]));
});
