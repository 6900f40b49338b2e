// @module-tag posix
// Everything that these programs aim at is a server on 127.0.0.1 or a temporary file of the test itself.
import childProcess from "node:child_process";
import crypto from "node:crypto";
import dgram from "node:dgram";
import dns from "node:dns";
import { EventEmitter, once } from "node:events";
import fs from "node:fs";
import { STATUS_CODES } from "node:http";
import net, { type AddressInfo } from "node:net";
import { join } from "node:path";
import threads from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import { crashTest } from "../../../programs/crash/index.ts";
import { originalOf, type AnyFunction } from "../../../programs/crash/node-fs/replace.ts";
import { simulate } from "../../../programs/node/index.ts";
import { nodeBinding, Patches } from "../../../programs/node/patches/patches.ts";
import { whyUnsupported } from "../../../programs/node/supported.ts";
import { failureOf, folderWith, outputOf, script, valueIn } from "./support/programs.ts";

/** Starts a real server, and returns its port and a function that says how many others have connected to it. */
async function realServer() {
  let connections = 0;
  const server = net.createServer((socket) => socket.end(String(connections++))).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return { port, visitors: async () => Number((await net.connect(port, "127.0.0.1").toArray()).join("")) };
}

test.each([
  [`process.dlopen(module, __dirname + "/addon.node")`, "native addons are not simulated"],
  [`require("node:child_process").spawnSync("touch", [target])`, "called child_process.spawnSync()"],
  [
    `require("node:util").promisify(require("node:child_process").execFile)("touch", [target]).catch(() => {})`,
    "child processes",
  ],
  [`new (require("node:worker_threads").Worker)("", { eval: true })`, "created a worker_threads.Worker"],
  [`new BroadcastChannel("a")`, "created a BroadcastChannel"],
  [`require("node:dgram").createSocket("udp4")`, "UDP is not simulated"],
  [`new (require("node:_http_common").HTTPParser)().consume({})`, "read a socket natively"],
  [`require("node:http2").connect("http://a")`, "HTTP/2 is not simulated"],
  [`require("node:net").createServer().listen(target)`, "listened on the Unix socket"],
  [`require("node:fs").writeFileSync(target, "")`, "tried to change"],
  [`require("node:fs").promises.rm(__filename).catch(() => {})`, "tried to change"],
  [`require("node:crypto").generateKeyPairSync("ed25519")`, "random numbers come from OpenSSL"],
  [`new (require("node:inspector").Session)()`, "used Session of node:inspector"],
  [`require("node:dns").resolve4("b.test", () => {})`, "add a node with that host's name"],
  [`new PerformanceObserver(() => {}).observe({ type: "http" })`, "may observe only mark, measure and gc"],
  [`require("node:fs").openAsBlob(__filename)`, "called fs.openAsBlob()"],
  [`require("node:domain").create()`, "used create of node:domain"],
  [`for (const end = Date.now() + 1; Date.now() < end; );`, "waits for the clock in a loop"],
])("%s fails the test with its line, although the program catches the error", async (code, reason) => {
  const folder = folderWith({
    "main.cjs": `const target = __dirname + "/target";\ntry { ${code} } catch {}`,
    "addon.node": "",
  });
  const { message } = await failureOf(outputOf({ file: join(folder, "main.cjs") }));
  expect(message).toContain(reason);
  expect(message).toContain(`at ${folder}/main.cjs:2\n`);
  expect(fs.readdirSync(folder).sort()).toEqual(["addon.node", "main.cjs"]);
});

test("a refusal names the package that is to blame, and the line that called it", async () => {
  const folder = folderWith({
    "main.mjs": `import { connect } from "driver";\n\nconnect();`,
    "node_modules/driver/index.js": `exports.connect = () =>\n  require("node:dgram").createSocket("udp4");`,
  });
  const { message } = await failureOf(outputOf({ file: join(folder, "main.mjs") }));
  expect(message).toContain(`at ${folder}/node_modules/driver/index.js:2\n    at ${folder}/main.mjs:3\n`);
});

test(
  "no real server is reached: 127.0.0.1 is the simulated machine, and other hosts are refused",
  { tags: ["slow"] },
  async () => {
    const { port, visitors } = await realServer();
    const [error] = (await valueIn(() => once(net.connect(port, "127.0.0.1"), "error"))) as [{ code: string }];
    expect(error.code).toBe("ECONNREFUSED");
    // For the system, this is the same loopback address. The simulation knows no machine by it.
    const mapped = "::ffff:127.0.0.1";
    for (const reach of [
      () => net.connect(port, mapped),
      () => fetch(`http://[${mapped}]:${port}/`).catch(() => undefined),
    ]) {
      const { message } = await failureOf(valueIn(reach));
      expect(message).toMatch(
        /real hosts are out of reach: .* one of test\n +at test\/programs\/node\/escapes.test.ts:\d+/,
      );
    }
    expect(await visitors()).toBe(0);
  },
);

test("a simulated server takes no real port", async () => {
  const { port, visitors } = await realServer();
  expect(await valueIn(() => once(net.createServer().listen(port, "127.0.0.1"), "listening"))).toEqual([]);
  expect(await visitors()).toBe(0);
});

test("functions of Node that were kept before the test are stopped too", { tags: ["slow"] }, async () => {
  const folder = folderWith({ kept: "old" });
  const [kept, target] = [join(folder, "kept"), join(folder, "target")];
  const [writeFileSync, writeSync, unlinkSync] = [
    originalOf(fs.writeFileSync),
    originalOf(fs.writeSync),
    originalOf(fs.unlinkSync),
  ];
  const appendFile = originalOf(fs.promises.appendFile);
  const [{ spawnSync }, { Worker }, { createSocket }, { lookupService }] = [childProcess, threads, dgram, dns];
  const realTimeout = setTimeout;
  const { randomBytes } = crypto;
  const fd = fs.openSync(kept, "r+");
  const { port } = await realServer();
  const socket = net.connect(port, "127.0.0.1");
  onTestFinished(() => {
    fs.closeSync(fd);
    socket.destroy();
  });
  const uses: [() => unknown, string][] = [
    [() => writeFileSync(target, ""), "tried to change the real file"],
    [() => writeSync(fd, "new"), "tried to change the real file"],
    [() => appendFile(kept, "new"), "tried to change the real file"],
    [() => unlinkSync(kept), "tried to change the real file"],
    [() => spawnSync("touch", [target]), "child processes are not simulated"],
    [
      () => new Worker(`require("node:fs").writeFileSync(${JSON.stringify(target)}, "")`, { eval: true }),
      "worker thread",
    ],
    [() => (Reflect.get(net, "_createServerHandle") as AnyFunction)("127.0.0.1", 0, 4), "a real socket of node:net"],
    [() => createSocket("udp4").bind(0, "127.0.0.1"), "UDP is not simulated"],
    [() => lookupService("127.0.0.1", 80, () => undefined), "sim.import()"],
    [() => new Promise((done) => realTimeout(done, 0)).then(() => writeFileSync(target, "")), "the real file"],
    [() => randomBytes(1), "used a real source of random bytes"],
    [() => socket.write("x"), "a socket from outside this run"],
  ];
  for (const [use, reason] of uses) {
    const caught = async () =>
      Promise.resolve()
        .then(use)
        .catch(() => undefined);
    await expect(valueIn(caught)).rejects.toThrow(reason);
  }
  // The write of the seed's second run waits behind the refused one, and bytesWritten counts it.
  const sent = Reflect.get(socket, "_bytesDispatched") as number;
  expect([fs.readdirSync(folder), fs.readFileSync(kept, "utf8"), sent]).toEqual([["kept"], "old", 0]);
});

test(
  "a test that waits for something real is told so, and does not go on in the real world",
  { tags: ["slow"] },
  async () => {
    const { port, visitors } = await realServer();
    let wake = (): void => undefined;
    const real = setInterval(() => wake(), 1);
    onTestFinished(() => clearInterval(real));
    const goesOn = () => new Promise<void>((resolve) => (wake = resolve)).then(() => net.connect(port, "127.0.0.1"));
    const { message } = await failureOf(valueIn(goesOn));
    expect(message).toContain("went on after waiting for something real");
    expect(await visitors()).toBe(0);
  },
);

test("the first seed runs twice, and a difference is shown although the test passes", async () => {
  let runs = 0;
  const { message } = await failureOf(simulate({ nodes: {} }, () => console.log(`run number ${++runs}`)));
  expect(message).toMatch(/^Seed 1 does not repeat[^]*first run: .*run number 1[^]*second run: .*run number 2/);
});

test("globals are restored after a test, also those that a program has changed", { tags: ["slow"] }, async () => {
  const objects = [
    globalThis,
    Date,
    Math,
    Array.prototype,
    process,
    performance,
    fs,
    fs.promises,
    net.Socket.prototype,
    dns,
    STATUS_CODES,
    Object.getPrototypeOf(Object.getPrototypeOf([].values())) as object,
  ];
  const look = () => [
    ...objects.flatMap((object) =>
      Object.getOwnPropertyNames(object).flatMap((name): unknown[] => [
        name,
        Object.getOwnPropertyDescriptor(object, name)?.value,
      ]),
    ),
    ...process.listeners("uncaughtException"),
    EventEmitter.defaultMaxListeners,
  ];
  const node = script(
    `console.log([].extra); Array.prototype.extra = leaked = globalThis.fetch = globalThis.own = 1; Math.random = null;
    require("node:events").defaultMaxListeners = 3;
    require("node:http").STATUS_CODES[599] = [].values().__proto__.__proto__.extra = "x";`,
  );
  // Node fills in some globals when they are first read.
  await outputOf(script(""));
  const before = look();
  expect(await outputOf(node, { seeds: 2 })).toEqual(["undefined"]);
  await failureOf(valueIn(() => expect.fail()));
  expect(look().filter((value, at) => !Object.is(value, before[at]))).toEqual([]);
});

test("crash tests still work after a simulation", async () => {
  await valueIn(() => fs.writeFileSync("/data/a", ""));
  const careless = crashTest({
    workload: ({ folder, saved }) => {
      fs.writeFileSync(join(folder, "a"), "text");
      saved("text");
    },
    check: ({ folder }) => fs.readFileSync(join(folder, "a"), "utf8"),
  });
  await expect(careless).rejects.toThrow("data is damaged");
});

test.each([
  ["20.18.3", false],
  ["20.19.0", true],
  ["23.1.0", false],
  ["26.0.0", true],
  ["28.0.0", false],
])("Node %s is supported: %s", (node, isSupported) => {
  const reason = whyUnsupported({ versions: { node }, platform: "linux", isSandboxed: false });
  expect(reason?.includes(`does not support Node ${node}; use Node 20 from 20.19`)).toBe(
    isSupported ? undefined : true,
  );
});

test("Node's permission model is refused by the name of its flag", () => {
  const platform = { versions: { node: "24.0.0" }, platform: "linux", isSandboxed: false, isRestricted: true };
  expect(whyUnsupported(platform)).toContain("without --permission");
});

test("deprecation warnings are off while Faultline asks for a part of Node's native side, and only then", () => {
  const binding = vi.spyOn(process as unknown as { binding(): unknown }, "binding");
  onTestFinished(() => binding.mockRestore());
  binding.mockImplementation(() => ({ isQuiet: process.noDeprecation }));
  expect([nodeBinding("fs"), process.noDeprecation]).toEqual([{ isQuiet: true }, undefined]);
});

test("a function that Node has dropped is reported, unless only some versions are known to have it", () => {
  const [patches, owner] = [new Patches(), {}];
  patches.replaceIfPresent(owner, "dropped", () => undefined);
  expect(owner).toEqual({});
  expect(() => patches.replace(owner, "dropped", () => undefined)).toThrow("must replace dropped, which Node v");
});

test("a program may create a resolver, and the delay of its event loop shows a pause", async () => {
  const a = script(`new (require("node:dns").promises.Resolver)();
    const delay = require("node:perf_hooks").monitorEventLoopDelay({ resolution: 20 });
    delay.enable();
    setTimeout(() => console.log(Math.round(delay.percentile(50) / 1e7), delay.max > 4e8, delay.disable()), 3000);`);
  await simulate({ seeds: 1, nodes: { a } }, async (sim) => {
    sim.pause("a");
    await sim.sleep(500);
    sim.resume("a");
    await sim.exited("a");
    expect(sim.output("a")).toEqual(["2 true true"]);
  });
});

test("a program reads a real file although a library, as graceful-fs does, has wrapped the functions of the crash tests", async () => {
  const { closeSync } = fs;
  fs.closeSync = (fd) => closeSync(fd);
  onTestFinished(() => void (fs.closeSync = closeSync));
  const program = script(`const fs = require("node:fs");
    fs.closeSync(fs.openSync(__filename));
    console.log("closed");`);
  expect(await outputOf(program)).toEqual(["closed"]);
});
